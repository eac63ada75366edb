package io.barnabas.groups.streams;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.coordinator.Bytes;
import io.barnabas.coordinator.CoordinatorRecord;
import io.barnabas.groups.epoch.CurrentAssignment;
import io.barnabas.groups.machine.GroupMachine;
import io.barnabas.groups.machine.MachineDriver;
import io.barnabas.groups.state.ClassicRecords;
import io.barnabas.groups.state.GroupLimits;
import io.barnabas.groups.state.GroupsState;
import io.barnabas.groups.topology.Task;
import io.barnabas.world.simulated.seeds.Seeds;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.MessageUtil;
import org.apache.kafka.coordinator.group.generated.StreamsGroupCurrentMemberAssignmentKey;
import org.apache.kafka.coordinator.group.generated.StreamsGroupCurrentMemberAssignmentValue;
import org.apache.kafka.coordinator.group.generated.StreamsGroupMemberMetadataKey;
import org.apache.kafka.coordinator.group.generated.StreamsGroupMemberMetadataValue;
import org.apache.kafka.coordinator.group.generated.StreamsGroupMetadataKey;
import org.apache.kafka.coordinator.group.generated.StreamsGroupMetadataValue;
import org.apache.kafka.coordinator.group.generated.StreamsGroupTargetAssignmentMemberKey;
import org.apache.kafka.coordinator.group.generated.StreamsGroupTargetAssignmentMemberValue;
import org.apache.kafka.coordinator.group.generated.StreamsGroupTargetAssignmentMetadataKey;
import org.apache.kafka.coordinator.group.generated.StreamsGroupTargetAssignmentMetadataValue;
import org.apache.kafka.coordinator.group.generated.StreamsGroupTopologyKey;
import org.apache.kafka.coordinator.group.generated.StreamsGroupTopologyValue;
import org.junit.jupiter.api.Test;

/** The records of streams groups, beside those that Kafka's own classes make. */
class StreamsRecordsTest {
  private static final GroupMachine MACHINE =
      new GroupMachine(
          new GroupLimits(6_000, 60_000, 0, 3, 10, 1_000, 1_000),
          MachineDriver.CONSUMERS,
          MachineDriver.STREAMS,
          Optional.empty(),
          Long.MAX_VALUE);

  private static CoordinatorRecord record(ApiMessage key, ApiMessage value) {
    return new CoordinatorRecord(
        Bytes.of(MessageUtil.toCoordinatorTypePrefixedBytes(key)),
        Optional.of(Bytes.of(MessageUtil.toVersionPrefixedBytes((short) 0, value))));
  }

  private static CoordinatorRecord topology() {
    var config = new StreamsGroupTopologyValue.TopicConfig().setKey("k").setValue("v");
    var log =
        new StreamsGroupTopologyValue.TopicInfo().setName("log").setTopicConfigs(List.of(config));
    var part =
        new StreamsGroupTopologyValue.Subtopology()
            .setSubtopologyId("0")
            .setSourceTopics(List.of("in"))
            .setRepartitionSinkTopics(List.of("out"))
            .setStateChangelogTopics(List.of(log));
    return record(
        new StreamsGroupTopologyKey().setGroupId("g"),
        new StreamsGroupTopologyValue().setEpoch(4).setSubtopologies(List.of(part)));
  }

  private static CoordinatorRecord member() {
    return record(
        new StreamsGroupMemberMetadataKey().setGroupId("g").setMemberId("m"),
        new StreamsGroupMemberMetadataValue()
            .setInstanceId("i")
            .setRackId(null)
            .setClientId("client")
            .setClientHost("/10.0.0.1")
            .setRebalanceTimeoutMs(5)
            .setTopologyEpoch(4)
            .setProcessId("p")
            .setUserEndpoint(
                new StreamsGroupMemberMetadataValue.Endpoint().setHost("h").setPort(60_000))
            .setClientTags(
                List.of(
                    new StreamsGroupMemberMetadataValue.KeyValue().setKey("zone").setValue("a"))));
  }

  private static StreamsGroupCurrentMemberAssignmentValue.TaskIds current(int partition) {
    return new StreamsGroupCurrentMemberAssignmentValue.TaskIds()
        .setSubtopologyId("0")
        .setPartitions(List.of(partition));
  }

