package io.barnabas.console.metrics;

import io.barnabas.log.LogView;
import io.barnabas.log.PartitionLog;
import io.barnabas.replica.Redundancy;
import io.barnabas.replica.Replica;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.ToLongFunction;

/**
 * The metrics of partitions. Only the leader reports the metrics of a whole partition, so that each
 * partition counts once in the cluster.
 */
final class PartitionMetrics {
  private interface Labelled {
    /** All samples of a partition share the bytes. */
    Labels labels();
  }

  /** A replica here, at one moment. */
  private record Here(Labels labels, long bytes, LogView view, int segments) implements Labelled {}

  /** A partition that this node leads, at the same moment. */
  private record Led(Labels labels, Redundancy redundancy, LogView view, long highWatermark)
      implements Labelled {}

  private final int nodeId;
  private final List<Here> replicas;
  private final List<Led> led = new ArrayList<>();

  /**
   * Visits each replica once. Its fields are all over the memory, so more visits would take most of
   * the page's time.
   */
  PartitionMetrics(int nodeId, Collection<Replica> all) {
    this.nodeId = nodeId;
    replicas = new ArrayList<>(all.size());
    Map<String, Labels> topics = new HashMap<>();
    for (Replica replica : all) {
      Labels labels =
          topics
              .computeIfAbsent(replica.id().topic(), topic -> Labels.of("topic", topic))
              .and("partition", replica.id().partition());
      LogView view = replica.view();
      PartitionLog log = replica.log();
      replicas.add(new Here(labels, log.sizeBytes(), view, log.segmentCount()));
      Redundancy.of(replica)
          .ifPresent(found -> led.add(new Led(labels, found, view, replica.highWatermark())));
    }
  }

  void write(MetricText text) throws IOException {
    logs(text);
    redundancy(text);
    offsets(text);
  }

  private void logs(MetricText text) throws IOException {
    gauge(text, "kafka_log_log_size", "Bytes of a replica.", replicas, Here::bytes);
    gauge(
        text,
        "kafka_log_log_logstartoffset",
        "First offset of a replica.",
        replicas,
        each -> each.view().logStartOffset());
    gauge(
        text,
        "kafka_log_log_logendoffset",
        "Offset that a replica's next record gets.",
        replicas,
        each -> each.view().logEndOffset());
    gauge(text, "kafka_log_log_numlogsegments", "Segments of a replica.", replicas, Here::segments);
  }

  private void redundancy(MetricText text) throws IOException {
    gauge(
        text,
        "kafka_cluster_partition_replicascount",
        "Replicas of a partition.",
        led,
        each -> each.redundancy().replicas());
    gauge(
        text,
        "kafka_cluster_partition_insyncreplicascount",
        "In-sync replicas of a partition.",
        led,
        each -> each.redundancy().inSync());
    gauge(
        text,
        "kafka_cluster_partition_underreplicated",
        "1 if a replica is out of sync.",
        led,
        each -> each.redundancy().isUnderReplicated() ? 1 : 0);
    gauge(
        text,
        "kafka_cluster_partition_underminisr",
        "1 if a partition refuses acks=all.",
        led,
        each -> each.redundancy().isUnderMinimum() ? 1 : 0);
    gauge(
        text,
        "kafka_cluster_partition_atminisr",
        "1 if a partition has no in-sync replica to spare.",
        led,
        each -> each.redundancy().isAtMinimum() ? 1 : 0);
  }

  /** Under the names of kafka_exporter. */
  private void offsets(MetricText text) throws IOException {
    gauge(
        text,
        "kafka_topic_partition_current_offset",
        "Offset behind the last replicated record.",
        led,
        Led::highWatermark);
    gauge(
        text,
        "kafka_topic_partition_oldest_offset",
        "First offset of a partition.",
        led,
        each -> each.view().logStartOffset());
    gauge(
        text, "kafka_topic_partition_leader", "Node that leads a partition.", led, each -> nodeId);
    gauge(
        text,
        "kafka_topic_partition_leader_is_preferred",
        "1 if the preferred replica leads.",
        led,
        each -> each.redundancy().preferred() == nodeId ? 1 : 0);
    gauge(
        text,
        "kafka_topic_partition_replicas",
        "Replicas of a partition.",
        led,
        each -> each.redundancy().replicas());
    gauge(
        text,
        "kafka_topic_partition_in_sync_replica",
        "In-sync replicas of a partition.",
        led,
        each -> each.redundancy().inSync());
    gauge(
        text,
        "kafka_topic_partition_under_replicated_partition",
        "1 if a replica is out of sync.",
        led,
        each -> each.redundancy().isUnderReplicated() ? 1 : 0);
  }

  private static <T extends Labelled> void gauge(
      MetricText text, String name, String meaning, List<T> samples, ToLongFunction<T> value)
      throws IOException {
    text.begin(name, MetricType.GAUGE, meaning);
    for (T each : samples) {
      text.sample(each.labels(), value.applyAsLong(each));
    }
  }
}
