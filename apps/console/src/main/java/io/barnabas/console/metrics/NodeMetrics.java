package io.barnabas.console.metrics;

import io.barnabas.replica.TrafficCounters;
import io.barnabas.replica.manager.Replicas;
import io.barnabas.server.NodeParts;
import io.barnabas.world.Counters;
import java.util.ArrayList;
import java.util.List;
import java.util.function.DoubleSupplier;
import java.util.function.Supplier;

/**
 * The metrics of Kafka's MBeans that have one value for the whole node. Only the active controller
 * reports cluster-wide fault counts, because dashboards sum them. Every node reports cluster-wide
 * sizes, because dashboards average them.
 */
public final class NodeMetrics {
  private final NodeParts parts;
  private final Counters counters;
  private final List<NodeMetric> all = new ArrayList<>();

  private NodeMetrics(NodeParts parts, Counters counters) {
    this.parts = parts;
    this.counters = counters;
  }

  /**
   * Returns the metrics of a started node for JMX. Each value is computed again whenever it is
   * read.
   */
  public static List<NodeMetric> of(NodeParts parts, Counters counters) {
    NodeMetrics metrics = new NodeMetrics(parts, counters);
    metrics.addAll(
        () -> ReplicaCounts.of(parts.replicas().all()), () -> ClusterCounts.of(parts.controller()));
    metrics.all.addAll(QueueMetrics.beans(parts.queues()));
    parts.tiering().map(TieringMetrics::beans).ifPresent(metrics.all::addAll);
    return List.copyOf(metrics.all);
  }

  /**
   * Returns the node's metrics for one scrape, based on replica and cluster counts that were
   * computed once for that scrape.
   */
  static List<NodeMetric> ofPage(
      NodeParts parts, Counters counters, ReplicaCounts replicas, ClusterCounts cluster) {
    NodeMetrics metrics = new NodeMetrics(parts, counters);
    metrics.addAll(() -> replicas, () -> cluster);
    return List.copyOf(metrics.all);
  }

  private void addAll(Supplier<ReplicaCounts> replicas, Supplier<ClusterCounts> cluster) {
    addTrafficMetrics();
    addReplicaMetrics(replicas);
    addClusterMetrics(cluster);
    addReplicationByteCounters();
    addConversionMetrics();
    addFetchSessionMetrics();
    addMetadataErrorMetric();
  }

  private void add(String domain, String type, String name, String meaning, DoubleSupplier value) {
    all.add(
        new NodeMetric(new KafkaName(domain, type, name), BeanKind.Gauge.INTEGER, meaning, value));
  }

  private void addCounter(KafkaName name, String eventType, String meaning, String counter) {
    all.add(NodeMetric.counter(name, eventType, meaning, () -> counters.count(counter).sum()));
  }

  // --- what clients write and read

  private void addTrafficMetrics() {
    addTrafficMetrics(
        "MessagesInPerSec",
        "messages",
        "Records that clients wrote.",
        TrafficCounters.Kind.RECORDS_IN);
    addTrafficMetrics(
        "BytesInPerSec",
        "bytes",
        "Bytes of batches that clients wrote.",
        TrafficCounters.Kind.BYTES_IN);
    addTrafficMetrics(
        "BytesRejectedPerSec",
        "bytes",
        "Bytes of batches that were too large or corrupt.",
        TrafficCounters.Kind.BYTES_REJECTED);
    addTrafficMetrics(
        "BytesOutPerSec",
        "bytes",
        "Bytes of batches sent to consumers.",
        TrafficCounters.Kind.BYTES_OUT);
    addTrafficMetrics(
        "TotalProduceRequestsPerSec",
        "requests",
        "Writes to partitions.",
        TrafficCounters.Kind.WRITES);
    addTrafficMetrics(
        "TotalFetchRequestsPerSec", "requests", "Reads of partitions.", TrafficCounters.Kind.READS);
    addTrafficMetrics(
        "FailedProduceRequestsPerSec",
        "requests",
        "Refused writes to partitions that this node leads.",
        TrafficCounters.Kind.FAILED_WRITES);
    addTrafficMetrics(
        "FailedFetchRequestsPerSec",
        "requests",
        "Reads that failed because of the disk or corrupt data.",
        TrafficCounters.Kind.FAILED_READS);
  }

  private void addTrafficMetrics(
      String name, String eventType, String meaning, TrafficCounters.Kind kind) {
    TrafficCounters traffic = parts.replicas().traffic();
    all.add(
        NodeMetric.counter(
                new KafkaName("server", "BrokerTopicMetrics", name),
                eventType,
                meaning,
                () -> traffic.total(kind))
            .byTopic(kind));
  }

