package io.barnabas.groups.consumer;

import io.barnabas.metadata.ClusterImage;
import java.util.Map;
import org.apache.kafka.common.config.ConfigResource;

/**
 * The settings in effect for one consumer group: its own, clamped to the broker's bounds, or else
 * the broker's. The broker's timeouts also apply if clamping leaves the session timeout no longer
 * than the heartbeat interval.
 *
 * @param sessionTimeoutMs how long a member may go without a heartbeat
 * @param heartbeatIntervalMs how often a member should send a heartbeat
 * @param assignmentIntervalMs the minimum time between two target assignments
 */
record ConsumerSettings(int sessionTimeoutMs, int heartbeatIntervalMs, int assignmentIntervalMs) {
  /**
   * The upper bound of a consumer group's assignment interval. A larger stored value is clamped to
   * it.
   */
  private static final int MAX_ASSIGNMENT_INTERVAL_MS = 15_000;

  private static final String ASSIGNMENT_INTERVAL = "consumer.assignment.interval.ms";

  static ConsumerSettings of(ClusterImage image, String group, ConsumerLimits limits) {
    Map<String, String> own = image.configsOf(new ConfigResource(ConfigResource.Type.GROUP, group));
    int sessionMs =
        Math.clamp(
            intSetting(own, "consumer.session.timeout.ms", limits.sessionTimeoutMs()),
            limits.minSessionTimeoutMs(),
            limits.maxSessionTimeoutMs());
    int heartbeatMs =
        Math.clamp(
            intSetting(own, "consumer.heartbeat.interval.ms", limits.heartbeatIntervalMs()),
            limits.minHeartbeatIntervalMs(),
            limits.maxHeartbeatIntervalMs());
    // Only this setting can be changed while brokers run, and only for all brokers alike.
    int assignmentMs =
        intSetting(
            image.configsOf(new ConfigResource(ConfigResource.Type.BROKER, "")),
            "group." + ASSIGNMENT_INTERVAL,
            limits.assignmentIntervalMs());
    boolean fit = heartbeatMs < sessionMs;
    return new ConsumerSettings(
        fit ? sessionMs : limits.sessionTimeoutMs(),
        fit ? heartbeatMs : limits.heartbeatIntervalMs(),
        Math.clamp(
            intSetting(own, ASSIGNMENT_INTERVAL, assignmentMs), 0, MAX_ASSIGNMENT_INTERVAL_MS));
  }

  /**
   * Returns the integer value of a setting, or the default if it is not set. Values were validated
   * when they were stored.
   */
  private static int intSetting(Map<String, String> own, String name, int otherwise) {
    String value = own.get(name);
    return value == null ? otherwise : Integer.parseInt(value.trim());
  }
}
