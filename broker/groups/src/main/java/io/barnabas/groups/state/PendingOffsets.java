package io.barnabas.groups.state;

import static io.barnabas.world.heap.HeapShare.bytesOf;

import io.barnabas.coordinator.NamedTopic;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;
import org.pcollections.HashTreePMap;
import org.pcollections.HashTreePSet;
import org.pcollections.PMap;
import org.pcollections.PSet;

/**
 * The offsets written in open transactions. Each takes effect when its transaction commits, unless
 * a later record has the same key, because compaction would keep only the later one. Immutable.
 *
 * @param byGroup the offsets by group, partition and producer ID; no nested map is empty
 * @param byProducer the groups and partitions for which each producer has offsets; no set is empty
 * @param added the number of offsets added so far, which orders them as in the log
 * @param bytes an upper estimate of their heap use
 */
public record PendingOffsets(
    PMap<String, PMap<TopicPartition, PMap<Long, Pending>>> byGroup,
    PMap<Long, PSet<OffsetKey>> byProducer,
    long added,
    long bytes) {
  /** The estimated heap use of one pending offset and its map entries, excluding strings. */
  private static final int OFFSET_BYTES = 700;

  static final PendingOffsets NONE =
      new PendingOffsets(HashTreePMap.empty(), HashTreePMap.empty(), 0, 0);

  public record OffsetKey(String group, TopicPartition partition) {}

  /**
   * An offset in an open transaction.
   *
   * @param number a sequence number that rises in log order
   * @param offset the offset, or empty once a later record with the same key has superseded it
   */
  record Pending(long number, Optional<CommittedOffset> offset) {}

  /** Returns the IDs of the groups that have offsets in open transactions. */
  Set<String> groups() {
    return byGroup.keySet();
  }

  /** Returns the partitions for which the group has offsets in open transactions. */
  public Set<TopicPartition> of(String group) {
    return pendingFor(group).keySet();
  }

  /**
   * Returns the wall-clock time of the group's oldest pending offset for the partition, or empty if
   * there is none.
   */
  public OptionalLong sinceMs(String group, TopicPartition partition) {
    return pendingFor(new OffsetKey(group, partition)).values().stream()
        .flatMap(pending -> pending.offset().stream())
        .mapToLong(CommittedOffset::committedMs)
        .min();
  }

  public boolean has(String group, TopicPartition partition) {
    return pendingFor(group).containsKey(partition);
  }

  private PMap<TopicPartition, PMap<Long, Pending>> pendingFor(String group) {
    return Objects.requireNonNullElse(byGroup.get(group), HashTreePMap.empty());
  }

  private PMap<Long, Pending> pendingFor(OffsetKey place) {
    return Objects.requireNonNullElse(
        pendingFor(place.group()).get(place.partition()), HashTreePMap.empty());
  }

  /** The partitions for which a producer's transaction has offsets. */
  public Set<OffsetKey> of(long producerId) {
    return Objects.requireNonNullElse(byProducer.get(producerId), HashTreePSet.empty());
  }

  /**
   * Returns the producer's pending offset for a group and partition, unless it has none or a later
   * record has superseded it.
   */
  Optional<Pending> find(long producerId, OffsetKey place) {
    return Optional.ofNullable(pendingFor(place).get(producerId))
        .filter(pending -> pending.offset().isPresent());
  }

  /** Returns the topics of all pending offsets that have not been superseded. */
  public Set<NamedTopic> topics() {
    Set<NamedTopic> topics = new HashSet<>();
    byProducer.forEach((producerId, places) ->
        places.forEach(place -> topic(producerId, place).ifPresent(topics::add)));
    return topics;
  }

  /** Returns the groups and partitions that have a pending, not superseded offset for the topic. */
  public List<OffsetKey> of(NamedTopic topic) {
    return byProducer.entrySet().stream()
        .flatMap(producer ->
            producer.getValue().stream()
                .filter(place -> topic(producer.getKey(), place).equals(Optional.of(topic))))
        .distinct()
        .toList();
  }

  /**
   * Returns the topics of the pending, not superseded offsets of one group and partition. They
   * share a name, but may differ in ID if the topic was recreated.
   */
  public List<NamedTopic> topics(OffsetKey place) {
    return pendingFor(place).keySet().stream()
        .flatMap(producerId -> topic(producerId, place).stream())
        .toList();
  }

  private Optional<NamedTopic> topic(long producerId, OffsetKey place) {
    return find(producerId, place)
        .flatMap(Pending::offset)
        .map(offset -> new NamedTopic(place.partition().topic(), offset.topicId()));
  }

  // --- changes

  PendingOffsets with(long producerId, OffsetKey place, CommittedOffset offset) {
    PSet<OffsetKey> places = byProducer.getOrDefault(producerId, HashTreePSet.empty());
    Pending pending = new Pending(added, Optional.of(offset));
    return new PendingOffsets(
        put(place, pendingFor(place).plus(producerId, pending)),
        byProducer.plus(producerId, places.plus(place)),
        added + 1,
        bytes
            + offsetHeapBytes(place, pending)
            - offsetHeapBytes(place, pendingFor(place).get(producerId)));
  }

  /**
   * Returns a copy in which the pending offsets of a group and partition with a sequence number
   * below the given one are marked as superseded.
   */
  PendingOffsets withSuperseded(OffsetKey place, long below) {
    PMap<Long, Pending> changed = pendingFor(place);
    long freedBytes = 0;
    for (Map.Entry<Long, Pending> each : pendingFor(place).entrySet()) {
      if (each.getValue().number() < below) {
        Pending replaced = new Pending(each.getValue().number(), Optional.empty());
        changed = changed.plus(each.getKey(), replaced);
        freedBytes += offsetHeapBytes(place, each.getValue()) - offsetHeapBytes(place, replaced);
      }
    }
    return changed.isEmpty()
        ? this
        : new PendingOffsets(put(place, changed), byProducer, added, bytes - freedBytes);
  }

  /**
   * Returns a copy without any producer's pending offset for the group and partition, as after a
   * tombstone.
   */
  PendingOffsets without(OffsetKey place) {
    PendingOffsets left = this;
    for (long producerId : pendingFor(place).keySet()) {
      left = left.without(producerId, place);
    }
    return left;
  }

  PendingOffsets without(long producerId, OffsetKey place) {
    PSet<OffsetKey> places = byProducer.getOrDefault(producerId, HashTreePSet.empty()).minus(place);
    return new PendingOffsets(
        put(place, pendingFor(place).minus(producerId)),
        places.isEmpty() ? byProducer.minus(producerId) : byProducer.plus(producerId, places),
        added,
        bytes - offsetHeapBytes(place, pendingFor(place).get(producerId)));
  }

  long bytesOfGroup(String group) {
    long sum = 0;
    for (TopicPartition partition : of(group)) {
      OffsetKey place = new OffsetKey(group, partition);
      sum +=
          pendingFor(place).values().stream().mapToLong(each -> offsetHeapBytes(place, each)).sum();
    }
    return sum;
  }

  private static long offsetHeapBytes(OffsetKey place, @Nullable Pending pending) {
    if (pending == null) {
      return 0;
    }
    return OFFSET_BYTES
        + 2 * (bytesOf(place.group()) + bytesOf(place.partition().topic()))
        + pending.offset().map(offset -> bytesOf(offset.metadata())).orElse(0L);
  }

  private PMap<String, PMap<TopicPartition, PMap<Long, Pending>>> put(
      OffsetKey place, PMap<Long, Pending> changed) {
    PMap<TopicPartition, PMap<Long, Pending>> partitions =
        changed.isEmpty()
            ? pendingFor(place.group()).minus(place.partition())
            : pendingFor(place.group()).plus(place.partition(), changed);
    return partitions.isEmpty()
        ? byGroup.minus(place.group())
        : byGroup.plus(place.group(), partitions);
  }
}
