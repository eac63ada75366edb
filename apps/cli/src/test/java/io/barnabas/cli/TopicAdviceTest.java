package io.barnabas.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.admin.explain.TopicCause;
import io.barnabas.admin.explain.mirror.MirrorCause;
import io.barnabas.admin.units.Times;
import io.barnabas.cli.Operator.Advice;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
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

  @Test
  @Follows(cause = "RETENTION_FUTURE_TIMESTAMP", command = "topics trim", in = "RetentionFindings")
  @Follows(
      cause = "RETENTION_FUTURE_TIMESTAMP",
      command = "topics config set",
      in = "RetentionFindings")
  void aTimestampInTheFuture() throws Exception {
    try (ServedNode node = start("data")) {
      Terminal terminal = node.terminal();
      terminal.output("topics create t -c segment.bytes=1048576");
      produce(terminal, "x".repeat(600_000), inMinutes(30));
      assertThat(
              operator.sees(terminal, "topic t", TopicCause.RETENTION_FUTURE_TIMESTAMP).commands())
          .noneMatch(command -> command.startsWith("topics trim"));
      produce(terminal, "x".repeat(600_000), inMinutes(0));
      Advice advice = operator.sees(terminal, "topic t", TopicCause.RETENTION_FUTURE_TIMESTAMP);

      advice.follow("topics config set");
      advice.follow("topics trim", "--execute");
      produce(terminal, "early again", inMinutes(30));

      advice.isResolved();
    }
  }

  @Test
  @Tag("soak")
  @Follows(cause = "DISK_FULL", command = "topics trim", in = "ClusterAdvice")
  void aTrimFreesAFullDisk() throws Exception {
    FaultyWorld faults = new FaultyWorld();
    Path data = directory.resolve("data");
    try (ServedNode node = ServedNode.start(faults.world(), data, Map.of())) {
      Terminal terminal = node.terminal();
      terminal.output("topics create t -c segment.bytes=1048576 -c file.delete.delay.ms=0");
      produce(terminal, "x".repeat(600_000), inMinutes(0));
      produce(terminal, "y".repeat(600_000), inMinutes(0));
      Path oldest = data.resolve("t-0").resolve("0".repeat(20) + ".log");
      faults.replace("Disk.usableBytes", "", () -> Files.exists(oldest) ? 0L : 1L << 40);
      Advice advice = operator.sees(terminal, "cluster", TopicCause.DISK_FULL);

      advice.ofStatus().follow("topics trim", "t", "--before", "1", "--execute");

      advice.isResolved();
      produce(terminal, "accepted", inMinutes(0));
    }
  }

  /** Starts a node whose only replicas of t-0 and t-1 each have a corrupt record among three. */
  private ServedNode withCorruptRecords(Map<String, String> settings) throws Exception {
    try (ServedNode node = start("data")) {
      node.terminal().output("topics create t --partitions 2");
      for (String value : List.of("first", "second", "third")) {
        Path line = Files.writeString(directory.resolve("in"), value + "\n");
        node.terminal().output("produce t --partition 0 " + line);
        node.terminal().output("produce t --partition 1 " + line);
      }
    }
    for (String folder : List.of("data/t-0", "data/t-1")) {
      Path segment = directory.resolve(folder).resolve("0".repeat(20) + ".log");
      String content = Files.readString(segment, StandardCharsets.ISO_8859_1);
      Files.writeString(segment, content.replace("second", "Second"), StandardCharsets.ISO_8859_1);
    }
    return ServedNode.start(directory.resolve("data"), settings);
  }

  @Test
  @Follows(
      cause = "REPLICA_OFFLINE",
      command = "cluster elect-unclean",
      in = "UncleanElectionAdvice")
  void eachCorruptPartitionHasItsOwnCommand() throws Exception {
    try (ServedNode node = withCorruptRecords(Map.of("log.recovery.skip.lost.records", "false"))) {
      Terminal terminal = node.terminal();
      terminal.await(3, "explain cluster", "elect-unclean t:0", "elect-unclean t:1");
      Advice advice = operator.sees(terminal, "topic t", TopicCause.REPLICA_OFFLINE);

      advice.follow("cluster elect-unclean t:0");
      advice.follow("cluster elect-unclean");

      advice.isResolved();
      assertThat(terminal.output("consume t --from beginning --max 4")).contains("first", "third");
    }
  }

  @Test
  @Follows(cause = "RECORDS_LOST", command = "cluster accept-loss", in = "RecordLosses")
  void aLossIsAccepted() throws Exception {
    try (ServedNode node = withCorruptRecords(Map.of())) {
      for (String subject : List.of("partition t 0", "cluster")) {
        Advice advice = operator.sees(node.terminal(), subject, TopicCause.RECORDS_LOST);
        advice.follow("cluster accept-loss");
        advice.isResolved();
      }
    }
  }

  private Terminal mirroring(ServedNode source, ServedNode target) throws IOException {
    source.terminal().output("topics create t");
    produce(source.terminal(), "copied", inMinutes(0));
    target.terminal().output("mirror create m --from " + source.address());
    target.terminal().await(0, "consume t", "copied");
    return target.terminal();
  }

  @Test
  @Follows(cause = "MIRROR_PAUSED", command = "mirror resume", in = "MirrorFindings")
  @Follows(cause = "MIRROR_COPYING", command = "mirror promote", in = "MirrorFindings")
  @Follows(cause = "MIRROR_TOPIC_NOT_COPIED", command = "mirror update", in = "MirrorFindings")
  void aMirrorIsNarrowedResumedAndPromoted() throws Exception {
    try (ServedNode source = start("source");
        ServedNode target = start("target")) {
      source.terminal().output("topics create taken");
      target.terminal().output("topics create taken");
      Terminal terminal = mirroring(source, target);
      Advice taken = operator.sees(terminal, "cluster", MirrorCause.MIRROR_TOPIC_NOT_COPIED);
      taken.follow("mirror update", "m", "--topics", "t");
      taken.isResolved();

      terminal.output("mirror pause m");
      Advice paused = operator.sees(terminal, "cluster", MirrorCause.MIRROR_PAUSED);
      paused.follow("mirror resume");
      paused.isResolved();

      terminal.await(0, "mirror status m --json", "\"caughtUp\":true");
      Advice copying = operator.sees(terminal, "topic t", MirrorCause.MIRROR_COPYING);
      copying.follow("mirror promote", "--execute");
      copying.isResolved();
      produce(terminal, "own", inMinutes(0));
    }
  }

  @Test
  @Tag("soak")
  @Follows(cause = "MIRROR_SOURCE_FAILS", command = "mirror promote", in = "MirrorFindings")
  void aMirrorWithoutItsSourceIsPromotedByForce() throws Exception {
    try (ServedNode target = start("target")) {
      try (ServedNode source = start("source")) {
        var _ = mirroring(source, target);
      }
      Advice advice = operator.sees(target.terminal(), "cluster", MirrorCause.MIRROR_SOURCE_FAILS);
      advice.follow("mirror promote", "--execute");
      advice.isResolved();
      produce(target.terminal(), "own", inMinutes(0));
    }
  }
}
