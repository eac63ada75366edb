package io.barnabas.server;

import static java.util.stream.Collectors.toList;
import static java.util.stream.Collectors.toMap;

import io.barnabas.log.StrayFolders;
import io.barnabas.log.directory.StoredPartition;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.PartitionImage;
import io.barnabas.metadata.cluster.RecoveredTopic;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.Uuid;

/**
 * Decides the outcome for each partition folder of a stopped node. For one use.
 *
 * <p>If a partition has several folders, the only one with records counts.
 */
final class StrayPlan {
  /**
   * A partition's folder.
   *
   * @param in the data directory
   * @param isSetAside whether the folder was renamed as a stray
   * @param lastLeaderEpoch as {@link StrayFolders#lastLeaderEpoch}
   */
  record Folder(
      StrayFolders in,
      StoredPartition partition,
      boolean isSetAside,
      boolean hasRecords,
      int lastLeaderEpoch) {
    static Folder of(StrayFolders in, StoredPartition partition, boolean isSetAside)
        throws IOException {
      return new Folder(
          in, partition, isSetAside, in.hasRecords(partition), in.lastLeaderEpoch(partition));
    }
  }

  private final ClusterImage image;
  private final Map<TopicIdPartition, List<Folder>> folders;
  private final List<Folder> toPutBack = new ArrayList<>();
  private final List<Folder> ofNewTopics = new ArrayList<>();
  private final SortedMap<StrayRecovery.Part, Integer> parts =
      new TreeMap<>(
          Comparator.comparing(StrayRecovery.Part::topic)
              .thenComparing(StrayRecovery.Part::outcome));

  private StrayPlan(ClusterImage image, List<Folder> all) {
    this.image = image;
    folders =
        all.stream()
            .collect(
                Collectors.groupingBy(folder -> folder.partition().id(), HashMap::new, toList()));
  }

  /** Plans for a node that goes on with this metadata. */
  static StrayPlan forNode(ClusterImage image, List<Folder> all) throws IOException {
    StrayPlan plan = new StrayPlan(image, all);
    Set<String> ambiguous = plan.namesOfSeveral();
    plan.leaveOldFormats(all);
    plan.folders.forEach((id, its) -> plan.decide(id, its, ambiguous));
    return plan;
  }

  /** Plans for an Apache Kafka broker in whose directories a node with this metadata has run. */
  static StrayPlan forKafka(ClusterImage image, List<Folder> all) {
    StrayPlan plan = new StrayPlan(image, all);
    plan.folders.forEach((id, its) -> {
      if (image.topicById(id.topicId()).isEmpty()) {
        plan.decideKnown(id, its);
      }
    });
    return plan;
  }

  /** Plans for a node of a cluster, which had this metadata last. */
  static StrayPlan forMember(ClusterImage image, int nodeId, List<Folder> all) throws IOException {
    StrayPlan plan = new StrayPlan(image, all);
    plan.leaveOldFormats(all.stream().filter(Folder::isSetAside).toList());
    plan.folders.forEach((id, its) -> plan.decideReplica(id, its, nodeId));
    return plan;
  }

  /**
   * Takes the partitions that no node can serve out of the plan. Of a topic that the metadata lacks
   * it takes all, because a topic cannot come back without some of its partitions.
   */
  private void leaveOldFormats(List<Folder> candidates) throws IOException {
    Set<TopicIdPartition> old = new HashSet<>();
    for (Folder folder : candidates) {
      if (folder.in().hasOldFormat(folder.partition())) {
        old.add(folder.partition().id());
      }
    }
    Set<Uuid> newTopics =
        old.stream()
            .map(TopicIdPartition::topicId)
            .filter(topic -> image.topicById(topic).isEmpty())
            .collect(Collectors.toSet());
    for (TopicIdPartition id : List.copyOf(folders.keySet())) {
      if (old.contains(id) || newTopics.contains(id.topicId())) {
        folders.remove(id);
        count(id, StrayRecovery.Outcome.HAS_OLD_FORMAT);
      }
    }
  }

