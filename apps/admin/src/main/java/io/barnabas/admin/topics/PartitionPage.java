package io.barnabas.admin.topics;

import io.barnabas.admin.client.MissingNode;
import io.barnabas.admin.client.Reports;
import io.barnabas.admin.client.Responses;
import io.barnabas.reports.events.CausesQuery;
import io.barnabas.reports.events.Event;
import io.barnabas.reports.replicas.PartitionsQuery;
import io.barnabas.reports.replicas.PartitionsReport;
import io.barnabas.reports.replicas.TopicReport;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;

/**
 * A page of partitions, with each broker's report on its replicas.
 *
 * @param topic the totals of the topic, if the query names one
 * @param total the number of partitions that the query selects, on all pages
 */
public record PartitionPage(
    long timeMs,
    Optional<TopicReport> topic,
    int total,
    List<PartitionView> partitions,
    List<MissingNode> missing) {
  /**
   * Reads a page of partitions, merged from the reports of all brokers.
   *
   * @throws UnknownTopicOrPartitionException if the query's topic does not exist
   * @throws RuntimeException if no broker reports; see {@link Responses#firstOrThrow}
   */
  public static PartitionPage read(Reports reports, PartitionsQuery query) {
    Responses<PartitionsReport> responses = reports.askAll(query);
    Map.Entry<Integer, PartitionsReport> entry =
        responses.highest(PartitionsReport::metadataVersion);
    PartitionsReport newest = entry.getValue();
    if (query.topic().isPresent() && newest.topic().isEmpty()) {
      throw new UnknownTopicOrPartitionException("There is no such topic.");
    }
    Map<TopicPartition, Map<Integer, PartitionsReport.Partition>> byNode = new HashMap<>();
    Optional<TopicReport> topic = newest.topic();
    for (Map.Entry<Integer, PartitionsReport> each : responses.byNode().entrySet()) {
      for (PartitionsReport.Partition partition : each.getValue().partitions()) {
        byNode.computeIfAbsent(id(partition), _ -> new HashMap<>()).put(each.getKey(), partition);
      }
      if (!each.getKey().equals(entry.getKey())) {
        topic = topic.map(sum -> each.getValue().topic().map(sum::plus).orElse(sum));
      }
    }
    Map<TopicPartition, List<Event>> events =
        explainingEvents(
            reports, entry.getKey(), newest.partitions().stream().map(PartitionPage::id).toList());
    return new PartitionPage(
        newest.timeMs(),
        topic,
        newest.total(),
        newest.partitions().stream()
            .map(each ->
                PartitionView.of(
                    each,
                    byNode.getOrDefault(id(each), Map.of()),
                    events.getOrDefault(id(each), List.of())))
            .toList(),
        responses.missing());
  }

  /**
   * The page of one partition.
   *
   * @throws UnknownTopicOrPartitionException if it does not exist
   */
  public static PartitionPage read(Reports reports, String topic, int partition) {
    PartitionPage page = read(reports, PartitionsQuery.of(topic, Math.max(0, partition)));
    if (partition < 0 || page.partitions().isEmpty()) {
      throw new UnknownTopicOrPartitionException(
          "The topic has no partition %s.".formatted(partition));
    }
    return page;
  }

  private static Map<TopicPartition, List<Event>> explainingEvents(
      Reports reports, int node, List<TopicPartition> partitions) {
    if (partitions.isEmpty()) {
      return Map.of();
    }
    return reports.ask(node, new CausesQuery(partitions)).first().stream()
        .flatMap(report -> report.events().stream())
        .collect(
            Collectors.groupingBy(
                each -> new TopicPartition(each.topic().orElse(""), each.partition().orElse(-1))));
  }

  private static TopicPartition id(PartitionsReport.Partition partition) {
    return new TopicPartition(partition.topic(), partition.partition());
  }
}
