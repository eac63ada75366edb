package io.barnabas.cli;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.world.simulated.fixtures.FreePorts;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.apache.kafka.common.utils.Utils;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** An operator follows the steps of {@code explain} on a standalone node with flipped bits. */
@Tag("slow")
class CorruptPartitionTest {
  @TempDir private Path data;

  private void writeAndCorrupt() throws Exception {
    try (ServedNode node = ServedNode.start(data, Map.of());
        KafkaProducer<byte[], byte[]> producer =
            new KafkaProducer<>(
                Map.of("bootstrap.servers", node.address()),
                new ByteArraySerializer(),
                new ByteArraySerializer())) {
      node.terminal().output("topics create t --partitions 2");
      for (String value : List.of("first", "second", "third")) {
        producer.send(new ProducerRecord<>("t", 0, null, value.getBytes(UTF_8))).get();
        producer.send(new ProducerRecord<>("t", 1, null, value.getBytes(UTF_8))).get();
      }
    }
    for (String folder : List.of("t-0", "t-1")) {
      Path segment = data.resolve(folder).resolve("0".repeat(20) + ".log");
      String content = Files.readString(segment, ISO_8859_1);
      Files.writeString(segment, content.replace("second", "Second"), ISO_8859_1);
    }
  }

  private static ServedNode startWithoutSkipping(Path data) throws Exception {
    return ServedNode.start(data, Map.of("log.recovery.skip.lost.records", "false"));
  }

  @Test
  void byDefaultTheNodeSkipsWhatIsUnreadableAndReportsTheLoss() throws Exception {
    writeAndCorrupt();
    try (ServedNode node = ServedNode.start(data, Map.of())) {
      Terminal terminal = node.terminal();
      terminal.await(3, "cluster status", "accept-loss t:0", "accept-loss t:1");
      terminal.await(3, "cluster status", "All partitions have a leader");
      assertThat(terminal.run("explain topic t --json").output())
          .contains("RECORDS_LOST")
          .doesNotContain("elect-unclean");
      assertThat(terminal.output("cluster elect-unclean t:0"))
          .isEqualTo("t-0 has a leader already.\n");

      terminal.output("cluster accept-loss t");
      terminal.await(0, "cluster status", "All partitions have a leader");
      assertThat(terminal.output("consume t --from beginning --max 4"))
          .contains("first", "third")
          .doesNotContainIgnoringCase("second");
    }
  }

  @Test
  void aLostOffsetCommitHoldsUpItsGroupsUntilTheOperatorGivesItUp() throws Exception {
    Map<String, String> settings = Map.of("offsets.topic.num.partitions", "1");
    var offsets = Map.of(new TopicPartition("t", 0), new OffsetAndMetadata(0));
    try (ServedNode node = ServedNode.start(data, settings);
        Admin admin = Admin.create(Map.of("bootstrap.servers", node.address()))) {
      node.terminal().output("topics create t");
      admin.alterConsumerGroupOffsets("audit", offsets).all().get();
      admin.alterConsumerGroupOffsets("billing", offsets).all().get();
    }
    Path segment = data.resolve("__consumer_offsets-0").resolve("0".repeat(20) + ".log");
    String content = Files.readString(segment, ISO_8859_1);
    Files.writeString(segment, content.replace("billing", "Billing"), ISO_8859_1);

    try (ServedNode node = ServedNode.start(data, settings);
        Admin admin = Admin.create(Map.of("bootstrap.servers", node.address()))) {
      Terminal terminal = node.terminal();
      String command = "cluster elect-unclean __consumer_offsets:0";
      terminal.await(3, "cluster status", "1 partition without leader", command);
      terminal.await(3, "explain topic __consumer_offsets", "never skips", command);
      terminal.await(0, command + " --dry-run", "The election takes node 1, and loses at most");

      assertThat(terminal.output(command)).contains("has a leader now: node 1.");
      assertThat(admin.listConsumerGroupOffsets("audit").partitionsToOffsetAndMetadata().get())
          .isEqualTo(offsets);
      terminal.await(0, "cluster status", "All partitions have a leader");
    }
  }

  @Test
  void aMissingFolderWaitsForTheOperator() throws Exception {
    writeAndCorrupt();
    Utils.delete(data.resolve("t-1").toFile());
    try (ServedNode node = ServedNode.start(data, Map.of())) {
      Terminal terminal = node.terminal();
      terminal.await(3, "cluster status", "1 partition without leader", "elect-unclean t:1");
      assertThat(terminal.output("cluster elect-unclean t:1"))
          .contains("All records may be lost.", "t-1 has a leader now: node 1.");
      terminal.await("cluster status", it -> it.contains("All partitions have a leader"));
    }
  }

