package io.barnabas.groups.consumer;

import io.barnabas.metadata.ClusterImage;
import java.util.Map;
import org.apache.kafka.common.config.ConfigResource;

/**
 * The settings in effect for one group: its own within the broker's bounds, or else the broker's.
 * The broker's also hold if changed bounds would expel members between two heartbeats.
 *
 * @param sessionTimeoutMs how long a member may be silent
 * @param heartbeatIntervalMs how often it is to report
 * @param assignmentIntervalMs how long one assignment is kept at least
 */
record ConsumerSettings(int sessionTimeoutMs, int heartbeatIntervalMs, int assignmentIntervalMs) {
  /**
   * The broker allows no more; a setting from before a bound was changed is taken for the bound.
   */
  private static final int MAX_ASSIGNMENT_INTERVAL_MS = 15_000;

  private static final String ASSIGNMENT_INTERVAL = "consumer.assignment.interval.ms";

  static ConsumerSettings of(ClusterImage image, String group, ConsumerLimits limits) {
    Map<String, String> own = image.configsOf(new ConfigResource(ConfigResource.Type.GROUP, group));
    int sessionMs =
        Math.clamp(
            number(own, "consumer.session.timeout.ms", limits.sessionTimeoutMs()),
            limits.minSessionTimeoutMs(),
            limits.maxSessionTimeoutMs());
    int heartbeatMs =
        Math.clamp(
            number(own, "consumer.heartbeat.interval.ms", limits.heartbeatIntervalMs()),
            limits.minHeartbeatIntervalMs(),
            limits.maxHeartbeatIntervalMs());
    // Only this setting can be changed while brokers run, and only for all brokers alike.
    int assignmentMs =
        number(
            image.configsOf(new ConfigResource(ConfigResource.Type.BROKER, "")),
            "group." + ASSIGNMENT_INTERVAL,
            limits.assignmentIntervalMs());
    boolean fit = heartbeatMs < sessionMs;
    return new ConsumerSettings(
        fit ? sessionMs : limits.sessionTimeoutMs(),
        fit ? heartbeatMs : limits.heartbeatIntervalMs(),
        Math.clamp(number(own, ASSIGNMENT_INTERVAL, assignmentMs), 0, MAX_ASSIGNMENT_INTERVAL_MS));
  }

  /** Settings were checked when they were made. */
  private static int number(Map<String, String> own, String name, int otherwise) {
    String value = own.get(name);
    return value == null ? otherwise : Integer.parseInt(value.trim());
  }
}
