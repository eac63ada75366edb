package io.barnabas.conformance;

import static io.barnabas.conformance.ExplainFixture.commands;
import static io.barnabas.conformance.ExplainFixture.finding;
import static io.barnabas.conformance.ExplainFixture.problems;
import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.admin.explain.ClusterCause;
import io.barnabas.admin.explain.Explanation;
import io.barnabas.admin.explain.Finding;
import io.barnabas.admin.explain.Severity;
import io.barnabas.admin.explain.TopicCause;
import io.barnabas.reports.events.Event;
import io.barnabas.reports.events.EventKind;
import io.barnabas.reports.json.Json;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The situations of partitions, topics and nodes; see {@link ExplainTest}. */
interface ClusterSituations {
  @Test
  default void question9AReplicaOnAKilledNode(ExplainFixture situation) throws Exception {
    List<Integer> nodes = activeControllerFirst(situation);
    int lost = nodes.getLast();
    String wide = situation.topic(new NewTopic("invoices", Map.of(0, nodes)));
    String strict =
        situation.topic(
            new NewTopic("ledger", Map.of(0, nodes)).configs(Map.of("min.insync.replicas", "3")));
    String single = situation.topic(new NewTopic("drafts", Map.of(0, List.of(lost))));
    assertThat(situation.explain(Explanation::isHealthy, "partition", wide, "0").findings())
        .isEmpty();

    long killedMs = System.currentTimeMillis();
    situation.cluster().node(lost).kill();

    Explanation underReplicated =
        situation.explain(TopicCause.BROKER_FENCED, "partition", wide, "0");
    assertThat(causes(underReplicated)).containsExactly("BROKER_FENCED");
    Finding finding = underReplicated.findings().getFirst();
    assertThat(finding.severity()).isEqualTo(Severity.WARNING);
    assertThat(finding.what()).contains("under-replicated", "node " + lost);
    assertThat(finding.why().orElseThrow()).contains("lost its connection");
    assertThat(finding.sinceMs().orElseThrow()).isBetween(killedMs, underReplicated.timeMs());

    assertThat(situation.explain(TopicCause.BROKER_FENCED, "topic", strict).findings())
        .singleElement()
        .matches(
            it -> it.severity() == Severity.ERROR && it.what().contains("acks=all is refused"));
    assertThat(situation.explain(TopicCause.BROKER_FENCED, "topic", single).findings())
        .singleElement()
        .matches(it -> it.severity() == Severity.ERROR && it.what().contains("is offline"));

    Explanation cluster = situation.explain(TopicCause.BROKER_FENCED, "cluster");
    // The refused writes of an earlier test on these nodes are a warning for some seconds.
    assertThat(problems(cluster))
        .filteredOn(cause -> !cause.equals("WRITES_REFUSED"))
        .containsExactly("BROKER_FENCED");
    assertThat(cluster.findings().getFirst().details()).anyMatch(it -> it.contains("drafts-0"));
    CommandLine.Result status = situation.run(List.of("cluster", "status"));
    assertThat(status.exitCode()).isEqualTo(3);
    assertThat(status.output()).contains(cluster.findings().getFirst().steps().getFirst().text());
    assertThat(problems(situation.explain(TopicCause.BROKER_FENCED, "node", "" + lost)))
        .containsExactly("BROKER_FENCED");

    situation.restartNodes();
    situation.explain(it -> problems(it).isEmpty() && it.unknowns().isEmpty(), "cluster");
    situation.admin().deleteTopics(List.of(single)).all().get();
  }

  @Test
  default void question10ALeaderThatWasStoppedAndThenKilled(ExplainFixture situation)
      throws Exception {
    List<Integer> nodes = activeControllerFirst(situation).reversed();
    int preferred = nodes.getFirst();
    String topic = situation.topic(new NewTopic("shipments", Map.of(0, nodes)));

    situation.cluster().node(preferred).stop();
    situation.restartNodes();
    Explanation stopped = situation.explain(Explanation::isHealthy, "partition", topic, "0");
    assertThat(causes(stopped)).containsExactly("LEADER_SHUT_DOWN");
    Finding handover = stopped.findings().getFirst();
    assertThat(handover.what()).contains("from node " + preferred);
    assertThat(situation.runRecorded(List.of("topics", "describe", topic)).output())
        .containsPattern("shipments-0: leader . since .*Z, because .* controlled shutdown");

    assertThat(situation.runSuggested(commands(handover).getFirst()).exitCode()).isZero();
    assertThat(causes(situation.explain(TopicCause.PREFERRED_ELECTION, "topic", topic)))
        .containsExactly("PREFERRED_ELECTION");

    situation.cluster().node(preferred).kill();
    assertThat(
            causes(
                situation.explain(
                    it -> it.has(TopicCause.LEADER_FAILED) && it.has(TopicCause.BROKER_FENCED),
                    "topic",
                    topic)))
        .containsExactly("BROKER_FENCED", "LEADER_FAILED");
  }

