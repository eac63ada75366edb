package io.barnabas.queues.state;

import io.barnabas.api.Handler;
import io.barnabas.net.Call;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.message.ReadShareGroupStateRequestData;
import org.apache.kafka.common.message.ReadShareGroupStateResponseData;
import org.apache.kafka.common.message.ReadShareGroupStateResponseData.PartitionResult;
import org.apache.kafka.common.message.ReadShareGroupStateResponseData.ReadStateResult;
import org.apache.kafka.common.message.ReadShareGroupStateResponseData.StateBatch;
import org.apache.kafka.common.protocol.ApiKeys;

/** ReadShareGroupState, version 0: a leader loads share partitions, and fences earlier leaders. */
final class ReadShareGroupStateHandler extends Handler<ReadShareGroupStateRequestData> {
  private final ShareCoordinator coordinator;

  ReadShareGroupStateHandler(ShareCoordinator coordinator) {
    super(ApiKeys.READ_SHARE_GROUP_STATE, 0, 0);
    this.coordinator = coordinator;
  }

  @Override
  public void handle(ReadShareGroupStateRequestData request, Call call) {
    var response = new ReadShareGroupStateResponseData();
    List<CompletableFuture<Void>> results = new ArrayList<>();
    for (var topic : request.topics()) {
      var ofTopic = new ReadStateResult().setTopicId(topic.topicId());
      response.results().add(ofTopic);
      for (var asked : topic.partitions()) {
        var key = new SharePartitionKey(request.groupId(), topic.topicId(), asked.partition());
        var partition = new PartitionResult().setPartition(asked.partition());
        ofTopic.partitions().add(partition);
        var command = new ShareStateCommand.Read(key, asked.leaderEpoch());
        results.add(coordinator.submit(command, result -> fill(partition, result)));
      }
    }
    ShareCoordinator.respond(call, results, response);
  }

  private static void fill(PartitionResult partition, ShareStateResult result) {
    partition.setErrorCode(result.error().error().code()).setErrorMessage(result.error().message());
    result.state().ifPresent(state -> describe(partition, state));
  }

  private static void describe(PartitionResult partition, StoredState state) {
    partition.setStateEpoch(state.stateEpoch()).setStartOffset(state.startOffset());
    for (StateRange range : state.ranges()) {
      var batch =
          new StateBatch()
              .setFirstOffset(range.firstOffset())
              .setLastOffset(range.lastOffset())
              .setDeliveryState(range.state().id())
              .setDeliveryCount((short) range.deliveryCount());
      RangeTags.of(range).forEach((tag, bytes) -> tag.put(batch, bytes));
      partition.stateBatches().add(batch);
    }
  }
}
