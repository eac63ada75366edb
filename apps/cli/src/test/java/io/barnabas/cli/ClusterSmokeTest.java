package io.barnabas.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.world.simulated.fixtures.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Future;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Kafka's Java clients against three nodes, each a process, of which one is killed. */
class ClusterSmokeTest {
  private static final int NODES = 3;
  private static final String TOPIC = "orders";

  @TempDir private Path directory = Path.of("none");
  private final List<Integer> clientPorts = FreePorts.several(NODES);
  private final List<Integer> quorumPorts = FreePorts.several(NODES);

  /** By node id, which begins at 0. */
  private final List<Process> nodes = new ArrayList<>();

  @BeforeEach
  void startCluster() throws IOException {
    for (int id = 0; id < NODES; id++) {
      nodes.add(start(id));
    }
    for (int id = 0; id < NODES; id++) {
      boolean isReady = nodes.get(id).inputReader().lines().anyMatch(l -> l.startsWith("ready"));
      assertThat(isReady).as("node %s: %s", id, Files.readString(log(id))).isTrue();
    }
  }

  @AfterEach
  void killCluster() throws InterruptedException {
    for (Process node : nodes) {
      node.destroyForcibly().waitFor();
    }
  }

  @Test
  void recordsAndCommittedOffsetsSurviveTheDeathOfTheLeader() throws Exception {
    try (Admin admin = Admin.create(Map.of("bootstrap.servers", bootstrapServers()));
        KafkaProducer<String, String> producer = producer()) {
      // The first replica leads. Here that is the active controller, so both roles fail over.
      int leader = admin.describeMetadataQuorum().quorumInfo().get().leaderId();
      List<Integer> replicas = List.of(leader, (leader + 1) % NODES, (leader + 2) % NODES);
      admin.createTopics(List.of(new NewTopic(TOPIC, Map.of(0, replicas)))).all().get();
      send(producer, values(0, 100));
      assertThat(consumeAndCommit("early", 100)).isEqualTo(values(0, 100));

      nodes.get(leader).destroyForcibly().waitFor();

      send(producer, values(100, 200));
      assertThat(consumeAndCommit("early", 100)).isEqualTo(values(100, 200));
      assertThat(consumeAndCommit("late", 200)).isEqualTo(values(0, 200));
    }
  }

  private Process start(int id) throws IOException {
    String voters =
        IntStream.range(0, NODES)
            .mapToObj(voter -> voter + "@127.0.0.1:" + quorumPorts.get(voter))
            .collect(Collectors.joining(","));
    return new ProcessBuilder(
            Path.of(System.getProperty("java.home"), "bin", "java").toString(),
            "-Xmx256m",
            "-XX:+UseSerialGC",
            "-XX:TieredStopAtLevel=1",
            // The node ends with this JVM, however that ends.
            "-Dbarnabas.stops.with.input=true",
            "-cp",
            System.getProperty("java.class.path"),
            Main.class.getName(),
            "start",
            "-o",
            "node.id=" + id,
            "-o",
            "listeners=PLAINTEXT://127.0.0.1:%s,CONTROLLER://127.0.0.1:%s"
                .formatted(clientPorts.get(id), quorumPorts.get(id)),
            "-o",
            "controller.quorum.voters=" + voters,
            "-o",
            "group.initial.rebalance.delay.ms=0",
            "-o",
            "offsets.topic.num.partitions=3",
            "-o",
            "log.dirs=" + directory.resolve("node-" + id))
        .redirectError(log(id).toFile())
        .start();
  }

  private Path log(int id) {
    return directory.resolve("node-" + id + ".log");
  }

  private String bootstrapServers() {
    return clientPorts.stream().map(port -> "127.0.0.1:" + port).collect(Collectors.joining(","));
  }

  private KafkaProducer<String, String> producer() {
    Map<String, Object> config = Map.of("bootstrap.servers", bootstrapServers(), "acks", "all");
    return new KafkaProducer<>(config, new StringSerializer(), new StringSerializer());
  }

  private static List<String> values(int from, int to) {
    return IntStream.range(from, to).mapToObj(number -> "order " + number).toList();
  }

  private static void send(KafkaProducer<String, String> producer, List<String> values)
      throws Exception {
    List<Future<RecordMetadata>> acknowledgements =
        values.stream().map(value -> producer.send(new ProducerRecord<>(TOPIC, value))).toList();
    for (Future<RecordMetadata> acknowledgement : acknowledgements) {
      acknowledgement.get();
    }
  }

  /** Reads on from the group's committed offset. */
  private List<String> consumeAndCommit(String group, int count) {
    Map<String, Object> config =
        Map.of(
            "bootstrap.servers",
            bootstrapServers(),
            "group.id",
            group,
            "auto.offset.reset",
            "earliest",
            "enable.auto.commit",
            false);
    List<String> values = new ArrayList<>();
    try (KafkaConsumer<String, String> consumer =
        new KafkaConsumer<>(config, new StringDeserializer(), new StringDeserializer())) {
      consumer.subscribe(List.of(TOPIC));
      while (values.size() < count) {
        consumer.poll(Duration.ofSeconds(1)).forEach(record -> values.add(record.value()));
      }
      consumer.commitSync();
    }
    return values;
  }
}
