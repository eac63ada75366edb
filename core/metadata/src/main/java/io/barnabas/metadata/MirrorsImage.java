package io.barnabas.metadata;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import org.apache.kafka.common.Uuid;
import org.pcollections.PSortedMap;
import org.pcollections.PSortedSet;
import org.pcollections.TreePMap;
import org.pcollections.TreePSet;

/**
 * The mirrors' part of the cluster metadata.
 *
 * @param topics by their ids here. A promoted topic stays until its mirror is deleted, even if the
 *     topic is deleted
 * @param usedIds the sources' topic ids that copies have had here. A second copy gets another id,
 *     because a broker that was away would take its old files for that copy's
 * @param groups by the names of the mirror and of the group
 */
public record MirrorsImage(
    PSortedMap<String, Mirror> byName,
    PSortedMap<String, MirrorStatus> statuses,
    PSortedMap<Uuid, MirrorTopic> topics,
    PSortedSet<Uuid> usedIds,
    PSortedMap<String, PSortedMap<String, MirroredGroup>> groups) {
  static final MirrorsImage EMPTY =
      new MirrorsImage(
          TreePMap.empty(), TreePMap.empty(), TreePMap.empty(), TreePSet.empty(), TreePMap.empty());

  /**
   * What a mirror remembers of one of its source's groups. It outlasts both the source and the
   * active controller.
   *
   * @param latest the offsets that were last read at the source. A reset to before them is refused
   * @param complete the offsets at a time up to which all topics are copied. A forced promotion
   *     returns to them. Empty if the group had none then
   * @param completeAtMs that time, by the active controller's wall clock
   * @param settings the settings that the mirror has set, and so may change or delete
   */
  public record MirroredGroup(
      List<Offset> latest, List<Offset> complete, long completeAtMs, Map<String, String> settings) {
    public static final MirroredGroup EMPTY = new MirroredGroup(List.of(), List.of(), 0, Map.of());

    /**
     * An offset as it was committed at the source. Lists of offsets are in {@link #ORDER}.
     *
     * @param topicId of the copy
     */
    public record Offset(
        Uuid topicId, int partition, long offset, int leaderEpoch, String metadata) {
      public static final Comparator<Offset> ORDER =
          Comparator.comparing(Offset::topicId).thenComparingInt(Offset::partition);
    }

    public MirroredGroup {
      latest = List.copyOf(latest);
      complete = List.copyOf(complete);
      settings = Collections.unmodifiableMap(new TreeMap<>(settings));
    }

    /** The latest offset in a partition; empty if the group has none there at the source. */
    public OptionalLong latestOffset(Uuid topicId, int partition) {
      int index =
          Collections.binarySearch(latest, new Offset(topicId, partition, 0, 0, ""), Offset.ORDER);
      return index < 0 ? OptionalLong.empty() : OptionalLong.of(latest.get(index).offset());
    }

    /** The time changes only with the complete offsets, so that an idle group causes no records. */
    public MirroredGroup withOffsets(List<Offset> newLatest, List<Offset> newComplete, long atMs) {
      long sinceMs = newComplete.equals(complete) ? completeAtMs : atMs;
      return new MirroredGroup(newLatest, newComplete, sinceMs, settings);
    }

    public MirroredGroup withSettings(Map<String, String> others) {
      return new MirroredGroup(latest, complete, completeAtMs, others);
    }

    boolean isEmpty() {
      return latest.isEmpty() && complete.isEmpty() && settings.isEmpty();
    }
  }

  public Optional<Mirror> mirror(String name) {
    return Optional.ofNullable(byName.get(name));
  }

  public MirrorStatus status(String mirror) {
    return statuses.getOrDefault(mirror, MirrorStatus.NEW);
  }

  /** A topic that is copying or sealed. Empty for an ordinary topic, and for a promoted one. */
  public Optional<MirrorTopic> topic(Uuid id) {
    return Optional.ofNullable(topics.get(id)).filter(MirrorTopic::isReadOnly);
  }

  /** The topics of a mirror in all phases, in the order of their ids. */
  public Map<Uuid, MirrorTopic> topicsOf(String mirror) {
    Map<Uuid, MirrorTopic> found = new LinkedHashMap<>(topics);
    found.values().removeIf(topic -> !topic.mirror().equals(mirror));
    return found;
  }

  /** The groups that a mirror remembers, by name. */
  public PSortedMap<String, MirroredGroup> groupsOf(String mirror) {
    return groups.getOrDefault(mirror, TreePMap.empty());
  }

  public MirroredGroup group(String mirror, String name) {
    return groupsOf(mirror).getOrDefault(name, MirroredGroup.EMPTY);
  }

  /**
   * The offset that a group was last seen to have at the source. Empty unless the partition is a
   * read-only copy, whose mirror therefore moves the group forward to that offset.
   */
  public OptionalLong sourceOffset(String group, Uuid topicId, int partition) {
    return topic(topicId)
        .map(copy -> group(copy.mirror(), group).latestOffset(topicId, partition))
        .orElse(OptionalLong.empty());
  }

  MirrorsImage with(MirrorChange change) {
    return switch (change) {
      case MirrorChange.Defined(String name, Optional<Mirror> mirror) ->
          new MirrorsImage(put(byName, name, mirror), statuses, topics, usedIds, groups);
      case MirrorChange.Observed(String name, Optional<MirrorStatus> status) ->
          new MirrorsImage(byName, put(statuses, name, status), topics, usedIds, groups);
      case MirrorChange.TopicChanged(Uuid id, Optional<MirrorTopic> topic) ->
          new MirrorsImage(byName, statuses, put(topics, id, topic), usedIds, groups);
      case MirrorChange.IdUsed(Uuid id) ->
          new MirrorsImage(byName, statuses, topics, usedIds.plus(id), groups);
      case MirrorChange.GroupChanged(String mirror, String name, Optional<MirroredGroup> group) -> {
        var ofMirror = Optional.of(put(groupsOf(mirror), name, group)).filter(it -> !it.isEmpty());
        yield new MirrorsImage(byName, statuses, topics, usedIds, put(groups, mirror, ofMirror));
      }
    };
  }

  private static <K, V> PSortedMap<K, V> put(PSortedMap<K, V> map, K key, Optional<V> value) {
    return value.isPresent() ? map.plus(key, value.get()) : map.minus(key);
  }

  /** What a snapshot has for the subject of a change; empty if it has none. */
  public Optional<MirrorChange> present(MirrorChange about) {
    return switch (about) {
      case MirrorChange.Defined(String name, _) -> mirror(name).map(MirrorChange::of);
      case MirrorChange.Observed(String name, _) ->
          Optional.ofNullable(statuses.get(name)).map(status -> MirrorChange.of(name, status));
      case MirrorChange.TopicChanged(Uuid id, _) ->
          Optional.ofNullable(topics.get(id)).map(topic -> MirrorChange.of(id, topic));
      case MirrorChange.IdUsed(Uuid id) -> Optional.of(about).filter(_ -> usedIds.contains(id));
      case MirrorChange.GroupChanged(String mirror, String name, _) ->
          Optional.ofNullable(groupsOf(mirror).get(name))
              .map(group -> MirrorChange.of(mirror, name, group));
    };
  }

  /** The changes that lead to this from nothing, always in the same order. */
  public List<MirrorChange> changes() {
    List<MirrorChange> changes = new ArrayList<>();
    byName.values().forEach(mirror -> changes.add(MirrorChange.of(mirror)));
    statuses.forEach((name, status) -> changes.add(MirrorChange.of(name, status)));
    topics.forEach((id, topic) -> changes.add(MirrorChange.of(id, topic)));
    usedIds.forEach(id -> changes.add(new MirrorChange.IdUsed(id)));
    groups.forEach((mirror, ofMirror) ->
        ofMirror.forEach((name, group) -> changes.add(MirrorChange.of(mirror, name, group))));
    return changes;
  }
}
