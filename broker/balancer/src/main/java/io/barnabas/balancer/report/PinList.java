package io.barnabas.balancer.report;

import io.barnabas.metadata.BalancerImage.PartitionId;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.TopicImage;
import io.barnabas.metadata.topic.Reassignment;
import io.barnabas.reports.Query;
import io.barnabas.reports.balancer.BalancerQuery;
import io.barnabas.reports.balancer.PinsQuery;
import io.barnabas.reports.balancer.PinsReport;
import io.barnabas.reports.json.Json;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/** Builds one page of the report that lists the pinned partitions. It has no side effects. */
public final class PinList {
  private PinList() {}

  public static PinsReport of(ClusterImage image, PinsQuery query, Predicate<String> showsTopic) {
    List<TopicImage> topics =
        image.topics().values().stream()
            .filter(topic -> query.topic().stream().allMatch(topic.name()::equals))
            .filter(topic -> !pinsOf(image, topic).isEmpty() && showsTopic.test(topic.name()))
            .sorted(Comparator.comparing(TopicImage::name))
            .toList();
    List<PinsReport.Pin> page =
        topics.stream()
            .flatMap(topic ->
                pinsOf(image, topic).entrySet().stream().map(pin -> pin(image, topic, pin)))
            .skip(query.from())
            .limit(BalancerQuery.MAX_LIMIT)
            .toList();
    return new PinsReport(
        image.version(),
        topics.stream().mapToInt(topic -> pinsOf(image, topic).size()).sum(),
        Json.prefixThatFits(page, Query.MAX_REPORT_BYTES / 2));
  }

  private static Map<PartitionId, List<Integer>> pinsOf(ClusterImage image, TopicImage topic) {
    return image
        .balancer()
        .pinned()
        .subMap(new PartitionId(topic.id(), 0), new PartitionId(topic.id(), Integer.MAX_VALUE));
  }

  private static PinsReport.Pin pin(
      ClusterImage image, TopicImage topic, Map.Entry<PartitionId, List<Integer>> pin) {
    int number = pin.getKey().partition();
    List<Integer> replicas =
        Reassignment.targetReplicas(image.partition(topic.id(), number).orElseThrow());
    return new PinsReport.Pin(
        topic.name(), number, pin.getValue().isEmpty() ? replicas : pin.getValue(), replicas);
  }
}
