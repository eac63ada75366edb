package io.barnabas.records;

import io.barnabas.api.Futures;
import io.barnabas.api.Handler;
import io.barnabas.api.LegacyErrors;
import io.barnabas.control.FutureFailures;
import io.barnabas.control.membership.ReplicaLogField;
import io.barnabas.log.partition.OffsetAndTimestamp;
import io.barnabas.net.Call;
import io.barnabas.replica.ReadLimit;
import io.barnabas.replica.Replica;
import io.barnabas.replica.manager.ReplicaLookup;
import io.barnabas.replica.manager.Replicas;
import io.barnabas.world.World;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsPartition;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsTopic;
import org.apache.kafka.common.message.ListOffsetsResponseData;
import org.apache.kafka.common.message.ListOffsetsResponseData.ListOffsetsPartitionResponse;
import org.apache.kafka.common.message.ListOffsetsResponseData.ListOffsetsTopicResponse;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ListOffsetsRequest;
import org.apache.kafka.common.resource.ResourceType;

/**
 * ListOffsets, versions 1 to 11: finds offsets by time, or the first and last ones.
 *
 * <ul>
 *   <li>2: isolation level
 *   <li>4: leader epochs, in request and response
 *   <li>6: compact encoding
 *   <li>7: -3, the record with the greatest timestamp
 *   <li>8: -4, the first offset on the local disk
 *   <li>9: -5, the last offset in tiered storage
 *   <li>10: how long to wait for tiered storage
 *   <li>11: -6, the first offset not in tiered storage yet
 * </ul>
 *
 * A special timestamp that is newer than the request's version is UNSUPPORTED_VERSION; a partition
 * named twice is INVALID_REQUEST. A request with a broker's replica id is INVALID_REQUEST too,
 * because it cannot prove that id. Brokers use Kafka's replica id for debugging, -2. They also get
 * a {@link ReplicaLogField}, even beside the error for a log that is not served.
 */
final class ListOffsetsHandler extends Handler<ListOffsetsRequestData> {
  /**
   * The first ListOffsets version that supports each special timestamp, in the order -1, -2, and so
   * on.
   */
  private static final int[] FIRST_WITH_SPECIAL = {1, 1, 7, 8, 9, 11};

  private static final int FIRST_WITH_EPOCHS = 4;
  private static final int FIRST_FLEXIBLE = 6;

  /** The timeout for a search in tiered storage if the request has none. */
  private static final int DEFAULT_TIMEOUT_MS = 30_000;

  private final World world;
  private final Replicas replicas;

  ListOffsetsHandler(World world, Replicas replicas) {
    super(ApiKeys.LIST_OFFSETS, 1, 11);
    this.world = world;
    this.replicas = replicas;
  }

  @Override
  public void handle(ListOffsetsRequestData request, Call call) {
    Set<TopicPartition> seen = new HashSet<>();
    Set<TopicPartition> repeated = new HashSet<>();
    for (ListOffsetsTopic topic : request.topics()) {
      for (ListOffsetsPartition partition : topic.partitions()) {
        TopicPartition name = new TopicPartition(topic.name(), partition.partitionIndex());
        if (!seen.add(name)) {
          repeated.add(name);
        }
      }
    }
    // Only consumers wait for new replicas, because a broker asks for many partitions at once and
    // retries.
    boolean isConsumer = request.replicaId() == ListOffsetsRequest.CONSUMER_REPLICA_ID;
    ReplicaLookup lookup =
        replicas.lookup(isConsumer && call.client().hasConnection(), call::recordRemoteWait);
    List<CompletableFuture<?>> searches = new ArrayList<>();
    List<ListOffsetsTopicResponse> topics = new ArrayList<>(request.topics().size());
    for (ListOffsetsTopic topic : request.topics()) {
      List<ListOffsetsPartitionResponse> found = new ArrayList<>(topic.partitions().size());
      for (ListOffsetsPartition partition : topic.partitions()) {
        TopicPartition name = new TopicPartition(topic.name(), partition.partitionIndex());
        ListOffsetsPartitionResponse response =
            new ListOffsetsPartitionResponse().setPartitionIndex(partition.partitionIndex());
        Errors refusal =
            repeated.contains(name)
                ? Errors.INVALID_REQUEST
                : check(name, partition, request, call);
        if (refusal == Errors.NONE) {
          searches.add(find(lookup, name, partition, request, call.version(), response));
        } else {
          refuse(response, refusal, call.version());
        }
        found.add(response);
      }
      topics.add(new ListOffsetsTopicResponse().setName(topic.name()).setPartitions(found));
    }
    Futures.respond(
        call,
        CompletableFuture.allOf(searches.toArray(CompletableFuture<?>[]::new))
            .thenApply(_ -> new ListOffsetsResponseData().setTopics(topics)));
  }

