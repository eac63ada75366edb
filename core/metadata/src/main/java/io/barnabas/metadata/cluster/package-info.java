/**
 * Owns the commands about nodes: registration, heartbeats, fencing, feature levels and producer
 * IDs. It also produces the first records of a re-bootstrapped quorum.
 *
 * <p>A broker registers as fenced, and a heartbeat unfences it. Broker epochs and producer IDs are
 * never reused. A command that changes a broker's state includes the resulting elections in the
 * same decision. All commands are pure functions. Start at {@link
 * io.barnabas.metadata.cluster.RegisterBroker}.
 */
@NullMarked
package io.barnabas.metadata.cluster;

import org.jspecify.annotations.NullMarked;
