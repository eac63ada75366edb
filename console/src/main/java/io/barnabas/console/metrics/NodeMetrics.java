package io.barnabas.console.metrics;

import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.Fact.BrokerImage;
import io.barnabas.metadata.PartitionImage;
import io.barnabas.metadata.TopicImage;
import io.barnabas.replica.Redundancy;
import io.barnabas.replica.Replica;
import io.barnabas.replica.Replicas;
import io.barnabas.replica.Traffic;
import io.barnabas.server.NodeParts;
import io.barnabas.world.Counters;
import java.util.ArrayList;
import java.util.List;
import java.util.function.DoubleSupplier;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;

/**
 * The metrics of Kafka's MBeans that have one value for the whole node. Those of the cluster come
 * from the active controller alone, so that a sum over all nodes is right; the others report 0.
 */
public final class NodeMetrics {
  private final NodeParts parts;
  private final Counters counters;
  private final List<NodeMetric> all = new ArrayList<>();

  private NodeMetrics(NodeParts parts, Counters counters) {
    this.parts = parts;
    this.counters = counters;
  }

  /** The metrics of a node that has its parts. */
  public static List<NodeMetric> of(NodeParts parts, Counters counters) {
    NodeMetrics metrics = new NodeMetrics(parts, counters);
    metrics.traffic();
    metrics.replicas();
    metrics.cluster();
    return List.copyOf(metrics.all);
  }

  /** More metrics for the page. A node makes no MBeans of them. */
  static List<NodeMetric> withoutBeans(NodeParts parts, Counters counters) {
    NodeMetrics metrics = new NodeMetrics(parts, counters);
    metrics.conversions();
    metrics.fetchSessions();
    metrics.defects();
    return List.copyOf(metrics.all);
  }

  private void add(String domain, String type, String name, String meaning, DoubleSupplier value) {
    all.add(
        new NodeMetric(new KafkaName(domain, type, name), BeanKind.Gauge.INTEGER, meaning, value));
  }

  private void addCounter(KafkaName name, String eventType, String meaning, String counter) {
    all.add(NodeMetric.counter(name, eventType, meaning, () -> counters.count(counter).sum()));
  }

  // --- what clients write and read

  private void traffic() {
    traffic("MessagesInPerSec", "messages", "Records that clients wrote.", Traffic.Kind.RECORDS_IN);
    traffic(
        "BytesInPerSec", "bytes", "Bytes of batches that clients wrote.", Traffic.Kind.BYTES_IN);
    traffic(
        "BytesOutPerSec", "bytes", "Bytes of batches sent to consumers.", Traffic.Kind.BYTES_OUT);
    traffic("TotalProduceRequestsPerSec", "requests", "Writes to partitions.", Traffic.Kind.WRITES);
    traffic("TotalFetchRequestsPerSec", "requests", "Reads of partitions.", Traffic.Kind.READS);
    traffic(
        "FailedProduceRequestsPerSec",
        "requests",
        "Refused writes to partitions that this node leads.",
        Traffic.Kind.FAILED_WRITES);
    traffic(
        "FailedFetchRequestsPerSec",
        "requests",
        "Reads that failed because of the disk or damaged data.",
        Traffic.Kind.FAILED_READS);
  }

  private void traffic(String name, String eventType, String meaning, Traffic.Kind kind) {
    Traffic traffic = parts.replicas().traffic();
    all.add(
        NodeMetric.counter(
                new KafkaName("server", "BrokerTopicMetrics", name),
                eventType,
                meaning,
                () -> traffic.total(kind))
            .byTopic(kind));
  }

  /** Records have one format, so a node converts none. The same holds for Kafka 4. */
  private void conversions() {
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

  private void fetchSessions() {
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
        "Fetch sessions that were ended for lack of room.",
        "fetch-session-evictions");
  }

  // --- the replicas here

