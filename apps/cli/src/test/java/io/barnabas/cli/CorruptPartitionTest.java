package io.barnabas.cli;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.ByteArraySerializer;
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

  @Test
  void theElectionKeepsWhatCanBeReadAndTheRestIsShown() throws Exception {
    writeAndCorrupt();
    try (ServedNode node = ServedNode.start(data, Map.of())) {
      Terminal terminal = node.terminal();
      for (int partition = 0; partition < 2; partition++) {
        String elect = "cluster elect-unclean t:" + partition;
        terminal.await(
            "explain partition t " + partition, it -> it.contains("$ barnabas " + elect));
        assertThat(terminal.output(elect)).contains("has a leader now");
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
