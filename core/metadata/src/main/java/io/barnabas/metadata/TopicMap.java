package io.barnabas.metadata;

import java.util.AbstractMap;
import java.util.AbstractSet;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;
import org.pcollections.HashTreePMap;
import org.pcollections.IntTreePMap;
import org.pcollections.PMap;

/**
 * The topics of a metadata image, by ID. Many parts of a node look for the changed topics in each
 * new image. This map finds them without visiting all topics: it is divided into 256 parts, and a
 * changed copy shares the other parts with its original. Immutable.
 */
public final class TopicMap extends AbstractMap<Uuid, TopicImage> {
  public static final TopicMap EMPTY = new TopicMap(IntTreePMap.empty(), 0);

  private static final PMap<Uuid, TopicImage> NO_TOPICS = HashTreePMap.empty();

  /** The topics by the highest byte of their ID's hash code, which is random. */
  private final PMap<Integer, PMap<Uuid, TopicImage>> parts;

  private final int size;

  private TopicMap(PMap<Integer, PMap<Uuid, TopicImage>> parts, int size) {
    this.parts = parts;
    this.size = size;
  }

  /** Returns the topics of the earlier map that this map lacks. */
  public List<TopicImage> deletedSince(TopicMap earlier) {
    return earlier.selectInChangedParts(this, topic -> !containsKey(topic.id()));
  }

  /** Returns the topics of this map that the other map lacks, or has in another state. */
  public List<TopicImage> differingFrom(TopicMap other) {
    return selectInChangedParts(other, topic -> !topic.equals(other.get(topic.id())));
  }

  @SuppressWarnings("ReferenceEquality") // An unchanged part is the same object.
  private List<TopicImage> selectInChangedParts(TopicMap other, Predicate<TopicImage> isWanted) {
    if (this == other) {
      return List.of();
    }
    List<TopicImage> selected = new ArrayList<>();
    parts.forEach((number, part) -> {
      if (part != other.part(number)) {
        part.values().stream().filter(isWanted).forEach(selected::add);
      }
    });
    return List.copyOf(selected);
  }

  TopicMap plus(TopicImage topic) {
    int number = partNumber(topic.id());
    return withPart(number, part(number).plus(topic.id(), topic));
  }

  TopicMap minus(Uuid id) {
    int number = partNumber(id);
    return withPart(number, part(number).minus(id));
  }

  private TopicMap withPart(int number, PMap<Uuid, TopicImage> part) {
    return new TopicMap(parts.plus(number, part), size - part(number).size() + part.size());
  }

  private static int partNumber(Uuid id) {
    return id.hashCode() >> (Integer.SIZE - Byte.SIZE);
  }

  private PMap<Uuid, TopicImage> part(int number) {
    return parts.getOrDefault(number, NO_TOPICS);
  }

  @Override
  public @Nullable TopicImage get(@Nullable Object key) {
    return key instanceof Uuid id ? part(partNumber(id)).get(id) : null;
  }

  @Override
  public boolean containsKey(@Nullable Object key) {
    return get(key) != null;
  }

  @Override
  public Set<Map.Entry<Uuid, TopicImage>> entrySet() {
    return new AbstractSet<>() {
      @Override
      public Iterator<Map.Entry<Uuid, TopicImage>> iterator() {
        return parts.values().stream().flatMap(part -> part.entrySet().stream()).iterator();
      }

      @Override
      public int size() {
        return size;
      }
    };
  }
}
