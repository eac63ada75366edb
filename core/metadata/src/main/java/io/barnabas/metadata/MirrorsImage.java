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
 * @param topics the mirrored topics by their local IDs. A promoted topic stays until its mirror is
 *     deleted, even if the topic is deleted
 * @param usedIds the source topic IDs that local copies have had. A second copy gets another ID,
 *     because a broker that was down would mistake its old files for that copy's
 * @param groups the source groups by the name of the mirror and of the group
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
   * What a mirror remembers of one of its source's groups. It is stored in the metadata, so it
   * survives the loss of the source and of the active controller.
   *
   * @param latest the offsets that were last read at the source. A reset to earlier offsets is
   *     refused
   * @param complete the offsets at a time up to which all topics are copied. A forced promotion
   *     returns to them. Empty if the group had none then
   * @param completeAtMs that time, by the active controller's wall clock
   * @param settings the settings that the mirror has set, and so may change or delete
   */
  public record MirroredGroup(
      List<Offset> latest, List<Offset> complete, long completeAtMs, Map<String, String> settings) {
    public static final MirroredGroup EMPTY = new MirroredGroup(List.of(), List.of(), 0, Map.of());

    /**
     * A group's offset as it was committed at the source. Lists of offsets are sorted by {@link
     * #ORDER}.
     *
     * @param topicId the ID of the local copy of the topic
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

    /**
     * Returns the group's offset in a partition as last read at the source; empty if the group has
     * no offset there.
     */
    public OptionalLong latestOffset(Uuid topicId, int partition) {
      int index =
          Collections.binarySearch(latest, new Offset(topicId, partition, 0, 0, ""), Offset.ORDER);
      return index < 0 ? OptionalLong.empty() : OptionalLong.of(latest.get(index).offset());
    }

    /**
     * Returns a copy with new offsets. The time is updated only if the complete offsets have
     * changed, so that an idle group causes no metadata records.
     */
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

  /**
   * Returns the mirror state of a topic that is still a read-only copy. Empty for an ordinary
   * topic, and for a promoted one.
   */
  public Optional<MirrorTopic> topic(Uuid id) {
    return Optional.ofNullable(topics.get(id)).filter(MirrorTopic::isReadOnly);
  }

  /** Returns all topics of a mirror, including promoted ones, in the order of their IDs. */
  public Map<Uuid, MirrorTopic> topicsOf(String mirror) {
    Map<Uuid, MirrorTopic> found = new LinkedHashMap<>(topics);
    found.values().removeIf(topic -> !topic.mirror().equals(mirror));
    return found;
  }

  /** Returns what a mirror remembers of its source's groups, by group name. */
  public PSortedMap<String, MirroredGroup> groupsOf(String mirror) {
    return groups.getOrDefault(mirror, TreePMap.empty());
  }

  public MirroredGroup group(String mirror, String name) {
    return groupsOf(mirror).getOrDefault(name, MirroredGroup.EMPTY);
  }

  /**
   * Returns the offset that a group last had at the source, to which the mirror moves the local
   * group forward. Empty if the partition is not a read-only copy, or no such offset is known.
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

  /**
   * Returns the change that a snapshot would contain for the mirror, topic or group that the given
   * change affects; empty if that item does not exist.
   */
  public Optional<MirrorChange> currentStateOf(MirrorChange about) {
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

  /** Returns the changes that rebuild this image from an empty one, always in the same order. */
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
