package io.barnabas.coordinator.group;

import io.barnabas.coordinator.group.epoch.EpochGroup;
import io.barnabas.coordinator.group.state.ClassicGroup;
import io.barnabas.coordinator.group.state.Group;
import io.barnabas.reports.groups.GroupReport.Awaited;
import java.util.Optional;

/** How far a group of any type has come with its rebalance. */
public final class GroupProgress {
  private GroupProgress() {}

  /** The generation of a classic group, or the epoch of another. */
  public static int generation(Group group) {
    return group instanceof EpochGroup<?, ?, ?> withEpochs
        ? withEpochs.epoch()
        : ((ClassicGroup) group).generation();
  }

  /** What the other members wait for from this one. */
  public static Optional<Awaited> awaited(Group group, String memberId) {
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
