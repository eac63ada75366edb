package io.barnabas.harness.released;

import io.barnabas.harness.ClusterProcess;
import io.barnabas.harness.NodeHost;
import io.barnabas.world.simulated.fixtures.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Three nodes whose directories can be opened again at any time, beside other such clusters.
 *
 * <p>A quorum stores its voters' addresses, so these must never change. They are names with a fixed
 * port. A hosts file gives the names loopback addresses that no other cluster has.
 */
public final class NamedCluster {
  /** How many nodes it has. */
  public static final int NODES = 3;

  private static final int QUORUM_PORT = 19_993;

  private NamedCluster() {}

  /**
   * Starts the nodes. Needs all of 127.0.0.0/8 on the loopback interface, as Linux has it.
   *
   * @param launcher the program and what comes before {@code start}
   */
  public static ClusterProcess start(
      List<String> launcher, Path directory, Map<String, String> settings)
      throws IOException, InterruptedException {
    int unique = FreePorts.one();
    String network = "127." + unique / 256 + "." + unique % 256 + ".";
    List<String> hosts = new ArrayList<>(List.of("127.0.0.1 localhost"));
    List<String> voters = new ArrayList<>();
    for (int id = 1; id <= NODES; id++) {
      hosts.add(network + id + " " + name(id));
      voters.add(id + "@" + name(id) + ":" + QUORUM_PORT);
    }
    Path file = Files.write(Files.createDirectories(directory).resolve("hosts"), hosts);
    List<String> runner =
        List.of("env", "JDK_JAVA_OPTIONS=\"-Djdk.net.hosts.file=" + file.toAbsolutePath() + "\"");
    return ClusterProcess.barnabas(
        launcher,
        directory,
        NODES,
        id -> {
          Map<String, String> all = new HashMap<>(settings);
          all.put(
              "listeners",
              "PLAINTEXT://%s:{port},CONTROLLER://%s:%s"
                  .formatted(network + id, name(id), QUORUM_PORT));
          all.put("controller.quorum.voters", String.join(",", voters));
          return all;
        },
        id -> new NodeHost(network + id, runner));
  }

  private static String name(int id) {
    return "node-" + id + ".test";
  }
}
