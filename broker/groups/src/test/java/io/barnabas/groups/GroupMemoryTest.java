package io.barnabas.groups;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.api.SharedDeclarations;
import io.barnabas.api.simulated.DataNode;
import io.barnabas.coordinator.runtime.Coordinator;
import io.barnabas.groups.machine.GroupReads;
import io.barnabas.groups.state.GroupCommand;
import io.barnabas.groups.state.GroupsState;
import io.barnabas.settings.NodeSettings;
import io.barnabas.settings.SettingCatalog;
import io.barnabas.world.simulated.RunEnd;
import io.barnabas.world.simulated.SimulatedWorld;
import io.barnabas.world.simulated.SimulationOptions;
import io.barnabas.world.simulated.fixtures.Heaps;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.message.JoinGroupRequestData;
import org.apache.kafka.common.message.JoinGroupRequestData.JoinGroupRequestProtocol;
import org.apache.kafka.common.message.JoinGroupRequestData.JoinGroupRequestProtocolCollection;
import org.apache.kafka.common.message.LeaveGroupRequestData;
import org.apache.kafka.common.message.LeaveGroupRequestData.MemberIdentity;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestPartition;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestTopic;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The bound on the heap for all groups and offsets of a node. */
@Tag("slow")
class GroupMemoryTest {
  private static final int MEMBER_BYTES = 300_000;
  private static final long MAX_BYTES = 1_250_000;
  private static final long SECOND_NANOS = 1_000_000_000;
  private static final GroupCommand.Client CLIENT = new GroupCommand.Client("c", "/127.0.0.1");

  private interface Body {
    void run(DataNode node, Groups groups) throws Exception;
  }

  private static void run(DataNode.Body body) {
    SimulatedWorld world = new SimulatedWorld(1, SimulationOptions.defaults());
    DataNode.Body withTopics =
        node -> {
          node.topic(Topic.GROUP_METADATA_TOPIC_NAME, 2, Map.of());
          node.topic("t", 1_000, Map.of());
          body.run(node);
        };
    assertThat(world.run(() -> DataNode.with(world, withTopics))).isEqualTo(RunEnd.FINISHED);
  }

  private static void coordinate(DataNode node, long maxBytes, Body body) throws Exception {
    NodeSettings settings =
        SettingCatalog.of(GroupCoordinatorSettings.ALL)
            .parse(Map.of("log.dirs", "/data", "node.id", "1"));
    try (Coordinator<GroupsState, GroupCommand> coordinator =
        GroupCoordination.of(
            node.world,
            settings,
            node.replicas,
            Optional.empty(),
            Heaps.with(SharedDeclarations.GROUPS, maxBytes))) {
      coordinator.accept(node.image());
      Groups groups = new Groups(coordinator);
      while (!isLoaded(groups)) {
        node.world.threads().sleep(1_000_000);
      }
      body.run(node, groups);
    }
  }

  @Test
  void newGroupsWaitForFreeMemory() {
    run(node -> coordinate(node, MAX_BYTES, GroupMemoryTest::fillWithMembers));
  }

  private static void fillWithMembers(DataNode node, Groups groups) {
    for (String group : List.of("a", "b", "c")) {
      assertThat(join(node, groups, group, MEMBER_BYTES)).isEqualTo(Errors.NONE);
    }
    assertThat(join(node, groups, "d", MEMBER_BYTES)).isEqualTo(Errors.COORDINATOR_NOT_AVAILABLE);
    assertThat(join(node, groups, "e", 10_000)).as("a small group").isEqualTo(Errors.NONE);

    leave(groups, "b");
    node.world.threads().sleep(SECOND_NANOS);
    assertThat(join(node, groups, "d", MEMBER_BYTES)).isEqualTo(Errors.NONE);
  }

  @Test
  void membersThatWaitForEachOtherDoNotKeepOthersOut() {
    run(node -> coordinate(node, MAX_BYTES, GroupMemoryTest::joinTogether));
  }

  private static void joinTogether(DataNode node, Groups groups) {
    for (String member : List.of("1", "2", "3")) {
      GroupCommand.Join join = joinCommand(node, "a", member, MEMBER_BYTES / 2);
      CompletableFuture<Object> response = groups.coordinator().submit("a", join);
      node.world.threads().sleep(SECOND_NANOS / 10);
      assertThat(response).isNotDone();
    }
  }

  @Test
  void knownGroupsHaveAReserveAndCanAlwaysMoveTheirOffsets() {
    run(node -> coordinate(node, MAX_BYTES, GroupMemoryTest::fillWithOffsets));
  }

