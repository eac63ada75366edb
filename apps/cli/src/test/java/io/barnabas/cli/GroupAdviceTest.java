package io.barnabas.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.admin.explain.Severity;
import io.barnabas.admin.explain.group.GroupProblem;
import io.barnabas.cli.Operator.Advice;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Follows the advice about the consumer group g, which reads the topic t. */
@Tag("slow")
class GroupAdviceTest {
  private static final TopicPartition READ = new TopicPartition("t", 0);

  @RegisterExtension private final Operator operator = new Operator();
  @TempDir private Path directory = Path.of("target");
  private final FaultyWorld faults = new FaultyWorld();
  private Duration skipped = Duration.ZERO;
  private ServedNode node;

  @BeforeEach
  void start() throws Exception {
    node = ServedNode.start(faults.world(), directory.resolve("data"), Map.of());
  }

  @AfterEach
  void stop() {
    node.close();
  }

  private void skip(Duration time) {
    skipped = skipped.plus(time);
    faults.repair();
    faults.setWallClockAhead(skipped);
  }

  private void produce(String... values) throws Exception {
    node.terminal().output("produce t " + Files.write(directory.resolve("in"), List.of(values)));
  }

  private KafkaConsumer<String, String> member(Map<String, String> more) {
    Map<String, Object> settings = new HashMap<>();
    settings.put("bootstrap.servers", node.address());
    settings.put("group.id", "g");
    settings.put("client.id", "reader");
    settings.put("auto.offset.reset", "earliest");
    settings.put("enable.auto.commit", "false");
    settings.put("fetch.max.wait.ms", "20");
    settings.putAll(more);
    var consumer =
        new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer());
    consumer.subscribe(List.of("t"));
    return consumer;
  }

  /** One life of a consumer, which exits at the record "poison". Returns what it has committed. */
  private List<String> run(Map<String, String> settings) {
    List<String> done = new ArrayList<>();
    try (var consumer = member(settings)) {
      for (ConsumerRecord<String, String> record : consumer.poll(Duration.ofMinutes(1))) {
        if (record.value().equals("poison")) {
          break;
        }
        consumer.commitSync(Map.of(READ, new OffsetAndMetadata(record.offset() + 1)));
        done.add(record.value());
      }
    }
    return done;
  }

  private void crashUntilStuck(Map<String, String> settings) throws Exception {
    node.terminal().output("topics create t");
    produce("a", "poison", "b", "c");
    Terminal.Polling polling = new Terminal.Polling();
    while (true) {
      run(settings);
      skip(Duration.ofSeconds(30));
      String said = node.terminal().run("explain group g").output();
      assertThat(said).doesNotContain("delete");
      if (said.contains("Members come and go without passing that offset")) {
        return;
      }
      polling.pause(said);
    }
  }

  @ParameterizedTest
  @CsvSource({"classic, false", "consumer, false", "classic, true", "consumer, true"})
  void aCrashLoopIsFoundWithEachProtocol(String protocol, boolean isStatic) throws Exception {
    Map<String, String> settings = new HashMap<>(Map.of("group.protocol", protocol));
    if (isStatic) {
      settings.put("group.instance.id", "pod-0");
    }
    crashUntilStuck(settings);
    assertThat(node.terminal().run("explain group g").output())
        .contains("t-0 is stuck at offset 1, with 3 records to read.");
  }

  @Test
  @Follows(cause = "PARTITION_STUCK", command = "groups reset", in = "CrashLoopFindings")
  void aNewCoordinatorKnowsOfACrashLoopAndItsRecordCanBeSkipped() throws Exception {
    crashUntilStuck(Map.of());
    stop();
    start();
    Terminal terminal = node.terminal();

    Advice ofCluster = operator.sees(terminal, "cluster", GroupProblem.PARTITION_STUCK);
    assertThat(ofCluster.run("explain group").output()).contains("t-0 is stuck at offset 1");
    terminal.await(
        3, "explain cluster", "The cluster: no problem found.", "Its clients: 1 problem.");
    terminal.await(
        0,
        "explain cluster --ignore-clients --json",
        "\"verdict\":\"NOT_WELL\"",
        "\"verdicts\":{\"cluster\":\"WELL\",\"clients\":\"NOT_WELL\"}",
        "\"explains\":[\"group\",\"g\"]");
    terminal.output("cluster status");

    Advice advice = operator.sees(terminal, "group g", GroupProblem.PARTITION_STUCK);
    assertThat(advice.follow("consume")).isEqualTo("poison\n");
    advice.follow("groups reset", "--execute");
    advice.isResolved();
    assertThat(run(Map.of())).containsExactly("b", "c");
  }

  @Test
  void aCrashLoopBeforeTheFirstCommitDoesNotPassForWell() throws Exception {
    node.terminal().output("topics create t");
    produce("poison");
    for (int crash = 0; crash < 3; crash++) {
      run(Map.of());
    }
    try (var consumer = member(Map.of())) {
      assertThat(consumer.poll(Duration.ofMinutes(1))).hasSize(1);
      node.terminal().await(4, "explain group g", "none has committed an offset");
      node.terminal().await(4, "explain cluster", "Its clients: cannot tell");
      node.terminal().output("explain cluster --ignore-clients");
    }
  }

  private Advice absence() {
    return operator.sees(node.terminal(), "group g", GroupProblem.NO_MEMBERS);
  }

  @ParameterizedTest
  @CsvSource({"classic", "consumer"})
  @Follows(cause = "NO_MEMBERS", command = "groups delete", in = "AbsenceFindings")
  void aScheduledJobIsANoteUntilItStaysAway(String protocol) throws Exception {
    node.terminal().output("topics create t");
    produce("first");
    for (int minutes : List.of(170, 50, 90, 300)) {
      assertThat(run(Map.of("group.protocol", protocol))).hasSize(1);
      produce("next");
      skip(Duration.ofMinutes(minutes));
      assertThat(absence().finding().severity()).isEqualTo(Severity.NOTE);
      node.terminal().output("explain group g");
    }
    skip(Duration.ofMinutes(60));
    assertThat(absence().finding().severity()).isEqualTo(Severity.WARNING);
    assertThat(absence().commands()).isEmpty();

    skip(Duration.ofDays(1));
    absence().follow("groups delete");
    assertThat(node.terminal().output("groups list --json")).doesNotContain("\"g\"");
    node.terminal().await(0, "explain cluster", "no problem found");
  }

  @Test
  @Follows(cause = "OFFSET_OUT_OF_RANGE", command = "groups reset", in = "OffsetFindings")
  void anOffsetPastTheEnd() throws Exception {
    node.terminal().output("topics create t");
    produce("a");
    try (Admin admin = Admin.create(Map.of("bootstrap.servers", node.address()))) {
      admin.alterConsumerGroupOffsets("g", Map.of(READ, new OffsetAndMetadata(9))).all().get();
    }
    Advice advice = operator.sees(node.terminal(), "group g", GroupProblem.OFFSET_OUT_OF_RANGE);

    advice.follow("groups reset", "--execute");

    advice.isResolved();
    produce("b");
    assertThat(run(Map.of())).containsExactly("b");
  }

  @Test
  @Follows(cause = "STARTED_AT_END", command = "groups reset", in = "DeliveryFindings")
  @Follows(cause = "CAUGHT_UP", command = "groups reset", in = "DeliveryFindings")
  void membersThatAreAtTheEndReadTheEarlierRecords() throws Exception {
    node.terminal().output("topics create t");
    produce("a", "b");
    Map<String, String> latest = Map.of("auto.offset.reset", "latest");
    for (GroupProblem cause : List.of(GroupProblem.STARTED_AT_END, GroupProblem.CAUGHT_UP)) {
      Advice advice;
      try (var consumer = member(latest)) {
        node.terminal()
            .await(
                "groups list",
                _ ->
                    consumer.poll(Duration.ofMillis(100)).isEmpty()
                        && node.terminal()
                            .run("explain group g --json")
                            .output()
                            .contains(cause.name()));
        advice = operator.sees(node.terminal(), "group g", cause);
      }

      advice.follow("groups reset", "--execute");

      advice.isResolved();
      assertThat(run(latest)).containsExactly("a", "b");
    }
  }
}
