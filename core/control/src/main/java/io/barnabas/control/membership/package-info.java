/**
 * The membership of nodes. Each node registers with the active controller and sends heartbeats. The
 * active controller watches them and fences brokers that are gone. The decisions themselves are in
 * {@code io.barnabas.metadata}; this package calls for them at the right time.
 *
 * <p>A broker that has gone is fenced soon. A living broker that is fenced by mistake only loses
 * its leaderships for a moment. Start at {@link io.barnabas.control.membership.BrokerLifecycle} and
 * {@link io.barnabas.control.membership.MembershipRequests}.
 */
@NullMarked
package io.barnabas.control.membership;

import org.jspecify.annotations.NullMarked;
