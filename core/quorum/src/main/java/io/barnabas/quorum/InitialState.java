package io.barnabas.quorum;

import java.io.IOException;

/** The state that a quorum is bootstrapped with, in place of an empty one. */
public final class InitialState {
  /** Makes the state out of what a node has on disk. */
  @FunctionalInterface
  public interface Maker {
    /**
     * Makes it. Called once, and only if a quorum is bootstrapped.
     *
     * @throws IOException if the entries cannot be read; the message is for the operator
     */
    InitialState of(StoredEntries stored) throws IOException;
  }

  private final long index;
  private final int epoch;
  private final byte[] state;

  /**
   * A state.
   *
   * @param index that of the last entry in it; the next one is this and one
   * @param epoch the last epoch that may have had a leader
   * @param state what {@link CommitListener#loadSnapshot} takes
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
