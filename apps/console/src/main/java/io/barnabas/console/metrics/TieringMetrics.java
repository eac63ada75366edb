package io.barnabas.console.metrics;

import io.barnabas.reports.tiering.TieredPartition;
import io.barnabas.reports.tiering.TieringStats;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;

/** The metrics of tiered storage, for the partitions that this node leads. */
final class TieringMetrics {
  /** A gauge for the node, and for each topic. */
  private record Sum(String name, String meaning, ToLongFunction<TieredPartition> value) {
    NodeMetric over(Supplier<List<TieredPartition>> partitions) {
      return new NodeMetric(
          kafkaName(name),
          BeanKind.Gauge.LONG,
          meaning,
          () -> (double) partitions.get().stream().mapToLong(value).sum());
    }
  }

  private static final List<Sum> SUMS =
      List.of(
          new Sum(
              "RemoteCopyLagBytes", "Bytes that wait for their upload.", TieredPartition::lagBytes),
          new Sum(
              "RemoteCopyLagSegments",
              "Segments that wait for their upload.",
              TieredPartition::lagSegments),
          new Sum("RemoteLogSizeBytes", "Bytes in the object store.", TieredPartition::remoteBytes),
          new Sum(
              "RemoteLogMetadataCount",
              "Segments in the object store.",
              TieredPartition::remoteSegments));

  private TieringMetrics() {}

  /** The metrics that have MBeans. */
  static List<NodeMetric> beans(TieringStats stats) {
    return Stream.concat(
            counters(stats).stream(), SUMS.stream().map(sum -> sum.over(stats::partitions)))
        .toList();
  }

  private static List<NodeMetric> counters(TieringStats stats) {
    return List.of(
        counter("CopyBytes", "Bytes uploaded.", () -> stats.copies().bytes()),
        counter("CopyRequests", "Uploads.", () -> stats.copies().requests()),
        counter("CopyErrors", "Failed uploads.", () -> stats.copies().errors()),
        counter("FetchBytes", "Bytes downloaded.", () -> stats.fetches().bytes()),
        counter("FetchRequests", "Downloads.", () -> stats.fetches().requests()),
        counter("FetchErrors", "Failed downloads.", () -> stats.fetches().errors()),
        counter("DeleteRequests", "Deletions in the store.", () -> stats.deletions().requests()),
        counter("DeleteErrors", "Failed deletions.", () -> stats.deletions().errors()));
  }

  private static NodeMetric counter(String name, String meaning, LongSupplier count) {
    return NodeMetric.counter(
        kafkaName("Remote" + name + "PerSec"),
        name.endsWith("Bytes") ? "bytes" : "requests",
        meaning,
        () -> (double) count.getAsLong());
  }

  private static KafkaName kafkaName(String name) {
    return new KafkaName("server", "BrokerTopicMetrics", name);
  }

  static void write(TieringStats stats, MetricText text) throws IOException {
    for (NodeMetric each : counters(stats)) {
      for (String name : each.namesInPrometheus()) {
        text.writeSingleSample(
            name, MetricType.COUNTER, each.meaning(), each.value().getAsDouble());
      }
    }
    List<TieredPartition> partitions = stats.partitions();
    for (Sum sum : SUMS) {
      NodeMetric total = sum.over(() -> partitions);
      text.writeSingleSample(
          total.name().prometheusName(),
          MetricType.GAUGE,
          total.meaning(),
          total.value().getAsDouble());
      Map<String, Long> byTopic = new TreeMap<>();
      partitions.forEach(it -> byTopic.merge(it.topic(), sum.value().applyAsLong(it), Long::sum));
      for (Map.Entry<String, Long> topic : byTopic.entrySet()) {
        text.sample(Labels.NONE.andTopic(topic.getKey()), topic.getValue());
      }
    }
    text.writeSingleSample(
        "barnabas_tiering_failing_partitions",
        MetricType.GAUGE,
        "Partitions whose work in the object store fails.",
        (double) partitions.stream().filter(it -> it.failure().isPresent()).count());
    text.writeSingleSample(
        "barnabas_tiering_cache_bytes",
        MetricType.GAUGE,
        "Memory of the cached remote records.",
        (double) stats.cacheBytes());
  }
}
