package io.barnabas.console.jmx;

import java.lang.management.ManagementFactory;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** The MBeans in which monitoring tools look up a broker's version and start time. */
final class AppInfo {
  private static final String NAME = "kafka.server:type=app-info";

  /** The text that Kafka shows if its build has no version or commit. */
  private static final String UNKNOWN = "unknown";

  private AppInfo() {}

  /** Creates both of Kafka's MBeans, which spell the same attributes differently. */
  static List<Bean> beans(int nodeId) {
    String version =
        Objects.requireNonNullElse(AppInfo.class.getPackage().getImplementationVersion(), UNKNOWN);
    String given = System.getProperty("barnabas.commit", "");
    String commit = given.isBlank() ? UNKNOWN : given;
    long startMs = ManagementFactory.getRuntimeMXBean().getStartTime();
    return List.of(
        new MetricGroup(
            NAME, () -> Map.of("version", version, "commit-id", commit, "start-time-ms", startMs)),
        new MetricGroup(
            NAME + ",id=" + nodeId,
            () -> Map.of("Version", version, "CommitId", commit, "StartTimeMs", startMs)));
  }
}
