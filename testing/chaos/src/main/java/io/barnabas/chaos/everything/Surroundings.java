package io.barnabas.chaos.everything;

import io.barnabas.harness.ClusterProcess;
import io.barnabas.harness.NodeHost;
import io.barnabas.harness.SeaweedFs;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The processes beside the cluster: its object store, and a second cluster of one node.
 *
 * @param launcher of Barnabas, with the store's credentials
 * @param directory that has the cluster's nodes, too
 */
public record Surroundings(
    SeaweedFs store, ClusterProcess second, List<String> launcher, Path directory)
    implements Closeable {

  /** Short intervals, so that each background task meets the faults. */
  private static final Map<String, String> INTERVALS =
      Map.of(
          "log.retention.check.interval.ms", "2000",
          "log.cleaner.backoff.ms", "2000",
          "remote.storage.backup.interval.ms", "5000",
          "remote.storage.sweep.interval.ms", "20000",
          "balancer.check.interval.ms", "1000",
          "balancer.heal.after.ms", "6000",
          "balancer.settle.ms", "10000");

  /**
   * A member that could not leave keeps its partitions for one session, which begins again at each
   * new coordinator. With the default of 45 s, the faults would keep its group from reading.
   */
  private static final Map<String, String> SHORT_SESSIONS =
      Map.of(
          "group.consumer.min.session.timeout.ms", "10000",
          "group.consumer.session.timeout.ms", "10000",
          "group.consumer.min.heartbeat.interval.ms", "2000",
          "group.consumer.heartbeat.interval.ms", "2000");

  private static final List<String> INTERNAL_PARTITIONS =
      List.of(
          "offsets.topic.num.partitions",
          "transaction.state.log.num.partitions",
          "share.coordinator.state.topic.num.partitions",
          "remote.log.metadata.topic.num.partitions");

  /**
   * Starts both.
   *
   * @param address at which the cluster's nodes reach this machine
   */
  public static Surroundings start(List<String> launcher, Path directory, String address)
      throws IOException, InterruptedException {
    SeaweedFs store = SeaweedFs.start(directory.resolve("store"), address);
    try {
      ClusterProcess second =
          ClusterProcess.barnabas(
              launcher,
              directory.resolve("second"),
              1,
              _ -> fewInternalPartitions(),
              _ -> new NodeHost(address, List.of()));
      return new Surroundings(store, second, SeaweedFs.withCredentials(launcher), directory);
    } catch (IOException | InterruptedException e) {
      store.close();
      throw e;
    }
  }

  private static Map<String, String> fewInternalPartitions() {
    Map<String, String> settings = new HashMap<>();
    INTERNAL_PARTITIONS.forEach(name -> settings.put(name, "4"));
    return settings;
  }

  /** The settings of one of the cluster's nodes. */
  public Map<String, String> nodeSettings(int node) {
    Map<String, String> settings = fewInternalPartitions();
    settings.putAll(store.nodeSettings());
    settings.putAll(INTERVALS);
    settings.putAll(SHORT_SESSIONS);
    settings.put("mirror.remote.storage.enable", "true");
    settings.put("log.local.retention.ms", "5000");
    settings.put("log.dirs", String.join(",", logDirectories(node)));
    return settings;
  }

  /** Both lie on the node's one disk, and so share its faults. */
  List<String> logDirectories(int node) {
    Path data = directory.resolve("node-" + node).resolve("data");
    return List.of(data.resolve("a").toString(), data.resolve("b").toString());
  }

  @Override
  public void close() {
    second.close();
    store.close();
  }
}
