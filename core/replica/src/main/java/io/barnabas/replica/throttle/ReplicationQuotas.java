package io.barnabas.replica.throttle;

import io.barnabas.metadata.ClusterImage;
import io.barnabas.world.Clock;

/**
 * The replication throttles of this node: for sending, for fetching, for moves between disks and
 * for the balancer. Thread-safe.
 */
public final class ReplicationQuotas {
  private final ThrottleSettings settings;
  private final ReplicationQuota sending;
  private final ReplicationQuota fetching;
  private final ReplicationQuota moving;
  private final MoveThrottles balancing;

  public ReplicationQuotas(Clock clock, ThrottleSettings settings) {
    this.settings = settings;
    balancing = new MoveThrottles(clock);
    sending = new ReplicationQuota(clock, settings.windows(), settings.windowSeconds());
    fetching = new ReplicationQuota(clock, settings.windows(), settings.windowSeconds());
    moving = new ReplicationQuota(clock, settings.windows(), settings.windowSeconds());
  }

  public void update(ClusterImage image) {
    ThrottleSettings.Rates rates = settings.rates().apply(image);
    sending.setRate(rates.sending());
    fetching.setRate(rates.fetching());
    moving.setRate(rates.moving());
    balancing.update(image);
  }

  /**
   * Returns the throttles for records that are sent to the new replicas of the balancer's moves.
   */
  public MoveThrottles balancing() {
    return balancing;
  }

  /** Returns the throttle for records that this node sends to followers. */
  public ReplicationQuota sending() {
    return sending;
  }

  /** Returns the throttle for records that this node fetches from leaders. */
  public ReplicationQuota fetching() {
    return fetching;
  }

  /** Returns the throttle for moves between this node's data directories. */
  public ReplicationQuota moving() {
    return moving;
  }
}
