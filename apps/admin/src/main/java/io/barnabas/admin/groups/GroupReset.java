package io.barnabas.admin.groups;

import io.barnabas.admin.AdminException;
import io.barnabas.admin.queues.ShareOffsets;
import io.barnabas.admin.topics.LogPosition;
import io.barnabas.admin.topics.OffsetReset;
import io.barnabas.admin.topics.OffsetReset.Clamp;
import io.barnabas.admin.topics.OffsetTarget;
import io.barnabas.admin.topics.PartitionChoice;
import io.barnabas.admin.topics.PartitionOffsets;
import io.barnabas.admin.units.Amounts;
import io.barnabas.reports.json.Json;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.ToLongFunction;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ConsumerGroupDescription;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.GroupState;
import org.apache.kafka.common.GroupType;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.GroupIdNotFoundException;
import org.apache.kafka.common.errors.PolicyViolationException;

/**
 * New offsets for a group, planned or committed. Those of a share group are start offsets.
 *
 * @param warnings sentences that name the partitions in which the wanted position was clamped
 */
public record GroupReset(
    String group,
    @Json.Ignore boolean isShare,
    boolean isExecuted,
    List<Partition> partitions,
    List<String> warnings) {
  /**
   * The reset of one partition: its committed offset, the new offset ({@code then}) and its end
   * offset.
   *
   * @param skipped how many offsets the group will never read. Without a committed offset, they
   *     count from the log start offset
   * @param repeated how many offsets the group will read again
   */
  public record Partition(
      @Json.Inline TopicPartition id,
      OptionalLong committed,
      long then,
      long end,
      long skipped,
      long repeated) {
    public static Partition of(OffsetTarget target, OptionalLong committed) {
      long next = Math.min(target.end(), Math.max(target.start(), committed.orElse(0)));
      return new Partition(
          target.id(),
          committed,
          target.then(),
          target.end(),
          Math.max(0, target.then() - next),
          Math.max(0, next - target.then()));
    }
  }

  /**
   * Computes the new offsets of a reset, without committing them.
   *
   * @param choices the partitions, as {@link PartitionChoice} parses them; empty for all with a
   *     committed offset
   * @param choicesName the option or field for the choices, for an error message
   * @throws AdminException if the group has members
   */
  public static GroupReset plan(
      Admin admin, String group, List<String> choices, String choicesName, OffsetReset reset) {
    boolean isShare = isShareWithoutMembers(admin, group).orElse(false);
    Map<TopicPartition, Long> committed = offsets(admin, group, isShare);
    if (choices.isEmpty() && committed.isEmpty()) {
      throw new AdminException(
          "The group %s has committed nothing: say which topics with %s."
              .formatted(group, choicesName));
    }
    Set<TopicPartition> wanted =
        choices.isEmpty() ? committed.keySet() : PartitionChoice.read(admin, choices);
    List<Partition> partitions = new ArrayList<>();
    Map<Clamp, List<TopicPartition>> clamped = new EnumMap<>(Clamp.class);
    for (OffsetTarget each : OffsetTarget.read(admin, reset, wanted, committed)) {
      OptionalLong before = PartitionOffsets.of(each.id(), committed);
      partitions.add(Partition.of(each, before));
      reset
          .clamp(each, before)
          .ifPresent(it -> clamped.computeIfAbsent(it, _ -> new ArrayList<>()).add(each.id()));
    }
    if (reset instanceof OffsetReset.To(LogPosition where)) {
      where.refuseIfMeantAsTime(partitions.stream().map(Partition::end).toList());
    }
    List<String> warnings =
        clamped.entrySet().stream().map(it -> warning(it.getKey(), it.getValue())).toList();
    return new GroupReset(group, isShare, false, partitions, warnings);
  }

  private static String warning(Clamp clamp, List<TopicPartition> ids) {
    return switch (clamp) {
      case BEFORE_START ->
          "The position is before the oldest record of %s, so it is clamped to the log's start."
              .formatted(Amounts.abbreviatedList(ids));
      case BEYOND_END ->
          "The position is after the newest record of %s, so it is clamped to the log's end."
              .formatted(Amounts.abbreviatedList(ids));
    };
  }

  /**
   * Says how many records the group skips and reads again. The numbers are upper bounds, because
   * compaction and transaction markers leave offsets without records.
   */
  public String describeEffect() {
    return "The group skips %s, and reads %s again."
        .formatted(records(Partition::skipped), records(Partition::repeated));
  }

  private String records(ToLongFunction<Partition> offsets) {
    long sum = partitions.stream().mapToLong(offsets).sum();
    return sum == 0 ? "no records" : "up to " + Amounts.count(sum, "record");
  }

  /**
   * Returns this plan marked as a share group's, so that executing it creates a share group if the
   * group is missing.
   *
   * @throws AdminException if the group exists with another type
   */
  public GroupReset ofShareGroup(Admin admin) {
    if (!isShareWithoutMembers(admin, group).orElse(true)) {
      throw new AdminException("The group %s is not a share group.".formatted(group));
    }
    return new GroupReset(group, true, isExecuted, partitions, warnings);
  }

  private static Map<TopicPartition, Long> offsets(Admin admin, String group, boolean isShare) {
    return isShare ? ShareOffsets.read(admin, group).starts() : GroupView.committed(admin, group);
  }

  /**
   * Returns whether the group is a share group, or empty if it does not exist. Throws if the group
   * has members.
   */
  private static Optional<Boolean> isShareWithoutMembers(Admin admin, String group) {
    try {
      ConsumerGroupDescription described = GroupDescriptions.of(admin, group);
      GroupState state = described.groupState();
      if (state != GroupState.EMPTY && state != GroupState.DEAD) {
        throw new AdminException(GroupErrors.hasMembersMessage(group));
      }
      return Optional.of(described.type() == GroupType.SHARE);
    } catch (GroupIdNotFoundException e) {
      // Setting the offsets creates the group.
      return Optional.empty();
    }
  }

  /**
   * Rebuilds a previewed reset, after checking that the group has not changed since.
   *
   * @throws AdminException if the group has members, or other committed offsets
   */
  public static GroupReset ifUnchanged(Admin admin, String group, List<Partition> partitions) {
    boolean isShare = isShareWithoutMembers(admin, group).orElse(false);
    Map<TopicPartition, Long> now = offsets(admin, group, isShare);
    for (Partition each : partitions) {
      if (!PartitionOffsets.of(each.id(), now).equals(each.committed())) {
        throw new AdminException(
            "The group's offset in %s has changed meanwhile: start again.".formatted(each.id()));
      }
    }
    return new GroupReset(group, isShare, false, partitions, List.of());
  }

  public GroupReset execute(Admin admin) {
    if (isShare) {
      Map<TopicPartition, Long> starts = new HashMap<>();
      partitions.forEach(each -> starts.put(each.id(), each.then()));
      GroupErrors.await(group, admin.alterShareGroupOffsets(group, starts).all());
    } else {
      Map<TopicPartition, OffsetAndMetadata> offsets = new HashMap<>();
      partitions.forEach(each -> offsets.put(each.id(), new OffsetAndMetadata(each.then())));
      try {
        GroupErrors.await(group, admin.alterConsumerGroupOffsets(group, offsets).all());
      } catch (PolicyViolationException e) {
        throw new AdminException(
            ("The group %s is further ahead at the source of a mirror, which would undo this reset."
                    + " Reset the group at the source, or here after the promotion.")
                .formatted(group),
            e);
      }
    }
    return new GroupReset(group, isShare, true, partitions, warnings);
  }
}
