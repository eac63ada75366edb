/**
 * Owns streams groups (KIP-1071). Start at {@link io.barnabas.groups.streams.StreamsHeartbeats}.
 */
@NullMarked
package io.barnabas.groups.streams;

import org.jspecify.annotations.NullMarked;
