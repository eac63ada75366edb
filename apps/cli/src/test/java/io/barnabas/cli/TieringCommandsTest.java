package io.barnabas.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What operators see of tiered storage. */
@Tag("slow")
class TieringCommandsTest {
  private static final String KAFKA = "kafka_server_brokertopicmetrics_remote";

  @Test
  void aFailingStoreIsShownUntilItReturns(@TempDir Path directory) throws Exception {
    Path store = Files.createDirectory(directory.resolve("store"));
    Path lines =
        Files.writeString(directory.resolve("lines"), ("x".repeat(999) + "\n").repeat(3_000));
    Map<String, String> settings =
        Map.of(
            "remote.log.storage.system.enable",
            "true",
            "remote.storage.directory",
            store.toString(),
            "remote.log.manager.task.interval.ms",
            "50",
            "log.retention.check.interval.ms",
            "50",
            "log.initial.task.delay.ms",
            "0");
    try (ServedNode node = ServedNode.start(directory.resolve("data"), settings)) {
      Terminal terminal = node.terminal();
      terminal.output("topics create t");
      terminal.output(
          "topics config set t remote.storage.enable=true segment.bytes=1MiB"
              + " local.retention.bytes=1 compression.type=uncompressed");
      terminal.output("produce t " + lines);
      terminal.await(
          "explain topic t", it -> it.matches("(?s).* and 0 B wait.*those from [1-9].*"));
      assertThat(terminal.output("explain topic t"))
          .contains("local.retention.bytes (1 B)", "retention.ms (7d)");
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
      assertThat(node.get("/metrics")).contains("\nbarnabas_tiering_failing_partitions 1");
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
