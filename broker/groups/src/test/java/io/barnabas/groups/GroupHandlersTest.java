package io.barnabas.groups;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.api.simulated.DataNode;
import io.barnabas.api.simulated.FakeCall;
import io.barnabas.coordinator.runtime.Coordinator;
import io.barnabas.groups.state.GroupCommand;
import io.barnabas.groups.state.GroupsState;
import io.barnabas.metadata.MetadataRecord;
import io.barnabas.settings.NodeSettings;
import io.barnabas.settings.SettingCatalog;
import io.barnabas.world.simulated.RunEnd;
import io.barnabas.world.simulated.SimulatedWorld;
import io.barnabas.world.simulated.SimulationOptions;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.message.HeartbeatRequestData;
import org.apache.kafka.common.message.HeartbeatResponseData;
import org.apache.kafka.common.message.LeaveGroupRequestData;
import org.apache.kafka.common.message.LeaveGroupResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;

/** The APIs of groups on a node that does not know its groups yet. */
class GroupHandlersTest {
  private static final Uuid OFFSETS = new Uuid(1, 1);

  /** Sarama's members give up all that they read for an error. */
  @Test
  void aHeartbeatSucceedsWhileTheCoordinatorLoads() {
    SimulatedWorld world = new SimulatedWorld(1, SimulationOptions.defaults());
    RunEnd end = world.run(() -> DataNode.with(world, node -> beat(world, node)));
    assertThat(end).isEqualTo(RunEnd.FINISHED);
  }

  private static void beat(SimulatedWorld world, DataNode node) throws Exception {
    NodeSettings settings =
        SettingCatalog.of(GroupCoordinatorSettings.ALL)
            .parse(Map.of("log.dirs", "/data", "node.id", "1"));
    try (Coordinator<GroupsState, GroupCommand> groups =
        GroupCoordination.of(world, settings, node.replicas, Optional.empty())) {
      // The replicas do not hear of it, so there is nothing to load from.
      groups.accept(
          node.image()
              .apply(
                  List.of(
                      new MetadataRecord.TopicCreated(Topic.GROUP_METADATA_TOPIC_NAME, OFFSETS),
                      new MetadataRecord.PartitionAdded(OFFSETS, 0, DataNode.led(1, 0)))));
      FakeCall heartbeat = new FakeCall(4);
      new HeartbeatHandler(new Groups(groups))
          .handle(new HeartbeatRequestData().setGroupId("g").setMemberId("m"), heartbeat);
      assertThat(heartbeat.await(HeartbeatResponseData.class).errorCode())
          .isEqualTo(Errors.NONE.code());
      FakeCall leave = new FakeCall(5);
      new LeaveGroupHandler(new Groups(groups))
          .handle(new LeaveGroupRequestData().setGroupId("g"), leave);
      assertThat(leave.await(LeaveGroupResponseData.class).errorCode())
          .isEqualTo(Errors.COORDINATOR_LOAD_IN_PROGRESS.code());
    }
  }
}
