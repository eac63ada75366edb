package io.barnabas.mirror.copy;

import io.barnabas.mirror.source.SourceBroker;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.UnsupportedVersionException;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchRequestData.FetchPartition;
import org.apache.kafka.common.message.FetchRequestData.FetchTopic;
import org.apache.kafka.common.message.FetchRequestData.ForgottenTopic;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.FetchResponseData.FetchableTopicResponse;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.FetchMetadata;

/**
 * A consumer's side of a fetch session with one broker: a request names only the partitions whose
 * positions have changed. For one thread.
 */
final class SourceSession {
  /**
   * The Fetch version that names topics instead of IDs. Kafka 2.8 has it, and it is the first with
   * the last fetched epoch.
   */
  private static final int BY_NAME_VERSION = 12;

  private static final int BY_ID_VERSION = 17;
  private static final int MAX_PARTITION_BYTES = 1 << 20;

  /** A partition as a response names it: by topic id, or else by name. */
  private record Key(Uuid topicId, String topic, int partition) {}

  record Fetched(FetchPosition position, FetchResponseData.PartitionData data) {}

  /** A response. Its records are valid until the next request to the broker. */
  record Response(List<Fetched> partitions, int throttleMs) {}

  private final SourceBroker broker;

  /** The positions that were last sent to the broker in this fetch session. */
  private final Map<Key, FetchPosition> sent = new LinkedHashMap<>();

  private FetchMetadata next = FetchMetadata.INITIAL;
  private boolean usesIds;

  SourceSession(SourceBroker broker) {
    this.broker = broker;
  }

  /**
   * Sends a fetch for these positions and waits for the response. Returns empty if the broker has
   * dropped the session.
   */
  Optional<Response> fetch(List<FetchPosition> wanted, int maxBytes) throws IOException {
    boolean hasIds =
        wanted.stream().noneMatch(each -> each.partition().sourceId().equals(Uuid.ZERO_UUID));
    FetchMetadata current =
        wanted.stream().anyMatch(this::isRenewed) ? next.nextCloseExistingAttemptNew() : next;
    // If anything below fails, the next request begins a new session.
    next = current.nextCloseExistingAttemptNew();
    FetchResponseData response =
        broker.call(
            FetchResponseData.class,
            ApiKeys.FETCH,
            hasIds ? BY_ID_VERSION : BY_NAME_VERSION,
            version -> request(version, current, wanted).setMaxBytes(maxBytes));
    if (response.errorCode() != Errors.NONE.code()) {
      if (current.isFull()) {
        throw new IOException(
            "The source refuses fetches: " + Errors.forCode(response.errorCode()));
      }
      return Optional.empty();
    }
    next =
        response.sessionId() == FetchMetadata.INVALID_SESSION_ID
            ? FetchMetadata.INITIAL
            : new FetchMetadata(response.sessionId(), FetchMetadata.nextEpoch(current.epoch()));
    List<Fetched> partitions = new ArrayList<>();
    for (FetchableTopicResponse topic : response.responses()) {
      for (FetchResponseData.PartitionData each : topic.partitions()) {
        FetchPosition position =
            sent.get(key(topic.topicId(), topic.topic(), each.partitionIndex()));
        if (position != null) {
          partitions.add(new Fetched(position, each));
        }
      }
    }
    return Optional.of(new Response(partitions, response.throttleTimeMs()));
  }

  /**
   * Returns whether a partition's route was renewed since its last fetch. It then needs a new
   * session, because a session sends the bounds of a log only when they change.
   */
  private boolean isRenewed(FetchPosition position) {
    FetchPosition known = sent.get(key(position.partition()));
    return known != null && !known.route().equals(position.route());
  }

  private FetchRequestData request(int version, FetchMetadata session, List<FetchPosition> wanted) {
    if (version < BY_NAME_VERSION) {
      throw new UnsupportedVersionException("a source must be Kafka 2.8 or newer");
    }
    usesIds = version > BY_NAME_VERSION;
    if (session.isFull()) {
      sent.clear();
    }
    FetchRequestData request =
        new FetchRequestData()
            .setMaxWaitMs(SourceBroker.MAX_WAIT_MS)
            .setMinBytes(1)
            .setSessionId(session.sessionId())
            .setSessionEpoch(session.epoch());
    for (FetchPosition each : wanted) {
      if (!each.equals(sent.put(key(each.partition()), each))) {
        add(request.topics(), each);
      }
    }
    if (sent.size() > wanted.size()) {
      request.setForgottenTopicsData(forgetOthers(wanted));
    }
    return request;
  }

  private static void add(List<FetchTopic> topics, FetchPosition position) {
    TopicPartition name = position.partition().name();
    if (topics.isEmpty() || !topics.getLast().topic().equals(name.topic())) {
      topics.add(
          new FetchTopic().setTopic(name.topic()).setTopicId(position.partition().sourceId()));
    }
    topics
        .getLast()
        .partitions()
        .add(
            new FetchPartition()
                .setPartition(name.partition())
                .setCurrentLeaderEpoch(position.route().epoch())
                .setFetchOffset(position.offset())
                .setLastFetchedEpoch(position.lastEpoch())
                .setPartitionMaxBytes(MAX_PARTITION_BYTES));
  }

  private List<ForgottenTopic> forgetOthers(List<FetchPosition> wanted) {
    Set<Key> others = new LinkedHashSet<>(sent.keySet());
    wanted.forEach(each -> others.remove(key(each.partition())));
    others.forEach(sent::remove);
    return others.stream()
        .map(key ->
            new ForgottenTopic()
                .setTopic(key.topic())
                .setTopicId(key.topicId())
                .setPartitions(List.of(key.partition())))
        .toList();
  }

  private Key key(CopiedPartition partition) {
    return key(partition.sourceId(), partition.name().topic(), partition.name().partition());
  }

  private Key key(Uuid topicId, String topic, int partition) {
    return usesIds ? new Key(topicId, "", partition) : new Key(Uuid.ZERO_UUID, topic, partition);
  }
}
