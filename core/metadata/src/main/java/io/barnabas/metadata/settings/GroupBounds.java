package io.barnabas.metadata.settings;

/**
 * The bounds and defaults for the settings of groups of the consumer protocol, from the settings of
 * the deciding node. All values are in milliseconds. The bounds are inclusive.
 *
 * @param minSessionTimeoutMs group.consumer.min.session.timeout.ms
 * @param maxSessionTimeoutMs group.consumer.max.session.timeout.ms
 * @param sessionTimeoutMs group.consumer.session.timeout.ms
 * @param minHeartbeatIntervalMs group.consumer.min.heartbeat.interval.ms
 * @param maxHeartbeatIntervalMs group.consumer.max.heartbeat.interval.ms
 * @param heartbeatIntervalMs group.consumer.heartbeat.interval.ms
 * @param streams the bounds for the settings of streams groups
 * @param share the bounds and defaults for the settings of share groups
 */
public record GroupBounds(
    int minSessionTimeoutMs,
    int maxSessionTimeoutMs,
    int sessionTimeoutMs,
    int minHeartbeatIntervalMs,
    int maxHeartbeatIntervalMs,
    int heartbeatIntervalMs,
    Streams streams,
    Share share) {
  /**
   * The bounds for the settings of streams groups, from the node's
   * group.streams.min.session.timeout.ms and related settings.
   */
  public record Streams(
      int minSessionTimeoutMs,
      int maxSessionTimeoutMs,
      int minHeartbeatIntervalMs,
      int maxHeartbeatIntervalMs,
      int maxStandbyReplicas) {}

  /** A broker's default for a setting, and the range for a group's own value. */
  public record Bounded(int min, int byDefault, int max) {}

  /**
   * The bounds and defaults for the settings of share groups, from the node's
   * group.share.min.session.timeout.ms and related settings.
   */
  public record Share(
      Bounded sessionTimeoutMs,
      Bounded heartbeatIntervalMs,
      Bounded lockDurationMs,
      Bounded deliveryCountLimit,
      Bounded maxRecordLocks,
      int maxBackoffMs) {}

  public static final GroupBounds DEFAULTS =
      new GroupBounds(
          45_000,
          60_000,
          45_000,
          5_000,
          15_000,
          5_000,
          new Streams(45_000, 60_000, 5_000, 15_000, 2),
          new Share(
              new Bounded(45_000, 45_000, 60_000),
              new Bounded(5_000, 5_000, 15_000),
              new Bounded(15_000, 30_000, 60_000),
              new Bounded(2, 5, 10),
              new Bounded(100, 2_000, 4_000),
              60_000));
}