  private void addReplicationByteCounters() {
    String type = "BrokerTopicMetrics";
    addCounter(
        new KafkaName("server", type, "ReplicationBytesInPerSec"),
        "bytes",
        "Bytes of batches fetched from leaders.",
        TrafficCounters.REPLICATION_IN);
    addCounter(
        new KafkaName("server", type, "ReplicationBytesOutPerSec"),
        "bytes",
        "Bytes of batches sent to followers.",
        TrafficCounters.REPLICATION_OUT);
  }

  /**
   * Adds Kafka's message conversion metrics, which are always 0. As in Kafka 4, there is only one
   * record format.
   */
  private void addConversionMetrics() {
    for (String name :
        List.of("ProduceMessageConversionsPerSec", "FetchMessageConversionsPerSec")) {
      all.add(
          NodeMetric.counter(
              new KafkaName("server", "BrokerTopicMetrics", name),
              "requests",
              "Always 0, because records have one format.",
              () -> 0));
    }
  }

  private void addFetchSessionMetrics() {
    String type = "FetchSessionCache";
    add(
        "server",
        type,
        "NumIncrementalFetchSessions",
        "Fetch sessions of consumers and followers.",
        () -> counters.count("open-fetch-sessions").sum());
    addCounter(
        new KafkaName("server", type, "IncrementalFetchSessionEvictionsPerSec"),
        "evictions",
        "Fetch sessions that were evicted from the cache.",
        "fetch-session-evictions");
  }

  // --- the replicas here

  private void addReplicaMetrics(Supplier<ReplicaCounts> counts) {
    String type = "ReplicaManager";
    Replicas replicas = parts.replicas();
    add("server", type, "PartitionCount", "Replicas here.", () -> counts.get().replicas());
    add(
        "server",
        type,
        "LeaderCount",
        "Partitions that this node leads.",
        () -> counts.get().led());
    add(
        "server",
        type,
        "UnderReplicatedPartitions",
        "Partitions that this node leads, with replicas outside the ISR.",
        () -> counts.get().underReplicated());
    add(
        "server",
        type,
        "UnderMinIsrPartitionCount",
        "Partitions that this node leads and that refuse acks=all.",
        () -> counts.get().underMinimum());
    add(
        "server",
        type,
        "AtMinIsrPartitionCount",
        "Partitions that this node leads, with an ISR of exactly min.insync.replicas.",
        () -> counts.get().atMinimum());
    add(
        "server",
        type,
        "OfflineReplicaCount",
        "Replicas that cannot be opened.",
        () -> replicas.offline().size());
    addCounter(
        new KafkaName("server", type, "IsrShrinksPerSec"),
        "shrinks",
        "ISR shrinks of the partitions that this node leads.",
        "isr-shrinks");
    addCounter(
        new KafkaName("server", type, "IsrExpandsPerSec"),
        "expands",
        "ISR expansions of the partitions that this node leads.",
        "isr-expansions");
    add(
        "log",
        "LogManager",
        "OfflineLogDirectoryCount",
        "Data directories that have failed.",
        () ->
            parts.directories().failedDirectoryIds().size()
                + parts.directories().missingPaths().size());
  }

  // --- the cluster

  private void addClusterMetrics(Supplier<ClusterCounts> counts) {
    String type = "KafkaController";
    add(
        "controller",
        type,
        "ActiveControllerCount",
        "1 at the active controller.",
        () -> parts.controller().isActive() ? 1 : 0);
    add(
        "controller",
        type,
        "OfflinePartitionsCount",
        "Partitions without a leader.",
        () -> counts.get().offline().size());
    add(
        "controller",
        type,
        "PreferredReplicaImbalanceCount",
        "Partitions that another replica than the preferred one leads.",
        () -> counts.get().imbalanced());
    add(
        "controller",
        type,
        "GlobalTopicCount",
        "Topics of the cluster.",
        () -> parts.controller().image().topics().size());
    add(
        "controller",
        type,
        "GlobalPartitionCount",
        "Partitions of the cluster.",
        () -> counts.get().partitions());
    add(
        "controller",
        type,
        "ActiveBrokerCount",
        "Unfenced brokers.",
        () -> ClusterCounts.ofBrokers(parts.controller()).activeBrokers());
    add(
        "controller",
        type,
        "FencedBrokerCount",
        "Fenced brokers.",
        () -> ClusterCounts.ofBrokers(parts.controller()).fencedBrokers());
    addCounter(
        new KafkaName("controller", "ControllerStats", "UncleanLeaderElectionsPerSec"),
        "elections",
        "Unclean leader elections, which may lose acknowledged records.",
        "unclean-leader-elections");
  }

  private void addMetadataErrorMetric() {
    add(
        "controller",
        "KafkaController",
        "MetadataErrorCount",
        "Commands that the controller here could not decide because of a defect.",
        () -> counters.count("metadata-errors").sum());
  }
}
