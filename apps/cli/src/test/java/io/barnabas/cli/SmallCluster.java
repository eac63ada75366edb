package io.barnabas.cli;

import io.barnabas.world.simulated.fixtures.FreePorts;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** The controller 0 and the brokers 1 and 2 in this JVM, each with faults of its own. */
final class SmallCluster implements AutoCloseable {
  private final Path directory;
  private final List<Integer> ports = FreePorts.several(3);
  private final List<FaultyWorld> faults =
      List.of(new FaultyWorld(), new FaultyWorld(), new FaultyWorld());
  private final List<ServedNode> nodes = new ArrayList<>();

  private SmallCluster(Path directory) {
    this.directory = directory;
  }

  static SmallCluster start(Path directory) throws Exception {
    SmallCluster cluster = new SmallCluster(directory);
    cluster.startNode(0, "controller", "CONTROLLER");
    cluster.startNode(1, "broker", "PLAINTEXT");
    cluster.startSecond();
    return cluster;
  }

  private void startNode(int id, String role, String listener) throws Exception {
    nodes.add(
        ServedNode.start(
            faults(id).world(),
            directory.resolve("node-" + id),
            Map.of(
                "node.id",
                String.valueOf(id),
                "process.roles",
                role,
                "listeners",
                "%s://127.0.0.1:%s".formatted(listener, ports.get(id)),
                "controller.quorum.voters",
                "0@127.0.0.1:" + ports.getFirst())));
  }

  void startSecond() throws Exception {
    startNode(2, "broker", "PLAINTEXT");
  }

  void stopSecond() {
    nodes.remove(2).close();
  }

  ServedNode controller() {
    return nodes.getFirst();
  }

  ServedNode first() {
    return nodes.get(1);
  }

  ServedNode second() {
    return nodes.get(2);
  }

  FaultyWorld faults(int id) {
    return faults.get(id);
  }

  /** Its commands go to the first broker. */
  Terminal terminal() {
    return first().terminal();
  }

  @Override
  public void close() {
    faults.forEach(FaultyWorld::repair);
    nodes.reversed().forEach(ServedNode::close);
  }
}
