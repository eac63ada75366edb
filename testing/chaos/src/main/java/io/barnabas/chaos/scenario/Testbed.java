package io.barnabas.chaos.scenario;

import io.barnabas.harness.Broker;
import io.barnabas.harness.BrokerProcess;
import io.barnabas.harness.ClusterProcess;
import io.barnabas.harness.NodeHost;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.IntFunction;

/**
 * Starts the nodes of a scenario. The caller closes them.
 *
 * @param launcher of Barnabas, before {@code start}
 * @param directory for the nodes' data and output; empty or absent at first
 */
public record Testbed(Broker broker, List<String> launcher, Path directory) {
  /** The same with a subdirectory, for one of several clusters. */
  public Testbed in(String name) {
    return new Testbed(broker, launcher, directory.resolve(name));
  }

  /** The same with another launcher. */
  public Testbed with(List<String> other) {
    return new Testbed(broker, other, directory);
  }

  /** Starts a single node with the default settings. */
  public BrokerProcess startNode() throws IOException, InterruptedException {
    return broker.startNode(launcher, directory, Map.of());
  }

  /** Starts a cluster whose nodes all have the same settings. */
  public ClusterProcess startCluster(int size, Map<String, String> settings)
      throws IOException, InterruptedException {
    return startCluster(size, _ -> settings);
  }

  /** Starts a cluster with settings by node id. */
  public ClusterProcess startCluster(int size, IntFunction<Map<String, String>> settings)
      throws IOException, InterruptedException {
    return broker.startCluster(launcher, directory, size, settings, _ -> NodeHost.LOCAL);
  }
}
