package io.barnabas.quorum;

import java.io.Closeable;
import java.io.IOException;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;

/**
 * A replicated log that makes entries durable on a majority and gives them one order on all nodes.
 * Thread-safe. The quorum's own threads complete the futures, so callbacks must not block.
 */
public interface Quorum extends Closeable {
  int MAX_VOTERS = 5;

  /**
   * Replays this node's stored snapshot and committed entries to the listener, and then keeps
   * delivering new entries to it. Must be called only once. An exception from the listener during
   * the replay is rethrown.
   */
  void start(CommitListener listener) throws IOException;

  /**
   * Proposes an entry as the next one in the metadata log, provided that no other entry comes
   * first. Never waits.
   *
   * @param expectedIndex the index of the last committed entry on which the proposal is based
   * @return true once the entry is committed and delivered to this node's listener; false if
   *     another entry came first and nothing changed. If this node loses its leadership meanwhile,
   *     the result is known only when the next entry is committed. Fails with a {@link
   *     NotLeadingException} or a {@link NotAppendedException} if nothing changed, and with any
   *     other {@link IOException} if the outcome is unknown, or if the quorum has failed or is
   *     closed
   */
  CompletableFuture<Boolean> propose(long expectedIndex, byte[] entry);

  /**
   * Returns the index of the last entry that was committed before this call, as confirmed by a
   * majority (Raft's ReadIndex). A node that has applied this index has every change that any node
   * acknowledged earlier. Fails with an {@link IOException} if no leader responds.
   */
  CompletableFuture<Long> readIndex();

  /** Returns the quorum's leader and epoch as last reported to the listener. */
  Leadership leadership();

  /** Returns the quorum's members, with their replication progress if this node is the leader. */
  QuorumStatus status();

  /**
   * Promotes an observer to a voter. It replaces the voter with the same node id and another
   * directory id, if there is one.
   *
   * @return fails with {@link NotLeadingException} or {@link MembershipException} if nothing
   *     changed, or with any other {@link IOException} if the outcome is unknown
   */
  CompletableFuture<Void> addVoter(QuorumMember member);

  /**
   * Removes a voter, which may be this node. The future fails with {@link NotLeadingException} or
   * {@link MembershipException} if nothing changed, or with another {@link IOException} if the
   * outcome is unknown.
   */
  CompletableFuture<Void> removeVoter(int nodeId, UUID directoryId);

  /**
   * Transfers the quorum's leadership to another voter if this node leads, for example before a
   * shutdown. This node continues as a follower. May block for a second for each other voter.
   *
   * @return true if this node is not the leader afterwards
   */
  boolean transferLeadership();

  /**
   * Finishes the pending proposals and stops the quorum on this node. The listener's callbacks must
   * not call this.
   */
  @Override
  void close() throws IOException;
}
