package io.barnabas.groups.state;

import static io.barnabas.world.heap.HeapShare.bytesOf;

import io.barnabas.coordinator.HeapGrowth;
import io.barnabas.groups.state.ClassicMember.Protocol;
import io.barnabas.world.heap.HeapShare;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.kafka.common.message.JoinGroupRequestData;
import org.apache.kafka.common.message.SyncGroupRequestData;
import org.jspecify.annotations.Nullable;

/** Upper estimates of the heap that groups take. Offsets keep their own sums. */
public final class GroupBytes {
  /**
   * The estimated heap use of a group or a member with its empty collections, map entries and
   * timers.
   */
  private static final int OWNER_BYTES = 800;

  /** The estimated heap use of one entry of a map or set, excluding its strings. */
  private static final int ENTRY_BYTES = 64;

  /**
   * How many copies of a group or member ID are assumed in the heap, because the keys of maps and
   * timers come from different requests.
   */
  private static final int COPIES_OF_ID = 3;

  private GroupBytes() {}

  public static long of(GroupsState state) {
    return ofOffsets(state)
        + state.histories().bytes()
        + state.groups().values().stream().mapToLong(GroupBytes::of).sum();
  }

  /**
   * Estimates the heap bytes of one group and its offsets, without its history. The cost is linear
   * in its members and offsets.
   */
  public static long of(GroupsState state, String id) {
    Group group = state.groups().get(id);
    return state.offsets().bytesOfGroup(id)
        + state.pending().bytesOfGroup(id)
        + (group == null ? 0 : of(group));
  }

  /**
   * Estimates the heap bytes that a JoinGroup or SyncGroup request retains while it waits for other
   * members. Returns 0 for other commands.
   */
  public static long waitingRequestBytes(GroupCommand command) {
    return switch (command) {
      case GroupCommand.Join join -> ofRequest(join.request()) + bytesOf(join.client().id());
      case GroupCommand.Sync sync -> ofRequest(sync.request());
      default -> 0;
    };
  }

  private static long ofRequest(JoinGroupRequestData join) {
    return ofFields(
            join.groupId(),
            join.memberId(),
            join.groupInstanceId(),
            join.protocolType(),
            join.reason())
        + join.protocols().stream()
            .mapToLong(each -> ENTRY_BYTES + bytesOf(each.name()) + each.metadata().length)
            .sum();
  }

  private static long ofRequest(SyncGroupRequestData sync) {
    return ofFields(
            sync.groupId(),
            sync.memberId(),
            sync.groupInstanceId(),
            sync.protocolType(),
            sync.protocolName())
        + sync.assignments().stream()
            .mapToLong(each -> ENTRY_BYTES + bytesOf(each.memberId()) + each.assignment().length)
            .sum();
  }

  private static long ofFields(@Nullable String... fields) {
    return Stream.of(fields).filter(Objects::nonNull).mapToLong(HeapShare::bytesOf).sum();
  }

  /**
   * Returns by how much a command has grown its group's heap use, so that the coordinator can
   * refuse it at the limit. Leaving never counts as growth, even if the new assignment needs more
   * heap.
   */
  public static HeapGrowth growth(GroupCommand command, GroupsState before, GroupsState after) {
    return switch (command) {
      case GroupCommand.Join join -> growth(join.request().groupId(), before, after);
      case GroupCommand.Sync sync -> growth(sync.request().groupId(), before, after);
      case GroupCommand.Heartbeat beat -> growth(beat.request().groupId(), before, after);
      case GroupCommand.Commit commit -> growth(commit.request().groupId(), before, after);
      case GroupCommand.ConsumerHeartbeat beat when beat.request().memberEpoch() >= 0 ->
          growth(beat.request().groupId(), before, after);
      case GroupCommand.StreamsHeartbeat beat when beat.request().memberEpoch() >= 0 ->
          growth(beat.request().groupId(), before, after);
      case GroupCommand.UpdateTopologyDescription update -> growth(update.group(), before, after);
      case GroupCommand.Extension other ->
          other.growingGroup().map(id -> growth(id, before, after)).orElse(HeapGrowth.NONE);
      case GroupCommand.ConsumerHeartbeat _,
          GroupCommand.StreamsHeartbeat _,
          GroupCommand.Leave _,
          GroupCommand.DeleteOffsets _,
          GroupCommand.DeleteGroup _ ->
          HeapGrowth.NONE;
    };
  }

  @SuppressWarnings("ReferenceEquality") // Most commands leave the group's object as it is.
  private static HeapGrowth growth(String id, GroupsState before, GroupsState after) {
    Group old = before.groups().get(id);
    Group now = after.groups().get(id);
    long bytes = ofOffsets(after) - ofOffsets(before);
    if (old != now) {
      bytes += (now == null ? 0 : of(now)) - (old == null ? 0 : of(old));
    }
    // Histories have their own heap budget, so no command is refused only because of its events.
    long ofHistory = Math.max(0, after.histories().bytes() - before.histories().bytes());
    return bytes <= 0
        ? HeapGrowth.NONE
        : HeapGrowth.of(id, bytes + ofHistory, before.group(id).isEmpty());
  }

  private static long ofOffsets(GroupsState state) {
    return state.offsets().bytes() + state.pending().bytes();
  }

  private static long of(Group group) {
    return groupOrMemberBytes(group.id()) + group.heapBytes();
  }

  public static long groupOrMemberBytes(String id) {
    return OWNER_BYTES + COPIES_OF_ID * bytesOf(id);
  }

  public static long ofProtocols(List<Protocol> protocols) {
    return protocols.stream()
        .mapToLong(each -> 2 * ENTRY_BYTES + bytesOf(each.name()) + each.metadata().size())
        .sum();
  }

  public static long ofTargets(Collection<? extends Set<?>> targets) {
    return ENTRY_BYTES * targets.stream().mapToLong(Set::size).sum();
  }

  public static long ofAssignment(Map<?, ?> assigned, Map<?, ?> revoking) {
    return (long) ENTRY_BYTES * (assigned.size() + revoking.size());
  }

  public static long ofTexts(Collection<String> texts) {
    return texts.stream().mapToLong(text -> ENTRY_BYTES + bytesOf(text)).sum();
  }

  public static long ofText(Optional<String> text) {
    return text.map(HeapShare::bytesOf).orElse(0L);
  }
}
