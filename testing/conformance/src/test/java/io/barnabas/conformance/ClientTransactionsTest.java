package io.barnabas.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.harness.JavaProcess;
import java.io.File;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Transactions of a client in JavaScript and of Java clients of old releases. Their programs write
 * and read the same, and others see the same of it. Both clients are fenced by a time-out.
 */
@Tag("soak")
@OnEverySubject
class ClientTransactionsTest {
  private static final int PARTITIONS = 2;
  private static final int LIMIT_SECONDS = 300;
  private static final long LIMIT_MS = 180_000;

  /** The programs' second consumer begins after b3, in the middle of an aborted transaction. */
  private static final List<String> READ =
      List.of(
          "a0",
          "b0",
          "c0",
          "a2",
          "c2",
          "b3",
          "a4",
          "c4",
          "a6",
          "b6",
          "c6",
          "a8",
          "c8",
          "b9",
          "successor",
          "last");

  /** Three in each of ten rounds, and fenced, successor, late, last and anew. */
  private static final int WRITTEN = 35;

  /** It comes with the last transaction that commits. */
  private static final long OFFSET = 9;

  private final Subject subject;
  @TempDir Path directory = Path.of("target");

  ClientTransactionsTest(Subject subject) {
    this.subject = subject;
  }

  @Test
  void kafkajs() throws Exception {
    ForeignClient.KAFKAJS.mustBeInstalled();
    run(
        List.of("node", Path.of("src", "test", "javascript", "transactions_kafkajs.js").toString()),
        "INVALID_PRODUCER_EPOCH",
        "INVALID_PRODUCER_EPOCH");
  }

  @ParameterizedTest
  @ValueSource(strings = {"2.8", "3.9"})
  void oldJavaClients(String release) throws Exception {
    run(
        JavaProcess.command(
            List.of("-Xmx128m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1"),
            MemberProcess.classPath(release),
            "io.barnabas.frameworks.TransactionalWriter",
            List.of()),
        "ProducerFencedException",
        "InvalidProducerEpochException");
  }

  /**
   * Runs a program, and checks its output and its records.
   *
   * @param fenced the client's name for the coordinator's refusal of an old epoch
   * @param oldEpoch its name for a partition's refusal
   */
  private void run(List<String> program, String fenced, String oldEpoch) throws Exception {
    String servers = subject.broker().bootstrapServers();
    String topic = subject.newTopic(PARTITIONS, Map.of()).name();
    String group = "group-of-" + topic;
    // kafkajs gives up if the group has no coordinator yet. That of a consumer has one.
    assertThat(committed(group)).isEmpty();
    List<String> command = new ArrayList<>(program);
    command.addAll(List.of(servers, topic, group));
    File output = directory.resolve("writer.log").toFile();
    JavaProcess.Result result = JavaProcess.run(command, LIMIT_SECONDS, output);
    assertThat(result.exitCode()).as(result.output()).isZero();
    List<String> told = new ArrayList<>(List.of("> commit after fencing: " + fenced));
    READ.forEach(value -> told.add("> read " + value));
    told.add("> write after time-out: " + oldEpoch);
    told.add("> abort after time-out: " + fenced);
    assertThat(result.output().lines().filter(line -> line.startsWith("> "))).isEqualTo(told);
    List<String> values = new ArrayList<>(READ);
    values.add("anew");
    Await.until(
        "all markers are written",
        LIMIT_MS,
        () ->
            IsolatedReads.values(servers, topic, PARTITIONS, "read_committed")
                .equals(List.of(values, values)));
    assertThat(IsolatedReads.values(servers, topic, PARTITIONS, "read_uncommitted"))
        .allSatisfy(all -> assertThat(all).hasSize(WRITTEN).contains("late", "c3", "fenced"));
    assertThat(committed(group)).containsExactly(Map.entry(new TopicPartition(topic, 0), OFFSET));
  }

  private Map<TopicPartition, Long> committed(String group) throws Exception {
    Map<TopicPartition, Long> committed = new HashMap<>();
    try (Admin admin = subject.admin()) {
      admin
          .listConsumerGroupOffsets(group)
          .partitionsToOffsetAndMetadata()
          .get()
          .forEach((partition, offset) -> committed.put(partition, offset.offset()));
    }
    return committed;
  }
}
