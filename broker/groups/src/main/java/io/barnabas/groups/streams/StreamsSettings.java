package io.barnabas.groups.streams;

import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.settings.GroupBounds;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.config.ConfigResource;

/**
 * The settings in effect for one streams group: its own within the broker's bounds, or else the
 * broker's.
 *
 * @param sessionTimeoutMs how long a member may be silent
 * @param heartbeatIntervalMs how often it is to report; less than the session
 * @param assignmentIntervalMs how long one assignment is kept at least
 * @param initialDelayMs how long an empty group waits for more members
 * @param standbys how many copies each task with state gets
 */
record StreamsSettings(
    int sessionTimeoutMs,
    int heartbeatIntervalMs,
    int assignmentIntervalMs,
    int initialDelayMs,
    int standbys) {
  /** If the settings would expel members between two heartbeats, a session has so many. */
  private static final int HEARTBEATS_IN_SESSION = 3;

  static StreamsSettings of(ClusterImage image, String group, StreamsLimits limits) {
    Map<String, String> own = image.configsOf(new ConfigResource(ConfigResource.Type.GROUP, group));
    Map<String, String> ofAll = image.configsOf(new ConfigResource(ConfigResource.Type.BROKER, ""));
    GroupBounds.Streams bounds = limits.bounds();
    int sessionMs =
        number(own, "streams.session.timeout.ms")
            .map(ms -> within(ms, bounds.minSessionTimeoutMs(), bounds.maxSessionTimeoutMs()))
            .orElse(limits.sessionTimeoutMs());
    int heartbeatMs =
        number(own, "streams.heartbeat.interval.ms")
            .map(ms -> within(ms, bounds.minHeartbeatIntervalMs(), bounds.maxHeartbeatIntervalMs()))
            .orElse(limits.heartbeatIntervalMs());
    return new StreamsSettings(
        sessionMs,
        heartbeatMs < sessionMs ? heartbeatMs : Math.ceilDiv(sessionMs, HEARTBEATS_IN_SESSION),
        number(own, "streams.assignment.interval.ms")
            .or(() -> number(ofAll, "group.streams.assignment.interval.ms"))
            .orElse(limits.assignmentIntervalMs()),
        number(own, "streams.initial.rebalance.delay.ms").orElse(limits.initialRebalanceDelayMs()),
        number(own, "streams.num.standby.replicas")
            .map(count -> Math.min(count, bounds.maxStandbyReplicas()))
            .orElse(limits.standbyReplicas()));
  }

  /** A node also starts with bounds that exclude each other. Then the lower one counts. */
  private static int within(int value, int least, int most) {
    return Math.max(least, Math.min(value, most));
  }

  /** Settings were checked when they were made. */
  private static Optional<Integer> number(Map<String, String> settings, String name) {
    return Optional.ofNullable(settings.get(name)).map(value -> Integer.parseInt(value.trim()));
  }
}
