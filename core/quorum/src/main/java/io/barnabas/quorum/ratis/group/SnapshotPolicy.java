package io.barnabas.quorum.ratis.group;

/**
 * Decides when a snapshot is due, from the bytes applied since the last one. Only the thread that
 * applies entries may use it, except for {@link #onSnapshotRequestEnded}.
 */
final class SnapshotPolicy {
  private final int afterBytes;
  private long unsavedBytes;
  private long dueBytes;
  private volatile boolean asked;

  SnapshotPolicy(int afterBytes) {
    this.afterBytes = afterBytes;
    dueBytes = afterBytes;
  }

  /**
   * Counts the bytes of an applied entry, and returns whether a snapshot should be requested now.
   * If so, {@link #onSnapshotRequestEnded} must be called when that request has ended.
   */
  boolean addBytesAndCheckDue(int bytes) {
    unsavedBytes += bytes;
    if (asked || unsavedBytes < dueBytes) {
      return false;
    }
    asked = true;
    // If the snapshot fails, it is requested again after a quarter of the usual bytes instead of at
    // every entry.
    dueBytes = unsavedBytes + afterBytes / 4;
    return true;
  }

  /** Resets the byte count, because a snapshot of all applied entries has been taken. */
  void onSnapshotTaken() {
    unsavedBytes = 0;
    dueBytes = afterBytes;
  }

  /**
   * Records that the requested snapshot has been taken or has failed, so that another may be
   * requested.
   */
  void onSnapshotRequestEnded() {
    asked = false;
  }
}
