package io.barnabas.clusters.simulation.mirror;

import io.barnabas.clusters.simulation.ClusterRun;
import io.barnabas.clusters.simulation.Faults;
import io.barnabas.clusters.simulation.Nodes;
import io.barnabas.clusters.simulation.Operator;
import io.barnabas.clusters.simulation.SharedTopic;
import io.barnabas.replica.Replica;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.common.TopicPartition;

/** One of the two clusters of a {@link MirrorRun}. */
abstract class MirrorSide extends ClusterRun {
  /** Has two partitions, whose records get deleted. */
  static final String EVENTS = SharedTopic.MAIN;

  static final String COMPACTED = "table";
  static final List<TopicPartition> PARTITIONS =
      List.of(
          new TopicPartition(EVENTS, 0),
          new TopicPartition(EVENTS, 1),
          new TopicPartition(COMPACTED, 0));

  private static final Map<String, String> SETTINGS =
      Map.of(
          "offsets.topic.num.partitions",
          "1",
          "transaction.state.log.num.partitions",
          "1",
          "log.cleaner.backoff.ms",
          "400",
          "log.cleaner.min.cleanable.ratio",
          "0");

  MirrorSide(long seed) {
    super(seed, 3, SETTINGS);
  }

  MirrorSide(MirrorSide first, int nodeCount) {
    super(first, nodeCount, SETTINGS);
  }

  List<String> machines() {
    return nodes().ids().stream().map(Nodes::machine).toList();
  }

  void awaitStart() {
    await("all nodes take part", () -> nodes().running().size() == nodes().ids().size());
  }

  /** A partition's open replicas on the running nodes, by node. */
  Map<Integer, Replica> replicas(TopicPartition partition) {
    Map<Integer, Replica> found = new TreeMap<>();
    for (int id : nodes().running()) {
      nodes().parts(id).replicas().get(partition).ifPresent(replica -> found.put(id, replica));
    }
    return found;
  }

  long highWatermark(TopicPartition partition) {
    return replicas(partition).values().stream().mapToLong(Replica::highWatermark).max().orElse(0);
  }

  /** The faults of this cluster, and of its connections to the other. */
  Faults faults(Operator operator, MirrorSide other) {
    return new Faults(
        this,
        operator,
        List.of(operator::electPreferred, this::crashLeader, this::crashLeader),
        other.machines());
  }

  private void crashLeader() {
    TopicPartition partition = anyPartition();
    leader(partition.topic(), partition.partition())
        .ifPresent(id -> nodes().crash(id, Faults.anyMode(this)));
  }

  TopicPartition anyPartition() {
    return PARTITIONS.get(below(PARTITIONS.size()));
  }

  @Override
  protected List<String> topics() {
    return List.of(EVENTS, COMPACTED);
  }

  @Override
  protected boolean isAlone(String topic) {
    return nodes().ids().size() == 1;
  }

  @Override
  protected boolean isUnflushed(String topic) {
    return false;
  }

  @Override
  protected Map<String, String> topicSettings(String topic) {
    return topic.equals(COMPACTED)
        ? Map.of("cleanup.policy", "compact", "segment.ms", "300")
        : Map.of("segment.ms", "1500");
  }
}
