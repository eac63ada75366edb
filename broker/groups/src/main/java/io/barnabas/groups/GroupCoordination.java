package io.barnabas.groups;

import io.barnabas.api.SharedDeclarations;
import io.barnabas.coordinator.RemoteTasks;
import io.barnabas.coordinator.runtime.Coordinator;
import io.barnabas.coordinator.runtime.CoordinatorLogic;
import io.barnabas.coordinator.runtime.CoordinatorOptions;
import io.barnabas.coordinator.runtime.StateMemory;
import io.barnabas.groups.machine.GroupExtension;
import io.barnabas.groups.machine.GroupMachine;
import io.barnabas.groups.state.GroupCommand;
import io.barnabas.groups.state.GroupsState;
import io.barnabas.replica.manager.Replicas;
import io.barnabas.settings.NodeSettings;
import io.barnabas.settings.Values;
import io.barnabas.world.World;
import io.barnabas.world.heap.HeapAccount;
import java.util.Optional;
import org.apache.kafka.common.internals.Topic;

/** Builds the group coordinator from the node's settings. */
public final class GroupCoordination {
  /**
   * The maximum number of commands queued for each partition of {@code __consumer_offsets}.
   * Commands normally wait only briefly.
   */
  private static final int MAX_QUEUED = 10_000;

  /**
   * The size limit of a batch that the coordinator appends. It is well below a topic's default
   * {@code max.message.bytes}.
   */
  private static final int MAX_BATCH_BYTES = 512 * 1024;

  /** Long group histories may use one tenth of the heap share for groups. */
  private static final int HISTORY_DIVISOR = 10;

  private GroupCoordination() {}

  /** Creates the group coordinator. It loads no groups until it is given a metadata image. */
  public static Coordinator<GroupsState, GroupCommand> of(
      World world, NodeSettings settings, Replicas replicas, Optional<GroupExtension> extension) {
    return of(world, settings, replicas, extension, world.heap());
  }

  static Coordinator<GroupsState, GroupCommand> of(
      World world,
      NodeSettings settings,
      Replicas replicas,
      Optional<GroupExtension> extension,
      HeapAccount heap) {
    long maxStateBytes = heap.of(SharedDeclarations.GROUPS).maxBytes();
    Values values = settings.values();
    return new Coordinator<>(
        world,
        replicas,
        settings.nodeId(),
        new CoordinatorLogic<>(
            new GroupMachine(
                GroupCoordinatorSettings.limits(values),
                ConsumerGroupSettings.limits(values),
                StreamsGroupSettings.limits(values),
                extension,
                maxStateBytes / HISTORY_DIVISOR / values.get(GroupCoordinatorSettings.PARTITIONS)),
            extension
                .<RemoteTasks<GroupsState, GroupCommand, ?>>map(GroupExtension::tasks)
                .orElseGet(RemoteTasks::none)),
        new CoordinatorOptions(
            Topic.GROUP_METADATA_TOPIC_NAME,
            values.get(GroupCoordinatorSettings.COMMIT_TIMEOUT_MS),
            values.get(GroupCoordinatorSettings.LOAD_BUFFER_BYTES),
            MAX_QUEUED,
            MAX_BATCH_BYTES,
            new StateMemory(world.clock(), heap, SharedDeclarations.GROUPS)));
  }
}