  @Test
  void oneCommandGivesUpTheNewestSchemaAndItsIdIsNotUsedAgain(@TempDir Path files)
      throws Exception {
    Map<String, String> registry =
        Map.of("schema.registry.listener", "http://127.0.0.1:" + FreePorts.one());
    Path kept = Files.writeString(files.resolve("kept.avsc"), "\"int\"");
    Path lost = Files.writeString(files.resolve("lost.avsc"), "\"long\"");
    try (ServedNode node = ServedNode.start(data, registry)) {
      node.terminal().output("schemas register users " + kept);
      assertThat(node.terminal().output("schemas register payments " + lost)).contains("ID 2");
    }
    Path segment = data.resolve("_schemas-0").resolve("0".repeat(20) + ".log");
    String content = Files.readString(segment, ISO_8859_1);
    Files.writeString(segment, content.replace("payments", "Payments"), ISO_8859_1);

    try (ServedNode node = ServedNode.start(data, registry)) {
      Terminal terminal = node.terminal();
      String elect = "cluster elect-unclean _schemas:0";
      terminal.await(3, "cluster status", elect, "skips 20,000 IDs");
      terminal.await(0, elect + " --dry-run", "The election takes node 1, and loses at most");
      assertThat(terminal.output(elect)).contains("has a leader now");
      terminal.await(0, "cluster status", "All partitions have a leader");
      assertThat(terminal.output("schemas register refunds " + lost))
          .containsPattern("ID 20\\d{3}");
    }
  }

  @Test
  void thePreviewChangesNothingAndProgramsGetOneObjectForEachPartition() throws Exception {
    writeAndCorrupt();
    try (ServedNode node = startWithoutSkipping(data)) {
      Terminal terminal = node.terminal();
      String dryRun = "cluster elect-unclean t:0 --dry-run";
      terminal.await(dryRun, it -> it.contains("log end offset is 3"));
      assertThat(terminal.output(dryRun))
          .isEqualTo(
              """
              t-0 is offline. Its newest known log end offset is 3.
              NODE  STATE    ISR/ELR  LAST READABLE  UNREADABLE  WOULD LOSE
                 1  corrupt  yes                  2           1           1
              The election takes node 1, and loses at most 1 offset of the known log. \
              It first copies what running replicas have.
              Nothing was changed.
              """);
      assertThat(terminal.output(dryRun + " --json"))
          .contains("\"waiting\":true,\"chosen\":1", "\"lostOffsets\":1")
          .hasLineCount(1);
      assertThat(terminal.output("cluster elect-unclean t:0 --json"))
          .isEqualTo("{\"topic\":\"t\",\"partition\":0,\"elected\":true,\"leader\":1}\n");
    }
  }

  @Test
  void theElectionKeepsWhatCanBeReadAndTheRestIsShown() throws Exception {
    writeAndCorrupt();
    try (ServedNode node = startWithoutSkipping(data)) {
      Terminal terminal = node.terminal();
      for (int partition = 0; partition < 2; partition++) {
        String elect = "cluster elect-unclean t:" + partition;
        terminal.await("explain topic t", it -> it.contains("$ barnabas " + elect));
        assertThat(terminal.output(elect))
            .containsSubsequence("WOULD LOSE", "takes node 1", "has a leader now: node 1.");
        terminal.await("explain partition t " + partition, it -> it.contains("has set aside"));
      }
      String one = terminal.run("explain partition t 0").output();
      assertThat(one).contains("of t-0 in " + data).doesNotContain("of t-1");
      String dump =
          one.lines()
              .filter(line -> line.contains("$ barnabas log dump"))
              .findFirst()
              .orElseThrow();
      assertThat(
              new Terminal("--json").run(dump.strip().substring("$ barnabas ".length())).output())
          .contains("does not match its checksum");
      for (String subject : List.of("topic t", "node 1", "cluster")) {
        assertThat(terminal.run("explain " + subject).output())
            .contains("Note:    2 folders with", "of t-0 in", "of t-1 in", "Delete the folder");
      }
    }
    assertThat(new Terminal(data.toString()).output("log verify")).contains("nothing is corrupt");
    assertThat(new Terminal(data.resolve("t-0").toString()).output("log dump --records"))
        .contains("first", "third");
  }
}
