/**
 * Owns this node's Raft group: the Ratis server, the state machine, proposals and the delivery of
 * commits. Start at {@link io.barnabas.quorum.ratis.group.RatisGroup}.
 *
 * <pre>
 * propose, RatisCallThread, Raft log, QuorumStateMachine, CommitReporter
 * </pre>
 *
 * <p>Calls into Ratis can block, so a dedicated thread makes them. Ratis applies entries on its own
 * thread, and only an applied entry decides a proposal. The group can restart within a running
 * node; no entry is then delivered twice. Several classes work around defects of Ratis 3.3.0 by
 * reflection.
 */
@NullMarked
package io.barnabas.quorum.ratis.group;

import org.jspecify.annotations.NullMarked;
