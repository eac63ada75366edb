package io.barnabas.cli;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.WRITE;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What the command says before and after it brings partitions back. */
class StraysCommandTest {
  private final PrintStream usualOut = System.out;
  private final ByteArrayOutputStream out = new ByteArrayOutputStream();

  @TempDir private Path data;

  @BeforeEach
  void listen() {
    System.setOut(new PrintStream(out, true, StandardCharsets.UTF_8));
  }

  @AfterEach
  void listenNoMore() {
    System.setOut(usualOut);
  }

  private String run(String... arguments) {
    out.reset();
    assertThat(Commands.run(arguments)).isZero();
    return out.toString(StandardCharsets.UTF_8);
  }

  @Test
  void changesNothingWithoutExecute() throws IOException {
    Files.writeString(
        data.resolve("meta.properties"),
        "cluster.id=iyTk3ZqORyeKZjkWMZsPDg\nnode.id=1\nversion=1\n");
    Path stray = Files.createDirectory(data.resolve("notes-0.FXbMCkGqXK32Rw45QQboog-stray"));
    Files.writeString(
        stray.resolve("partition.metadata"), "version: 0\ntopic_id: 7U9NtpIhQ6i-OEetePV9tw");

    assertThat(run("strays", data.toString()))
        .contains("notes           1  comes back; its settings are lost", "Nothing was changed.");
    assertThat(stray).exists();
    assertThat(run("strays", "--execute", data.toString())).contains("Done. Start the node.");
    assertThat(stray).doesNotExist();
    assertThat(data.resolve("notes-0")).exists();
    assertThat(run("strays", "--execute", data.toString()))
        .isEqualTo("There is nothing to bring back.%n".formatted());
  }

  /** The topic's other partition stays too, or the topic would come back without this one. */
  @Test
  void aTopicWithAnOldFormatStaysAsItIs() throws IOException {
    Files.writeString(
        data.resolve("meta.properties"),
        "cluster.id=iyTk3ZqORyeKZjkWMZsPDg\nnode.id=1\nversion=1\n");
    Path first = stray("old-0", "7U9NtpIhQ6i-OEetePV9tw", 2);
    Path second = stray("old-1", "7U9NtpIhQ6i-OEetePV9tw", 2, 1, 2);
    Path other = stray("new-0", "8U9NtpIhQ6i-OEetePV9tw", 2, 2);
    assertThat(run("strays", "--execute", data.toString()).lines())
        .anyMatch(line -> line.matches("old +2  stays away: .*v0 or v1.*mirror.*"))
        .anyMatch(line -> line.matches("new +1  comes back.*"))
        .noneMatch(line -> line.matches("old .*comes back.*"));
    assertThat(first).exists();
    assertThat(second).exists();
    assertThat(other).doesNotExist();
  }

  /** A folder with one batch for each of these formats. */
  private Path stray(String partition, String topicId, int... magics) throws IOException {
    Path stray = Files.createDirectory(data.resolve(partition + ".FXbMCkGqXK32Rw45QQboog-stray"));
    Files.writeString(stray.resolve("partition.metadata"), "version: 0\ntopic_id: " + topicId);
    Files.writeString(stray.resolve("leader-epoch-checkpoint"), "0\n1\n0 0\n");
    try (FileChannel file =
        FileChannel.open(stray.resolve("0".repeat(20) + ".log"), CREATE, WRITE)) {
      for (int i = 0; i < magics.length; i++) {
        SimpleRecord record = new SimpleRecord(1_000, new byte[1]);
        MemoryRecords.withRecords((byte) magics[i], i, Compression.NONE, record).writeFullyTo(file);
      }
    }
    return stray;
  }
}
