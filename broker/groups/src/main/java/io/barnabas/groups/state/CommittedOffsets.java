package io.barnabas.groups.state;

import static io.barnabas.world.heap.HeapShare.bytesOf;

import io.barnabas.api.OffsetsSnapshot;
import io.barnabas.coordinator.NamedTopic;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;
import org.pcollections.HashTreePMap;
import org.pcollections.PMap;

/**
 * The committed offsets of all groups in one partition of {@code __consumer_offsets}, indexed by
 * group and by topic. Immutable, with cheap updates.
 *
 * @param byGroup the offsets by group, topic name and partition number; no nested map is empty
 * @param counts the number of offsets by topic (name and ID) and group
 * @param bytes an upper estimate of their heap use
 */
public record CommittedOffsets(
    PMap<String, PMap<String, PMap<Integer, CommittedOffset>>> byGroup,
    PMap<NamedTopic, PMap<String, Integer>> counts,
    long bytes)
    implements OffsetsSnapshot {
  /**
   * The estimated heap use of one committed offset and its map entry, excluding its metadata
   * string.
   */
  private static final int OFFSET_BYTES = 200;

  /**
   * The estimated heap use of the maps that hold one group's offsets for one topic, excluding the
   * names.
   */
  private static final int TOPIC_BYTES = 600;

  static final CommittedOffsets NONE =
      new CommittedOffsets(HashTreePMap.empty(), HashTreePMap.empty(), 0);

  Set<String> groups() {
    return byGroup.keySet();
  }

  /** A group's offsets, by topic and number of the partition. */
  public PMap<String, PMap<Integer, CommittedOffset>> of(String group) {
    return Objects.requireNonNullElse(byGroup.get(group), HashTreePMap.empty());
  }

  /** A group's offsets for topics of one name, by number of the partition. */
  public PMap<Integer, CommittedOffset> of(String group, String topic) {
    return Objects.requireNonNullElse(of(group).get(topic), HashTreePMap.empty());
  }

  public Optional<CommittedOffset> find(String group, TopicPartition partition) {
    return Optional.ofNullable(of(group, partition.topic()).get(partition.partition()));
  }

  public Set<NamedTopic> topics() {
    return counts.keySet();
  }

  public Set<String> groupsOf(NamedTopic topic) {
    PMap<String, Integer> found = counts.get(topic);
    return found == null ? Set.of() : found.keySet();
  }

  CommittedOffsets with(String group, TopicPartition partition, CommittedOffset offset) {
    PMap<Integer, CommittedOffset> numbers = of(group, partition.topic());
    CommittedOffset before = numbers.get(partition.partition());
    PMap<NamedTopic, PMap<String, Integer>> counted = counts;
    if (before == null || !before.topicId().equals(offset.topicId())) {
      counted =
          before == null ? counts : withCountChanged(counts, topic(partition, before), group, -1);
      counted = withCountChanged(counted, topic(partition, offset), group, 1);
    }
    long moreBytes = offsetHeapBytes(offset) - (before == null ? 0 : offsetHeapBytes(before));
    return new CommittedOffsets(
        byGroup.plus(
            group, of(group).plus(partition.topic(), numbers.plus(partition.partition(), offset))),
        counted,
        bytes + moreBytes + (numbers.isEmpty() ? topicHeapBytes(group, partition.topic()) : 0));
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
        withCountChanged(counts, topic(partition, before.get()), group, -1),
        bytes
            - offsetHeapBytes(before.get())
            - (left.isEmpty() ? topicHeapBytes(group, partition.topic()) : 0));
  }

  long bytesOfGroup(String group) {
    long sum = 0;
    for (var topic : of(group).entrySet()) {
      sum += topicHeapBytes(group, topic.getKey());
      sum += topic.getValue().values().stream().mapToLong(CommittedOffsets::offsetHeapBytes).sum();
    }
    return sum;
  }

  private static long offsetHeapBytes(CommittedOffset offset) {
    return OFFSET_BYTES + bytesOf(offset.metadata());
  }

  /**
   * Estimates the heap bytes of the map entries for one group and topic. The names count twice,
   * because each of the two indexes may have its own copy.
   */
  private static long topicHeapBytes(String group, String topic) {
    return TOPIC_BYTES + 2 * (bytesOf(group) + bytesOf(topic));
  }

  private static NamedTopic topic(TopicPartition partition, CommittedOffset offset) {
    return new NamedTopic(partition.topic(), offset.topicId());
  }

  private static PMap<NamedTopic, PMap<String, Integer>> withCountChanged(
      PMap<NamedTopic, PMap<String, Integer>> before, NamedTopic topic, String group, int more) {
    PMap<String, Integer> groups = before.getOrDefault(topic, HashTreePMap.empty());
    int count = groups.getOrDefault(group, 0) + more;
    groups = count == 0 ? groups.minus(group) : groups.plus(group, count);
    return groups.isEmpty() ? before.minus(topic) : before.plus(topic, groups);
  }
}
