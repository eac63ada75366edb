package io.barnabas.server;

import io.barnabas.quorum.Leadership;
import io.barnabas.settings.NodeSettings;
import io.barnabas.world.Network;
import io.barnabas.world.Signal;
import io.barnabas.world.World;
import java.net.InetSocketAddress;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tells the operator, at intervals while no controller is active, which other controllers cannot be
 * reached.
 */
final class MissingVoters implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(MissingVoters.class);
  private static final long PAUSE_NANOS = 5_000_000_000L;
  private static final long CONNECT_NANOS = 500_000_000;

  private final World world;

  /**
   * The addresses of the other configured controllers, keyed by how the settings write them, such
   * as 2@host:9093.
   */
  private final Map<String, InetSocketAddress> others = new LinkedHashMap<>();

  private final Consumer<String> warn;
  private final Signal signal;

  private volatile boolean leaderless = true;

  /**
   * Begins to watch the voters in the settings.
   *
   * @param warn receives each warning
   */
  MissingVoters(World world, NodeSettings settings, Consumer<String> warn) {
    this.world = world;
    this.warn = warn;
    settings.cluster().voters().stream()
        .filter(voter -> voter.nodeId() != settings.nodeId())
        .forEach(voter -> watch(voter.nodeId() + "@", voter.host(), voter.port()));
    settings
        .cluster()
        .bootstrapServers()
        .forEach(server -> watch("", server.host(), server.port()));
    signal = new Signal(world);
    if (!others.isEmpty()) {
      world.threads().startVirtual("missing-voters", this::run);
    }
  }

  private void watch(String prefix, String host, int port) {
    others.put(prefix + host + ":" + port, InetSocketAddress.createUnresolved(host, port));
  }

  /** Records whether the quorum currently has a leader. Called at each change of leadership. */
  void onLeadershipChange(Leadership leadership) {
    leaderless = leadership.leaderId().isEmpty();
  }

  private void run() {
    // A short election is not logged: the quorum must lack a leader at two checks in a row.
    boolean wasLeaderless = true;
    while (signal.sleepUnlessClosed(PAUSE_NANOS)) {
      boolean now = leaderless;
      if (now && wasLeaderless) {
        logUnreachableVoters();
      }
      wasLeaderless = now;
    }
  }

  private void logUnreachableVoters() {
    List<String> missing =
        others.entrySet().stream()
            .filter(other -> !isReachable(other.getValue()))
            .map(Map.Entry::getKey)
            .toList();
    if (!leaderless) {
      return;
    }
    if (missing.isEmpty()) {
      LOG.info("All controllers can be reached. Waiting for their election or the metadata log");
    } else {
      warn.accept(
          "Waiting for the cluster: of its controllers, these cannot be reached: "
              + String.join(", ", missing));
    }
  }

  private boolean isReachable(InetSocketAddress address) {
    return Network.isListening(world.network(), address, CONNECT_NANOS);
  }

  @Override
  public void close() {
    signal.close();
  }
}
