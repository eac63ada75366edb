package io.barnabas.queues.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.coordinator.Bytes;
import io.barnabas.coordinator.CoordinatorRecord;
import io.barnabas.groups.assignor.PartitionId;
import io.barnabas.groups.state.GroupsState;
import io.barnabas.groups.state.RecordKey;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.MessageUtil;
import org.apache.kafka.coordinator.group.generated.ShareGroupCurrentMemberAssignmentKey;
import org.apache.kafka.coordinator.group.generated.ShareGroupCurrentMemberAssignmentValue;
import org.apache.kafka.coordinator.group.generated.ShareGroupMemberMetadataKey;
import org.apache.kafka.coordinator.group.generated.ShareGroupMemberMetadataValue;
import org.apache.kafka.coordinator.group.generated.ShareGroupMetadataKey;
import org.apache.kafka.coordinator.group.generated.ShareGroupMetadataValue;
import org.apache.kafka.coordinator.group.generated.ShareGroupStatePartitionMetadataKey;
import org.apache.kafka.coordinator.group.generated.ShareGroupStatePartitionMetadataValue;
import org.apache.kafka.coordinator.group.generated.ShareGroupStatePartitionMetadataValue.TopicInfo;
import org.apache.kafka.coordinator.group.generated.ShareGroupTargetAssignmentMemberKey;
import org.apache.kafka.coordinator.group.generated.ShareGroupTargetAssignmentMemberValue;
import org.apache.kafka.coordinator.group.generated.ShareGroupTargetAssignmentMetadataKey;
import org.apache.kafka.coordinator.group.generated.ShareGroupTargetAssignmentMetadataValue;
import org.junit.jupiter.api.Test;

/** Compares the records with those of Kafka's own classes. */
class ShareGroupRecordsTest {
  private static final Uuid JOBS = new Uuid(1, 2);

  private static CoordinatorRecord record(ApiMessage key, ApiMessage value) {
    return new CoordinatorRecord(
        Bytes.of(MessageUtil.toCoordinatorTypePrefixedBytes(key)),
        Optional.of(Bytes.of(MessageUtil.toVersionPrefixedBytes((short) 0, value))));
  }

  private static ShareGroup replay(List<CoordinatorRecord> records) {
    GroupsState state = GroupsState.EMPTY;
    for (CoordinatorRecord each : records) {
      state =
          ShareGroupRecords.FORMAT.replay(
              state, (RecordKey.Other) RecordKey.decode(each.key()), each.value());
    }
    return ShareReads.group(state, "g");
  }

  @Test
  void kafkasRecordsAreReadInEitherOrderAndWrittenByteForByte() {
    var target = new ShareGroupTargetAssignmentMemberValue.TopicPartition().setTopicId(JOBS);
    var assigned = new ShareGroupCurrentMemberAssignmentValue.TopicPartitions().setTopicId(JOBS);
    List<CoordinatorRecord> records =
        List.of(
            record(
                new ShareGroupMetadataKey().setGroupId("g"),
                new ShareGroupMetadataValue().setEpoch(5).setMetadataHash(77)),
            record(
                new ShareGroupTargetAssignmentMetadataKey().setGroupId("g"),
                new ShareGroupTargetAssignmentMetadataValue()
                    .setAssignmentEpoch(4)
                    .setAssignmentTimestamp(9)),
            record(
                new ShareGroupMemberMetadataKey().setGroupId("g").setMemberId("m"),
                new ShareGroupMemberMetadataValue()
                    .setRackId("r")
                    .setClientId("c")
                    .setClientHost("/h")
                    .setSubscribedTopicNames(List.of("jobs"))),
            record(
                new ShareGroupTargetAssignmentMemberKey().setGroupId("g").setMemberId("m"),
                new ShareGroupTargetAssignmentMemberValue()
                    .setTopicPartitions(List.of(target.setPartitions(List.of(0, 1))))),
            record(
                new ShareGroupCurrentMemberAssignmentKey().setGroupId("g").setMemberId("m"),
                new ShareGroupCurrentMemberAssignmentValue()
                    .setMemberEpoch(3)
                    .setPreviousMemberEpoch(2)
                    .setAssignedPartitions(List.of(assigned.setPartitions(List.of(1))))));
    ShareGroup group = replay(records);
    ShareMember member = group.member("m").orElseThrow();
    ShareGroupRecords format = ShareGroupRecords.FORMAT;
    assertThat(records)
        .containsExactly(
            format.groupEpochRecord(group),
            format.assignmentEpochRecord(group),
            format.memberMetadataRecord("g", member),
            format.targetAssignmentRecord("g", "m", group.targetOf("m")),
            format.current("g", member));
    assertThat(replay(records.reversed())).isEqualTo(group);
  }

  private static List<ShareGroupStatePartitionMetadataValue.TopicPartitionsInfo> jobs(
      Integer... numbers) {
    return List.of(
        new ShareGroupStatePartitionMetadataValue.TopicPartitionsInfo()
            .setTopicId(JOBS)
            .setTopicName("jobs")
            .setPartitions(List.of(numbers)));
  }

  private static ShareGroupStatePartitionMetadataValue asKafkaReads(ShareGroup group) {
    ByteBuffer bytes =
        ByteBuffer.wrap(ShareGroupRecords.topics(group).value().orElseThrow().array());
    var value =
        new ShareGroupStatePartitionMetadataValue(new ByteBufferAccessor(bytes), bytes.getShort());
    value.unknownTaggedFields().clear();
    return value;
  }

  @Test
  void theSharePartitionsDifferOnlyByATaggedField() {
    var value =
        new ShareGroupStatePartitionMetadataValue()
            .setInitializingTopics(jobs(2))
            .setInitializedTopics(jobs(0, 1));
    ShareGroup group =
        replay(List.of(record(new ShareGroupStatePartitionMetadataKey().setGroupId("g"), value)));
    assertThat(group.pendingTask().changes().keySet()).containsExactly(new PartitionId(JOBS, 2));
    assertThat(asKafkaReads(group)).isEqualTo(value);
    ShareTopic topic = group.topics().values().iterator().next();
    assertThat(asKafkaReads(group.withTopic(topic.withAllPendingDeletion(3))).deletingTopics())
        .containsExactly(new TopicInfo().setTopicId(JOBS).setTopicName("jobs"));
  }
}
