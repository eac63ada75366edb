/**
 * Owns the state machine of one share partition. It has no clock, lock or I/O: the same calls give
 * the same results. Start at {@link io.barnabas.queues.window.DeliveryWindow}.
 */
@NullMarked
package io.barnabas.queues.window;

import org.jspecify.annotations.NullMarked;
