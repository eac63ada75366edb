package io.barnabas.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.admin.explain.TopicCause;
import io.barnabas.admin.units.Times;
import io.barnabas.cli.Operator.Advice;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Follows the advice of the findings about topics and mirrors. */
@Tag("slow")
class TopicAdviceTest {
  @RegisterExtension private final Operator operator = new Operator();
  @TempDir private Path directory = Path.of("target");

  private ServedNode start(String name) throws Exception {
    return ServedNode.start(directory.resolve(name), Map.of());
  }

  private void produce(Terminal terminal, String value, long timestampMs) throws IOException {
    String line = "{\"timestamp\":%s,\"value\":\"%s\"}\n".formatted(timestampMs, value);
    terminal.output("produce t --format json " + Files.writeString(directory.resolve("in"), line));
  }

  private static long inMinutes(int minutes) {
    return Times.nowMs() + minutes * 60_000L;
  }

  @Test
  @Follows(cause = "RETENTION_ACTIVE_SEGMENT", command = "topics trim", in = "RetentionFindings")
  @Follows(
      cause = "RETENTION_ACTIVE_SEGMENT",
      command = "topics config set",
      in = "RetentionFindings")
  void expiredRecordsInTheActiveSegment() throws Exception {
    try (ServedNode node = start("data")) {
      Terminal terminal = node.terminal();
      terminal.output("topics create t -c retention.ms=3600000");
      produce(terminal, "old", inMinutes(-120));
      produce(terminal, "new", inMinutes(0));
      Advice advice = operator.sees(terminal, "topic t", TopicCause.RETENTION_ACTIVE_SEGMENT);

      advice.follow("topics config set");
      advice.follow("topics trim", "--execute");

      advice.isNoWorse();
      assertThat(terminal.output("explain topic t")).contains("cannot read t-0 before offset 1");
      assertThat(terminal.output("consume t --from beginning --max 1")).isEqualTo("new\n");
    }
  }
}
