package io.barnabas.replica.throttle;

/**
 * Applies one of the node's replication throttles to one replica, if the topic's settings list that
 * replica as throttled. Thread-safe.
 */
public final class ReplicaThrottle {
  private final ReplicationQuota quota;
  private volatile boolean applies;

  public ReplicaThrottle(ReplicationQuota quota) {
    this.quota = quota;
  }

  /** Sets whether the throttle applies to this replica, as the topic's settings say. */
  public void setApplies(boolean nowApplies) {
    applies = nowApplies;
  }

  public boolean applies() {
    return applies;
  }

  /**
   * Whether this replica is throttled and the node has exceeded its rate, so that copying must
   * pause.
   */
  public boolean isExceeded() {
    return applies && quota.isExceeded();
  }

  /** Returns the bytes that this replica may copy in a second, which may be unlimited. */
  public long burstBytes() {
    return applies ? quota.bytesPerSecond() : Long.MAX_VALUE;
  }

  public void record(long bytes) {
    if (applies) {
      quota.record(bytes);
    }
  }
}
