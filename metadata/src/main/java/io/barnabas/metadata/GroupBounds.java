package io.barnabas.metadata;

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
 */
public record GroupBounds(
    int minSessionTimeoutMs,
    int maxSessionTimeoutMs,
    int sessionTimeoutMs,
    int minHeartbeatIntervalMs,
    int maxHeartbeatIntervalMs,
    int heartbeatIntervalMs) {
  /** The bounds of a node with default settings. */
  public static final GroupBounds DEFAULTS =
      new GroupBounds(45_000, 60_000, 45_000, 5_000, 15_000, 5_000);
}
