/**
 * The requests that replicas send to leaders, to other brokers and to the active controller.
 *
 * <p>Owns only the interfaces: the node implements them over the network, and tests in memory.
 * Start at {@link io.barnabas.replica.link.ReplicaLinks}.
 */
@NullMarked
package io.barnabas.replica.link;

import org.jspecify.annotations.NullMarked;
