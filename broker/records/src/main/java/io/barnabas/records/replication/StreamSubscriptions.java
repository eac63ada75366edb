package io.barnabas.records.replication;

import io.barnabas.replica.link.LeaderConnector.FetchPosition;
import io.barnabas.replica.link.LeaderConnector.FetchSessionUpdate;
import io.barnabas.replica.link.StreamConnection.StreamedPartition;
import io.barnabas.reports.tags.TaggedField;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.Set;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchRequestData.FetchPartition;
import org.apache.kafka.common.message.FetchRequestData.FetchTopic;
import org.apache.kafka.common.message.FetchRequestData.ForgottenTopic;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.FetchResponseData.FetchableTopicResponse;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;

/**
 * A follower's subscriptions in one stream, with the changes that no request has carried yet. Each
 * subscription gets a new ID, by which the entries of an earlier one are discarded. For one thread.
 */
final class StreamSubscriptions {
  private record Key(Uuid topicId, int partition) {
    static Key of(TopicIdPartition id) {
      return new Key(id.topicId(), id.partition());
    }
  }

  private record Subscription(TopicIdPartition partition, long id) {}

  private final PeerFetch.Bounds bounds;
  private final Map<Key, Subscription> current = new HashMap<>();
  private final Map<Key, FetchPosition> unsentPositions = new LinkedHashMap<>();
  private final Set<Key> unsentRemovals = new LinkedHashSet<>();
  private long nextId;

  /** The subscriptions with a lower ID are known to the leader. */
  private long firstUnsentId;

  StreamSubscriptions(PeerFetch.Bounds bounds) {
    this.bounds = bounds;
  }

  void apply(FetchSessionUpdate update) {
    for (TopicIdPartition removed : update.removed()) {
      Key key = Key.of(removed);
      current.remove(key);
      unsentPositions.remove(key);
      unsentRemovals.add(key);
    }
    for (FetchPosition position : update.changed()) {
      Key key = Key.of(position.id());
      current.computeIfAbsent(key, _ -> new Subscription(position.id(), nextId++));
      unsentPositions.put(key, position);
    }
  }

  boolean hasUnsentChanges() {
    return !unsentPositions.isEmpty() || !unsentRemovals.isEmpty();
  }

  /** Moves the unsent changes into a request. The leader applies its removals first. */
  void moveChangesInto(FetchRequestData request) {
    Map<Uuid, FetchTopic> topics = new LinkedHashMap<>();
    unsentPositions.forEach((key, position) -> {
      FetchPartition entry = FollowerSession.partition(position, bounds);
      long id = Objects.requireNonNull(current.get(key)).id();
      TaggedField.SUBSCRIPTION_ID.putLong(entry, id);
      if (id >= firstUnsentId) {
        TaggedField.SUBSCRIBES.mark(entry);
      }
      topics
          .computeIfAbsent(key.topicId(), it -> new FetchTopic().setTopicId(it))
          .partitions()
          .add(entry);
    });
    Map<Uuid, ForgottenTopic> forgotten = new LinkedHashMap<>();
    for (Key key : unsentRemovals) {
      forgotten
          .computeIfAbsent(key.topicId(), it -> new ForgottenTopic().setTopicId(it))
          .partitions()
          .add(key.partition());
    }
    request
        .setTopics(List.copyOf(topics.values()))
        .setForgottenTopicsData(List.copyOf(forgotten.values()));
    unsentPositions.clear();
    unsentRemovals.clear();
    firstUnsentId = nextId;
  }

  /** Returns the entries of a response that belong to current subscriptions. */
  List<StreamedPartition> currentEntries(FetchResponseData response) {
    List<StreamedPartition> entries = new ArrayList<>();
    for (FetchableTopicResponse topic : response.responses()) {
      for (PartitionData entry : topic.partitions()) {
        Subscription known = current.get(new Key(topic.topicId(), entry.partitionIndex()));
        OptionalLong id = TaggedField.SUBSCRIPTION_ID.findLong(entry);
        if (known != null && id.equals(OptionalLong.of(known.id()))) {
          entries.add(
              new StreamedPartition(
                  FollowerSession.fetched(known.partition(), entry),
                  TaggedField.PREVIOUS_END.findLong(entry).orElse(-1),
                  TaggedField.ENDS_SUBSCRIPTION.isIn(entry)));
        }
      }
    }
    return entries;
  }
}
