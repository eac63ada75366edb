/**
 * Replication throttles, which limit the rate at which replicas are copied between nodes and
 * between disks. Start at {@link io.barnabas.replica.throttle.ReplicationQuota}.
 *
 * <p>There are two kinds. Kafka's throttles have a rate for each broker, and apply to the replicas
 * that a topic's settings list. The balancer's throttles have a rate for each move, and follow from
 * the metadata image. Both count bytes after they were sent, and neither delays a follower in the
 * ISR. The classes have no threads, and each has at most one lock of its own.
 */
@NullMarked
package io.barnabas.replica.throttle;

import org.jspecify.annotations.NullMarked;