  @Test
  default void question11OldRecordsThatRetentionKeeps(ExplainFixture situation) throws Exception {
    long nowMs = System.currentTimeMillis();
    long dayMs = Duration.ofDays(1).toMillis();
    Map<String, String> hour = Map.of("retention.ms", "3600000");
    String active = written(situation, "clicks", hour, nowMs - dayMs, nowMs);
    String due = written(situation, "visits", hour, nowMs - dayMs);
    String future =
        written(
            situation,
            "sensors",
            Map.of("retention.ms", "3600000", "message.timestamp.after.max.ms", "" + 6 * dayMs),
            nowMs - dayMs,
            nowMs + 5 * dayMs);
    String compacted =
        written(situation, "prices", Map.of("cleanup.policy", "compact"), nowMs, nowMs);
    String young = written(situation, "views", hour, nowMs);

    Explanation kept = situation.explain(TopicCause.RETENTION_ACTIVE_SEGMENT, "topic", active);
    assertThat(causes(kept)).containsExactly("RETENTION_ACTIVE_SEGMENT");
    assertThat(causes(situation.explain(TopicCause.RETENTION_NEXT_CHECK, "topic", due)))
        .containsExactly("RETENTION_NEXT_CHECK");
    assertThat(causes(situation.explain(TopicCause.RETENTION_FUTURE_TIMESTAMP, "topic", future)))
        .containsExactly("RETENTION_FUTURE_TIMESTAMP");
    assertThat(causes(situation.explain(TopicCause.COMPACTION_ACTIVE_SEGMENT, "topic", compacted)))
        .containsExactly("COMPACTION_ACTIVE_SEGMENT");
    assertThat(situation.explain(Explanation::isHealthy, "topic", young).findings()).isEmpty();

    List<String> remedies = commands(kept.findings().getFirst());
    assertThat(situation.runSuggested(remedies.getFirst()).output()).contains("segment.ms=900000");
    assertThat(situation.runSuggested(remedies.getLast() + " --json").output())
        .contains("\"then\":1");
  }

  @Test
  default void question12ATopicThatFillsANodeAndTheClientThatLoadsIt(ExplainFixture situation)
      throws Exception {
    String topic = situation.topic(new NewTopic("video", Map.of(0, List.of(1, 2, 3))));
    try (KafkaProducer<byte[], byte[]> producer =
        situation.clients().producer(Map.of("client.id", "camera's feed"))) {
      for (int i = 0; i < 60; i++) {
        producer.send(new ProducerRecord<>(topic, new byte[500_000])).get();
      }
      Explanation node =
          situation.explain(
              it -> {
                var _ = producer.send(new ProducerRecord<>(topic, new byte[500_000]));
                return it.isHealthy()
                    && it.has(ClusterCause.NODE_LOAD)
                    && finding(it, ClusterCause.NODE_LOAD).details().getFirst().contains(topic);
              },
              "node",
              "1");
      assertThat(causes(node)).containsExactly("DISK_USAGE", "NODE_LOAD");
      assertThat(finding(node, ClusterCause.DISK_USAGE).details().getFirst())
          .startsWith("Topic video has ");
      assertThat(commands(finding(node, ClusterCause.NODE_LOAD)))
          .containsExactly("barnabas explain client 'camera'\\''s feed'");
    } finally {
      situation.admin().deleteTopics(List.of(topic)).all().get();
    }
  }