  private void replicas() {
    String type = "ReplicaManager";
    Replicas replicas = parts.replicas();
    add("server", type, "PartitionCount", "Replicas here.", () -> replicas.all().size());
    add("server", type, "LeaderCount", "Partitions that this node leads.", led(each -> true));
    add(
        "server",
        type,
        "UnderReplicatedPartitions",
        "Partitions that this node leads, with replicas out of sync.",
        led(Redundancy::isUnderReplicated));
    add(
        "server",
        type,
        "UnderMinIsrPartitionCount",
        "Partitions that this node leads and that refuse acks=all.",
        led(Redundancy::isUnderMinimum));
    add(
        "server",
        type,
        "AtMinIsrPartitionCount",
        "Partitions that this node leads, without a replica to spare.",
        led(Redundancy::isAtMinimum));
    add(
        "server",
        type,
        "OfflineReplicaCount",
        "Replicas that cannot be opened.",
        () -> replicas.offline().size());
    addCounter(
        new KafkaName("server", type, "IsrShrinksPerSec"),
        "shrinks",
        "Partitions of this leader that lost an in-sync replica.",
        "isr-shrinks");
    addCounter(
        new KafkaName("server", type, "IsrExpandsPerSec"),
        "expands",
        "Partitions of this leader that got an in-sync replica.",
        "isr-expansions");
    add(
        "log",
        "LogManager",
        "OfflineLogDirectoryCount",
        "Data directories that have failed.",
        () -> parts.directories().failed().size() + parts.directories().missing().size());
  }

  private DoubleSupplier led(Predicate<Redundancy> which) {
    return () -> {
      long count = 0;
      for (Replica each : parts.replicas().all()) {
        count += Redundancy.of(each).filter(which).isPresent() ? 1 : 0;
      }
      return count;
    };
  }

  // --- the cluster, as the active controller sees it

  private void cluster() {
    String type = "KafkaController";
    add(
        "controller",
        type,
        "ActiveControllerCount",
        "1 at the active controller.",
        asController(image -> 1));
    add(
        "controller",
        type,
        "OfflinePartitionsCount",
        "Partitions without a leader.",
        asController(image -> partitions(image, p -> p.leader() == PartitionImage.NO_LEADER)));
    add(
        "controller",
        type,
        "PreferredReplicaImbalanceCount",
        "Partitions that another replica than the preferred one leads.",
        asController(image -> partitions(image, p -> p.leader() != p.replicas().getFirst())));
    add(
        "controller",
        type,
        "GlobalTopicCount",
        "Topics of the cluster.",
        asController(image -> image.topics().size()));
    add(
        "controller",
        type,
        "GlobalPartitionCount",
        "Partitions of the cluster.",
        asController(
            image ->
                image.topics().values().stream()
                    .mapToLong(each -> each.partitions().size())
                    .sum()));
    add(
        "controller",
        type,
        "ActiveBrokerCount",
        "Brokers that take part.",
        asController(image -> brokers(image, each -> !each.fenced())));
    add(
        "controller",
        type,
        "FencedBrokerCount",
        "Brokers that are away.",
        asController(image -> brokers(image, BrokerImage::fenced)));
    addCounter(
        new KafkaName("controller", "ControllerStats", "UncleanLeaderElectionsPerSec"),
        "elections",
        "Elections of leaders that may lack acknowledged records.",
        "unclean-leader-elections");
  }

  private void defects() {
    add(
        "controller",
        "KafkaController",
        "MetadataErrorCount",
        "Commands that the controller here could not decide because of a defect.",
        () -> counters.count("metadata-errors").sum());
  }

  private DoubleSupplier asController(ToLongFunction<ClusterImage> value) {
    return () -> parts.controller().isActive() ? value.applyAsLong(parts.controller().image()) : 0;
  }

  private static long partitions(ClusterImage image, Predicate<PartitionImage> which) {
    long count = 0;
    for (TopicImage topic : image.topics().values()) {
      for (PartitionImage partition : topic.partitions().values()) {
        count += which.test(partition) ? 1 : 0;
      }
    }
    return count;
  }

  private static long brokers(ClusterImage image, Predicate<BrokerImage> which) {
    return image.brokers().values().stream().filter(which).count();
  }
}
