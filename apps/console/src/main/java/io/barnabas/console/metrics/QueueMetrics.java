package io.barnabas.console.metrics;

import io.barnabas.reports.queues.QueuePartition;
import io.barnabas.reports.queues.QueuePosition;
import io.barnabas.reports.queues.QueueStats;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicIdPartition;

/**
 * The metrics of share sessions and share partitions. A partition's leader reports what it has
 * loaded. The share coordinator reports the lag, because its state also exists without consumers.
 */
final class QueueMetrics {
  /** Clients choose the number of groups, so only so many share partitions have samples. */
  static final int MAX_PARTITIONS = 5_000;

  private static final String OWN = "barnabas_queue_";
  private static final String OF_PARTITION = "kafka_server_sharepartitionmetrics_";
  private static final KafkaName ACKNOWLEDGEMENTS =
      new KafkaName("server", "ShareGroupMetrics", "RecordAcknowledgementsPerSec");
  private static final String ACKNOWLEDGED = "Records that members of share groups acknowledged.";

  /**
   * The acknowledgement types of share groups, in the order of their protocol IDs, which begin at
   * 1.
   */
  private static final List<String> ACK_TYPES = List.of("Accept", "Release", "Reject", "Renew");

  /**
   * Sorts failing share partitions first, so that alerts see them even if the list is truncated.
   * The rest have a stable order between scrapes.
   */
  private static final Comparator<QueuePartition> FAILING_FIRST =
      Comparator.comparing((QueuePartition it) -> it.problem().isEmpty())
          .thenComparing(QueuePartition::group)
          .thenComparing(QueuePartition::topic)
          .thenComparingInt(QueuePartition::partition);

  private record Column(
      String name, MetricType type, String meaning, ToLongFunction<QueuePartition> value) {}

  private static final List<Column> COLUMNS =
      List.of(
          new Column(
              OF_PARTITION + "inflightmessagecount",
              MetricType.GAUGE,
              "Records that members hold.",
              QueuePartition::inFlight),
          new Column(
              OF_PARTITION + "redeliverydelayedrecordcount",
              MetricType.GAUGE,
              "Records that wait out a back-off.",
              QueuePartition::backingOff),
          new Column(
              OWN + "redeliveries_total",
              MetricType.COUNTER,
              "Deliveries after a record's first.",
              QueuePartition::redelivered),
          new Column(
              "kafka_server_sharegroupmetrics_deadletterqueuerecordcount_count",
              MetricType.COUNTER,
              "Dead letters that were written.",
              QueuePartition::deadLetters),
          new Column(
              OWN + "pending_dead_letters",
              MetricType.GAUGE,
              "Records whose dead letter is not written yet.",
              QueuePartition::pendingDeadLetters),
          new Column(
              OWN + "discarded_total",
              MetricType.COUNTER,
              "Records that were archived without a dead letter.",
              QueuePartition::discarded),
          new Column(
              OWN + "writes_failing",
              MetricType.GAUGE,
              "1 while dead letters or the share state cannot be written.",
              it -> it.problem().isPresent() ? 1 : 0));

  private QueueMetrics() {}

  /** The metrics that have MBeans. */
  static List<NodeMetric> beans(QueueStats stats) {
    List<NodeMetric> all = new ArrayList<>(sessions(stats));
    for (String type : ACK_TYPES) {
      all.add(
          NodeMetric.counter(
              ACKNOWLEDGEMENTS.tagged("ackType", type),
              "records",
              ACKNOWLEDGED,
              () -> (double) acknowledged(stats, type)));
    }
    return all;
  }

  private static List<NodeMetric> sessions(QueueStats stats) {
    return List.of(
        new NodeMetric(
            new KafkaName("server", "ShareSessionCache", "ShareSessionsCount"),
            BeanKind.Gauge.INTEGER,
            "Open share sessions.",
            stats::sessions),
        new NodeMetric(
            new KafkaName("server", "ShareSessionCache", "SharePartitionsCount"),
            BeanKind.Gauge.LONG,
            "Partitions in all share sessions.",
            stats::sessionPartitions));
  }

  private static long acknowledged(QueueStats stats, String type) {
    return stats.acknowledged((byte) (ACK_TYPES.indexOf(type) + 1));
  }