  @Test
  default void aTopicPointsToRefusedWritesAndAnOpenTransaction(ExplainFixture situation)
      throws Exception {
    String topic = situation.topic("refunds", 1, Map.of("max.message.bytes", "1000"));
    Map<String, ?> transactional =
        Map.of("transactional.id", "-refunds $1", "transaction.timeout.ms", 600_000);
    try (KafkaProducer<byte[], byte[]> open = situation.clients().producer(transactional);
        KafkaProducer<byte[], byte[]> large =
            situation.clients().producer(Map.of("client.id", "scanner"))) {
      open.initTransactions();
      open.beginTransaction();
      open.send(new ProducerRecord<>(topic, new byte[1])).get();
      Explanation explanation =
          situation.explain(
              it -> {
                var _ = large.send(new ProducerRecord<>(topic, new byte[2_000]));
                return it.has(TopicCause.OPEN_TRANSACTION) && !it.isHealthy();
              },
              "topic",
              topic);
      assertThat(causes(explanation)).containsExactly("WRITES_REFUSED", "OPEN_TRANSACTION");
      assertThat(explanation.findings().getFirst().what()).contains("scanner", "MESSAGE_TOO_LARGE");
      assertThat(situation.explain(TopicCause.OPEN_TRANSACTION, "cluster").findings())
          .filteredOn(Finding::isProblem)
          .allMatch(it -> it.is(TopicCause.WRITES_REFUSED));

      String abort = commands(finding(explanation, TopicCause.OPEN_TRANSACTION)).getFirst();
      assertThat(situation.runSuggested(abort).exitCode()).isZero();
      situation.explain(it -> !it.has(TopicCause.OPEN_TRANSACTION), "topic", topic);
    }
  }

  @Test
  default void followingMissesAndRepeatsNoEventAcrossAFailover(
      ExplainFixture situation, @TempDir Path directory) throws Exception {
    String topic = situation.topic("followed", 6, Map.of());
    String since = Instant.now().toString();
    List<String> events = List.of("events", "--json", "--max", "2000", "--since", since);
    List<String> follow = new ArrayList<>(events);
    follow.add("--follow");
    Process follower = CommandLine.begin(directory, situation.withCluster(follow));
    try {
      joinAndLeave(situation, topic, "before");
      ClusterSubject.await("the first events", () -> !lines(directory).isEmpty());
      situation.cluster().node(activeControllerFirst(situation).getFirst()).kill();
      situation.awaitPartitions(topic, each -> each.isr().size() == 2);
      joinAndLeave(situation, topic, "after");
      situation.restartNodes();
      situation.run(List.of("cluster", "elect-leaders"));

      List<String> all = situation.run(events).output().lines().toList();
      assertThat(all.stream().map(line -> Json.read(line, Event.class).kind()))
          .contains(
              EventKind.CONTROLLER_CHANGED,
              EventKind.LEADER_CHANGED,
              EventKind.ISR_EXPANDED,
              EventKind.GROUP_STABILIZED);
      ClusterSubject.await("all events", () -> lines(directory).containsAll(all));
      assertThat(lines(directory)).doesNotHaveDuplicates();
      assertThat(situation.run(List.of("events", "--only", "nodes")).output())
          .contains("is fenced")
          .doesNotContain("followed-0", "after-0");
      situation.runRecorded(List.of("events", "--topic", topic, "--partition", "0"));
      assertThat(situation.runRecorded(List.of("events", "--group", "after-0")).output().lines())
          .isNotEmpty()
          .allMatch(line -> line.contains("after-0"));
    } finally {
      follower.destroyForcibly().waitFor();
    }
  }

  private static List<String> lines(Path directory) throws IOException {
    return Files.readAllLines(directory.resolve("out"));
  }

  /** The names of these groups put one on each partition of {@code __consumer_offsets}. */
  private static void joinAndLeave(ExplainFixture situation, String topic, String prefix)
      throws Exception {
    for (int i = 0; i < 3; i++) {
      try (KafkaConsumer<byte[], byte[]> consumer =
          situation.clients().consumer(Map.of("group.id", prefix + "-" + i))) {
        consumer.subscribe(List.of(topic));
        ClusterSubject.await(
            "an assignment",
            () -> {
              consumer.poll(Duration.ofMillis(100));
              return !consumer.assignment().isEmpty();
            });
      }
    }
  }

  private static List<String> causes(Explanation explanation) {
    return explanation.findings().stream().map(Finding::cause).toList();
  }

  /** The loss of the active controller has other causes than that of a broker. */
  static List<Integer> activeControllerFirst(ExplainFixture situation) throws Exception {
    int active = situation.admin().describeMetadataQuorum().quorumInfo().get().leaderId();
    return situation.cluster().ids().stream()
        .sorted(Comparator.comparing(id -> id != active))
        .toList();
  }

  /** A new topic with one record for each timestamp. */
  private static String written(
      ExplainFixture situation, String name, Map<String, String> configs, long... timestampsMs)
      throws Exception {
    String topic = situation.topic(name, 1, configs);
    try (KafkaProducer<byte[], byte[]> producer = situation.clients().producer(Map.of())) {
      for (long timestampMs : timestampsMs) {
        producer.send(new ProducerRecord<>(topic, 0, timestampMs, new byte[1], new byte[1])).get();
      }
    }
    return topic;
  }
}
