package io.barnabas.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** An autoscaler can start a queue's workers from zero, because the lag exists without them. */
@Tag("slow")
class QueueLagMetricTest {
  private static final String LAG =
      "barnabas_queue_lag{group=\"workers\",topic=\"jobs\",partition=\"0\"} ";
  private static final Map<String, String> SETTINGS =
      Map.of(
          "share.coordinator.state.topic.num.partitions", "1",
          "group.share.min.heartbeat.interval.ms", "100",
          "group.share.heartbeat.interval.ms", "100");

  @Test
  void theLagIsReportedBeforeWorkersComeAndAfterTheyHaveGone(@TempDir Path directory)
      throws Exception {
    Path three = Files.writeString(directory.resolve("three"), "a\nb\nc\n", UTF_8);
    try (ServedNode node = ServedNode.start(directory.resolve("data"), SETTINGS)) {
      Terminal terminal = node.terminal();
      terminal.output("topics create -p 1 jobs");
      terminal.output("groups reset workers --share -t jobs --to end --execute");
      terminal.output("produce jobs " + three);
      assertThat(lags(node)).containsExactly(LAG + 3);

      terminal.output("consume jobs -g workers --share --max 1");
      assertThat(lags(node)).containsExactly(LAG + 2);
    }
    try (ServedNode node = ServedNode.start(directory.resolve("data"), SETTINGS)) {
      node.awaitMetric(LAG + 2);

      node.terminal().output("topics delete jobs --force");
      assertThat(lags(node)).isEmpty();
    }
  }

  private static List<String> lags(ServedNode node) throws IOException {
    return node.get("/metrics").lines().filter(it -> it.startsWith("barnabas_queue_lag")).toList();
  }
}
