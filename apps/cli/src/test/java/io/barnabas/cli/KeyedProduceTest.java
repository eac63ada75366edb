package io.barnabas.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.zip.CRC32;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Keyed records reach the partition in which their key lives, or the command objects. */
@Tag("slow")
class KeyedProduceTest {
  private static final int KEYS = 30;
  private static final String COMPACTED = " -c cleanup.policy=compact";

  @TempDir private static Path directory;
  private static ServedNode node;
  private static Terminal terminal;

  @BeforeAll
  static void start() throws Exception {
    node = ServedNode.start(directory.resolve("data"), Map.of());
    terminal = node.terminal();
  }

  @AfterAll
  static void stop() {
    node.close();
  }

  /** A command that produces one line for each key. */
  private static String produce(String topic, IntFunction<String> fields) throws IOException {
    List<String> lines =
        IntStream.range(0, KEYS)
            .mapToObj(i -> "{\"key\":\"c%s\",%s}".formatted(i, fields.apply(i)))
            .toList();
    Path file = Files.write(Files.createTempFile(directory, "", ".jsonl"), lines);
    return "produce %s --format json %s".formatted(topic, file);
  }

  private static String tombstones(String topic) throws IOException {
    return produce(topic, _ -> "\"value\":null");
  }

  /** The records that librdkafka has written to a topic of six partitions. */
  private static String exportOfLibrdkafka(String topic) throws IOException {
    return produce(
        topic,
        i -> {
          CRC32 checksum = new CRC32();
          checksum.update(("c" + i).getBytes(UTF_8));
          return "\"value\":\"v\",\"partition\":" + checksum.getValue() % 6;
        });
  }

  /** The number of different pairs of a partition and a key. */
  private static long places(String topic) {
    return terminal
        .output("consume %s --keys --offsets".formatted(topic))
        .lines()
        .map(line -> line.split("\t", -1))
        .map(fields -> fields[0] + " " + fields[2])
        .distinct()
        .count();
  }

  @Test
  void tombstonesFollowTheHashOfTheTopicsRecords() throws IOException {
    terminal.output("topics create customers -p 6" + COMPACTED);
    assertThat(terminal.errors(0, exportOfLibrdkafka("customers"))).isEmpty();
    assertThat(terminal.output(tombstones("customers"))).contains("hashed with crc32");
    assertThat(places("customers")).isEqualTo(KEYS);
  }

  @Test
  void theConsoleFollowsItToo() throws IOException {
    terminal.output("topics create web -p 6" + COMPACTED);
    terminal.output(exportOfLibrdkafka("web"));
    String tombstone = "{\"record\":{\"key\":\"c%s\",\"tombstone\":true}}";
    for (int i = 0; i < 3; i++) {
      node.post("/api/v1/topics/web/records", tombstone.formatted(i));
    }
    assertThat(places("web")).isEqualTo(KEYS);

    terminal.output(tombstones("web") + " --partitioner murmur2");
    assertThatThrownBy(() -> node.post("/api/v1/topics/web/records", tombstone.formatted(0)))
        .hasMessageContaining("code: 422");
  }

  @Test
  void ifNoHashFitsTombstonesAreRefusedAndOtherRecordsGetAWarning() throws IOException {
    terminal.output("topics create mixed -p 6");
    terminal.output(exportOfLibrdkafka("mixed"));
    String values = produce("mixed", _ -> "\"value\":\"w\"");
    assertThat(terminal.errors(0, values + " --partitioner fnv1a")).isEmpty();

    assertThat(terminal.errors(1, tombstones("mixed")))
        .contains("of 60 sampled records", "--partitioner", "No line was written");
    assertThat(terminal.errors(0, values)).containsOnlyOnce("is uncertain");
  }

  @Test
  void anImportIntoMorePartitionsOfACompactedTopicWritesNothing() throws IOException {
    terminal.output("topics create wider kept -p 12" + COMPACTED);
    String command = exportOfLibrdkafka("wider");
    assertThat(terminal.errors(1, command)).contains("--ignore-partitions", "No line was written");

    terminal.output(command + " --ignore-partitions --partitioner crc32");
    assertThat(terminal.output(tombstones("wider"))).contains("hashed with crc32");
    assertThat(places("wider")).isEqualTo(KEYS);
    assertThat(terminal.errors(0, exportOfLibrdkafka("kept") + " --keep-partitions")).isEmpty();
  }

  @Test
  void aPartitionerInTheClientsSettingsDecides() throws IOException {
    terminal.output("topics create spread -p 2" + COMPACTED);
    Path settings =
        Files.writeString(
            directory.resolve("own.properties"),
            "partitioner.class=org.apache.kafka.clients.producer.RoundRobinPartitioner");
    Path lines = Files.writeString(directory.resolve("same-key"), "k:v\n".repeat(10));
    String command = "produce spread -k : --client-config %s %s".formatted(settings, lines);
    terminal.output(command);
    assertThat(places("spread")).isEqualTo(2);
    assertThat(terminal.errors(0, command)).isEmpty();
  }

  @Test
  void anImportIntoAnotherTopicGetsOneWarning() throws IOException {
    terminal.output("topics create events -p 12");
    assertThat(terminal.errors(0, exportOfLibrdkafka("events")))
        .containsOnlyOnce("--ignore-partitions");
  }

  @Test
  void anImportMustFitTheRecordsThatTheTopicHas() throws IOException {
    terminal.output("topics create java -p 6" + COMPACTED);
    assertThat(terminal.output(produce("java", _ -> "\"value\":\"v\""))).doesNotContain("hashed");
    assertThat(terminal.errors(1, exportOfLibrdkafka("java"))).contains("No line was written");
  }
}
