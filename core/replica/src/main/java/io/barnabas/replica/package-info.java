/**
 * The replicas of partitions on this node. A leader appends records and tracks how far they are
 * replicated; a follower copies them; consumers read up to the high watermark. This package does
 * not know the requests of clients.
 *
 * <p>A record is acknowledged with acks=all only once it is on the disk of every in-sync replica.
 * Start at {@link io.barnabas.replica.Replicas}, which follows the cluster's image, and {@link
 * io.barnabas.replica.Replica}.
 */
@NullMarked
package io.barnabas.replica;

import org.jspecify.annotations.NullMarked;
