package io.barnabas.conformance;

import java.util.List;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.DeleteShareGroupStateRequestData;
import org.apache.kafka.common.message.DeleteShareGroupStateRequestData.DeleteStateData;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.message.InitializeShareGroupStateRequestData;
import org.apache.kafka.common.message.InitializeShareGroupStateRequestData.InitializeStateData;
import org.apache.kafka.common.message.ReadShareGroupStateRequestData;
import org.apache.kafka.common.message.ReadShareGroupStateRequestData.ReadStateData;
import org.apache.kafka.common.message.ReadShareGroupStateSummaryRequestData;
import org.apache.kafka.common.message.ReadShareGroupStateSummaryRequestData.ReadStateSummaryData;
import org.apache.kafka.common.message.WriteShareGroupStateRequestData;
import org.apache.kafka.common.message.WriteShareGroupStateRequestData.WriteStateData;

/** The bodies of the requests to the share coordinator about one share partition. */
record ShareStateRequests(String group, Uuid topicId, int partition) {
  FindCoordinatorRequestData findCoordinator() {
    return new FindCoordinatorRequestData()
        .setKeyType((byte) 2)
        .setCoordinatorKeys(List.of(group + ":" + topicId + ":" + partition));
  }

  InitializeShareGroupStateRequestData initialize(int stateEpoch, long startOffset) {
    var data =
        new InitializeShareGroupStateRequestData.PartitionData()
            .setPartition(partition)
            .setStateEpoch(stateEpoch)
            .setStartOffset(startOffset);
    return new InitializeShareGroupStateRequestData()
        .setGroupId(group)
        .setTopics(
            List.of(new InitializeStateData().setTopicId(topicId).setPartitions(List.of(data))));
  }

  ReadShareGroupStateRequestData read(int leaderEpoch) {
    var data =
        new ReadShareGroupStateRequestData.PartitionData()
            .setPartition(partition)
            .setLeaderEpoch(leaderEpoch);
    return new ReadShareGroupStateRequestData()
        .setGroupId(group)
        .setTopics(List.of(new ReadStateData().setTopicId(topicId).setPartitions(List.of(data))));
  }

  WriteShareGroupStateRequestData write(WriteShareGroupStateRequestData.PartitionData data) {
    return new WriteShareGroupStateRequestData()
        .setGroupId(group)
        .setTopics(
            List.of(
                new WriteStateData()
                    .setTopicId(topicId)
                    .setPartitions(List.of(data.setPartition(partition)))));
  }

  DeleteShareGroupStateRequestData delete() {
    var data = new DeleteShareGroupStateRequestData.PartitionData().setPartition(partition);
    return new DeleteShareGroupStateRequestData()
        .setGroupId(group)
        .setTopics(List.of(new DeleteStateData().setTopicId(topicId).setPartitions(List.of(data))));
  }

  ReadShareGroupStateSummaryRequestData summary() {
    var data = new ReadShareGroupStateSummaryRequestData.PartitionData().setPartition(partition);
    return new ReadShareGroupStateSummaryRequestData()
        .setGroupId(group)
        .setTopics(
            List.of(new ReadStateSummaryData().setTopicId(topicId).setPartitions(List.of(data))));
  }
}
