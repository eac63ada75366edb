package io.barnabas.queues.group;

import io.barnabas.coordinator.FieldReader;
import io.barnabas.coordinator.FieldWriter;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.apache.kafka.common.Uuid;
import org.pcollections.TreePMap;

/**
 * The fields of ShareGroupStatePartitionMetadata. Kafka's three lists lack the state epochs and
 * start offsets with which a new coordinator continues the pending changes, so a tagged field adds
 * them.
 */
final class ShareTopicFields {
  private static final int TAG = 10_000;

  /** The value stored instead of a start offset to mark a pending deletion. */
  private static final long DELETE = Long.MIN_VALUE;

  /**
   * The pending change assumed for a partition that Kafka recorded as initializing. Its state epoch
   * of 0 leaves any existing state unchanged.
   */
  private static final ShareTask.Change RESUME =
      new ShareTask.Initialize(0, ShareTask.Initialize.AUTO_OFFSET);

  private ShareTopicFields() {}

  static void write(FieldWriter out, ShareGroup group) {
    Collection<ShareTopic> topics = group.topics().values();
    writeList(out, topics, topic -> pending(topic, ShareTask.Initialize.class));
    writeList(out, topics, topic -> List.copyOf(topic.initialized()));
    List<ShareTopic> deleting =
        topics.stream().filter(it -> !pending(it, ShareTask.Delete.class).isEmpty()).toList();
    out.compactCount(deleting.size());
    deleting.forEach(topic -> out.uuid(topic.id()).compactString(topic.name()).varint(0));

    FieldWriter own =
        new FieldWriter().int8(group.isDeleting() ? 1 : 0).compactCount(topics.size());
    for (ShareTopic topic : topics) {
      own.uuid(topic.id()).int32(topic.firstPartitionCount()).compactCount(topic.pending().size());
      topic.pending().forEach((number, change) -> writeChange(own.int32(number), change));
    }
    out.onlyTagged(TAG, own.written());
  }

  private static void writeChange(FieldWriter out, ShareTask.Change change) {
    out.int32(change.stateEpoch());
    out.int64(change instanceof ShareTask.Initialize it ? it.startOffset() : DELETE);
  }

  private static List<Integer> pending(ShareTopic topic, Class<? extends ShareTask.Change> type) {
    return topic.pending().keySet().stream()
        .filter(number -> type.isInstance(topic.pending().get(number)))
        .toList();
  }

  private static void writeList(
      FieldWriter out, Collection<ShareTopic> topics, Function<ShareTopic, List<Integer>> numbers) {
    List<ShareTopic> listed = topics.stream().filter(it -> !numbers.apply(it).isEmpty()).toList();
    out.compactCount(listed.size());
    for (ShareTopic topic : listed) {
      out.uuid(topic.id()).compactString(topic.name()).compactInts(numbers.apply(topic)).varint(0);
    }
  }

  /**
   * Reads a ShareGroupStatePartitionMetadata value into the group. A topic that Kafka was deleting
   * is dropped, because its next initialization replaces any remaining state.
   */
  static ShareGroup read(FieldReader in, ShareGroup bare) {
    SortedMap<Uuid, ShareTopic> topics = new TreeMap<>();
    readList(in, topics, (topic, number) -> topic.withPending(number, RESUME));
    readList(in, topics, ShareTopic::withInitialized);
    for (int left = in.count(); left > 0; left--) {
      ShareTopic topic = ShareTopic.empty(in.uuid(), in.string(), 0);
      topics.putIfAbsent(topic.id(), topic);
      in.skipTagged();
    }
    Optional<FieldReader> own = in.tagged(TAG);
    boolean isDeleting = own.isPresent() && own.get().int8() != 0;
    own.ifPresent(fields -> readPending(fields, topics));
    topics.values().removeIf(topic -> topic.size() == 0);
    return bare.withTopics(TreePMap.from(topics)).withDeleting(isDeleting);
  }

  private static void readList(
      FieldReader in,
      Map<Uuid, ShareTopic> topics,
      BiFunction<ShareTopic, Integer, ShareTopic> add) {
    for (int left = in.count(); left > 0; left--) {
      Uuid id = in.uuid();
      ShareTopic topic = topics.getOrDefault(id, ShareTopic.empty(id, in.string(), 0));
      for (int number : in.ints()) {
        int count = Math.max(topic.firstPartitionCount(), number + 1);
        topic = add.apply(topic, number).withFirstPartitionCount(count);
      }
      topics.put(id, topic);
      in.skipTagged();
    }
  }

  private static void readPending(FieldReader in, Map<Uuid, ShareTopic> topics) {
    for (int left = in.count(); left > 0; left--) {
      ShareTopic topic =
          Objects.requireNonNull(topics.get(in.uuid())).withFirstPartitionCount(in.int32());
      for (int changes = in.count(); changes > 0; changes--) {
        topic = topic.withPending(in.int32(), change(in.int32(), in.int64()));
      }
      topics.put(topic.id(), topic);
    }
  }

  private static ShareTask.Change change(int stateEpoch, long startOffset) {
    return startOffset == DELETE
        ? new ShareTask.Delete(stateEpoch)
        : new ShareTask.Initialize(stateEpoch, startOffset);
  }
}