  private void decideReplica(TopicIdPartition id, List<Folder> its, int nodeId) {
    if (its.stream().noneMatch(Folder::isSetAside)) {
      return;
    }
    List<Integer> replicas =
        image
            .partition(id.topicId(), id.partition())
            .map(PartitionImage::replicas)
            .orElse(List.of());
    if (!replicas.contains(nodeId)) {
      count(id, StrayRecovery.Outcome.IS_NO_REPLICA);
    } else if (replicas.size() > 1
        && only(its).filter(Folder::isSetAside).isPresent()
        && !its.stream().allMatch(Folder::isSetAside)) {
      // The node would truncate the folder's records as soon as it follows another replica.
      count(id, StrayRecovery.Outcome.HAS_GONE_ON);
    } else {
      decideKnown(id, its);
    }
  }

  /** The names that belong to more than one topic. */
  private Set<String> namesOfSeveral() {
    Map<String, Uuid> ids = new HashMap<>();
    Set<String> several = new HashSet<>();
    for (TopicIdPartition id : folders.keySet()) {
      Uuid other = ids.putIfAbsent(id.topic(), id.topicId());
      if (other != null && !other.equals(id.topicId())) {
        several.add(id.topic());
      }
    }
    return several;
  }

  private void decide(TopicIdPartition id, List<Folder> its, Set<String> ambiguous) {
    if (image.partition(id.topicId(), id.partition()).isPresent()) {
      decideKnown(id, its);
    } else if (image.topicByName(id.topic()).isPresent() || ambiguous.contains(id.topic())) {
      count(id, StrayRecovery.Outcome.NAME_IS_TAKEN);
    } else {
      Optional<Folder> only = only(its);
      if (only.isEmpty()) {
        count(id, StrayRecovery.Outcome.IS_THERE_TWICE);
        return;
      }
      only.filter(Folder::isSetAside).ifPresent(toPutBack::add);
      ofNewTopics.add(only.get());
      count(id, StrayRecovery.Outcome.WITHOUT_SETTINGS);
    }
  }

  private void decideKnown(TopicIdPartition id, List<Folder> its) {
    Optional<Folder> only = only(its);
    if (only.isEmpty()) {
      count(id, StrayRecovery.Outcome.IS_THERE_TWICE);
    } else if (only.get().isSetAside()) {
      toPutBack.add(only.get());
      count(id, StrayRecovery.Outcome.COMES_BACK);
    }
  }

  private static Optional<Folder> only(List<Folder> its) {
    List<Folder> full = its.stream().filter(Folder::hasRecords).toList();
    return full.size() > 1
        ? Optional.empty()
        : full.stream().findFirst().or(() -> its.stream().min(BY_PLACE));
  }

  private static final Comparator<Folder> BY_PLACE = Comparator.comparing(Folder::isSetAside);

  private void count(TopicIdPartition id, StrayRecovery.Outcome outcome) {
    parts.merge(new StrayRecovery.Part(id.topic(), outcome), 1, Integer::sum);
  }

  /** The folders that get their original names again. */
  List<Folder> toPutBack() {
    return toPutBack;
  }

  List<RecoveredTopic> topics() {
    return ofNewTopics.stream()
        .collect(
            Collectors.groupingBy(
                folder -> folder.partition().id().topic(), TreeMap::new, toList()))
        .entrySet()
        .stream()
        .map(each -> topic(each.getKey(), each.getValue()))
        .toList();
  }

  private static RecoveredTopic topic(String name, List<Folder> its) {
    return new RecoveredTopic(
        name,
        its.getFirst().partition().id().topicId(),
        its.stream()
            .collect(
                toMap(folder -> folder.partition().id().partition(), Folder::lastLeaderEpoch)));
  }

  /** The number of partitions by topic and outcome, without those that stay unchanged. */
  SortedMap<StrayRecovery.Part, Integer> parts() {
    return parts;
  }
}