  private static List<StreamsGroupTargetAssignmentMemberValue.TaskIds> target(int partition) {
    return List.of(
        new StreamsGroupTargetAssignmentMemberValue.TaskIds()
            .setSubtopologyId("0")
            .setPartitions(List.of(partition)));
  }

  /** All records of a group but its topology. */
  private static List<CoordinatorRecord> kafkas() {
    return List.of(
        record(
            new StreamsGroupMetadataKey().setGroupId("g"),
            new StreamsGroupMetadataValue()
                .setEpoch(9)
                .setMetadataHash(77)
                .setValidatedTopologyEpoch(4)),
        record(
            new StreamsGroupTargetAssignmentMetadataKey().setGroupId("g"),
            new StreamsGroupTargetAssignmentMetadataValue()
                .setAssignmentEpoch(8)
                .setAssignmentTimestamp(123)),
        member(),
        record(
            new StreamsGroupTargetAssignmentMemberKey().setGroupId("g").setMemberId("m"),
            new StreamsGroupTargetAssignmentMemberValue()
                .setActiveTasks(target(0))
                .setStandbyTasks(target(1))),
        record(
            new StreamsGroupCurrentMemberAssignmentKey().setGroupId("g").setMemberId("m"),
            new StreamsGroupCurrentMemberAssignmentValue()
                .setMemberEpoch(7)
                .setPreviousMemberEpoch(6)
                .setState((byte) 2)
                .setActiveTasks(List.of(current(0).setAssignmentEpochs(List.of(3))))
                .setStandbyTasks(List.of(current(1)))
                .setActiveTasksPendingRevocation(
                    List.of(current(2).setAssignmentEpochs(List.of(5))))
                .setStandbyTasksPendingRevocation(List.of(current(3)))));
  }

  private static GroupsState replay(GroupsState before, List<CoordinatorRecord> records) {
    GroupsState state = before;
    for (CoordinatorRecord record : records) {
      state = MACHINE.replay(state, record);
    }
    return state;
  }

  @Test
  void kafkasRecordsAreReadInAnyOrderAndWrittenAlike() {
    for (long seed : Seeds.atLeast(20)) {
      List<CoordinatorRecord> records = new ArrayList<>(kafkas());
      records.add(topology());
      Collections.shuffle(records, new Random(seed));
      GroupsState state = replay(MACHINE.initial(), records);
      StreamsGroup group = state.group("g", StreamsGroup.class).orElseThrow();
      StreamsMember member = group.member("m").orElseThrow();
      assertThat(member.current().state()).isEqualTo(CurrentAssignment.State.UNREVOKED);
      assertThat(member.current().assignmentEpochOf(new Task(Task.Role.ACTIVE, "0", 2)))
          .contains(5);
      assertThat(group.subtopologyByInputTopic()).containsOnlyKeys("in");
      assertThat(
              List.of(
                  StreamsRecords.FORMAT.groupEpochRecord(group),
                  StreamsRecords.FORMAT.assignmentEpochRecord(group),
                  StreamsRecords.FORMAT.memberMetadataRecord("g", member),
                  StreamsRecords.FORMAT.targetAssignmentRecord("g", "m", group.targetOf("m")),
                  StreamsRecords.FORMAT.current("g", member)))
          .isEqualTo(kafkas());
      List<CoordinatorRecord> gone = group.tombstones();
      assertThat(gone)
          .extracting(CoordinatorRecord::key)
          .containsExactlyInAnyOrderElementsOf(
              records.stream().map(CoordinatorRecord::key).toList());
      assertThat(replay(state, gone).ids()).isEmpty();
    }
  }

  @Test
  void aTopologyIsWrittenAsKafkaWritesIt() {
    var config = new StreamsGroupHeartbeatRequestData.KeyValue().setKey("k").setValue("v");
    var part =
        StreamsRequests.reading("0", "in")
            .setRepartitionSinkTopics(List.of("out"))
            .setStateChangelogTopics(
                List.of(StreamsRequests.topic("log").setTopicConfigs(List.of(config))));
    assertThat(
            StreamsRecords.topology(
                "g",
                StreamsRecords.serialize(StreamsRequests.topology(part).setEpoch(4)),
                Optional.empty()))
        .isEqualTo(topology());
  }

  @Test
  void theEndOfAnEarlierClassicGroupLeavesTheStreamsGroup() {
    GroupsState state = replay(MACHINE.initial(), kafkas());
    assertThat(MACHINE.replay(state, ClassicRecords.tombstone("g"))).isEqualTo(state);
  }
}
