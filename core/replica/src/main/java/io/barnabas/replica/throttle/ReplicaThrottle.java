package io.barnabas.replica.throttle;

/** Whether a copy quota applies to one replica, in one direction. Thread-safe. */
public final class ReplicaThrottle {
  private final ReplicationQuota quota;
  private volatile boolean applies;

  /** Does not apply at first. */
  public ReplicaThrottle(ReplicationQuota quota) {
    this.quota = quota;
  }

  /** As the topic's settings say. */
  public void apply(boolean nowApplies) {
    applies = nowApplies;
  }

  public boolean applies() {
    return applies;
  }

  /** Whether copying this replica's records must pause now. */
  public boolean isExceeded() {
    return applies && quota.isExceeded();
  }

  public void record(long bytes) {
    if (applies) {
      quota.record(bytes);
    }
  }
}
