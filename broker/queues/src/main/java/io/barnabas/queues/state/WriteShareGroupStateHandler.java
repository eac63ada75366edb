package io.barnabas.queues.state;

import io.barnabas.api.Handler;
import io.barnabas.net.Call;
import io.barnabas.reports.tags.TaggedField;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.message.WriteShareGroupStateRequestData;
import org.apache.kafka.common.message.WriteShareGroupStateRequestData.PartitionData;
import org.apache.kafka.common.message.WriteShareGroupStateResponseData;
import org.apache.kafka.common.message.WriteShareGroupStateResponseData.PartitionResult;
import org.apache.kafka.common.message.WriteShareGroupStateResponseData.WriteStateResult;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;

/**
 * WriteShareGroupState, versions 0 and 1: a leader stores the changes of share partitions. Version
 * 1 adds DeliveryCompleteCount, which the coordinator derives from the ranges instead.
 */
final class WriteShareGroupStateHandler extends Handler<WriteShareGroupStateRequestData> {
  private final ShareCoordinator coordinator;

  WriteShareGroupStateHandler(ShareCoordinator coordinator) {
    super(ApiKeys.WRITE_SHARE_GROUP_STATE, 0, 1);
    this.coordinator = coordinator;
  }

  @Override
  public void handle(WriteShareGroupStateRequestData request, Call call) {
    var response = new WriteShareGroupStateResponseData();
    List<CompletableFuture<Void>> results = new ArrayList<>();
    for (var topic : request.topics()) {
      var ofTopic = new WriteStateResult().setTopicId(topic.topicId());
      response.results().add(ofTopic);
      for (var asked : topic.partitions()) {
        var key = new SharePartitionKey(request.groupId(), topic.topicId(), asked.partition());
        var partition = new PartitionResult().setPartition(asked.partition());
        ofTopic.partitions().add(partition);
        try {
          var command = new ShareStateCommand.Write(key, parse(asked));
          coordinator
              .deliveryLimitFor(key)
              .ifPresent(limit -> TaggedField.DELIVERY_LIMIT.putInt(partition, limit));
          results.add(coordinator.submit(command, result -> fill(partition, result)));
        } catch (IllegalArgumentException e) {
          partition.setErrorCode(Errors.INVALID_REQUEST.code()).setErrorMessage(e.getMessage());
        }
      }
    }
    ShareCoordinator.respond(call, results, response);
  }

  private static StateWrite parse(PartitionData asked) {
    List<StateRange> ranges = new ArrayList<>(asked.stateBatches().size());
    for (var batch : asked.stateBatches()) {
      ranges.add(
          RangeTags.range(
              batch.firstOffset(),
              batch.lastOffset(),
              batch.deliveryState(),
              batch.deliveryCount(),
              tag -> tag.find(batch)));
    }
    return new StateWrite(
        asked.stateEpoch(),
        asked.leaderEpoch(),
        asked.startOffset(),
        asked.deliveryCompleteCount(),
        ranges);
  }

  private static void fill(PartitionResult partition, ShareStateResult result) {
    partition.setErrorCode(result.error().error().code()).setErrorMessage(result.error().message());
  }
}
