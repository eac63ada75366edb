package io.barnabas.metadata;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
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
 */
public record MirrorsImage(
    PSortedMap<String, Mirror> byName,
    PSortedMap<String, MirrorStatus> statuses,
    PSortedMap<Uuid, MirrorTopic> topics,
    PSortedSet<Uuid> usedIds) {
  static final MirrorsImage EMPTY =
      new MirrorsImage(TreePMap.empty(), TreePMap.empty(), TreePMap.empty(), TreePSet.empty());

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

  MirrorsImage with(MirrorChange change) {
    return switch (change) {
      case MirrorChange.Defined(String name, Optional<Mirror> mirror) ->
          new MirrorsImage(put(byName, name, mirror), statuses, topics, usedIds);
      case MirrorChange.Observed(String name, Optional<MirrorStatus> status) ->
          new MirrorsImage(byName, put(statuses, name, status), topics, usedIds);
      case MirrorChange.TopicChanged(Uuid id, Optional<MirrorTopic> topic) ->
          new MirrorsImage(byName, statuses, put(topics, id, topic), usedIds);
      case MirrorChange.IdUsed(Uuid id) ->
          new MirrorsImage(byName, statuses, topics, usedIds.plus(id));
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
    };
  }

  /** The changes that lead to this from nothing, always in the same order. */
  public List<MirrorChange> changes() {
    List<MirrorChange> changes = new ArrayList<>();
    byName.values().forEach(mirror -> changes.add(MirrorChange.of(mirror)));
    statuses.forEach((name, status) -> changes.add(MirrorChange.of(name, status)));
    topics.forEach((id, topic) -> changes.add(MirrorChange.of(id, topic)));
    usedIds.forEach(id -> changes.add(new MirrorChange.IdUsed(id)));
    return changes;
  }
}
