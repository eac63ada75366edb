/**
 * Owns streams groups (KIP-1071). Start at {@link
 * io.barnabas.coordinator.group.streams.StreamsHeartbeats}.
 */
@NullMarked
package io.barnabas.coordinator.group.streams;

import org.jspecify.annotations.NullMarked;
