package io.barnabas.testkit.node;

import static java.lang.Integer.parseInt;

import io.barnabas.api.StartupException;
import io.barnabas.cli.config.StartSettings;
import io.barnabas.server.Node;
import io.barnabas.server.NodeParts;
import io.barnabas.server.NodeWatch;
import io.barnabas.settings.ListenerAddress;
import io.barnabas.settings.NodeSettings;
import io.barnabas.world.World;
import io.barnabas.world.real.RealWorld;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;

/** A running node with its faults, and the commands that act on them. Thread-safe. */
final class HostedNode {
  private final Node node;
  private final FaultyNetwork network;
  private final RequestFaults requests = new RequestFaults();
  private final PartitionCommands partitions;
  private final GroupCommands groups;

  /** Starts the node. Its first listener is for the test's clients, its second for nodes. */
  HostedNode(Path file) throws StartupException {
    NodeSettings settings = StartSettings.of(Optional.of(file), Map.of()).read();
    ListenerAddress clients = settings.listeners().getFirst();
    World real = RealWorld.create();
    network = new FaultyNetwork(real, clients.port());
    NodeWatch watch = new NodeWatch();
    node = Node.start(RealWorld.withNetwork(network), settings, watch);
    node.awaitReady();
    NodeParts parts = watch.parts().orElseThrow();
    parts.clients().wrapHandlers(clients.name(), requests::wrap);
    InetSocketAddress internal = node.addresses().get(1);
    partitions = new PartitionCommands(real, parts, node.nodeId(), internal);
    groups = new GroupCommands("127.0.0.1:" + internal.getPort());
  }

  /**
   * Carries out a command, and returns its result or an empty text.
   *
   * @throws NotYetException if it should be repeated
   */
  String run(String command, List<String> words) throws IOException {
    return switch (command) {
      case "leader" -> "" + partitions.leader(partition(words), ids(words.get(2)));
      case "coordinator" -> "" + groups.coordinator(words.get(0), ids(words.get(1)));
      case "transaction-coordinator" ->
          "" + partitions.transactionCoordinator(words.get(0), ids(words.get(1)));
      default -> {
        act(command, words);
        yield "";
      }
    };
  }

  private void act(String command, List<String> words) throws IOException {
    switch (command) {
      case "check-brokers" -> partitions.checkBrokers(ids(words.get(0)));
      case "check-topic" -> partitions.checkTopic(words.get(0));
      case "check-isr" -> partitions.checkIsr(ids(words.get(0)));
      case "check-compacted" -> partitions.checkCompacted(words.get(0));
      case "check-stable" -> groups.checkStable(words.get(0), parseInt(words.get(1)));
      case "check-lag" -> groups.checkNoLag(words.get(0));
      case "check-faults" -> requests.checkHit(node.nodeId());
      case "create-topic" ->
          partitions.createTopic(
              words.get(0), parseInt(words.get(1)), words.subList(2, words.size()));
      case "move-leader" -> partitions.moveLeader(partition(words), parseInt(words.get(2)));
      case "compact" -> partitions.compact(words.get(0));
      case "fail" -> requests.fail(words.get(0), parseInt(words.get(1)), words.get(2));
      case "drop" -> requests.drop(words.get(0), parseInt(words.get(1)));
      case "cut-clients" -> network.cutClients();
      case "isolate" -> network.isolate();
      case "delay" -> network.delay(Long.parseLong(words.get(0)));
      case "heal" -> {
        requests.clear();
        network.heal();
      }
      case "stop" -> node.close();
      default ->
          throw new IllegalArgumentException(
              "Give barnabas-testkit and barnabas-testkit-node the same version.");
    }
  }

  private static TopicPartition partition(List<String> words) {
    return new TopicPartition(words.get(0), parseInt(words.get(1)));
  }

  private static List<Integer> ids(String word) {
    return Stream.of(word.split(",", -1)).map(Integer::valueOf).toList();
  }

  String address() {
    return "127.0.0.1:" + node.addresses().getFirst().getPort();
  }

  /** Waits until the node stops, and returns the reason if it has failed. */
  Optional<String> awaitTermination() {
    return node.awaitTermination();
  }
}
