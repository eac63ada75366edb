package io.barnabas.records.replication;

import io.barnabas.log.segment.EpochEnd;
import io.barnabas.replica.CompactedEnds;
import io.barnabas.replica.link.LeaderConnector.FetchPosition;
import io.barnabas.replica.link.LeaderConnector.FetchSessionUpdate;
import io.barnabas.replica.link.LeaderConnector.FetchedPartition;
import io.barnabas.reports.tags.TaggedField;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchRequestData.FetchPartition;
import org.apache.kafka.common.message.FetchRequestData.FetchTopic;
import org.apache.kafka.common.message.FetchRequestData.ForgottenTopic;
import org.apache.kafka.common.message.FetchRequestData.ReplicaState;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.FetchResponseData.FetchableTopicResponse;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.requests.FetchMetadata;

/**
 * A follower's side of a fetch session. Its requests contain only the partitions that have changed
 * since the last one. For one request at a time.
 */
final class FollowerSession {
  private static final ByteBuffer NO_RECORDS = ByteBuffer.allocate(0);

  private final int nodeId;
  private final PeerFetch.Bounds bounds;
  private final WantedPartitions wanted;
  private FetchMetadata next = FetchMetadata.INITIAL;

  FollowerSession(int nodeId, PeerFetch.Bounds bounds, WantedPartitions wanted) {
    this.nodeId = nodeId;
    this.bounds = bounds;
    this.wanted = wanted;
  }

  /**
   * Discards the fetch session, so that the next request is a full fetch. It is used when the
   * leader may have lost the session or some of its partitions.
   */
  void resetSession() {
    next = FetchMetadata.INITIAL;
  }

  /**
   * Builds the next fetch request for an update that has already been applied to {@link
   * WantedPartitions}.
   *
   * @param limits the limits of this request. A throttled partition keeps the configured limit, so
   *     that it does not exceed its rate in large bursts
   */
  FetchRequestData request(FetchSessionUpdate order, PeerFetch.Bounds limits) {
    Map<Uuid, FetchTopic> topics = new LinkedHashMap<>();
    for (FetchPosition each : next.isFull() ? wanted.all() : order.changed()) {
      topics
          .computeIfAbsent(each.id().topicId(), id -> new FetchTopic().setTopicId(id))
          .partitions()
          .add(partition(each, each.isThrottled() ? bounds : limits));
    }
    Map<Uuid, ForgottenTopic> forgotten = new LinkedHashMap<>();
    for (TopicIdPartition each : next.isFull() ? List.<TopicIdPartition>of() : order.removed()) {
      forgotten
          .computeIfAbsent(each.topicId(), id -> new ForgottenTopic().setTopicId(id))
          .partitions()
          .add(each.partition());
    }
    return new FetchRequestData()
        .setReplicaState(
            new ReplicaState().setReplicaId(nodeId).setReplicaEpoch(order.brokerEpoch()))
        .setMaxWaitMs(order.maxWaitMs())
        .setMinBytes(limits.minBytes())
        .setMaxBytes(limits.maxBytes())
        .setSessionId(next.sessionId())
        .setSessionEpoch(next.epoch())
        .setTopics(List.copyOf(topics.values()))
        .setForgottenTopicsData(List.copyOf(forgotten.values()));
  }

  static FetchPartition partition(FetchPosition wanted, PeerFetch.Bounds bounds) {
    FetchPartition partition =
        new FetchPartition()
            .setPartition(wanted.id().partition())
            .setCurrentLeaderEpoch(wanted.leaderEpoch())
            .setFetchOffset(wanted.fetchOffset())
            .setLastFetchedEpoch(wanted.lastFetchedEpoch())
            .setLogStartOffset(wanted.logStartOffset())
            .setPartitionMaxBytes(bounds.partitionMaxBytes())
            .setHighWatermark(wanted.highWatermark());
    if (wanted.compactedEnd() != CompactedEnds.NONE) {
      TaggedField.COMPACTED_END.putLong(partition, wanted.compactedEnd());
    }
    return partition;
  }

  /**
   * Advances the session from a response without a top-level error, and returns its results for the
   * partitions that this node still fetches.
   */
  List<FetchedPartition> handleResponse(FetchResponseData response) {
    next =
        response.sessionId() == FetchMetadata.INVALID_SESSION_ID
            ? FetchMetadata.INITIAL
            : new FetchMetadata(
                response.sessionId(),
                next.isFull()
                    ? FetchMetadata.nextEpoch(FetchMetadata.INITIAL_EPOCH)
                    : FetchMetadata.nextEpoch(next.epoch()));
    List<FetchedPartition> fetched = new ArrayList<>();
    for (FetchableTopicResponse topic : response.responses()) {
      for (PartitionData partition : topic.partitions()) {
        FetchPosition asked = wanted.get(topic.topicId(), partition.partitionIndex());
        if (asked != null) {
          fetched.add(fetched(asked.id(), partition));
        }
      }
    }
    return fetched;
  }

  static FetchedPartition fetched(TopicIdPartition id, PartitionData partition) {
    FetchResponseData.EpochEndOffset end = partition.divergingEpoch();
    return new FetchedPartition(
        id,
        Errors.forCode(partition.errorCode()),
        partition.records() instanceof MemoryRecords records ? records.buffer() : NO_RECORDS,
        partition.highWatermark(),
        partition.logStartOffset(),
        end.endOffset() < 0
            ? Optional.empty()
            : Optional.of(new EpochEnd(end.epoch(), end.endOffset())),
        TaggedField.COMPACTED_END.findLong(partition).orElse(CompactedEnds.NONE));
  }
}
