package io.barnabas.schemas.topic;

import io.barnabas.api.Futures;
import io.barnabas.api.pipeline.InternalClient;
import io.barnabas.control.FutureFailures;
import io.barnabas.coordinator.runtime.Coordinator;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.PartitionImage;
import io.barnabas.net.StoredRecords;
import io.barnabas.net.peers.PeerLimits;
import io.barnabas.schemas.rest.ErrorCode;
import io.barnabas.schemas.rest.RestException;
import io.barnabas.world.RegionStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.message.DescribeGroupsRequestData;
import org.apache.kafka.common.message.DescribeGroupsResponseData;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.message.ListOffsetsResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.BaseRecords;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.requests.ListOffsetsRequest;
import org.jspecify.annotations.Nullable;

/**
 * Reads {@code _schemas} and related state from brokers, including this one, with ordinary Kafka
 * requests. Each method blocks for a bounded time, and throws a {@link RestException} if there is
 * no usable response. Thread-safe.
 */
public final class TopicClient implements AutoCloseable {
  private static final int TIMEOUT_MS = 1_500;
  private static final int FETCH_TIMEOUT_MS = 3_000;
  private static final int FETCH_BYTES = 1 << 20;
  private static final short LIST_OFFSETS_VERSION = 7;
  private static final short FETCH_VERSION = 13;
  private static final short DESCRIBE_GROUPS_VERSION = 5;

  private final RegistryNode node;
  private final InternalClient.Brokers brokers;

  /**
   * The result of one fetch from {@code _schemas}.
   *
   * @param hasDiverged whether the leader's log no longer has the records that were read before
   */
  record Fetched(MemoryRecords records, long highWatermark, boolean hasDiverged) {}

  public TopicClient(RegistryNode node) {
    this.node = node;
    brokers = node.client().toBrokers("barnabas-schemas-", PeerLimits.forControl());
  }

  /**
   * Waits until this node's metadata image has caught up with the active controller, so that it has
   * the topic's current leader.
   */
  void refreshImage() {
    var _ =
        await(
            "the active controller",
            node.controller().readBarrier().thenApply(_ -> true),
            TIMEOUT_MS);
  }

  /**
   * Asks the leader for the high watermark of {@code _schemas}. A new leader refuses until its high
   * watermark covers all acknowledged records.
   */
  long endOffset(SchemasTopic topic) {
    return listOffset(topic, ListOffsetsRequest.LATEST_TIMESTAMP);
  }

  long startOffset(SchemasTopic topic) {
    return listOffset(topic, ListOffsetsRequest.EARLIEST_TIMESTAMP);
  }

  private long listOffset(SchemasTopic topic, long timestamp) {
    var partition =
        new ListOffsetsRequestData.ListOffsetsPartition()
            .setCurrentLeaderEpoch(topic.leaderEpoch())
            .setTimestamp(timestamp);
    var request =
        new ListOffsetsRequestData()
            .setReplicaId(ListOffsetsRequest.CONSUMER_REPLICA_ID)
            .setTopics(
                List.of(
                    new ListOffsetsRequestData.ListOffsetsTopic()
                        .setName(SchemasTopic.NAME)
                        .setPartitions(List.of(partition))));
    var response =
        (ListOffsetsResponseData)
            sendAndWait(topic.leader(), LIST_OFFSETS_VERSION, request, TIMEOUT_MS);
    var found = response.topics().getFirst().partitions().getFirst();
    check(found.errorCode());
    return found.offset();
  }

  /**
   * Fetches the records that follow a snapshot's offset. Must run on a platform thread, because it
   * may read the disk.
   */
  Fetched fetch(SchemasTopic topic, Snapshot after) {
    var partition =
        new FetchRequestData.FetchPartition()
            .setCurrentLeaderEpoch(topic.leaderEpoch())
            .setFetchOffset(after.offset())
            .setLastFetchedEpoch(after.batchEpoch())
            .setPartitionMaxBytes(FETCH_BYTES);
    var request =
        new FetchRequestData()
            .setMaxBytes(FETCH_BYTES)
            .setTopics(
                List.of(
                    new FetchRequestData.FetchTopic()
                        .setTopicId(topic.id())
                        .setPartitions(List.of(partition))));
    var response =
        (FetchResponseData) sendAndWait(topic.leader(), FETCH_VERSION, request, FETCH_TIMEOUT_MS);
    check(response.errorCode());
    if (response.responses().isEmpty()) {
      throw unavailable("a quota throttles this node's fetches");
    }
    FetchResponseData.PartitionData found = response.responses().getFirst().partitions().getFirst();
    boolean isOutOfRange = found.errorCode() == Errors.OFFSET_OUT_OF_RANGE.code();
    if (!isOutOfRange) {
      check(found.errorCode());
    }
    return new Fetched(
        inHeap(found.records()),
        found.highWatermark(),
        isOutOfRange || found.divergingEpoch().epoch() >= 0);
  }

  private static MemoryRecords inHeap(@Nullable BaseRecords records) {
    if (!(records instanceof StoredRecords stored)) {
      return records instanceof MemoryRecords received ? received : MemoryRecords.EMPTY;
    }
    try (stored;
        InputStream in = new RegionStream(stored.regions())) {
      return MemoryRecords.readableRecords(ByteBuffer.wrap(in.readNBytes(stored.sizeInBytes())));
    } catch (IOException e) {
      throw unavailable("its files cannot be read");
    }
  }

  /** Whether a group has members with this protocol type. */
  boolean hasMembers(String group, String protocolType) {
    ClusterImage image = node.image();
    if (image.topicByName(Topic.GROUP_METADATA_TOPIC_NAME).isEmpty()) {
      return false;
    }
    int coordinator = Coordinator.nodeOf(image, Topic.GROUP_METADATA_TOPIC_NAME, group);
    var request = new DescribeGroupsRequestData().setGroups(List.of(group));
    var found =
        ((DescribeGroupsResponseData)
                sendAndWait(coordinator, DESCRIBE_GROUPS_VERSION, request, TIMEOUT_MS))
            .groups()
            .getFirst();
    check(found.errorCode());
    return found.protocolType().equals(protocolType) && !found.members().isEmpty();
  }

  private ApiMessage sendAndWait(int broker, short version, ApiMessage request, int timeoutMs) {
    if (broker == PartitionImage.NO_LEADER) {
      throw unavailable("a partition has no leader");
    }
    ApiKeys api = ApiKeys.forId(request.apiKey());
    return await(
        "node " + broker, brokers.send(broker, api, version, request, timeoutMs), timeoutMs);
  }

  private <T> T await(String peer, CompletableFuture<T> response, int timeoutMs) {
    try {
      return Futures.within(node.world(), timeoutMs, response).join();
    } catch (CompletionException e) {
      throw unavailable(
          "%s does not respond (%s)".formatted(peer, FutureFailures.cause(e).getMessage()));
    }
  }

  private static void check(short errorCode) {
    if (errorCode != Errors.NONE.code()) {
      throw unavailable("a broker responds with " + Errors.forCode(errorCode));
    }
  }

  static RestException unavailable(String why) {
    return ErrorCode.UNAVAILABLE.because(
        "The topic %s is not available: %s. Try again.", SchemasTopic.NAME, why);
  }

  @Override
  public void close() {
    brokers.close();
  }
}
