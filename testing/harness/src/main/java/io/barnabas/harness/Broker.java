package io.barnabas.harness;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.IntFunction;

/** The product under test. */
public enum Broker {
  /** A build of this project. */
  BARNABAS,
  /** Apache Kafka. */
  KAFKA;

  private static final List<String> KAFKA_JVM = List.of("-Xmx1g", "-XX:+UseSerialGC");

  /**
   * Starts a single node in an empty or absent directory.
   *
   * @param launcher of Barnabas, before {@code start}
   */
  public BrokerProcess startNode(
      List<String> launcher, Path directory, Map<String, String> settings)
      throws IOException, InterruptedException {
    return switch (this) {
      case BARNABAS -> BrokerProcess.barnabas(launcher, directory, settings);
      case KAFKA -> BrokerProcess.kafka(ClassPaths.ofBuild(), directory, settings);
    };
  }

  /**
   * Starts a cluster in the same way.
   *
   * @param settings by node id; all of Kafka's nodes get those of node 1
   */
  public ClusterProcess startCluster(
      List<String> launcher,
      Path directory,
      int size,
      IntFunction<Map<String, String>> settings,
      IntFunction<NodeHost> hosts)
      throws IOException, InterruptedException {
    return switch (this) {
      case BARNABAS -> ClusterProcess.barnabas(launcher, directory, size, settings, hosts);
      case KAFKA ->
          ClusterProcess.kafka(
              ClassPaths.ofBuild(), directory, size, KAFKA_JVM, _ -> settings.apply(1), hosts);
    };
  }
}
