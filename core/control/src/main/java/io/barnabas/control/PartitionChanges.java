package io.barnabas.control;

import io.barnabas.metadata.partition.AlterPartition;
import io.barnabas.metadata.partition.AlterPartition.Change;
import io.barnabas.metadata.partition.AlterPartition.Member;
import io.barnabas.metadata.partition.AlterPartition.Result;
import io.barnabas.metadata.partition.IsrCausesField;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.AlterPartitionRequestData;
import org.apache.kafka.common.message.AlterPartitionResponseData;
import org.apache.kafka.common.message.AlterPartitionResponseData.PartitionData;
import org.apache.kafka.common.message.AlterPartitionResponseData.TopicData;

/**
 * Converts an AlterPartition request, which proposes ISR changes, to the controller's command, and
 * the command's result to the response.
 */
final class PartitionChanges {
  private static final byte RECOVERED = 0;

  private PartitionChanges() {}

  static AlterPartition command(AlterPartitionRequestData request) {
    List<Change> changes = new ArrayList<>();
    for (AlterPartitionRequestData.TopicData topic : request.topics()) {
      topic.partitions().forEach(each -> changes.add(change(topic.topicId(), each)));
    }
    return new AlterPartition(request.brokerId(), request.brokerEpoch(), changes);
  }

  private static Change change(Uuid topicId, AlterPartitionRequestData.PartitionData partition) {
    List<Member> isr = new ArrayList<>();
    partition.newIsr().forEach(broker -> isr.add(new Member(broker, AlterPartition.UNKNOWN_EPOCH)));
    partition
        .newIsrWithEpochs()
        .forEach(each -> isr.add(new Member(each.brokerId(), each.brokerEpoch())));
    return new Change(
        topicId,
        partition.partitionIndex(),
        partition.leaderEpoch(),
        partition.partitionEpoch(),
        isr,
        partition.leaderRecoveryState() != RECOVERED,
        IsrCausesField.readFrom(partition));
  }

  static AlterPartitionResponseData toResponse(List<Result> results) {
    Map<Uuid, TopicData> topics = new LinkedHashMap<>();
    for (Result result : results) {
      topics
          .computeIfAbsent(result.topicId(), id -> new TopicData().setTopicId(id))
          .partitions()
          .add(toResponse(result));
    }
    return new AlterPartitionResponseData().setTopics(List.copyOf(topics.values()));
  }

  private static PartitionData toResponse(Result result) {
    PartitionData data =
        new PartitionData()
            .setPartitionIndex(result.partition())
            .setErrorCode(result.error().code());
    result
        .state()
        .ifPresent(state ->
            data.setLeaderId(state.leader())
                .setLeaderEpoch(state.leaderEpoch())
                .setIsr(state.isr())
                .setLeaderRecoveryState(RECOVERED)
                .setPartitionEpoch(state.partitionEpoch()));
    return data;
  }
}
