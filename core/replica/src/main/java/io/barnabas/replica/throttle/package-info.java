/**
 * Replication quotas: the rates at which replicas are copied between nodes and between disks.
 *
 * <p>Owns the byte counts and the lists of throttled replicas. Start at {@link
 * io.barnabas.replica.throttle.ReplicationQuota}.
 */
@NullMarked
package io.barnabas.replica.throttle;

import org.jspecify.annotations.NullMarked;
