package io.barnabas.cli;

import io.barnabas.server.Node;
import io.barnabas.server.Quorums;
import io.barnabas.settings.NodeSettings;
import io.barnabas.world.Threads;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * A three-node cluster inside this process, for AOT training. Its methods wait without a timeout,
 * and rely on the time limit of the training run. Not thread-safe.
 */
final class RehearsedCluster implements AutoCloseable {
  /** The smallest number of nodes that keeps a quorum majority while one node restarts. */
  private static final int NODES = 3;

  private static final long CHECK_INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

  private final Threads threads;
  private final Path directory;
  private final List<String> brokers;
  private final List<String> controllers;
  private final List<CompletableFuture<Node>> nodes = new ArrayList<>();

  /** Begins to start all nodes at once, because they wait for each other. */
  RehearsedCluster(Threads threads, Path directory) throws IOException {
    this.threads = threads;
    this.directory = directory;
    List<String> addresses = freeAddresses(2 * NODES);
    brokers = addresses.subList(0, NODES);
    controllers = addresses.subList(NODES, 2 * NODES);
    for (int id = 0; id < NODES; id++) {
      nodes.add(start(id));
    }
  }

  private CompletableFuture<Node> start(int id) {
    String voters =
        IntStream.range(0, NODES)
            .mapToObj(voter -> voter + "@" + controllers.get(voter))
            .collect(Collectors.joining(","));
    NodeSettings settings =
        RehearseCommand.settings(
            "node.id=" + id,
            "listeners=PLAINTEXT://" + brokers.get(id) + ",CONTROLLER://" + controllers.get(id),
            "controller.quorum.voters=" + voters,
            "offsets.topic.num.partitions=1",
            "group.initial.rebalance.delay.ms=0",
            "log.dirs=" + directory.resolve("node" + id));
    return CompletableFuture.supplyAsync(
        () -> ForegroundNode.start(settings).node(),
        task -> threads.startPlatform("start-" + id, task));
  }

  String bootstrap() {
    return String.join(",", brokers);
  }

  boolean awaitReady() {
    return nodes.stream().allMatch(node -> node.join().awaitReady());
  }

  /**
   * Performs a rolling restart, which fails over every partition leader, the active controller and
   * the group coordinator. Without this training, a node would load hundreds of classes during its
   * first failover, while clients wait. Returns false if a node does not become ready again.
   */
  boolean restartEachNode(RehearsedClients operator) {
    for (int id = 0; id < NODES; id++) {
      while (!operator.isReadyToStop(id)) {
        threads.sleep(CHECK_INTERVAL_NANOS);
      }
      nodes.get(id).join().close();
      nodes.set(id, start(id));
      if (!awaitReady()) {
        return false;
      }
    }
    Quorums.rehearse();
    return true;
  }

  private static List<String> freeAddresses(int count) throws IOException {
    List<ServerSocket> taken = new ArrayList<>();
    try {
      while (taken.size() < count) {
        taken.add(new ServerSocket(0, 1, InetAddress.getLoopbackAddress()));
      }
      return taken.stream().map(socket -> "127.0.0.1:" + socket.getLocalPort()).toList();
    } finally {
      for (ServerSocket socket : taken) {
        socket.close();
      }
    }
  }

  @Override
  public void close() {
    nodes.forEach(node -> node.join().close());
  }
}
