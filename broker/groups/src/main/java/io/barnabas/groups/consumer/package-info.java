/**
 * Owns consumer groups (KIP-848), their regular expressions, and their members that still speak the
 * classic protocol. Start at {@link io.barnabas.groups.consumer.ConsumerHeartbeats}.
 */
@NullMarked
package io.barnabas.groups.consumer;

import org.jspecify.annotations.NullMarked;
