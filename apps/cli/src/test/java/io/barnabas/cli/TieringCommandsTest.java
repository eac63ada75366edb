package io.barnabas.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What operators see of tiered storage. */
@Tag("soak")
class TieringCommandsTest {
  private static final String RESTORE = "restore --from-bucket";
  static final String TIERED = " --config remote.storage.enable=true --config segment.ms=1";
  private static final String KAFKA = "kafka_server_brokertopicmetrics_remote";

  static Map<String, String> settings(Path store) {
    return Map.of(
        "remote.log.storage.system.enable", "true",
        "remote.storage.directory", store.toString(),
        "remote.log.metadata.topic.num.partitions", "1",
        "remote.log.manager.task.interval.ms", "50",
        "remote.storage.backup.interval.ms", "100",
        "remote.storage.sweep.interval.ms", "1000",
        "log.retention.check.interval.ms", "50",
        "log.initial.task.delay.ms", "0");
  }

  @Test
  void oneOfTwoClustersIsPreviewedRestoredAndAdopted(@TempDir Path directory) throws Exception {
    Path store = Files.createDirectory(directory.resolve("store"));
    try (ServedNode node = ServedNode.start(directory.resolve("new"), settings(store))) {
      Terminal terminal = node.terminal();
      String source = runAndLose("wanted", directory, terminal);
      String other = runAndLose("other", directory, terminal);
      assertThat(terminal.errors(1, RESTORE + " --execute")).contains("--source", source, other);
      assertThat(terminal.errors(1, RESTORE + " --source wrong")).contains(source, other);

      String command = RESTORE + " --adopt --source=" + source;
      assertThat(terminal.output(command))
          .contains("METADATA COPIED", "Nothing was changed")
          .containsPattern("plain +1 +none: not tiered, comes back empty")
          .doesNotContain(other);
      assertThat(terminal.output(command + " --execute"))
          .containsPattern("TOPIC +PARTITION +START +END +RECORDS UP TO")
          .containsPattern("wanted +0 +0 +1 ")
          .containsPattern("plain +all +0 +0 +none: not tiered, comes back empty");
      terminal.await("explain topic wanted", it -> it.contains("offsets 0 to 0"));
      assertThat(node.post("/api/v1/topics/wanted/records/search", "{}")).contains("remembered");

      terminal.output("topics config set wanted retention.ms=1");
      terminal.await("topics list", _ -> files(store.resolve(source), ".log").isEmpty());
      assertThat(files(store.resolve(other), ".log")).isNotEmpty();
    }
  }

  /** Leaves a cluster with one tiered record in the store, and returns its name. */
  private static String runAndLose(String topic, Path directory, Terminal observer)
      throws Exception {
    Pattern listed = Pattern.compile("Topics of (\\S+):\n(.+\n)+%s +1 +those".formatted(topic));
    try (var node =
        ServedNode.start(directory.resolve(topic), settings(directory.resolve("store")))) {
      Terminal terminal = node.terminal();
      terminal.output("topics create plain");
      terminal.output("topics create " + topic + TIERED);
      upload(node, directory, topic, 0);
      observer.await(RESTORE, listed.asPredicate());
    }
    return listed.matcher(observer.output(RESTORE)).results().findFirst().orElseThrow().group(1);
  }

