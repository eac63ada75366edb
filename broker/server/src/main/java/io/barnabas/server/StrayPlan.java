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
 * Decides for each partition folder of a stopped node whether and how it can be recovered. If a
 * partition has several folders, it is recovered only if at most one of them has records. Each
 * instance makes one plan.
 */
final class StrayPlan {
  /**
   * One folder of a partition.
   *
   * @param in the data directory that contains the folder
   * @param isSetAside whether the folder was renamed as a stray
   * @param lastLeaderEpoch the newest leader epoch in the folder's log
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

  /** Plans the recovery for a standalone node that will continue with the given metadata. */
  static StrayPlan forNode(ClusterImage image, List<Folder> all) throws IOException {
    StrayPlan plan = new StrayPlan(image, all);
    Set<String> ambiguous = plan.ambiguousTopicNames();
    plan.excludeOldFormats(all);
    plan.folders.forEach((id, its) -> plan.decide(id, its, ambiguous));
    return plan;
  }

  /**
   * Plans returning the folders to an Apache Kafka broker, in whose directories a Barnabas node
   * with the given metadata has run.
   */
  static StrayPlan forKafka(ClusterImage image, List<Folder> all) {
    StrayPlan plan = new StrayPlan(image, all);
    plan.folders.forEach((id, its) -> {
      if (image.topicById(id.topicId()).isEmpty()) {
        plan.decideKnown(id, its);
      }
    });
    return plan;
  }

  /** Plans the recovery for a member of a cluster, given the last metadata that it had. */
  static StrayPlan forMember(ClusterImage image, int nodeId, List<Folder> all) throws IOException {
    StrayPlan plan = new StrayPlan(image, all);
    plan.excludeOldFormats(all.stream().filter(Folder::isSetAside).toList());
    plan.folders.forEach((id, its) -> plan.decideReplica(id, its, nodeId));
    return plan;
  }

  /**
   * Removes partitions with records in format v0 or v1 from the plan, because no node can serve
   * them. If the metadata lacks their topic, all its partitions are removed, because a topic cannot
   * be recovered in part.
   */
  private void excludeOldFormats(List<Folder> candidates) throws IOException {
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
        && chooseFolder(its).filter(Folder::isSetAside).isPresent()
        && !its.stream().allMatch(Folder::isSetAside)) {
      // The node would truncate the folder's records as soon as it follows another replica.
      count(id, StrayRecovery.Outcome.HAS_GONE_ON);
    } else {
      decideKnown(id, its);
    }
  }

  /** Returns the topic names that occur with more than one topic ID among the folders. */
  private Set<String> ambiguousTopicNames() {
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
      Optional<Folder> only = chooseFolder(its);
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
    Optional<Folder> only = chooseFolder(its);
    if (only.isEmpty()) {
      count(id, StrayRecovery.Outcome.IS_THERE_TWICE);
    } else if (only.get().isSetAside()) {
      toPutBack.add(only.get());
      count(id, StrayRecovery.Outcome.COMES_BACK);
    }
  }

  private static Optional<Folder> chooseFolder(List<Folder> its) {
    List<Folder> full = its.stream().filter(Folder::hasRecords).toList();
    return full.size() > 1
        ? Optional.empty()
        : full.stream().findFirst().or(() -> its.stream().min(BY_PLACE));
  }

  private static final Comparator<Folder> BY_PLACE = Comparator.comparing(Folder::isSetAside);

  private void count(TopicIdPartition id, StrayRecovery.Outcome outcome) {
    parts.merge(new StrayRecovery.Part(id.topic(), outcome), 1, Integer::sum);
  }

  /** Returns the stray folders that are to be renamed back to their original names. */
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
