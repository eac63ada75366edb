/**
 * One partition's replica on this node: its role, its high watermark, and the appends that wait to
 * be acknowledged. Start at {@link io.barnabas.replica.Replica}, which every request enters, and
 * then read {@link io.barnabas.replica.ReplicationState}. The package {@code manager} opens and
 * closes the replicas of a node, and {@code fetcher} copies records from leaders.
 *
 * <p>A leader appends a batch to its log and starts a flush. Followers fetch the batch, flush it,
 * and report their durable end in their next fetch. The high watermark is the lowest durable end of
 * the replicas that may be in the ISR.
 *
 * <pre>
 * producer --append--> leader's log --flush--> leader's durable end ------+
 *                         |                                               +--> high watermark
 *                         +--fetch--> follower's log --flush--> next fetch +
 * </pre>
 *
 * <p>Invariants:
 *
 * <ul>
 *   <li>An append with acks=all is acknowledged only when the high watermark has passed it.
 *   <li>The high watermark falls only when the log is truncated, and it does not rise while the ISR
 *       is smaller than {@code min.insync.replicas}.
 *   <li>A role with an older leader epoch or partition epoch never replaces a newer one.
 * </ul>
 *
 * <p>Each replica has one lock, in {@code ReplicationState}, which is taken before the log's locks.
 * Reads of records do not take it. Callbacks are collected under the lock and run after its
 * release, on the thread that made the change. One virtual thread for each node ({@link
 * io.barnabas.replica.IsrProposer}) sends ISR changes to the controller.
 */
@NullMarked
package io.barnabas.replica;

import org.jspecify.annotations.NullMarked;