  @Test
  void anIncompleteRestoreSaysWhatIsMissingAndFails(@TempDir Path directory) throws Exception {
    Path store = Files.createDirectory(directory.resolve("store"));
    try (ServedNode node = ServedNode.start(directory.resolve("new"), settings(store))) {
      Terminal terminal = node.terminal();
      runAndLose("wanted", directory, terminal);
      Files.delete(files(store, ".index").getFirst());

      Terminal.Result result = terminal.run(RESTORE + " --adopt --execute");

      assertThat(result.exitCode()).isEqualTo(1);
      assertThat(result.output()).contains("wanted-0 is NOT restored");
      assertThat(terminal.errors(1, RESTORE + " --adopt --execute")).contains("cannot adopt");
      assertThat(terminal.output(RESTORE)).contains("wanted-0 is NOT restored", "is not adopted");
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void afterAResetToASnapshotTheNewerObjectsStay(boolean listIsNewer, @TempDir Path directory)
      throws Exception {
    Path store = Files.createDirectory(directory.resolve("store"));
    Path data = directory.resolve("data");
    Path snapshot = directory.resolve("snapshot");
    try (ServedNode node = ServedNode.start(data, settings(store))) {
      node.terminal().output("topics create earlier" + TIERED);
      node.terminal().output("topics create plain --config segment.ms=1");
      upload(node, directory, "earlier", 0);
    }
    copy(data, snapshot);
    try (ServedNode node = ServedNode.start(data, settings(store))) {
      // A backup shows that this start has written a token which the snapshot does not know.
      List<Path> backups =
          files(store, "").stream().filter(it -> it.toString().contains("/metadata/")).toList();
      node.terminal().await("topics list", _ -> backups.stream().noneMatch(Files::exists));
      node.terminal().output("topics create later" + TIERED);
      node.terminal().output("topics config set plain remote.storage.enable=true");
      upload(node, directory, "earlier", 1);
      upload(node, directory, "later", 0);
      upload(node, directory, "plain", 0);
    }
    List<Path> segments = files(store, ".log");
    assertThat(segments).hasSize(4);

    if (listIsNewer) {
      Path list = snapshot.resolve("__remote_segments-0");
      Files.move(list, directory.resolve("older-list"));
      copy(data.resolve(list.getFileName()), list);
    }

    try (ServedNode node = ServedNode.start(snapshot, settings(store))) {
      node.terminal().await("tiering claim", it -> it.contains("add --execute"));
      node.terminal().await(3, "explain cluster", "barnabas tiering claim");
      node.terminal().await("tiering claim --execute", it -> it.contains("now owns"));
      assertThat(node.terminal().output("tiering claim --execute")).contains("nothing to claim");
      if (!listIsNewer) {
        upload(node, directory, "earlier", 1);
      }
      // Between the removals of two deleted topics, a sweep has seen all older objects.
      for (String topic : List.of("first", "second")) {
        List<Path> before = files(store, ".log");
        node.terminal().output("topics create " + topic + TIERED);
        upload(node, directory, topic, 0);
        List<Path> added =
            files(store, ".log").stream().filter(it -> !before.contains(it)).toList();
        node.terminal().output("topics delete " + topic);
        node.terminal().await("topics list", _ -> added.stream().noneMatch(Files::exists));
      }
    }

    assertThat(segments).allMatch(Files::exists);
  }

  @Test
  void lostEntriesAreListedAgainInPlace(@TempDir Path directory) throws Exception {
    Path data = directory.resolve("data");
    Map<String, String> settings = settings(directory.resolve("store"));
    try (ServedNode node = ServedNode.start(data, settings)) {
      assertThat(node.terminal().errors(1, "tiering relist")).contains("No topic is tiered.");
      node.terminal().output("topics create t --config local.retention.ms=1" + TIERED);
      upload(node, directory, "t", 0);
      node.terminal().await("explain topic t", it -> it.contains("those from 1 on"));
      assertThat(node.terminal().output("tiering relist")).contains("No unlisted segment");
    }
    // With these files, the node would notice the loss and keep the list offline.
    Files.delete(data.resolve("replication-offset-checkpoint"));
    Files.delete(data.resolve("recovery-point-offset-checkpoint"));
    for (Path file : files(data.resolve("__remote_segments-0"), "")) {
      if (file.toString().endsWith(".log")) {
        Files.write(file, new byte[0]);
      } else if (file.getFileName().toString().startsWith("0")) {
        Files.delete(file);
      }
    }

    try (ServedNode node = ServedNode.start(data, settings)) {
      node.terminal().await(3, "explain cluster", "barnabas tiering relist");
      assertThat(node.terminal().output("tiering relist t")).containsPattern("t +0 +1 +0 +none");
      node.terminal().await("explain topic t", it -> it.contains("offsets 0 to 0"));
    }
  }

  @Test
  void previewsCountTheRecordsInTheStore(@TempDir Path directory) throws Exception {
    try (ServedNode node =
        ServedNode.start(directory.resolve("data"), settings(directory.resolve("store")))) {
      node.terminal().output("topics create t --config local.retention.ms=1" + TIERED);
      upload(node, directory, "t", 0);
      node.terminal()
          .await(
              "explain topic t", it -> it.contains("those from 1 on") && it.contains("take 0 B"));
      long bytes = Files.size(files(directory.resolve("store"), ".log").getFirst());
      String preview = "/api/v1/topics/t/settings/preview";

      assertThat(node.get("/api/v1/topics/t/deletion"))
          .contains("\"bytes\":\"%s\"".formatted(bytes));
      assertThat(node.post(preview, "{\"set\":{\"retention.bytes\":\"10\"}}"))
          .contains("up to %s B of %s B".formatted(bytes - 10, bytes));
      assertThat(
              node.post(
                  preview,
                  "{\"set\":{\"remote.storage.enable\":\"false\""
                      + ",\"remote.log.delete.on.disable\":\"true\"}}"))
          .contains("only in the object store are deleted: now up to 1 of 1 record");
    }
  }

  /** Writes the record with this offset, and waits for its upload. */
  static void upload(ServedNode node, Path directory, String topic, int offset) throws Exception {
    Path line = Files.writeString(directory.resolve("line"), "remembered\n");
    node.terminal().output("produce %s %s".formatted(topic, line));
    node.terminal().await("explain topic " + topic, it -> it.contains("offsets 0 to " + offset));
  }

  private static void copy(Path from, Path to) throws IOException {
    for (Path each : files(from, "")) {
      Files.copy(each, to.resolve(from.relativize(each)));
    }
  }

  /** A folder and all below it, as far as their names have an ending. Files may go meanwhile. */
  static List<Path> files(Path path, String ending) {
    File[] children = Objects.requireNonNullElse(path.toFile().listFiles(), new File[0]);
    return Stream.concat(
            Stream.of(path).filter(it -> it.toString().endsWith(ending)),
            Stream.of(children).flatMap(it -> files(it.toPath(), ending).stream()))
        .toList();
  }

  @Test
  void aFailingStoreIsShownUntilItReturns(@TempDir Path directory) throws Exception {
    Path store = Files.createDirectory(directory.resolve("store"));
    Path lines =
        Files.writeString(directory.resolve("lines"), ("x".repeat(999) + "\n").repeat(3_000));
    try (ServedNode node = ServedNode.start(directory.resolve("data"), settings(store))) {
      Terminal terminal = node.terminal();
      terminal.output("topics create t");
      terminal.output(
          "topics config set t remote.storage.enable=true segment.bytes=1MiB"
              + " local.retention.bytes=1 compression.type=uncompressed");
      terminal.output("produce t " + lines);
      terminal.await(
          "explain topic t",
          it -> it.matches("(?s).* and 0 B in closed segments wait.*those from [1-9].*"));
      assertThat(terminal.output("explain topic t"))
          .contains("local.retention.bytes (1 B)", "retention.ms (7d)")
          .containsIgnoringWhitespaces("waits until they close: at segment.bytes (1");
      assertThat(terminal.output("consume t --contains x").lines()).hasSize(3_000);
      assertThat(node.get("/metrics"))
          .containsPattern(KAFKA + "logsizebytes\\{topic=\"t\"} [1-9]")
          .containsPattern(KAFKA + "copybytes_total [1-9]")
          .containsPattern(KAFKA + "fetchbytes_total [1-9]");
      assertThat(terminal.errors(1, "topics delete __remote_segments")).contains("--force");

      Path away = Files.move(store, directory.resolve("away"));
      Files.createFile(store);
      terminal.output("produce t " + lines);
      terminal.await("explain cluster --json", it -> it.contains("TIERING_FAILS"));
      Terminal.Result status = terminal.run("cluster status");
      assertThat(status.exitCode()).isEqualTo(3);
      assertThat(status.output())
          .contains("fails for 1 partition", "To do: Check the object store");
      assertThat(terminal.run("explain partition t 0").exitCode()).isEqualTo(3);
      assertThat(node.get("/metrics"))
          .contains("\nbarnabas_tiering_failing_partitions 1", KAFKA + "fetcherrors_total ");
      assertThat(Path.of("../../packaging/monitoring/alerts.yml"))
          .content()
          .contains("barnabas_tiering_failing_partitions{", KAFKA + "fetcherrors_total{");
      assertThat(node.get("/api/v1/cluster/tiering")).contains("\"failingPartitions\":1");

      // In one step, so that the node cannot create the folder anew.
      Files.move(
          Files.createSymbolicLink(directory.resolve("link"), away),
          store,
          StandardCopyOption.ATOMIC_MOVE);
      terminal.await("cluster status --json", it -> it.contains("\"healthy\":true"));
    }
  }
}
