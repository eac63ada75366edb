package io.barnabas.queues.fetch;

import io.barnabas.net.Call;
import io.barnabas.net.StoredRecords;
import io.barnabas.queues.partition.Delivery;
import io.barnabas.queues.state.SharePartitionKey;
import io.barnabas.replica.TrafficCounters;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.message.ShareFetchResponseData;
import org.apache.kafka.common.message.ShareFetchResponseData.NodeEndpoint;
import org.apache.kafka.common.message.ShareFetchResponseData.PartitionData;
import org.apache.kafka.common.message.ShareFetchResponseData.ShareFetchableTopicResponse;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.requests.ApiError;

/** Collects the records and errors of one ShareFetch. For one thread at a time. */
final class ShareFetchResponseBuilder {
  private final ShareFetchContext parts;
  private final Call call;
  private final ShareFetchResponseData response = new ShareFetchResponseData();
  private final Map<SharePartitionKey, PartitionData> partitions = new HashMap<>();
  private final List<StoredRecords> files = new ArrayList<>();
  private int records;
  private int sizeBytes;
  private boolean isComplete;

  ShareFetchResponseBuilder(ShareFetchContext parts, Call call) {
    this.parts = parts;
    this.call = call;
  }

  int records() {
    return records;
  }

  int sizeBytes() {
    return sizeBytes;
  }

  boolean isComplete() {
    return isComplete;
  }

  void addAcknowledgeResult(SharePartitionKey key, ApiError outcome) {
    partition(key)
        .setAcknowledgeErrorCode(outcome.error().code())
        .setAcknowledgeErrorMessage(outcome.message());
    addLeaderHint(key, outcome.error());
  }

  void addError(SharePartitionKey key, ApiException failure) {
    Errors error = Errors.forException(failure);
    // The text of a storage error may name a file.
    partition(key)
        .setErrorCode(error.code())
        .setErrorMessage(
            error == Errors.KAFKA_STORAGE_ERROR ? error.message() : failure.getMessage());
    addLeaderHint(key, error);
  }

  void addDelivery(SharePartitionKey key, String topic, Delivery delivery) {
    int bytes = delivery.batches().sizeInBytes();
    files.add(delivery.batches());
    partition(key).setRecords(delivery.batches()).setAcquiredRecords(delivery.ranges());
    records += delivery.records();
    sizeBytes += bytes;
    isComplete = delivery.isLast();
    parts.replicas().traffic().add(topic, TrafficCounters.Kind.BYTES_OUT, bytes);
    call.activity()
        .recordFetch(
            topic, key.partition(), delivery.ranges().getFirst().firstOffset(), bytes, false);
  }

  /** The partition's entry, which is added if it is missing. */
  PartitionData partition(SharePartitionKey key) {
    return partitions.computeIfAbsent(key, this::add);
  }

  ShareFetchResponseData build(int lockDurationMs) {
    return response.setAcquisitionLockTimeoutMs(lockDurationMs);
  }

  /** Releases the segment files held by a response that will not be sent. */
  void discard() {
    files.forEach(StoredRecords::close);
  }

  private PartitionData add(SharePartitionKey key) {
    ShareFetchableTopicResponse topic = response.responses().find(key.topicId());
    if (topic == null) {
      topic = new ShareFetchableTopicResponse().setTopicId(key.topicId());
      response.responses().add(topic);
    }
    PartitionData partition =
        new PartitionData().setPartitionIndex(key.partition()).setRecords(MemoryRecords.EMPTY);
    partition.currentLeader().setLeaderId(-1).setLeaderEpoch(-1);
    topic.partitions().add(partition);
    return partition;
  }

  private void addLeaderHint(SharePartitionKey key, Errors error) {
    parts
        .leaderHintFor(key, error, call)
        .ifPresent(leader -> {
          partition(key).currentLeader().setLeaderId(leader.id()).setLeaderEpoch(leader.epoch());
          if (leader.endpoint().isPresent() && response.nodeEndpoints().find(leader.id()) == null) {
            var endpoint = leader.endpoint().get();
            response
                .nodeEndpoints()
                .add(
                    new NodeEndpoint()
                        .setNodeId(leader.id())
                        .setHost(endpoint.host())
                        .setPort(endpoint.port())
                        .setRack(leader.rack().orElse(null)));
          }
        });
  }
}
