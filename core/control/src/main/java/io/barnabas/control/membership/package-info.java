/**
 * Owns the membership of nodes. Each node registers with the active controller, and each broker
 * sends heartbeats. The active controller tracks the heartbeats and fences brokers that are gone.
 * The decisions themselves are commands in {@code io.barnabas.metadata}; this package submits them
 * at the right time.
 *
 * <p>A broker that is gone is fenced soon. A running broker that is fenced by mistake only loses
 * its leaderships for a moment. Sessions exist only in the active controller's memory, under one
 * monitor. The broker's heartbeats, the session checks and the elections after crashes each have
 * their own thread.
 *
 * <p>Start at {@link io.barnabas.control.membership.BrokerLifecycle} for the broker's side, and at
 * {@link io.barnabas.control.membership.MembershipRequests} for the controller's.
 */
@NullMarked
package io.barnabas.control.membership;

import org.jspecify.annotations.NullMarked;
