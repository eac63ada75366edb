package io.barnabas.conformance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.errors.ProducerFencedException;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The C client librdkafka, by way of kcat. */
@OnEverySubject
class KcatTest {

  private static final int LINES = 5000;
  private static final int LIMIT_MS = 180_000;

  private final Subject subject;
  @TempDir Path directory = Path.of("target");

  KcatTest(Subject subject) {
    this.subject = subject;
  }

  @BeforeAll
  static void isInstalled() throws InterruptedException {
    ForeignClient.KCAT.mustBeInstalled();
  }

  @ParameterizedTest
  @ValueSource(strings = {"none", "gzip", "snappy", "lz4", "zstd"})
  void whatWentInComesOut(String compression) throws Exception {
    String topic = subject.newTopic(1, Map.of()).name();
    Path input = directory.resolve("input.txt");
    List<String> lines = new ArrayList<>();
    for (int i = 0; i < LINES; i++) {
      lines.add("line " + i + " of some text that repeats, and repeats");
    }
    Files.write(input, lines);
    kcat("-P", "-t", topic, "-p", "0", "-z", compression, "-X", "acks=all", "-l", input.toString());
    assertThat(kcat("-C", "-t", topic, "-p", "0", "-o", "beginning", "-e", "-q")).isEqualTo(lines);
  }

  @Test
  void aGroupReadsEachLineOnce() throws Exception {
    String topic = subject.newTopic(3, Map.of()).name();
    Path input = directory.resolve("input.txt");
    List<String> lines = new ArrayList<>();
    for (int i = 0; i < LINES; i++) {
      lines.add("line " + i);
    }
    Files.write(input, lines);
    kcat("-P", "-t", topic, "-X", "acks=all", "-l", input.toString());
    String[] read = {
      "-G", "group-of-" + topic, "-X", "auto.offset.reset=earliest", "-e", "-q", topic
    };
    assertThat(kcat(read)).containsExactlyInAnyOrderElementsOf(lines);
    assertThat(kcat(read)).isEmpty();
  }

  @Test
  void transactionsAreWrittenAndOnlyCommittedOnesAreRead() throws Exception {
    String topic = subject.newTopic(1, Map.of()).name();
    Map<String, Object> config =
        Map.of(
            "bootstrap.servers",
            subject.broker().bootstrapServers(),
            "transactional.id",
            topic + "-java",
            "transaction.timeout.ms",
            LIMIT_MS);
    try (KafkaProducer<String, String> other =
        new KafkaProducer<>(config, new StringSerializer(), new StringSerializer())) {
      other.initTransactions();
      other.beginTransaction();
      other.send(new ProducerRecord<>(topic, "aborted")).get();
      commit(topic, topic + "-kcat", "one", "two");
      other.abortTransaction();
      other.beginTransaction();
      other.send(new ProducerRecord<>(topic, "open")).get();
      commit(topic, topic + "-kcat", "three");
      assertThat(readOn(topic, "read_committed")).containsExactly("one", "two");
      assertThat(readOn(topic, "read_uncommitted"))
          .containsExactly("aborted", "one", "two", "open", "three");
      // With the other producer's transactional id, kcat aborts the open transaction.
      commit(topic, topic + "-java", "four");
      assertThatThrownBy(other::commitTransaction).isInstanceOf(ProducerFencedException.class);
    }
    String servers = subject.broker().bootstrapServers();
    Await.until(
        "the last marker",
        LIMIT_MS,
        () ->
            IsolatedReads.values(servers, topic, 1, "read_committed").getFirst().contains("four"));
    assertThat(readOn(topic, "read_committed")).containsExactly("three", "four");
  }

  /** Writes lines in one transaction. */
  private void commit(String topic, String id, String... lines) throws Exception {
    Path input = Files.write(directory.resolve("input.txt"), List.of(lines));
    kcat("-P", "-t", topic, "-X", "transactional.id=" + id, "-l", input.toString());
  }

  /** Reads from where the last reader of this isolation level has stopped. */
  private List<String> readOn(String topic, String isolation) throws Exception {
    return kcat(
        "-G",
        topic + "-" + isolation,
        "-X",
        "isolation.level=" + isolation,
        "-X",
        "auto.offset.reset=earliest",
        "-e",
        "-q",
        topic);
  }

  private List<String> kcat(String... arguments) throws Exception {
    List<String> command = new ArrayList<>(List.of("kcat", "-b"));
    command.add(subject.broker().bootstrapServers());
    command.addAll(List.of(arguments));
    File output = directory.resolve("kcat.out").toFile();
    File errors = directory.resolve("kcat.err").toFile();
    Process process =
        new ProcessBuilder(command).redirectOutput(output).redirectError(errors).start();
    process.getOutputStream().close();
    try {
      assertThat(process.waitFor(180, TimeUnit.SECONDS)).as("kcat ends").isTrue();
    } finally {
      process.destroyForcibly();
    }
    assertThat(process.exitValue()).as(Files.readString(errors.toPath())).isZero();
    return Files.readAllLines(output.toPath());
  }
}
