package io.barnabas.replica.throttle;

import io.barnabas.metadata.ClusterImage;
import java.util.function.Function;

/**
 * The settings of this node's replication throttles. The rates between nodes apply to replicas that
 * their topics list as throttled, and the rate between data directories applies to all moves.
 *
 * @param rates returns the rates that a metadata image sets
 * @param windows the number of time windows in which bytes are counted, including the current one
 *     ({@code replication.quota.window.num})
 * @param windowSeconds the length of a window ({@code replication.quota.window.size.seconds})
 */
public record ThrottleSettings(
    Function<ClusterImage, Rates> rates, int windows, int windowSeconds) {

  /**
   * The rates of the replication throttles, in bytes per second.
   *
   * @param sending to followers ({@code leader.replication.throttled.rate})
   * @param fetching from leaders ({@code follower.replication.throttled.rate})
   * @param moving between data directories ({@code replica.alter.log.dirs.io.max.bytes.per.second})
   */
  public record Rates(long sending, long fetching, long moving) {
    public static final Rates UNLIMITED = new Rates(Long.MAX_VALUE, Long.MAX_VALUE, Long.MAX_VALUE);
  }

  public static ThrottleSettings none() {
    return new ThrottleSettings(image -> Rates.UNLIMITED, 1, 1);
  }
}
