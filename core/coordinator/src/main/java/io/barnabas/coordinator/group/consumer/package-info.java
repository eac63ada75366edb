/**
 * Owns consumer groups (KIP-848), their regular expressions, and their members that still speak the
 * classic protocol. Start at {@link io.barnabas.coordinator.group.consumer.ConsumerHeartbeats}.
 */
@NullMarked
package io.barnabas.coordinator.group.consumer;

import org.jspecify.annotations.NullMarked;
