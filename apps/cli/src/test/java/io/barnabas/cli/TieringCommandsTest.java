package io.barnabas.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What operators see of tiered storage. */
@Tag("slow")
class TieringCommandsTest {
  private static final String RESTORE = "restore --from-bucket";
  private static final String KAFKA = "kafka_server_brokertopicmetrics_remote";

  private static Map<String, String> settings(Path store) {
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
      terminal.await("topics list", _ -> !hasSegments(store.resolve(source).toFile()));
      assertThat(hasSegments(store.resolve(other).toFile())).isTrue();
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
      terminal.output(
          "topics create %s --config remote.storage.enable=true --config segment.ms=1"
              .formatted(topic));
      Path line = Files.writeString(directory.resolve("line"), "remembered\n");
      terminal.output("produce %s %s".formatted(topic, line));
      terminal.await("explain topic " + topic, it -> it.contains("offsets 0 to 0"));
      observer.await(RESTORE, listed.asPredicate());
    }
    return listed.matcher(observer.output(RESTORE)).results().findFirst().orElseThrow().group(1);
  }

  /** Unlike a walk, this does not fail if files are deleted meanwhile. */
  private static boolean hasSegments(File file) {
    File[] children = file.listFiles();
    return children == null
        ? file.getName().endsWith(".log")
        : Stream.of(children).anyMatch(TieringCommandsTest::hasSegments);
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
