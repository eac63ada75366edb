package io.barnabas.chaos.scenario.mirror;

import io.barnabas.chaos.scenario.Report;
import io.barnabas.chaos.scenario.Testbed;
import io.barnabas.harness.ClientAccess;
import io.barnabas.harness.JavaProcess;
import io.barnabas.harness.Offsets;
import io.barnabas.harness.Operator;
import io.barnabas.harness.Until;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ExecutionException;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicPartition;

/** A mirror between two clusters, as their operator and their clients see it. */
public final class Link implements AutoCloseable {
  private static final String NAME = "move";

  private final ClientAccess source;
  private final ClientAccess target;
  private final Admin atSource;
  private final Admin atTarget;
  private final Operator operator;
  private final Report report;

  public Link(ClientAccess source, ClientAccess target, Testbed bed, Report report) {
    this.source = source;
    this.target = target;
    this.report = report;
    atSource = source.admin();
    atTarget = target.admin();
    operator = new Operator(bed.launcher(), target.bootstrapServers(), bed.directory());
  }

  /** The settings of a cluster of this size on either side. */
  static Map<String, String> settings(int size) {
    String replicas = Integer.toString(size);
    String majority = Integer.toString(size / 2 + 1);
    return Map.of(
        "default.replication.factor",
        replicas,
        "min.insync.replicas",
        majority,
        "offsets.topic.replication.factor",
        replicas,
        "offsets.topic.num.partitions",
        "3",
        "transaction.state.log.replication.factor",
        replicas,
        "transaction.state.log.min.isr",
        majority,
        "transaction.state.log.num.partitions",
        "3",
        "group.initial.rebalance.delay.ms",
        "0",
        "auto.create.topics.enable",
        "false",
        "log.cleaner.backoff.ms",
        "1000");
  }

  Admin atSource() {
    return atSource;
  }

  public Admin atTarget() {
    return atTarget;
  }

  public void create() throws IOException, InterruptedException {
    show("mirror", "check", "--from", source.bootstrapServers());
    command("create", "--from", source.bootstrapServers());
  }

  /** Runs a command on the mirror, which must succeed. */
  public void command(String verb, String... options) throws IOException, InterruptedException {
    show(Stream.concat(Stream.of("mirror", verb, NAME), Stream.of(options)).toArray(String[]::new));
  }

  private void show(String... arguments) throws IOException, InterruptedException {
    report.tell(
        "%n    $ barnabas %s%n%s", String.join(" ", arguments), operator.run(arguments).indent(4));
  }

  /** Complains if a planned promotion succeeds in spite of an obstacle. */
  void expectNoPromotion(String obstacle) throws IOException, InterruptedException {
    JavaProcess.Result result =
        operator.attempt("mirror", "promote", NAME, "--execute", "--timeout", "8s");
    report.tell("%nA promotion while %s:%n%n%s", obstacle, result.output().indent(4));
    if (result.exitCode() != 1) {
      report.complain("promote ended with %s while %s".formatted(result.exitCode(), obstacle));
    }
  }

  /** Waits until the target has all that the source has now. */
  public void awaitCopy() throws IOException, InterruptedException, ExecutionException {
    Set<String> topics = atSource.listTopics().names().get();
    Map<TopicPartition, Long> ends = Offsets.of(atSource, topics, OffsetSpec.latest());
    try {
      Until.holds(
          "the mirror catches up",
          () -> {
            Thread.sleep(250);
            Map<TopicPartition, Long> copied = Offsets.of(atTarget, topics, OffsetSpec.latest());
            return ends.entrySet().stream()
                .allMatch(end -> copied.getOrDefault(end.getKey(), -1L) >= end.getValue());
          });
    } catch (IOException e) {
      throw new IOException(operator.attempt("mirror", "status", NAME).output(), e);
    }
  }

  /** Compares all topics of both sides, with Kafka's consumer alone. */
  public void compare() throws IOException, InterruptedException, ExecutionException {
    Set<String> topics = new TreeSet<>(atSource.listTopics().names().get());
    for (OffsetSpec kind : List.of(OffsetSpec.earliest(), OffsetSpec.latest())) {
      Map<TopicPartition, Long> copied = Offsets.of(atTarget, topics, kind);
      Offsets.of(atSource, topics, kind)
          .forEach((partition, offset) -> {
            if (!offset.equals(copied.get(partition))) {
              report.complain(
                  "%s begins or ends at %s, and its copy at %s"
                      .formatted(partition, offset, copied.get(partition)));
            }
          });
    }
    report.table("topic", "records at the source", "at the target");
    for (String topic : topics) {
      List<Records.Seen> originals = Records.read(source, topic, IsolationLevel.READ_UNCOMMITTED);
      List<Records.Seen> copies = Records.read(target, topic, IsolationLevel.READ_UNCOMMITTED);
      report.row(topic, originals.size(), copies.size());
      requireIn(topic, originals, copies);
      requireIn(topic, copies, originals);
    }
  }

  /** Complains unless each partition of a topic at the target is a prefix of the source's. */
  void requirePrefix(String topic) throws IOException, InterruptedException, ExecutionException {
    List<Records.Seen> originals = Records.read(source, topic, IsolationLevel.READ_UNCOMMITTED);
    List<Records.Seen> copies = Records.read(target, topic, IsolationLevel.READ_UNCOMMITTED);
    report.tell(
        "- the target has %s of the %s records of %s", copies.size(), originals.size(), topic);
    requireIn(topic, copies, originals);
    if (copies.size() != Offsets.sum(atTarget, topic, OffsetSpec.latest())) {
      report.complain("the copy of " + topic + " has gaps");
    }
  }

  /** The sides compact at different times, so a later record with its key excuses a missing one. */
  private void requireIn(String topic, List<Records.Seen> records, List<Records.Seen> others) {
    Map<Records.Position, Records.Seen> byPosition =
        others.stream().collect(Collectors.toMap(Records.Seen::position, each -> each));
    Map<String, Records.Seen> latest =
        topic.equals(Profiles.TOPIC) ? Records.latestByKey(others) : Map.of();
    for (Records.Seen record : records) {
      Records.Seen other = byPosition.get(record.position());
      boolean isCompacted =
          other == null
              && latest.getOrDefault(record.key(), record).position().offset()
                  > record.position().offset();
      if (!record.equals(other) && !isCompacted) {
        report.complain(
            "%s has %s on one side, and %s on the other".formatted(topic, record, other));
        return;
      }
    }
  }

  @Override
  public void close() {
    atSource.close(Duration.ZERO);
    atTarget.close(Duration.ZERO);
  }
}
