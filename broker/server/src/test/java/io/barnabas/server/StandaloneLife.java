package io.barnabas.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.api.simulated.DirectoryCopy;
import io.barnabas.api.simulated.Requests;
import io.barnabas.api.simulated.TestClient;
import io.barnabas.metadata.TopicImage;
import io.barnabas.world.simulated.RunEnd;
import io.barnabas.world.simulated.SimulatedDisk;
import io.barnabas.world.simulated.SimulatedWorld;
import io.barnabas.world.simulated.SimulationOptions;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;

/** A standalone node over several starts, and all that its clients were told meanwhile. */
final class StandaloneLife {
  static final Path ROOT = Path.of("/node");
  static final Path DATA = ROOT.resolve("data");
  static final Path METADATA = ROOT.resolve("metadata");

  interface Body {
    void run(StandaloneLife life) throws Exception;
  }

  interface Work {
    void run(Node node, TestClient client) throws Exception;
  }

  enum End {
    STOP,
    KILL
  }

  final SimulatedDisk disk;
  final SimulatedWorld world;
  final Map<String, String> settings =
      new TreeMap<>(Map.of("log.dirs", DATA.toString(), "metadata.log.dir", METADATA.toString()));

  private final Map<TopicIdPartition, List<Requests.Fetched>> acknowledged = new HashMap<>();
  private final Map<TopicIdPartition, Integer> leaderEpochs = new HashMap<>();
  private final Set<Long> producerIds = new HashSet<>();

  private StandaloneLife() {
    disk = new SimulatedDisk(1L << 30);
    world = new SimulatedWorld(1, SimulationOptions.defaults(), disk);
  }

  static void run(Body body) {
    StandaloneLife life = new StandaloneLife();
    assertThat(life.world.run(() -> body.run(life))).isEqualTo(RunEnd.FINISHED);
  }

  /** Starts the node, does some work, and ends the node. */
  void live(End end, Work work) throws Exception {
    DirectoryCopy killed;
    try (Node node = Node.start(world, NodeCatalog.SETTINGS.parse(settings));
        TestClient client = TestClient.connect(world, node.addresses().getFirst())) {
      node.awaitReady();
      work.run(node, client);
      leaderEpochs.putAll(leaderEpochsOf(node));
      killed = DirectoryCopy.of(disk, ROOT);
    }
    if (end == End.KILL) {
      killed.restore(disk);
    }
  }

  private static Map<TopicIdPartition, Integer> leaderEpochsOf(Node node) {
    Map<TopicIdPartition, Integer> epochs = new HashMap<>();
    for (TopicImage topic : node.image().topics().values()) {
      topic
          .partitions()
          .forEach((number, state) ->
              epochs.put(
                  new TopicIdPartition(topic.id(), number, topic.name()), state.leaderEpoch()));
    }
    return epochs;
  }

  /** Writes a record as a new idempotent producer, whose id no earlier one may have. */
  void write(Node node, TestClient client, String topic, int partition) throws IOException {
    Uuid id = node.image().topicByName(topic).orElseThrow().id();
    long producer = Requests.newProducerId(client);
    assertThat(producerIds.add(producer)).as("the producer id %s is new", producer).isTrue();
    String value = "of " + producer;
    var response = Requests.produce(client, id, partition, producer, 0, List.of(value));
    assertThat(Errors.forCode(response.errorCode())).isEqualTo(Errors.NONE);
    acknowledged
        .computeIfAbsent(new TopicIdPartition(id, partition, topic), _ -> new ArrayList<>())
        .add(new Requests.Fetched(response.baseOffset(), value));
  }

  void create(Node node, TestClient client, String topic) throws IOException {
    Requests.createTopic(client, topic, 1, Map.of());
    write(node, client, topic, 0);
  }

  /** No longer expects the records that a topic has now. */
  void giveUp(String topic) {
    acknowledged.keySet().removeIf(each -> each.topic().equals(topic));
  }

  /** The node has all records and new epochs, and keeps further records over a crash. */
  void assertGoesOn() throws Exception {
    for (End end : List.of(End.KILL, End.STOP)) {
      live(
          end,
          (node, client) -> {
            Map<TopicIdPartition, Integer> epochs = leaderEpochsOf(node);
            for (var each : Map.copyOf(acknowledged).entrySet()) {
              TopicIdPartition id = each.getKey();
              assertThat(Requests.fetchAll(client, id.topicId(), id.partition()))
                  .isEqualTo(each.getValue());
              assertThat(epochs.get(id)).as("leader epoch").isGreaterThan(leaderEpochs.get(id));
              write(node, client, id.topic(), id.partition());
            }
          });
    }
  }
}
