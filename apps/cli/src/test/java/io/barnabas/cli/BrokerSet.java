package io.barnabas.cli;

import io.barnabas.world.simulated.fixtures.FreePorts;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.SequencedMap;
import java.util.TreeMap;

/** The controller 0, and brokers that a test starts and stops with any settings, in this JVM. */
final class BrokerSet implements AutoCloseable {
  private final Path directory;
  private final Map<String, String> common;
  private final int controllerPort = FreePorts.one();
  private final SequencedMap<Integer, ServedNode> nodes = new TreeMap<>();

  private BrokerSet(Path directory, Map<String, String> common) {
    this.directory = directory;
    this.common = common;
  }

  /** Starts the controller and the brokers from 1 on. All get the common settings. */
  static BrokerSet start(Path directory, int brokers, Map<String, String> common) throws Exception {
    BrokerSet set = new BrokerSet(directory, common);
    String listener = "CONTROLLER://" + set.controllerAddress();
    set.start(0, Map.of("process.roles", "controller", "listeners", listener));
    for (int id = 1; id <= brokers; id++) {
      set.start(id, Map.of());
    }
    return set;
  }

  void start(int id, Map<String, String> own) throws Exception {
    Map<String, String> settings = new HashMap<>();
    settings.put("node.id", String.valueOf(id));
    settings.put("process.roles", "broker");
    settings.put("controller.quorum.voters", "0@" + controllerAddress());
    settings.putAll(common);
    settings.putAll(own);
    nodes.put(id, ServedNode.start(directory.resolve("node-" + id), settings));
  }

  String controllerAddress() {
    return "127.0.0.1:" + controllerPort;
  }

  void stop(int id) {
    Objects.requireNonNull(nodes.remove(id)).close();
  }

  ServedNode node(int id) {
    return Objects.requireNonNull(nodes.get(id));
  }

  /** Its commands go to broker 1. */
  Terminal terminal() {
    return node(1).terminal();
  }

  @Override
  public void close() {
    nodes.reversed().values().forEach(ServedNode::close);
  }
}
