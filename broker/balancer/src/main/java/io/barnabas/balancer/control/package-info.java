/**
 * Owns the balancer's loop on the active controller: it watches brokers and disks, chooses the next
 * plan, and drives all queued moves. Start at {@link io.barnabas.balancer.control.Balancer}.
 */
@NullMarked
package io.barnabas.balancer.control;

import org.jspecify.annotations.NullMarked;
