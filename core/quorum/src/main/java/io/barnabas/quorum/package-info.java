/**
 * Makes entries durable on a majority of nodes, in one order, and elects a leader. Entries are
 * opaque bytes to this module. Start at {@link io.barnabas.quorum.Quorum}. {@link
 * io.barnabas.quorum.SingleNodeQuorum} implements it for a standalone node, and {@code
 * ratis.RatisQuorum} with Raft.
 *
 * <p>A proposal names the index of the last entry on which it was based, and is committed only if
 * no other entry came first. Committed entries reach the {@link io.barnabas.quorum.CommitListener}
 * in order, without gaps, on one thread at a time, and only after they are durable.
 */
@NullMarked
package io.barnabas.quorum;

import org.jspecify.annotations.NullMarked;
