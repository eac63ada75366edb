/**
 * One partition's replica on this node. A leader appends records and tracks how far they are
 * replicated; consumers read up to the high watermark. Knows nothing of the clients' requests.
 *
 * <p>Owns a replica's role, its high watermark and the appends that wait for it. A record is
 * acknowledged with acks=all only once it is on the disk of every in-sync replica. Start at {@link
 * io.barnabas.replica.Replica}, then {@link io.barnabas.replica.ReplicationState}. The package
 * {@code manager} has all replicas of a node, and {@code fetcher} copies records from leaders.
 */
@NullMarked
package io.barnabas.replica;

import org.jspecify.annotations.NullMarked;