  private static void fillWithOffsets(DataNode node, Groups groups) {
    assertThat(commit(node, groups, "known", 0)).isEqualTo(Errors.NONE);
    assertThat(taken(i -> commit(node, groups, i + "\u0100" + "g".repeat(32_000), 0)))
        .isBetween(5, 15);
    assertThat(taken(i -> commit(node, groups, "known", i))).isBetween(100, 400);
    assertThat(commit(node, groups, "known", 0)).isEqualTo(Errors.NONE);
  }

  @Test
  void oneGroupLeavesMemoryForKnownAndNewOnes() {
    run(node -> coordinate(node, MAX_BYTES, GroupMemoryTest::fillWithOneGroup));
  }

  private static void fillWithOneGroup(DataNode node, Groups groups) {
    assertThat(commit(node, groups, "small", 0)).isEqualTo(Errors.NONE);
    assertThat(taken(i -> commit(node, groups, "large", i))).isEqualTo(500);
    int more = taken(i -> commit(node, groups, "large", 500 + i));
    assertThat(more).as("nine tenths of the share in all").isBetween(175, 260);
    for (int i = 0; i < 3; i++) {
      node.world.threads().sleep(SECOND_NANOS);
      assertThat(commit(node, groups, "large", 500 + more))
          .isEqualTo(Errors.COORDINATOR_NOT_AVAILABLE);
    }

    assertThat(commit(node, groups, "small", 1)).isEqualTo(Errors.NONE);
    assertThat(join(node, groups, "new", 100)).isEqualTo(Errors.NONE);
  }

  @Test
  void storedGroupsBeyondTheBoundAreLoadedAndGoOn() {
    run(node -> {
      coordinate(node, MAX_BYTES, GroupMemoryTest::fillWithOffsets);
      coordinate(
          node,
          MAX_BYTES / 10,
          (_, groups) -> {
            assertThat(groups.<Boolean>read("known", s -> GroupReads.exists(s, "known"))).isTrue();
            assertThat(commit(node, groups, "new", 0)).isEqualTo(Errors.COORDINATOR_NOT_AVAILABLE);
            assertThat(taken(i -> commit(node, groups, "known", 500 + i))).isBetween(5, 20);
          });
    });
  }

  /** The number of attempts before the first refusal. */
  private static int taken(IntFunction<Errors> attempt) {
    return (int) IntStream.range(0, 500).takeWhile(i -> attempt.apply(i) == Errors.NONE).count();
  }

  private static Errors commit(DataNode node, Groups groups, String group, int partition) {
    OffsetCommitRequestTopic topic =
        new OffsetCommitRequestTopic()
            .setName("t")
            .setTopicId(node.image().topicByName("t").orElseThrow().id())
            .setPartitions(
                List.of(
                    new OffsetCommitRequestPartition()
                        .setPartitionIndex(partition)
                        .setCommittedMetadata("\u0100".repeat(700))));
    OffsetCommitRequestData request =
        new OffsetCommitRequestData().setGroupId(group).setTopics(List.of(topic));
    return outcome(
        groups, group, new GroupCommand.Commit(request, 9, Optional.empty(), Optional.empty()));
  }

  private static Errors outcome(Groups groups, String group, GroupCommand command) {
    return groups
        .coordinator()
        .submit(group, command)
        .handle((_, failure) -> failure == null ? Errors.NONE : Errors.forException(failure))
        .join();
  }

  private static boolean isLoaded(Groups groups) {
    try {
      return groups.coordinator().readAll(state -> true).size() == 2;
    } catch (ApiException e) {
      return false;
    }
  }

  private static Errors join(DataNode node, Groups groups, String group, int bytes) {
    return outcome(groups, group, joinCommand(node, group, "1", bytes));
  }

  private static GroupCommand.Join joinCommand(
      DataNode node, String group, String member, int bytes) {
    JoinGroupRequestProtocolCollection protocols = new JoinGroupRequestProtocolCollection();
    protocols.add(new JoinGroupRequestProtocol().setName("range").setMetadata(new byte[bytes]));
    JoinGroupRequestData request =
        new JoinGroupRequestData()
            .setGroupId(group)
            .setProtocolType("consumer")
            .setSessionTimeoutMs(60_000)
            .setRebalanceTimeoutMs(60_000)
            .setProtocols(protocols);
    return new GroupCommand.Join(request, CLIENT, false, false, member, node.image());
  }

  private static void leave(Groups groups, String group) {
    LeaveGroupRequestData request =
        new LeaveGroupRequestData()
            .setGroupId(group)
            .setMembers(List.of(new MemberIdentity().setMemberId("c-1")));
    groups.coordinator().submit(group, new GroupCommand.Leave(request)).join();
  }
}
