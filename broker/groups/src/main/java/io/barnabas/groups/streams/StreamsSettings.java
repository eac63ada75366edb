package io.barnabas.groups.streams;

import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.settings.GroupBounds;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.config.ConfigResource;

/**
 * The settings in effect for one streams group: its own, clamped to the broker's bounds, or else
 * the broker's.
 *
 * @param sessionTimeoutMs how long a member may go without a heartbeat
 * @param heartbeatIntervalMs how often a member should send a heartbeat
 * @param assignmentIntervalMs the minimum time between two target assignments
 * @param initialDelayMs how long a formerly empty group waits for more members
 * @param standbys the number of standby replicas of each stateful task
 */
record StreamsSettings(
    int sessionTimeoutMs,
    int heartbeatIntervalMs,
    int assignmentIntervalMs,
    int initialDelayMs,
    int standbys) {
  /**
   * The number of heartbeats per session timeout that is used if the configured heartbeat interval
   * is not shorter than the session timeout.
   */
  private static final int HEARTBEATS_IN_SESSION = 3;

  static StreamsSettings of(ClusterImage image, String group, StreamsLimits limits) {
    Map<String, String> own = image.configsOf(new ConfigResource(ConfigResource.Type.GROUP, group));
    Map<String, String> ofAll = image.configsOf(new ConfigResource(ConfigResource.Type.BROKER, ""));
    GroupBounds.Streams bounds = limits.bounds();
    int sessionMs =
        intSetting(own, "streams.session.timeout.ms")
            .map(ms -> clamp(ms, bounds.minSessionTimeoutMs(), bounds.maxSessionTimeoutMs()))
            .orElse(limits.sessionTimeoutMs());
    int heartbeatMs =
        intSetting(own, "streams.heartbeat.interval.ms")
            .map(ms -> clamp(ms, bounds.minHeartbeatIntervalMs(), bounds.maxHeartbeatIntervalMs()))
            .orElse(limits.heartbeatIntervalMs());
    return new StreamsSettings(
        sessionMs,
        heartbeatMs < sessionMs ? heartbeatMs : Math.ceilDiv(sessionMs, HEARTBEATS_IN_SESSION),
        intSetting(own, "streams.assignment.interval.ms")
            .or(() -> intSetting(ofAll, "group.streams.assignment.interval.ms"))
            .orElse(limits.assignmentIntervalMs()),
        intSetting(own, "streams.initial.rebalance.delay.ms")
            .orElse(limits.initialRebalanceDelayMs()),
        intSetting(own, "streams.num.standby.replicas")
            .map(count -> Math.min(count, bounds.maxStandbyReplicas()))
            .orElse(limits.standbyReplicas()));
  }

  /**
   * Clamps a value to a range. If the bounds contradict each other, which does not stop a node from
   * starting, the minimum wins.
   */
  private static int clamp(int value, int least, int most) {
    return Math.max(least, Math.min(value, most));
  }

  /**
   * Returns the integer value of a setting, or empty if it is not set. Values were validated when
   * they were stored.
   */
  private static Optional<Integer> intSetting(Map<String, String> settings, String name) {
    return Optional.ofNullable(settings.get(name)).map(value -> Integer.parseInt(value.trim()));
  }
}
