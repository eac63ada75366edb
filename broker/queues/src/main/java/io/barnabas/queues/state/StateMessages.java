package io.barnabas.queues.state;

import io.barnabas.reports.tags.TaggedField;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.kafka.common.message.DeleteShareGroupStateRequestData;
import org.apache.kafka.common.message.DeleteShareGroupStateRequestData.DeleteStateData;
import org.apache.kafka.common.message.DeleteShareGroupStateResponseData;
import org.apache.kafka.common.message.InitializeShareGroupStateRequestData;
import org.apache.kafka.common.message.InitializeShareGroupStateRequestData.InitializeStateData;
import org.apache.kafka.common.message.InitializeShareGroupStateResponseData;
import org.apache.kafka.common.message.ReadShareGroupStateRequestData;
import org.apache.kafka.common.message.ReadShareGroupStateRequestData.ReadStateData;
import org.apache.kafka.common.message.ReadShareGroupStateResponseData;
import org.apache.kafka.common.message.ReadShareGroupStateSummaryRequestData;
import org.apache.kafka.common.message.ReadShareGroupStateSummaryRequestData.ReadStateSummaryData;
import org.apache.kafka.common.message.ReadShareGroupStateSummaryResponseData;
import org.apache.kafka.common.message.WriteShareGroupStateRequestData;
import org.apache.kafka.common.message.WriteShareGroupStateRequestData.WriteStateData;
import org.apache.kafka.common.message.WriteShareGroupStateResponseData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Message;
import org.apache.kafka.common.requests.ApiError;
import org.jspecify.annotations.Nullable;

/**
 * Builds requests to share coordinators, and takes their responses apart. Each partition has a
 * topic entry of its own, and the handlers keep the order. So results are matched by position, even
 * if a request names a partition twice.
 */
final class StateMessages {
  /** The part of a response for one partition. */
  record Result(ApiError error, Message partition) {
    Result(short code, @Nullable String message, Message partition) {
      this(new ApiError(code, message), partition);
    }
  }

  private StateMessages() {}

  static ApiMessage initialize(SharePartitionKey key, int stateEpoch, long startOffset) {
    var partition =
        new InitializeShareGroupStateRequestData.PartitionData()
            .setPartition(key.partition())
            .setStateEpoch(stateEpoch)
            .setStartOffset(startOffset);
    var topic =
        new InitializeStateData().setTopicId(key.topicId()).setPartitions(List.of(partition));
    return new InitializeShareGroupStateRequestData()
        .setGroupId(key.group())
        .setTopics(List.of(topic));
  }

  static ApiMessage read(SharePartitionKey key, int leaderEpoch) {
    var partition =
        new ReadShareGroupStateRequestData.PartitionData()
            .setPartition(key.partition())
            .setLeaderEpoch(leaderEpoch);
    var topic = new ReadStateData().setTopicId(key.topicId()).setPartitions(List.of(partition));
    return new ReadShareGroupStateRequestData().setGroupId(key.group()).setTopics(List.of(topic));
  }

  static ApiMessage write(SharePartitionKey key, StateWrite write) {
    var partition =
        new WriteShareGroupStateRequestData.PartitionData()
            .setPartition(key.partition())
            .setStateEpoch(write.stateEpoch())
            .setLeaderEpoch(write.leaderEpoch())
            .setStartOffset(write.startOffset())
            .setDeliveryCompleteCount(write.deliveryCompleteCount());
    for (StateRange range : write.ranges()) {
      var batch =
          new WriteShareGroupStateRequestData.StateBatch()
              .setFirstOffset(range.firstOffset())
              .setLastOffset(range.lastOffset())
              .setDeliveryState(range.state().id())
              .setDeliveryCount((short) range.deliveryCount());
      RangeTags.of(range).forEach((tag, bytes) -> tag.put(batch, bytes));
      partition.stateBatches().add(batch);
    }
    var topic = new WriteStateData().setTopicId(key.topicId()).setPartitions(List.of(partition));
    return new WriteShareGroupStateRequestData().setGroupId(key.group()).setTopics(List.of(topic));
  }

  static ApiMessage delete(SharePartitionKey key, int stateEpoch) {
    var partition =
        new DeleteShareGroupStateRequestData.PartitionData().setPartition(key.partition());
    TaggedField.STATE_EPOCH.putInt(partition, stateEpoch);
    var topic = new DeleteStateData().setTopicId(key.topicId()).setPartitions(List.of(partition));
    return new DeleteShareGroupStateRequestData().setGroupId(key.group()).setTopics(List.of(topic));
  }

