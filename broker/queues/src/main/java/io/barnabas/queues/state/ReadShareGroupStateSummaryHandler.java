package io.barnabas.queues.state;

import io.barnabas.api.Handler;
import io.barnabas.net.Call;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.message.ReadShareGroupStateSummaryRequestData;
import org.apache.kafka.common.message.ReadShareGroupStateSummaryResponseData;
import org.apache.kafka.common.message.ReadShareGroupStateSummaryResponseData.PartitionResult;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;

/**
 * ReadShareGroupStateSummary, versions 0 and 1: the start offsets of share partitions. Version 1
 * adds DeliveryCompleteCount, for the lag.
 */
final class ReadShareGroupStateSummaryHandler
    extends Handler<ReadShareGroupStateSummaryRequestData> {
  private final ShareCoordinator coordinator;

  ReadShareGroupStateSummaryHandler(ShareCoordinator coordinator) {
    super(ApiKeys.READ_SHARE_GROUP_STATE_SUMMARY, 0, 1);
    this.coordinator = coordinator;
  }

  @Override
  public void handle(ReadShareGroupStateSummaryRequestData request, Call call) {
    var response = new ReadShareGroupStateSummaryResponseData();
    for (var topic : request.topics()) {
      var ofTopic =
          new ReadShareGroupStateSummaryResponseData.ReadStateSummaryResult()
              .setTopicId(topic.topicId());
      response.results().add(ofTopic);
      for (var asked : topic.partitions()) {
        var key = new SharePartitionKey(request.groupId(), topic.topicId(), asked.partition());
        var partition = new PartitionResult().setPartition(asked.partition());
        ofTopic.partitions().add(partition);
        fill(partition, key);
      }
    }
    call.respond(response);
  }

  private void fill(PartitionResult partition, SharePartitionKey key) {
    try {
      StateSummary summary = coordinator.summary(key);
      partition
          .setStateEpoch(summary.stateEpoch())
          .setLeaderEpoch(summary.leaderEpoch())
          .setStartOffset(summary.startOffset())
          .setDeliveryCompleteCount(summary.deliveryCompleteCount());
    } catch (ApiException e) {
      partition.setErrorCode(Errors.forException(e).code()).setErrorMessage(e.getMessage());
    }
  }
}
