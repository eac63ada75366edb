package io.barnabas.console.metrics;

import io.barnabas.log.LogView;
import io.barnabas.log.PartitionLog;
import io.barnabas.replica.Replica;
import io.barnabas.replica.manager.ReplicationHealth;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.TopicIdPartition;

/**
 * The metrics of partitions. Only the leader reports the metrics of a whole partition, so that each
 * partition counts once in the cluster.
 */
final class PartitionMetrics {
  private static final String CLUSTER = "kafka_cluster_partition_";

  /** The prefix of kafka_exporter's partition metrics. */
  private static final String EXPORTER = "kafka_topic_partition_";

  // The columns of each replica.
  private static final int BYTES = 0;
  private static final int START = 1;
  private static final int END = 2;
  private static final int SEGMENTS = 3;

  // The further columns of a leader.
  private static final int REPLICAS = 4;
  private static final int IN_SYNC = 5;
  private static final int UNDER_REPLICATED = 6;
  private static final int UNDER_MINIMUM = 7;
  private static final int AT_MINIMUM = 8;
  private static final int HIGH_WATERMARK = 9;
  private static final int LEADER = 10;
  private static final int IS_PREFERRED = 11;
  private static final int COLUMNS = 12;

  private final int nodeId;
  private final List<Row> replicas;
  private final List<Row> led;
  private final List<ReplicationHealth> redundancies = new ArrayList<>();

  PartitionMetrics(int nodeId, Collection<Replica> all) {
    this.nodeId = nodeId;
    replicas = new ArrayList<>(all.size());
    led = new ArrayList<>(all.size());
    for (Replica replica : all) {
      read(replica);
    }
  }

  private void read(Replica replica) {
    TopicIdPartition id = replica.id();
    PartitionLog log = replica.log();
    LogView view = log.view();
    long[] values = new long[COLUMNS];
    values[BYTES] = log.sizeBytes();
    values[START] = view.logStartOffset();
    values[END] = view.logEndOffset();
    values[SEGMENTS] = log.segmentCount();
    Row row = new Row(Labels.NONE.andTopic(id.topic()).andPartition(id.partition()), values);
    replicas.add(row);
    Optional<ReplicationHealth> ofLeader = ReplicationHealth.of(replica);
    if (ofLeader.isPresent()) {
      ReplicationHealth redundancy = ofLeader.get();
      values[REPLICAS] = redundancy.replicas();
      values[IN_SYNC] = redundancy.inSync();
      values[UNDER_REPLICATED] = redundancy.isUnderReplicated() ? 1 : 0;
      values[UNDER_MINIMUM] = redundancy.isUnderMinIsr() ? 1 : 0;
      values[AT_MINIMUM] = redundancy.isAtMinIsr() ? 1 : 0;
      values[HIGH_WATERMARK] = replica.highWatermark();
      values[LEADER] = nodeId;
      values[IS_PREFERRED] = redundancy.preferred() == nodeId ? 1 : 0;
      led.add(row);
      redundancies.add(redundancy);
    }
  }

  ReplicaCounts counts() {
    return ReplicaCounts.of(replicas.size(), redundancies);
  }

  void write(MetricText text) throws IOException {
    writeLogMetrics(text);
    writeReplicationMetrics(text);
    writeKafkaExporterMetrics(text);
  }

  private void writeLogMetrics(MetricText text) throws IOException {
    text.gauge("kafka_log_log_size", "Bytes of a replica.", replicas, BYTES);
    text.gauge("kafka_log_log_logstartoffset", "Log start offset of a replica.", replicas, START);
    text.gauge("kafka_log_log_logendoffset", "Log end offset of a replica.", replicas, END);
    text.gauge("kafka_log_log_numlogsegments", "Segments of a replica.", replicas, SEGMENTS);
  }

  private void writeReplicationMetrics(MetricText text) throws IOException {
    text.gauge(CLUSTER + "replicascount", "Replicas of a partition.", led, REPLICAS);
    text.gauge(CLUSTER + "insyncreplicascount", "In-sync replicas of a partition.", led, IN_SYNC);
    text.gauge(
        CLUSTER + "underreplicated",
        "1 if a partition is under-replicated.",
        led,
        UNDER_REPLICATED);
    text.gauge(CLUSTER + "underminisr", "1 if a partition refuses acks=all.", led, UNDER_MINIMUM);
    text.gauge(
        CLUSTER + "atminisr",
        "1 if a partition's ISR has exactly min.insync.replicas.",
        led,
        AT_MINIMUM);
  }

  private void writeKafkaExporterMetrics(MetricText text) throws IOException {
    text.gauge(EXPORTER + "current_offset", "High watermark of a partition.", led, HIGH_WATERMARK);
    text.gauge(EXPORTER + "oldest_offset", "Log start offset of a partition.", led, START);
    text.gauge(EXPORTER + "leader", "Node that leads a partition.", led, LEADER);
    text.gauge(
        EXPORTER + "leader_is_preferred", "1 if the preferred replica leads.", led, IS_PREFERRED);
    text.gauge(EXPORTER + "replicas", "Replicas of a partition.", led, REPLICAS);
    text.gauge(EXPORTER + "in_sync_replica", "In-sync replicas of a partition.", led, IN_SYNC);
    text.gauge(
        EXPORTER + "under_replicated_partition",
        "1 if a partition is under-replicated.",
        led,
        UNDER_REPLICATED);
  }
}
