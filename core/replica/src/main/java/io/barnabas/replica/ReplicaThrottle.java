package io.barnabas.replica;

/** Whether a copy quota applies to one replica, in one direction. Thread-safe. */
final class ReplicaThrottle {
  private final CopyQuota quota;
  private volatile boolean applies;

  /** Does not apply at first. */
  ReplicaThrottle(CopyQuota quota) {
    this.quota = quota;
  }

  /** As the topic's settings say. */
  void apply(boolean nowApplies) {
    applies = nowApplies;
  }

  boolean applies() {
    return applies;
  }

  /** Whether copying this replica's records must pause now. */
  boolean isExceeded() {
    return applies && quota.isExceeded();
  }

  /** Counts the bytes of copied records. */
  void record(long bytes) {
    if (applies) {
      quota.record(bytes);
    }
  }
}
