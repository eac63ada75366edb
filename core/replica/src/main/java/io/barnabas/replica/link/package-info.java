/**
 * The interfaces through which replicas send requests to leaders, to other brokers and to the
 * active controller. The node implements them over the network, and tests implement them in memory.
 * Start at {@link io.barnabas.replica.link.ReplicaLinks}.
 *
 * <p>All implementations are thread-safe. Only a fetch blocks its caller; the other requests return
 * futures.
 */
@NullMarked
package io.barnabas.replica.link;

import org.jspecify.annotations.NullMarked;
