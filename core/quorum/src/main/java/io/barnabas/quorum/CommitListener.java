package io.barnabas.quorum;

import java.io.IOException;

/**
 * Receives the committed entries of the metadata log in order, and changes of the quorum's leader.
 * Only one thread at a time calls it. It must neither block nor throw.
 */
public interface CommitListener {
  /**
   * Replaces the listener's whole state by a snapshot that {@link #snapshot} produced on this node
   * or another. This happens at startup, and also between entries if the node has fallen too far
   * behind.
   *
   * @param index the index of the last entry that the snapshot includes
   */
  void loadSnapshot(long index, byte[] snapshot);

  /** Applies the next committed entry of the metadata log. Indexes start at 1 and have no gaps. */
  void committed(long index, byte[] entry);

  /**
   * Serialises the listener's whole state as of the last committed entry.
   *
   * @throws IllegalStateException if the listener could not apply an earlier entry. No snapshot is
   *     stored then, no entry is deleted, and the quorum fails on this node
   */
  byte[] snapshot();

  /**
   * Called between entries when the quorum's leader changes to this node, another node or none.
   * Before this node is reported as active, all entries committed in earlier epochs have been
   * delivered.
   */
  void onLeadershipChanged(Leadership leadership);

  /**
   * Called at most once, when the quorum has failed permanently on this node. No further callback
   * follows.
   */
  void failed(IOException cause);
}
