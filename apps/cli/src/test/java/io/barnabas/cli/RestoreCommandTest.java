package io.barnabas.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.world.real.RealWorld;
import java.io.ByteArrayOutputStream;
import java.io.Closeable;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Which directories can be marked as older copies, and what the command leaves alone. */
class RestoreCommandTest {
  private final PrintStream usualOut = System.out;
  private final PrintStream usualErr = System.err;
  private final ByteArrayOutputStream out = new ByteArrayOutputStream();
  private final ByteArrayOutputStream err = new ByteArrayOutputStream();

  @TempDir private Path data;

  @BeforeEach
  void listen() {
    System.setOut(new PrintStream(out, true, StandardCharsets.UTF_8));
    System.setErr(new PrintStream(err, true, StandardCharsets.UTF_8));
  }

  @AfterEach
  void listenNoMore() {
    System.setOut(usualOut);
    System.setErr(usualErr);
  }

  private int restore() {
    return Commands.run("restore", data.toString());
  }

  private String err() {
    return err.toString(StandardCharsets.UTF_8);
  }

  private List<String> files() throws IOException {
    try (Stream<Path> files = Files.list(data)) {
      return files.map(file -> file.getFileName().toString()).sorted().toList();
    }
  }

  private void make(String... names) throws IOException {
    for (String name : names) {
      if (name.endsWith("/")) {
        Files.createDirectory(data.resolve(name));
      } else {
        Files.writeString(data.resolve(name), "");
      }
    }
  }

  @Test
  void marksWhatTheDirectoryHas() throws IOException {
    make("meta.properties", "broker.epoch", "raft/");
    assertThat(restore()).isZero();
    assertThat(files()).contains("restored-partitions", "restored-metadata");
    assertThat(out.toString(StandardCharsets.UTF_8))
        .contains(data + " is marked as an older copy.", "The controllers");
  }

  @Test
  void aDirectoryMayBeMarkedTwiceAndNamedTwice() throws IOException {
    make("meta.properties", "broker.epoch", "raft/");
    assertThat(restore()).isZero();
    List<String> files = files();
    assertThat(Commands.run("restore", data.toString(), data + "/")).isZero();
    assertThat(files()).isEqualTo(files);
  }

  /** Else it would vote as if it were the newest, if the node is started nevertheless. */
  @Test
  void metadataIsMarkedEvenIfPartitionsCannotBe() throws IOException {
    make("meta.properties", "broker.epoch", "restored-partitions/", "metadata/");
    make("metadata/meta.properties", "metadata/raft/");
    Path metadata = data.resolve("metadata");
    assertThat(Commands.run("restore", data.toString(), metadata.toString())).isEqualTo(1);
    assertThat(err()).startsWith("The directory cannot be marked");
    assertThat(metadata.resolve("restored-metadata")).exists();
  }

  @Test
  void takesEitherDirectoriesOrTheBucket() {
    assertThat(Commands.run("restore")).isEqualTo(2);
    assertThat(Commands.run("restore", "--from-bucket", data.toString())).isEqualTo(2);
    assertThat(Commands.run("restore", "--execute", data.toString())).isEqualTo(2);
  }

  @Test
  void refusesWhatIsNoDirectory() {
    assertThat(Commands.run("restore", data + "/away")).isEqualTo(1);
    assertThat(err()).startsWith("There is no directory " + data + "/away");
  }

  @Test
  void aDirectoryWithoutMetadataGetsNoMarkForIt() throws IOException {
    make("meta.properties", "broker.epoch");
    assertThat(restore()).isZero();
    assertThat(files()).contains("restored-partitions").doesNotContain("restored-metadata");
  }

  @Test
  void refusesWhatNoNodeOfAClusterHasUsed() throws IOException {
    assertThat(restore()).isEqualTo(1);
    assertThat(err()).startsWith("There is nothing to restore in " + data);
    make("meta.properties", "notes-0/");
    assertThat(restore()).isEqualTo(1);
    assertThat(err()).contains("no node of a Barnabas cluster has used it");
    assertThat(files()).containsExactly("meta.properties", "notes-0");
  }

  @Test
  void marksEachDirectoryOfAStandaloneNodeAndKeepsItsNote() throws IOException {
    String note = "{\"version\":0,\"metadataVersion\":9,\"leaderEpoch\":2}";
    make("meta.properties", "metadata/", "metadata/meta.properties", "metadata/quorum/");
    Files.writeString(data.resolve("seen-metadata"), note);
    Path metadata = data.resolve("metadata");

    assertThat(restore()).isZero();
    assertThat(Commands.run("restore", data.toString(), metadata.toString())).isZero();

    assertThat(files()).contains("restored-metadata").doesNotContain("restored-partitions");
    assertThat(metadata.resolve("restored-metadata")).exists();
    assertThat(data.resolve("seen-metadata")).hasContent(note);
    assertThat(out.toString(StandardCharsets.UTF_8))
        .contains("it skips the leader epochs and producer IDs", "If other nodes have joined");
  }

  @Test
  void refusesAStandaloneNodesMetadataBesidePartitionsOfACluster() throws IOException {
    make(
        "meta.properties",
        "broker.epoch",
        "metadata/",
        "metadata/meta.properties",
        "metadata/quorum/");
    Path metadata = data.resolve("metadata");

    assertThat(Commands.run("restore", metadata.toString(), data.toString())).isEqualTo(1);

    assertThat(err()).contains("empty its directories");
    assertThat(metadata.resolve("restored-metadata")).doesNotExist();
  }

  @Test
  void refusesWhileANodeUsesTheDirectory() throws IOException {
    make("meta.properties", "broker.epoch");
    try (Closeable held = RealWorld.create().disk().tryLock(data.resolve(".lock")).orElseThrow()) {
      assertThat(restore()).isEqualTo(1);
      assertThat(held).isNotNull();
    }
    assertThat(err()).startsWith("A node uses " + data);
    assertThat(files()).doesNotContain("restored-partitions");
  }
}
