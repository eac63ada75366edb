package io.barnabas.admin.records;

import io.barnabas.admin.client.NodeClient;
import io.barnabas.admin.client.ResponseTooLargeException;
import io.barnabas.admin.topics.LedPartitions;
import io.barnabas.admin.topics.Topics;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.message.FetchResponseData.AbortedTransaction;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.requests.FetchRequest;
import org.apache.kafka.common.requests.FetchResponse;

/** Fetches from the leaders of one topic, one partition at a time. Not thread-safe. */
final class TopicFetcher {
  private static final int LIMIT_MS = 3_000;

  /**
   * The maximum wait of a fetch, which gives the leader time to download tiered records from the
   * object store.
   */
  private static final int WAIT_MS = 2_000;

  private static final String THROTTLED = "your fetch quota is used up for now";

  /** The outcome of one fetch. */
  sealed interface Fetched {}

  /** A fetch result with at least one whole batch. The last batch may be incomplete. */
  record Batches(ByteBuffer bytes, List<AbortedTransaction> aborted) implements Fetched {}

  /**
   * A fetch result meaning that the requested offset has been deleted, as have all offsets before
   * {@code nextOffset}.
   */
  record Deleted(long nextOffset) implements Fetched {}

  /**
   * A fetch result meaning that the offset is in a batch that exceeds the client's response limit.
   */
  record TooLarge() implements Fetched {}

  /**
   * A fetch result meaning that the partition cannot be read now, but a later fetch may succeed.
   * The reason is a clause for a message.
   */
  record Unavailable(String reason) implements Fetched {}

  private final Admin admin;
  private final NodeClient client;
  private final String topic;
  private final Uuid topicId;
  private final IsolationLevel isolation;
  private final Map<Integer, Node> leaders = new HashMap<>();
  private final Set<Node> silent = new HashSet<>();

  TopicFetcher(Admin admin, NodeClient client, TopicDescription topic, IsolationLevel isolation) {
    this.admin = admin;
    this.client = client;
    this.topic = topic.name();
    this.topicId = topic.topicId();
    this.isolation = isolation;
    useLeaders(topic);
  }

  /**
   * Looks up the partitions' current leaders, and clears the set of silent nodes so that they are
   * tried again.
   */
  void refreshLeaders() {
    TopicDescription now = Topics.describe(admin, topic);
    Topics.requireSame(now, topicId);
    useLeaders(now);
  }

  private void useLeaders(TopicDescription description) {
    leaders.clear();
    silent.clear();
    description.partitions().stream()
        .filter(Topics::hasLeader)
        .forEach(each -> leaders.put(each.partition(), each.leader()));
  }

  /**
   * Fetches from an offset below the end of the log.
   *
   * @throws TopicAuthorizationException if the principal may not read the topic
   */
  Fetched fetch(TopicPartition id, long offset, int maxBytes) {
    Node leader = leaders.get(id.partition());
    if (leader == null) {
      return new Unavailable("there is no leader");
    }
    if (silent.contains(leader)) {
      return new Unavailable("node %s does not respond".formatted(leader.id()));
    }
    var wanted = new FetchRequest.PartitionData(topicId, offset, -1, maxBytes, Optional.empty());
    FetchRequest.Builder request =
        FetchRequest.Builder.forConsumer(
                ApiKeys.FETCH.latestVersion(), WAIT_MS, 1, Map.of(id, wanted))
            .isolationLevel(isolation);
    try {
      return outcome(id, offset, (FetchResponse) client.ask(leader, request, LIMIT_MS));
    } catch (ResponseTooLargeException e) {
      return new TooLarge();
    } catch (IOException e) {
      if (client.isThrottled(leader)) {
        return new Unavailable(THROTTLED);
      }
      silent.add(leader);
      return fetch(id, offset, maxBytes);
    }
  }

  private Fetched outcome(TopicPartition id, long offset, FetchResponse response) {
    PartitionData partition =
        response.data().responses().stream()
            .flatMap(each -> each.partitions().stream())
            .findFirst()
            .orElseGet(() -> new PartitionData().setErrorCode(response.error().code()));
    Errors error = Errors.forCode(partition.errorCode());
    return switch (error) {
      case NONE ->
          partition.records() instanceof MemoryRecords records && records.firstBatch() != null
              ? new Batches(
                  records.buffer(),
                  Objects.requireNonNullElse(partition.abortedTransactions(), List.of()))
              : new Unavailable(
                  response.throttleTimeMs() > 0 ? THROTTLED : "the leader has sent no records");
      case OFFSET_OUT_OF_RANGE -> outOfRange(id, offset);
      case TOPIC_AUTHORIZATION_FAILED -> throw new TopicAuthorizationException(Set.of(id.topic()));
      default -> new Unavailable("the leader responds with " + error);
    };
  }

  /**
   * Classifies an OFFSET_OUT_OF_RANGE error. The offset counts as deleted if retention has passed
   * it, or if an unclean election has truncated the log below it.
   */
  private Fetched outOfRange(TopicPartition id, long offset) {
    LedPartitions.Bounds bounds =
        LedPartitions.find(admin, Set.of(id)).bounds(IsolationLevel.READ_UNCOMMITTED);
    Long start = bounds.starts().get(id);
    if (start != null && start > offset) {
      return new Deleted(start);
    }
    Long end = bounds.ends().get(id);
    return end != null && end < offset
        ? new Deleted(Long.MAX_VALUE)
        : new Unavailable("the leader responds with " + Errors.OFFSET_OUT_OF_RANGE);
  }
}
