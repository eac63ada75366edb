package io.barnabas.coordinator.group;

import io.barnabas.coordinator.NamedTopic;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;
import org.pcollections.HashTreePMap;
import org.pcollections.PMap;

/**
 * The committed offsets of a partition's groups. Immutable, and cheap to change. The offsets of one
 * topic are found without a look at other topics.
 *
 * @param byGroup by group, topic and number of the partition; no map in it is empty
 * @param counts how many offsets each group has of a topic, by the topics that they were committed
 *     for
 */
public record CommittedOffsets(
    PMap<String, PMap<String, PMap<Integer, CommittedOffset>>> byGroup,
    PMap<NamedTopic, PMap<String, Integer>> counts) {
  /** No offsets. */
  static final CommittedOffsets NONE =
      new CommittedOffsets(HashTreePMap.empty(), HashTreePMap.empty());

  /** The groups that have committed offsets. */
  Set<String> groups() {
    return byGroup.keySet();
  }

  /** A group's offsets, by topic and number of the partition. */
  PMap<String, PMap<Integer, CommittedOffset>> of(String group) {
    return Objects.requireNonNullElse(byGroup.get(group), HashTreePMap.empty());
  }

  /** A group's offsets for topics of one name, by number of the partition. */
  PMap<Integer, CommittedOffset> of(String group, String topic) {
    return Objects.requireNonNullElse(of(group).get(topic), HashTreePMap.empty());
  }

  /** A group's offset for a partition. */
  public Optional<CommittedOffset> find(String group, TopicPartition partition) {
    return Optional.ofNullable(of(group, partition.topic()).get(partition.partition()));
  }

  /** The topics that offsets were committed for. */
  Set<NamedTopic> topics() {
    return counts.keySet();
  }

  /** The groups that have offsets for exactly this topic. */
  Set<String> groupsOf(NamedTopic topic) {
    PMap<String, Integer> found = counts.get(topic);
    return found == null ? Set.of() : found.keySet();
  }

  CommittedOffsets with(String group, TopicPartition partition, CommittedOffset offset) {
    PMap<Integer, CommittedOffset> numbers = of(group, partition.topic());
    CommittedOffset before = numbers.get(partition.partition());
    PMap<NamedTopic, PMap<String, Integer>> counted = counts;
    if (before == null || !before.topicId().equals(offset.topicId())) {
      counted = before == null ? counts : counted(counts, topic(partition, before), group, -1);
      counted = counted(counted, topic(partition, offset), group, 1);
    }
    return new CommittedOffsets(
        byGroup.plus(
            group, of(group).plus(partition.topic(), numbers.plus(partition.partition(), offset))),
        counted);
  }

  CommittedOffsets without(String group, TopicPartition partition) {
    Optional<CommittedOffset> before = find(group, partition);
    if (before.isEmpty()) {
      return this;
    }
    PMap<Integer, CommittedOffset> left = of(group, partition.topic()).minus(partition.partition());
    PMap<String, PMap<Integer, CommittedOffset>> topics =
        left.isEmpty()
            ? of(group).minus(partition.topic())
            : of(group).plus(partition.topic(), left);
    return new CommittedOffsets(
        topics.isEmpty() ? byGroup.minus(group) : byGroup.plus(group, topics),
        counted(counts, topic(partition, before.get()), group, -1));
  }

  private static NamedTopic topic(TopicPartition partition, CommittedOffset offset) {
    return new NamedTopic(partition.topic(), offset.topicId());
  }

  private static PMap<NamedTopic, PMap<String, Integer>> counted(
      PMap<NamedTopic, PMap<String, Integer>> before, NamedTopic topic, String group, int more) {
    PMap<String, Integer> groups = before.getOrDefault(topic, HashTreePMap.empty());
    int count = groups.getOrDefault(group, 0) + more;
    groups = count == 0 ? groups.minus(group) : groups.plus(group, count);
    return groups.isEmpty() ? before.minus(topic) : before.plus(topic, groups);
  }
}
