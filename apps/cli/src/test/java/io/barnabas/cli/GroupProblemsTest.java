package io.barnabas.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.console.ConsoleSettings;
import io.barnabas.server.Node;
import io.barnabas.world.real.RealWorld;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The cluster's explanation and the list of groups lead to what {@code explain group} finds. */
@Timeout(180)
@Tag("soak")
class GroupProblemsTest {
  private static final StringDeserializer TEXT = new StringDeserializer();

  @TempDir private Path directory;
  private Node node;
  private String address;
  private Terminal terminal;

  @BeforeEach
  void start() throws Exception {
    Map<String, String> settings =
        Map.of(
            "listeners",
            "PLAINTEXT://127.0.0.1:0",
            "log.dirs",
            directory.resolve("data").toString(),
            "offsets.topic.num.partitions",
            "1",
            "share.coordinator.state.topic.num.partitions",
            "1",
            "group.initial.rebalance.delay.ms",
            "0",
            "auto.create.topics.enable",
            "false",
            "group.share.min.heartbeat.interval.ms",
            "100",
            "group.share.heartbeat.interval.ms",
            "100");
    node = Node.start(RealWorld.create(), ConsoleSettings.CATALOG.parse(settings));
    assertThat(node.awaitReady()).isTrue();
    address = "127.0.0.1:" + node.addresses().getFirst().getPort();
    terminal = new Terminal("-b " + address);
    terminal.output("topics create -p 1 jobs");
  }

  @AfterEach
  void stop() {
    node.close();
  }

  /** Sends one record in a batch of its own for each distance from now. */
  private void send(int... minutesAhead) throws Exception {
    Map<String, Object> settings = Map.of("bootstrap.servers", address);
    try (var producer =
        new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer())) {
      for (int minutes : minutesAhead) {
        long timeMs = RealWorld.create().clock().wallTimeMillis() + minutes * 60_000L;
        producer.send(new ProducerRecord<>("jobs", 0, timeMs, "k", "v")).get();
      }
    }
  }

  private Map<String, Object> member(String group) {
    return Map.of("bootstrap.servers", address, "group.id", group, "client.id", "worker");
  }

  private void queue(String group, String settings) {
    terminal.output("groups reset %s --share -t jobs --to beginning --execute".formatted(group));
    terminal.output("groups config set %s %s".formatted(group, settings));
  }

  @Test
  void aTimestampInTheFutureHoldsUpADelayedQueue() throws Exception {
    send(50, 0, 0);
    queue("later", "share.delivery.delay.ms=1000");
    try (var member = new KafkaShareConsumer<>(member("later"), TEXT, TEXT)) {
      member.subscribe(List.of("jobs"));
      terminal.await(
          "explain group later --json",
          text -> member.poll(Duration.ofMillis(100)).isEmpty() && text.contains("HELD_BY_TIME"));
      assertThat(terminal.run("explain group later").output())
          .contains("1 problem", "2 records of jobs-0 wait behind offset 0", "in the future");
      assertThat(terminal.run("explain cluster").output())
          .contains("Warning: 1 group is held up", "barnabas explain group later");
    }
  }

  @Test
  void deadLettersThatCannotBeWrittenAreAProblemOfTheCluster() throws Exception {
    send(0);
    terminal.output("topics create dlq.jobs -c errors.deadletterqueue.group.enable=true");
    queue("bad", "errors.deadletterqueue.topic.name=dlq.jobs");
    terminal.output("groups reset fine -t jobs --to end --execute");
    terminal.output("groups reset left -t jobs --to beginning --execute");
    assertThat(terminal.run("explain cluster").exitCode()).isZero();
    terminal.output("topics delete dlq.jobs");
    terminal.output("consume jobs -g bad --share --ack reject --max 1");
    terminal.await("explain group bad --json", text -> text.contains("DEAD_LETTERS_FAILING"));
    Terminal.Result cluster = terminal.run("explain cluster");
    assertThat(cluster.exitCode()).isEqualTo(3);
    assertThat(cluster.output())
        .contains("1 group cannot write dead letters: bad.", "barnabas explain group bad");
    assertThat(terminal.output("groups list"))
        .containsPattern("bad +Share .* 1 +Dead letters failing")
        .containsPattern("fine +Classic .* 0 +-")
        .containsPattern("left +Classic .* 1 +No members");
    assertThat(terminal.output("groups list --type share --json"))
        .contains("\"state\":\"Empty\",\"lag\":1,\"verdict\":\"NOT_WELL\"", "DEAD_LETTERS_FAILING");
  }

  @Test
  void theListSaysWhyItCannotTellOfGroupsThatTheReportHasNoRoomFor() throws Exception {
    var offsets = Map.of(new TopicPartition("jobs", 0), new OffsetAndMetadata(0));
    try (Admin admin = Admin.create(Map.of("bootstrap.servers", address))) {
      for (int i = 0; i < 60; i++) {
        admin.alterConsumerGroupOffsets(i + "g".repeat(30_000), offsets).all().get();
      }
    }

    Terminal.Result listed = terminal.run("groups list");

    long unknown = listed.output().lines().filter(it -> it.endsWith("Cannot tell")).count();
    assertThat(unknown).isPositive();
    assertThat(listed.exitCode()).isZero();
    assertThat(listed.errors()).contains("no room to report", "barnabas explain group");
  }

  @Test
  void aRecordThatWasDiscardedOnceIsOnlyANoteOfTheCluster() throws Exception {
    send(0);
    queue("picky", "share.delivery.delay.ms=0");
    try (var member = new KafkaShareConsumer<>(member("picky"), TEXT, TEXT)) {
      terminal.output("consume jobs -g picky --share --ack reject --max 1");
      member.subscribe(List.of("jobs"));

      terminal.await(
          "explain cluster --json",
          text -> member.poll(Duration.ofMillis(100)).isEmpty() && text.contains("DISCARDED"));

      assertThat(terminal.output("explain cluster")).contains("1 group has discarded records");
      assertThat(terminal.run("explain group picky").exitCode()).isEqualTo(3);
    }
  }

  @Test
  void aMisspelledSubscriptionIsFoundFromTheClusterAndFromItsClient() throws Exception {
    send(0, 0, 0);
    terminal.output("groups reset typo -t jobs --to end --execute");
    try (var member = new KafkaConsumer<>(member("typo"), TEXT, TEXT)) {
      member.subscribe(List.of("jobs", "jbos"));
      terminal.await(
          "explain cluster --json",
          text -> member.poll(Duration.ofMillis(100)).isEmpty() && text.contains("TOPIC_MISSING"));
      terminal.await(
          "explain client worker --json",
          text -> member.poll(Duration.ofMillis(100)).isEmpty() && text.contains("TOPIC_MISSING"));
    }
  }
}
