package io.barnabas.clusters.simulation.tiering;

import static java.util.Objects.requireNonNull;

import io.barnabas.clusters.simulation.Client;
import io.barnabas.clusters.simulation.Faults;
import io.barnabas.clusters.simulation.History;
import io.barnabas.clusters.simulation.Operator;
import io.barnabas.clusters.simulation.PartitionContent;
import io.barnabas.clusters.simulation.Simulation;
import io.barnabas.clusters.simulation.tools.CommittedNames;
import io.barnabas.clusters.simulation.tools.SimpleProducer;
import io.barnabas.reports.tiering.RestoreReport;
import io.barnabas.tiering.state.Namespaces;
import io.barnabas.world.simulated.filesystem.CrashMode;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.kafka.common.TopicPartition;

/**
 * Restores the simulation's tiered topics into a new cluster, after its loss or beside it. All
 * records are there, aborted ones stay hidden, and no new record is taken for a repeated one.
 */
final class Restoration {
  /** Beyond those of a mirror. */
  private static final int NODE = 21;

  private static final String TRIAL = "trial";

  private final Simulation source;
  private final TieringCluster cluster;
  private final Map<TopicPartition, PartitionContent> originals = new LinkedHashMap<>();
  private final Map<TopicPartition, List<String>> committed = new HashMap<>();
  private final List<SimpleProducer> producers = new ArrayList<>();

  Restoration(Simulation source, List<String> topics) {
    this.source = source;
    cluster = new TieringCluster(source, NODE);
    // A node that has just started delays its backups for two intervals.
    source.sleep(5 * TieringCluster.BACKUP_MS);
    for (String topic : topics) {
      source
          .partitions(topic)
          .forEach(it ->
              originals.put(it, PartitionContent.await(source, source.operator().client(), it)));
    }
    originals
        .keySet()
        .forEach(it ->
            committed.put(it, CommittedNames.readAll(source, source.operator().client(), it)));
    IntStream.range(0, 3)
        .forEach(i -> producers.add(new SimpleProducer(cluster, "restored" + i, false)));
  }

  void judge() {
    String name = Namespaces.of(source.nodes().newest()).orElseThrow();
    boolean isLost = source.plan().has("the cluster is lost", 65);
    if (isLost) {
      source.nodes().ids().forEach(id -> source.nodes().kill(id, CrashMode.LOSE_UNFLUSHED));
    }
    cluster.runAll();
    if (source.plan().has("a trial before the restore", 50)) {
      tryOut();
    }
    cluster.client().beginRestore(name, isLost);
    if (source.plan().has("a crash during the restore", 30)) {
      source.sleep(source.below(600));
      cluster.nodes().crash(NODE, Faults.anyMode(source));
      cluster.await("the node is back", () -> !cluster.nodes().running().isEmpty());
    }
    RestoreReport.Outcome outcome = cluster.client().awaitRestore();
    if (outcome.refusal().isPresent() || outcome.isIncomplete()) {
      throw new AssertionError("the restore is incomplete: " + outcome);
    }
    if (source.plan().has("the restore is repeated", 25)) {
      // Refused or not, it must leave what was restored as it is.
      cluster.client().restore(name, isLost);
    }
    originals.forEach(this::check);
    source.count("restores", 1);
    cluster.destroy();
  }

  /** The first producer keeps its id. */
  private void tryOut() {
    Operator operator = new Operator(cluster, cluster.client().raw());
    cluster.client().create(TRIAL, List.of(NODE), Map.of());
    cluster.await(
        "the trial works", () -> producers.getFirst().write(new TopicPartition(TRIAL, 0)));
    operator.awaitDeletion(cluster.nodes().newest().topicByName(TRIAL).orElseThrow());
  }

  private void check(TopicPartition partition, PartitionContent original) {
    List<History.Seen> expected = new ArrayList<>(original.seen());
    for (SimpleProducer producer : producers) {
      cluster.await("a producer writes after the restore", () -> producer.write(partition));
      SimpleProducer.Write write = producer.acknowledged().getLast();
      expected.add(new History.Seen(write.offset(), write.value()));
    }
    Client client = cluster.client().raw();
    PartitionContent restored = PartitionContent.await(cluster, client, partition);
    if (source.shared(partition.topic()).hasRetention()) {
      expected.removeIf(it -> it.offset() < restored.start());
    }
    expected.removeAll(restored.seen());
    if (!expected.isEmpty()) {
      throw new AssertionError(
          "lost records after a restore: %s lacks %s".formatted(partition, expected));
    }
    List<String> shown = CommittedNames.readAll(cluster, client, partition);
    CommittedNames.requireNoneAborted(source.history(), shown);
    if (!source.shared(partition.topic()).hasRetention()) {
      CommittedNames.requireAll(requireNonNull(committed.get(partition)), shown);
    }
  }
}
