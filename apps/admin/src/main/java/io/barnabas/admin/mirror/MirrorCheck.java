package io.barnabas.admin.mirror;

import io.barnabas.admin.Blocking;
import io.barnabas.admin.client.NodeClient;
import io.barnabas.admin.topics.LedPartitions;
import io.barnabas.admin.topics.Topics;
import io.barnabas.admin.units.Amounts;
import io.barnabas.reports.json.Json;
import io.barnabas.reports.mirror.MirrorsReport.Note;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.DescribeTopicsOptions;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.acl.AclOperation;

/**
 * A preview of what a mirror would copy. Making it changes nothing in either cluster.
 *
 * @param problems what keeps selected topics from being copied
 */
public record MirrorCheck(
    int topics,
    int partitions,
    @Json.Inline CopyEstimate estimate,
    List<String> problems,
    List<String> warnings,
    List<Note> leftOut) {
  private static final String PURGED =
      "Raise repartition.purge.interval.ms during the move, or Kafka Streams may delete"
          + " records of these topics before they are copied";

  /**
   * Previews a mirror by querying the source and this cluster.
   *
   * @param fetcher a client of the source
   * @param bytesPerSecond the rate limit of each node; 0 for none
   */
  public static MirrorCheck of(
      Admin source, NodeClient fetcher, Admin here, String regex, long bytesPerSecond) {
    List<String> names =
        Blocking.await(source.listTopics().names()).stream()
            .filter(Mirrors.selection(regex))
            .sorted()
            .toList();
    var options = new DescribeTopicsOptions().includeAuthorizedOperations(true);
    List<TopicDescription> topics =
        LedPartitions.awaitExistingTopics(
            source.describeTopics(names, options).topicNameValues().values());
    Set<String> existing = Blocking.await(here.listTopics().names());
    List<String> problems = new ArrayList<>();
    if (isSameCluster(source, here)) {
      problems.add("The source has the id of this cluster.");
    }
    if (names.isEmpty()) {
      problems.add("The source shows this user no topic that matches '%s'.".formatted(regex));
    }
    describeMatchingTopics(
            "These topics already exist here", topics, it -> existing.contains(it.name()))
        .ifPresent(problems::add);
    describeMatchingTopics(
            "The source's user lacks Read on these topics", topics, it -> !isReadable(it))
        .ifPresent(problems::add);
    describeMatchingTopics(
            "These topics have offline partitions at the source",
            topics,
            it -> !it.partitions().stream().allMatch(Topics::hasLeader))
        .ifPresent(problems::add);
    long limit = bytesPerSecond * Blocking.await(here.describeCluster().nodes()).size();
    return new MirrorCheck(
        topics.size(),
        topics.stream().mapToInt(it -> it.partitions().size()).sum(),
        CopyEstimate.of(
            source, fetcher, topics.stream().filter(MirrorCheck::isReadable).toList(), limit),
        problems,
        describeMatchingTopics(PURGED, topics, it -> it.name().endsWith("-repartition")).stream()
            .toList(),
        new LeftOut(source, here).find(names));
  }

  public static boolean isSameCluster(Admin source, Admin here) {
    return Blocking.await(here.describeCluster().clusterId())
        .equals(Blocking.await(source.describeCluster().clusterId()));
  }

  private static boolean isReadable(TopicDescription topic) {
    Set<AclOperation> allowed = topic.authorizedOperations();
    return allowed == null || allowed.contains(AclOperation.READ);
  }

  private static Optional<String> describeMatchingTopics(
      String problem, List<TopicDescription> topics, Predicate<TopicDescription> hasIt) {
    List<String> names =
        topics.stream().filter(hasIt).map(TopicDescription::name).sorted().toList();
    return names.isEmpty()
        ? Optional.empty()
        : Optional.of("%s: %s.".formatted(problem, Amounts.abbreviatedList(names)));
  }
}
