package io.barnabas.groups.machine;

import io.barnabas.groups.epoch.EpochGroup;
import io.barnabas.groups.epoch.EpochMember;
import io.barnabas.groups.state.ClassicGroup;
import io.barnabas.groups.state.ClassicMember;
import io.barnabas.groups.state.Group;
import io.barnabas.reports.groups.GroupReport.Awaited;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Stream;

/**
 * Reads the generation, the members' settings and the rebalance progress of a group of any type,
 * for reports.
 */
public final class GroupProgress {
  private GroupProgress() {}

  /** Returns the generation of a classic group, or the group epoch of any other type of group. */
  public static int generation(Group group) {
    return group instanceof EpochGroup<?, ?, ?> withEpochs
        ? withEpochs.epoch()
        : ((ClassicGroup) group).generation();
  }

  /** The longest max.poll.interval.ms of the members; empty if there are none. */
  public static OptionalLong pollIntervalMs(Group group) {
    return group.members().values().stream()
        .mapToLong(member ->
            member instanceof EpochMember<?, ?> withEpochs
                ? withEpochs.rebalanceTimeoutMs()
                : ((ClassicMember) member).rebalanceTimeoutMs())
        .max();
  }

  /** Returns the client ID of each member of the group. */
  public static Stream<String> clientIds(Group group) {
    return group.members().values().stream()
        .map(member ->
            member instanceof EpochMember<?, ?> withEpochs
                ? withEpochs.name().client()
                : ((ClassicMember) member).clientId());
  }

  /**
   * Returns the step of the current rebalance (revoking, rejoining or assigning) for which the
   * group waits on this member, or empty if there is none.
   */
  public static Optional<Awaited> actionAwaitedFrom(Group group, String memberId) {
    if (group instanceof EpochGroup<?, ?, ?> withEpochs) {
      return withEpochs
          .member(memberId)
          .filter(member -> member.current().isRevoking())
          .map(_ -> Awaited.REVOCATION);
    }
    ClassicGroup classic = (ClassicGroup) group;
    return switch (classic.state()) {
      case PREPARING ->
          classic.member(memberId).filter(it -> !it.awaitsJoin()).map(_ -> Awaited.REJOIN);
      case COMPLETING -> Optional.of(Awaited.ASSIGNMENT).filter(_ -> classic.isLeader(memberId));
      case EMPTY, STABLE -> Optional.empty();
    };
  }
}
