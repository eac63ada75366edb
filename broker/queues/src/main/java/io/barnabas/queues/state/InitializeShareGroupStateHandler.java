package io.barnabas.queues.state;

import io.barnabas.api.Handler;
import io.barnabas.net.Call;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.message.InitializeShareGroupStateRequestData;
import org.apache.kafka.common.message.InitializeShareGroupStateResponseData;
import org.apache.kafka.common.message.InitializeShareGroupStateResponseData.InitializeStateResult;
import org.apache.kafka.common.message.InitializeShareGroupStateResponseData.PartitionResult;
import org.apache.kafka.common.protocol.ApiKeys;

/** InitializeShareGroupState, version 0: a group coordinator creates or resets share partitions. */
final class InitializeShareGroupStateHandler extends Handler<InitializeShareGroupStateRequestData> {
  private final ShareCoordinator coordinator;

  InitializeShareGroupStateHandler(ShareCoordinator coordinator) {
    super(ApiKeys.INITIALIZE_SHARE_GROUP_STATE, 0, 0);
    this.coordinator = coordinator;
  }

  @Override
  public void handle(InitializeShareGroupStateRequestData request, Call call) {
    var response = new InitializeShareGroupStateResponseData();
    List<CompletableFuture<Void>> results = new ArrayList<>();
    for (var topic : request.topics()) {
      var ofTopic = new InitializeStateResult().setTopicId(topic.topicId());
      response.results().add(ofTopic);
      for (var asked : topic.partitions()) {
        var key = new SharePartitionKey(request.groupId(), topic.topicId(), asked.partition());
        var partition = new PartitionResult().setPartition(asked.partition());
        ofTopic.partitions().add(partition);
        var command =
            new ShareStateCommand.Initialize(key, asked.stateEpoch(), asked.startOffset());
        results.add(coordinator.submit(command, result -> fill(partition, result)));
      }
    }
    ShareCoordinator.respond(call, results, response);
  }

  private static void fill(PartitionResult partition, ShareStateResult result) {
    partition.setErrorCode(result.error().error().code()).setErrorMessage(result.error().message());
  }
}
