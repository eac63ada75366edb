package io.barnabas.admin.groups;

import io.barnabas.admin.AdminException;
import io.barnabas.admin.topics.OffsetReset;
import io.barnabas.admin.topics.OffsetTarget;
import io.barnabas.admin.topics.PartitionChoice;
import io.barnabas.admin.topics.PartitionOffsets;
import io.barnabas.reports.json.Json;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.GroupState;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.GroupIdNotFoundException;

/** New offsets for a group, planned or committed. */
public record GroupReset(String group, boolean isExecuted, List<Partition> partitions) {
  /** The committed offset of a partition, and the offset that replaces it. */
  public record Partition(
      @Json.Inline TopicPartition id, OptionalLong committed, long then, long end) {}

  /**
   * Finds the new offsets. Commits nothing.
   *
   * @param choices as {@link PartitionChoice} parses them; empty for all with a committed offset
   * @param choicesName where the user gives them, for an error message
   * @throws AdminException if the group has members
   */
  public static GroupReset plan(
      Admin admin, String group, List<String> choices, String choicesName, OffsetReset reset) {
    refuseMembers(admin, group);
    Map<TopicPartition, Long> committed = GroupView.committed(admin, group);
    if (choices.isEmpty() && committed.isEmpty()) {
      throw new AdminException(
          "The group %s has committed nothing: say which topics with %s."
              .formatted(group, choicesName));
    }
    Set<TopicPartition> wanted =
        choices.isEmpty() ? committed.keySet() : PartitionChoice.read(admin, choices);
    List<Partition> partitions = new ArrayList<>();
    for (OffsetTarget each : OffsetTarget.read(admin, reset, wanted, committed)) {
      partitions.add(
          new Partition(
              each.id(), PartitionOffsets.of(each.id(), committed), each.then(), each.end()));
    }
    return new GroupReset(group, false, partitions);
  }

  private static void refuseMembers(Admin admin, String group) {
    try {
      GroupState state = GroupDescriptions.of(admin, group).groupState();
      if (state != GroupState.EMPTY && state != GroupState.DEAD) {
        throw new AdminException(GroupErrors.hasMembers(group));
      }
    } catch (GroupIdNotFoundException e) {
      // Setting the offsets creates the group.
    }
  }

  /**
   * Returns if the group is as it was when this was planned.
   *
   * @throws AdminException if it has members, or other committed offsets
   */
  public void requireUnchanged(Admin admin) {
    refuseMembers(admin, group);
    Map<TopicPartition, Long> now = GroupView.committed(admin, group);
    for (Partition each : partitions) {
      if (!PartitionOffsets.of(each.id(), now).equals(each.committed())) {
        throw new AdminException(
            "The group's offset in %s has changed meanwhile: start again.".formatted(each.id()));
      }
    }
  }

  public GroupReset execute(Admin admin) {
    Map<TopicPartition, OffsetAndMetadata> offsets = new HashMap<>();
    partitions.forEach(each -> offsets.put(each.id(), new OffsetAndMetadata(each.then())));
    GroupErrors.await(group, admin.alterConsumerGroupOffsets(group, offsets).all());
    return new GroupReset(group, true, partitions);
  }
}