  static ApiMessage summary(SharePartitionKey key) {
    var partition =
        new ReadShareGroupStateSummaryRequestData.PartitionData().setPartition(key.partition());
    var topic =
        new ReadStateSummaryData().setTopicId(key.topicId()).setPartitions(List.of(partition));
    return new ReadShareGroupStateSummaryRequestData()
        .setGroupId(key.group())
        .setTopics(List.of(topic));
  }

  /** Merges share coordinator requests with the same API and group into one request. */
  static ApiMessage combine(List<ApiMessage> requests) {
    if (requests.size() == 1) {
      return requests.getFirst();
    }
    // Kafka's duplicate() would drop the tagged fields that it does not know.
    return switch (requests.getFirst()) {
      case InitializeShareGroupStateRequestData first ->
          new InitializeShareGroupStateRequestData()
              .setGroupId(first.groupId())
              .setTopics(
                  concat(requests, each -> ((InitializeShareGroupStateRequestData) each).topics()));
      case ReadShareGroupStateRequestData first ->
          new ReadShareGroupStateRequestData()
              .setGroupId(first.groupId())
              .setTopics(
                  concat(requests, each -> ((ReadShareGroupStateRequestData) each).topics()));
      case WriteShareGroupStateRequestData first ->
          new WriteShareGroupStateRequestData()
              .setGroupId(first.groupId())
              .setTopics(
                  concat(requests, each -> ((WriteShareGroupStateRequestData) each).topics()));
      case DeleteShareGroupStateRequestData first ->
          new DeleteShareGroupStateRequestData()
              .setGroupId(first.groupId())
              .setTopics(
                  concat(requests, each -> ((DeleteShareGroupStateRequestData) each).topics()));
      case ReadShareGroupStateSummaryRequestData first ->
          new ReadShareGroupStateSummaryRequestData()
              .setGroupId(first.groupId())
              .setTopics(
                  concat(
                      requests, each -> ((ReadShareGroupStateSummaryRequestData) each).topics()));
      default -> throw new IllegalArgumentException("Not for a share coordinator: " + requests);
    };
  }

  private static <T> List<T> concat(
      List<ApiMessage> requests, Function<ApiMessage, List<T>> topics) {
    return requests.stream().map(topics).flatMap(List::stream).toList();
  }

  /**
   * Returns the per-partition results of a share coordinator's response, in the order of the
   * request.
   */
  static List<Result> results(ApiMessage response) {
    Stream<Result> results =
        switch (response) {
          case InitializeShareGroupStateResponseData all ->
              all.results().stream()
                  .flatMap(topic -> topic.partitions().stream())
                  .map(each -> new Result(each.errorCode(), each.errorMessage(), each));
          case ReadShareGroupStateResponseData all ->
              all.results().stream()
                  .flatMap(topic -> topic.partitions().stream())
                  .map(each -> new Result(each.errorCode(), each.errorMessage(), each));
          case WriteShareGroupStateResponseData all ->
              all.results().stream()
                  .flatMap(topic -> topic.partitions().stream())
                  .map(each -> new Result(each.errorCode(), each.errorMessage(), each));
          case DeleteShareGroupStateResponseData all ->
              all.results().stream()
                  .flatMap(topic -> topic.partitions().stream())
                  .map(each -> new Result(each.errorCode(), each.errorMessage(), each));
          case ReadShareGroupStateSummaryResponseData all ->
              all.results().stream()
                  .flatMap(topic -> topic.partitions().stream())
                  .map(each -> new Result(each.errorCode(), each.errorMessage(), each));
          default ->
              throw new IllegalArgumentException("Not from a share coordinator: " + response);
        };
    return results.toList();
  }

  static StoredState stateIn(Message result) {
    var partition = (ReadShareGroupStateResponseData.PartitionResult) result;
    List<StateRange> ranges = new ArrayList<>();
    for (var batch : partition.stateBatches()) {
      ranges.add(
          RangeTags.range(
              batch.firstOffset(),
              batch.lastOffset(),
              batch.deliveryState(),
              batch.deliveryCount(),
              tag -> tag.find(batch)));
    }
    return new StoredState(partition.stateEpoch(), partition.startOffset(), ranges);
  }

  static StateSummary summaryIn(Message result) {
    var partition = (ReadShareGroupStateSummaryResponseData.PartitionResult) result;
    return new StateSummary(
        partition.stateEpoch(),
        partition.leaderEpoch(),
        partition.startOffset(),
        partition.deliveryCompleteCount());
  }
}