  private static Errors check(
      TopicPartition name, ListOffsetsPartition asked, ListOffsetsRequestData request, Call call) {
    if (!call.access().allows(AclOperation.DESCRIBE, ResourceType.TOPIC, name.topic())) {
      return Errors.TOPIC_AUTHORIZATION_FAILED;
    }
    byte isolation = request.isolationLevel();
    if (isolation < 0 || isolation >= IsolationLevel.values().length) {
      return Errors.INVALID_REQUEST;
    }
    if (request.replicaId() != ListOffsetsRequest.CONSUMER_REPLICA_ID
        && request.replicaId() != ListOffsetsRequest.DEBUGGING_REPLICA_ID) {
      return Errors.INVALID_REQUEST;
    }
    return isTimestampSupported(asked.timestamp(), call.version())
        ? Errors.NONE
        : Errors.UNSUPPORTED_VERSION;
  }

  /**
   * Looks up one partition's offset and fills in its response. The future completes at once, unless
   * tiered storage is searched.
   */
  private CompletableFuture<?> find(
      ReplicaLookup lookup,
      TopicPartition name,
      ListOffsetsPartition asked,
      ListOffsetsRequestData request,
      short version,
      ListOffsetsPartitionResponse response) {
    CompletableFuture<OffsetAndTimestamp> search;
    boolean isSummarized =
        readLimitOf(request) == ReadLimit.LOG_END
            && version >= FIRST_FLEXIBLE
            && asked.timestamp() == ListOffsetsRequest.LATEST_TIMESTAMP;
    try {
      Replica replica = lookup.require(name);
      if (isSummarized) {
        ReplicaLogField.putServed(
            response, replica.view().logStartOffset(), replica.highWatermark());
      }
      search =
          replica.findOffset(
              asked.timestamp(),
              readLimitOf(request),
              asked.currentLeaderEpoch() < 0
                  ? OptionalInt.empty()
                  : OptionalInt.of(asked.currentLeaderEpoch()));
    } catch (ApiException e) {
      if (isSummarized) {
        replicas.unservedLog(name).ifPresent(log -> ReplicaLogField.putUnserved(response, log));
      }
      return CompletableFuture.completedFuture(refuse(response, Errors.forException(e), version));
    }
    return Futures.within(
            world, request.timeoutMs() > 0 ? request.timeoutMs() : DEFAULT_TIMEOUT_MS, search)
        .handle((found, failure) ->
            failure != null
                ? refuse(response, errorOf(failure), version)
                : response
                    .setOffset(found.offset())
                    .setTimestamp(found.timestampMs())
                    .setLeaderEpoch(
                        version >= FIRST_WITH_EPOCHS ? found.leaderEpoch().orElse(-1) : -1));
  }

  private static Errors errorOf(Throwable failure) {
    return FutureFailures.cause(failure) instanceof IOException
        ? Errors.KAFKA_STORAGE_ERROR
        : FutureFailures.error(failure);
  }

  private static ListOffsetsPartitionResponse refuse(
      ListOffsetsPartitionResponse response, Errors error, short version) {
    return response.setErrorCode(
        LegacyErrors.translateForVersion(ApiKeys.LIST_OFFSETS, version, error).code());
  }

  private static boolean isTimestampSupported(long timestamp, short version) {
    return timestamp >= 0
        || (timestamp >= -FIRST_WITH_SPECIAL.length
            && version >= FIRST_WITH_SPECIAL[(int) -timestamp - 1]);
  }

  /**
   * Returns how far a request may see: to the high watermark or last stable offset for a consumer,
   * and to the log end for the debugging replica ID.
   */
  private static ReadLimit readLimitOf(ListOffsetsRequestData request) {
    if (request.replicaId() != ListOffsetsRequest.CONSUMER_REPLICA_ID) {
      return ReadLimit.LOG_END;
    }
    return request.isolationLevel() == IsolationLevel.READ_COMMITTED.id()
        ? ReadLimit.LAST_STABLE_OFFSET
        : ReadLimit.HIGH_WATERMARK;
  }
}
