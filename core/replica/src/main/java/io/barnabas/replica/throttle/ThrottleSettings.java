package io.barnabas.replica.throttle;

import io.barnabas.metadata.ClusterImage;
import java.util.function.Function;

/**
 * The rates at which this node may copy replicas: to and from other nodes for those that their
 * topics name as throttled, and between its own directories for all.
 *
 * @param rates returns the rates in an image
 * @param windows the number of time windows in which bytes are counted, including the present one
 *     (replication.quota.window.num)
 * @param windowSeconds the length of a window (replication.quota.window.size.seconds)
 */
public record ThrottleSettings(
    Function<ClusterImage, Rates> rates, int windows, int windowSeconds) {

  /**
   * Rates in bytes a second, 0 or more.
   *
   * @param sending to followers (leader.replication.throttled.rate)
   * @param fetching from leaders (follower.replication.throttled.rate)
   * @param moving between directories (replica.alter.log.dirs.io.max.bytes.per.second)
   */
  public record Rates(long sending, long fetching, long moving) {
    public static final Rates UNLIMITED = new Rates(Long.MAX_VALUE, Long.MAX_VALUE, Long.MAX_VALUE);
  }

  public static ThrottleSettings none() {
    return new ThrottleSettings(image -> Rates.UNLIMITED, 1, 1);
  }
}
