package io.barnabas.mirror.control;

import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.MirrorTopic.OffsetChoice;
import io.barnabas.metadata.PartitionImage;
import io.barnabas.metadata.TopicImage;
import io.barnabas.reports.mirror.MirrorPartition;
import io.barnabas.reports.mirror.MirrorPartitionsQuery;
import io.barnabas.reports.tags.OperationFields;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.DescribeClusterResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What the leaders of a mirror's partitions have reported, in the leader epochs of an image. A
 * partition is missing if its leader did not respond, or was in another epoch.
 *
 * @param refusing the brokers whose ACLs refuse this node
 */
record LeaderReports(
    ClusterImage image, Map<TopicPartition, MirrorPartition> partitions, Set<Integer> refusing) {
  private static final Logger LOG = LoggerFactory.getLogger(LeaderReports.class);
  private static final int VERSION = 0;

  static LeaderReports queryLeaders(TargetCluster target) {
    LeaderReports leaders =
        new LeaderReports(target.image(), new LinkedHashMap<>(), new TreeSet<>());
    Set<Integer> brokers = new TreeSet<>();
    leaders
        .image()
        .mirrors()
        .topicsOf(target.mirror().name())
        .forEach((id, topic) -> {
          if (topic.isReadOnly()) {
            leaders
                .image()
                .topicById(id)
                .orElseThrow()
                .partitions()
                .values()
                .forEach(state -> brokers.add(state.leader()));
          }
        });
    brokers.remove(PartitionImage.NO_LEADER);
    for (int broker : brokers) {
      try {
        leaders.addReportsOf(target, broker);
      } catch (IOException e) {
        // The steps that need these partitions say that they wait for a leader.
        LOG.debug("Broker {} did not report its mirror partitions", broker, e);
      }
    }
    return leaders;
  }

  private void addReportsOf(TargetCluster target, int broker) throws IOException {
    int from = 0;
    MirrorPartitionsQuery.Page page;
    do {
      page = page(target, broker, from);
      for (MirrorPartition each : page.partitions()) {
        image
            .partition(each.topicId(), each.partition())
            .filter(state -> state.leaderEpoch() == each.leaderEpoch())
            .ifPresent(
                _ -> partitions.put(new TopicPartition(each.topic(), each.partition()), each));
      }
      from += page.partitions().size();
    } while (from < page.total() && !page.partitions().isEmpty());
  }

  private MirrorPartitionsQuery.Page page(TargetCluster target, int broker, int from)
      throws IOException {
    var query =
        new MirrorPartitionsQuery(
            Optional.of(target.mirror().name()), Optional.empty(), false, from, Integer.MAX_VALUE);
    if (broker == target.node().nodeId()) {
      return target.node().led().apply(query);
    }
    var request = OperationFields.toDescribeClusterRequest(query);
    var response = target.call(broker, DescribeClusterResponseData.class, VERSION, request);
    if (response.errorCode() == Errors.CLUSTER_AUTHORIZATION_FAILED.code()) {
      refusing.add(broker);
    }
    return OperationFields.response(response, query)
        .orElseThrow(() -> new IOException(response.errorMessage()));
  }

  Optional<MirrorPartition> reportOf(TopicPartition id) {
    return Optional.ofNullable(partitions.get(id));
  }

  /** Returns all partitions of a topic in the image, in order. */
  List<TopicPartition> partitionsOf(Uuid topicId) {
    TopicImage topic = image.topicById(topicId).orElseThrow();
    return partitionsOf(topic.name(), topic.partitions().size());
  }

  static List<TopicPartition> partitionsOf(String topic, int count) {
    return IntStream.range(0, count).mapToObj(number -> new TopicPartition(topic, number)).toList();
  }

  /**
   * Returns a test for the sealed partitions whose promotion resets all groups to the source's
   * offsets (--restore-offsets).
   */
  Predicate<TopicPartition> partitionsRestoringOffsets() {
    return id ->
        reportOf(id)
            .filter(here -> here.sealedEndOffset().isPresent())
            .flatMap(here -> image.mirrors().topic(here.topicId()))
            .filter(topic -> topic.offsetChoice() == OffsetChoice.RESTORE)
            .isPresent();
  }

  /**
   * Returns the final end offsets of a topic's copied records, by partition. Returns empty until
   * all its partitions have stopped copying and replicated their ends.
   */
  Optional<List<Long>> sealedEnds(Uuid topicId) {
    List<TopicPartition> ids = partitionsOf(topicId);
    return Optional.of(
            ids.stream()
                .flatMap(id -> reportOf(id).flatMap(MirrorPartition::sealedEndOffset).stream())
                .toList())
        .filter(ends -> ends.size() == ids.size());
  }
}
