package io.barnabas.queues.state;

import io.barnabas.api.Handler;
import io.barnabas.net.Call;
import io.barnabas.reports.tags.TaggedField;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.message.DeleteShareGroupStateRequestData;
import org.apache.kafka.common.message.DeleteShareGroupStateResponseData;
import org.apache.kafka.common.message.DeleteShareGroupStateResponseData.DeleteStateResult;
import org.apache.kafka.common.message.DeleteShareGroupStateResponseData.PartitionResult;
import org.apache.kafka.common.protocol.ApiKeys;

/**
 * DeleteShareGroupState, version 0: a group coordinator removes share partitions. Nodes add the
 * highest state epoch to remove in a tagged field. Without it, any state is removed.
 */
final class DeleteShareGroupStateHandler extends Handler<DeleteShareGroupStateRequestData> {
  private final ShareCoordinator coordinator;

  DeleteShareGroupStateHandler(ShareCoordinator coordinator) {
    super(ApiKeys.DELETE_SHARE_GROUP_STATE, 0, 0);
    this.coordinator = coordinator;
  }

  @Override
  public void handle(DeleteShareGroupStateRequestData request, Call call) {
    var response = new DeleteShareGroupStateResponseData();
    List<CompletableFuture<Void>> results = new ArrayList<>();
    for (var topic : request.topics()) {
      var ofTopic = new DeleteStateResult().setTopicId(topic.topicId());
      response.results().add(ofTopic);
      for (var asked : topic.partitions()) {
        var key = new SharePartitionKey(request.groupId(), topic.topicId(), asked.partition());
        var partition = new PartitionResult().setPartition(asked.partition());
        ofTopic.partitions().add(partition);
        int stateEpoch = TaggedField.STATE_EPOCH.findInt(asked).orElse(Integer.MAX_VALUE);
        var command = new ShareStateCommand.Delete(key, stateEpoch);
        results.add(coordinator.submit(command, result -> fill(partition, result)));
      }
    }
    ShareCoordinator.respond(call, results, response);
  }

  private static void fill(PartitionResult partition, ShareStateResult result) {
    partition.setErrorCode(result.error().error().code()).setErrorMessage(result.error().message());
  }
}
