package io.barnabas.quorum;

import java.io.IOException;

/** The state that a quorum is bootstrapped with, in place of an empty one. */
public final class InitialState {
  /** Builds a quorum's initial state from the metadata that a node has on disk. */
  @FunctionalInterface
  public interface Maker {
    /**
     * Builds the initial state from a node's stored snapshot and entries. Called once, and only if
     * a quorum is bootstrapped.
     *
     * @throws IOException if the entries cannot be read; the message is for the operator
     */
    InitialState buildFrom(StoredEntries stored) throws IOException;
  }

  private final long index;
  private final int epoch;
  private final byte[] state;

  /**
   * Creates the state from which a new quorum starts.
   *
   * @param index the index of the last entry that the state includes; the quorum continues with the
   *     next index
   * @param epoch the last epoch that may have had a leader
   * @param state a snapshot in the format that {@link CommitListener#loadSnapshot} accepts
   */
  public InitialState(long index, int epoch, byte[] state) {
    this.index = index;
    this.epoch = epoch;
    this.state = state.clone();
  }

  /** The index of the last entry in the state. */
  public long index() {
    return index;
  }

  /** The last epoch that may have had a leader. */
  public int epoch() {
    return epoch;
  }

  public byte[] state() {
    return state.clone();
  }
}