  static void write(QueueStats stats, MetricText text) throws IOException {
    for (NodeMetric each : sessions(stats)) {
      text.writeSingleSample(
          each.name().prometheusName(),
          MetricType.GAUGE,
          each.meaning(),
          each.value().getAsDouble());
    }
    writeAcknowledgements(stats, ACKNOWLEDGEMENTS.prometheusName(), "ackType", text);
    writeAcknowledgements(stats, ACKNOWLEDGEMENTS.monitoringStacksName(), "acktype", text);
    var timeouts = new KafkaName("server", "SharePartitionMetrics", "AcquisitionLockTimeoutPerSec");
    for (String name : List.of(timeouts.prometheusName(), timeouts.monitoringStacksName())) {
      text.writeSingleSample(
          name, MetricType.COUNTER, "Records whose lock expired.", (double) stats.lockTimeouts());
    }
    text.writeSingleSample(
        "kafka_server_sharegroupmetrics_partitionloadtimems_count",
        MetricType.COUNTER,
        "Loads of share partitions.",
        (double) stats.partitionLoads());
    text.writeSingleSample(
        OWN + "waiting_fetches",
        MetricType.GAUGE,
        "ShareFetch requests that wait for records.",
        stats.waitingFetches());
    text.writeSingleSample(
        OWN + "heap_bytes",
        MetricType.GAUGE,
        "Estimated heap of share partitions and share sessions.",
        (double) stats.heapBytes());
    writePartitions(stats.partitions(), text);
  }

  private static void writeAcknowledgements(
      QueueStats stats, String name, String label, MetricText text) throws IOException {
    text.begin(name, MetricType.COUNTER, ACKNOWLEDGED);
    for (String type : ACK_TYPES) {
      text.sample(Labels.of(label, type), acknowledged(stats, type));
    }
  }

  /**
   * Writes the lags of the share partitions that this node coordinates.
   *
   * @param highWatermarks finds those of the given partitions, as far as they are known
   */
  static void writeLags(
      Stream<QueuePosition> positions,
      Function<Set<TopicIdPartition>, Map<TopicIdPartition, Long>> highWatermarks,
      MetricText text)
      throws IOException {
    List<QueuePosition> shown = new ArrayList<>();
    long omitted = 0;
    for (Iterator<QueuePosition> all = positions.iterator(); all.hasNext(); ) {
      QueuePosition next = all.next();
      if (shown.size() < MAX_PARTITIONS) {
        shown.add(next);
      } else {
        omitted++;
      }
    }
    text.writeSingleSample(
        OWN + "omitted_lags",
        MetricType.GAUGE,
        "Share partitions that this node coordinates, beyond those whose lag it reports.",
        (double) omitted);
    Map<TopicIdPartition, Long> ends =
        highWatermarks.apply(
            shown.stream().map(QueuePosition::partition).collect(Collectors.toSet()));
    text.begin(OWN + "lag", MetricType.GAUGE, "Records that a share group has not finished.");
    for (QueuePosition each : shown) {
      TopicIdPartition id = each.partition();
      Long end = ends.get(id);
      if (end != null) {
        text.sample(
            labels(each.group(), id.topic(), id.partition()), Math.max(0, end - each.offset()));
      }
    }
  }

  private static Labels labels(String group, String topic, int partition) {
    return Labels.of("group", GroupMetrics.shortened(group))
        .andTopic(topic)
        .andPartition(partition);
  }

  /**
   * Writes the metrics of the loaded share partitions, up to a limit. Labels are rebuilt for each
   * metric instead of being kept, because they can be long.
   */
  private static void writePartitions(List<QueuePartition> all, MetricText text)
      throws IOException {
    List<QueuePartition> shown = all.stream().sorted(FAILING_FIRST).limit(MAX_PARTITIONS).toList();
    text.writeSingleSample(
        OWN + "omitted_partitions",
        MetricType.GAUGE,
        "Loaded share partitions that have no samples.",
        all.size() - shown.size());
    for (Column column : COLUMNS) {
      text.begin(column.name(), column.type(), column.meaning());
      for (QueuePartition each : shown) {
        text.sample(
            labels(each.group(), each.topic(), each.partition()), column.value().applyAsLong(each));
      }
    }
  }
}
