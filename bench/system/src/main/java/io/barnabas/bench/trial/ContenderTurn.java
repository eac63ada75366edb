package io.barnabas.bench.trial;

import io.barnabas.bench.meter.Figures;
import io.barnabas.harness.BrokerProcess;
import io.barnabas.harness.ClassPaths;
import io.barnabas.harness.ClusterProcess;
import io.barnabas.harness.NodeHost;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntFunction;

/**
 * One contender's turn at one measure, before anything is started.
 *
 * @param contender whose turn it is
 * @param sizes how much to send
 * @param faults what is done to nodes, where that is measured
 * @param results where values go
 * @param classPaths for child processes
 * @param launcher what starts Barnabas
 * @param scratch a directory for the output of tools, which outlives the turn
 */
public record ContenderTurn(
    Contender contender,
    Sizes sizes,
    List<Fault> faults,
    Results results,
    ClassPaths classPaths,
    Path launcher,
    Path scratch)
    implements Figures {
  /** The options of Kafka's own start script. */
  private static final List<String> KAFKA_JVM =
      List.of(
          "-Xms1g",
          "-Xmx1g",
          "-XX:+UseG1GC",
          "-XX:MaxGCPauseMillis=20",
          "-XX:InitiatingHeapOccupancyPercent=35",
          "-XX:+ExplicitGCInvokesConcurrent",
          "-XX:MaxInlineLevel=15");

  public ContenderTurn {
    faults = List.copyOf(faults);
  }

  @Override
  public void add(String figure, double value) {
    results.add(figure, contender, value);
  }

  /** An absent directory for what is started, deleted after the turn. */
  public Path directory() {
    return scratch.resolve("brokers").resolve(contender.name());
  }

  /** Writes all values so far, so that an interrupted run keeps them. */
  public void saveResults() throws IOException {
    Files.writeString(scratch.resolve("results.md"), results.markdown());
    Files.writeString(scratch.resolve("results.json"), results.json());
  }

  /** The same turn with another contender. The nodes of both run side by side. */
  public ContenderTurn of(Contender other) {
    return new ContenderTurn(other, sizes, faults, results, classPaths, launcher, scratch);
  }

  /** Starts the contender on one node, in a folder that has no data yet. */
  BrokerProcess startNode(Path folder, Map<String, String> settings)
      throws IOException, InterruptedException {
    if (contender.isKafka()) {
      return BrokerProcess.kafka(classPaths, folder, KAFKA_JVM, settings);
    }
    return BrokerProcess.barnabas(List.of(launcher.toString()), folder, settings);
  }

  /** Starts the contender on several nodes in the empty directory, with its settings. */
  public ClusterProcess startCluster(int size, IntFunction<NodeHost> hosts)
      throws IOException, InterruptedException {
    return startCluster(size, _ -> Map.of(), hosts);
  }

  /** The same, with settings for each node that all contenders get. */
  public ClusterProcess startCluster(
      int size, IntFunction<Map<String, String>> common, IntFunction<NodeHost> hosts)
      throws IOException, InterruptedException {
    IntFunction<Map<String, String>> settings =
        id -> {
          Map<String, String> all = new HashMap<>(contender.nodeSettings());
          all.putAll(common.apply(id));
          return all;
        };
    if (contender.isKafka()) {
      return ClusterProcess.kafka(classPaths, directory(), size, KAFKA_JVM, settings, hosts);
    }
    return ClusterProcess.barnabas(
        List.of(launcher.toString()), directory(), size, settings, hosts);
  }
}
