package io.barnabas.groups.state;

import io.barnabas.groups.history.GroupHistories;
import io.barnabas.groups.history.GroupHistory;
import io.barnabas.groups.history.GroupTrigger;
import io.barnabas.reports.groups.GroupCause;
import io.barnabas.reports.groups.GroupEvent;
import io.barnabas.reports.groups.GroupEvent.Kind;
import io.barnabas.reports.groups.MemberName;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;

/** Adds the events of a step to the history of one group, and has them logged. */
public final class EventRecorder {
  private static final int NO_GENERATION = -1;
  private static final int MAX_NAMED_OFFSETS = 3;

  /** How long the expiry of offsets is remembered after their group is gone. */
  private static final long EXPIRY_KEPT_MS = TimeUnit.DAYS.toMillis(7);

  private final GroupStep step;
  private final String group;

  EventRecorder(GroupStep step, String group) {
    this.step = step;
    this.group = group;
  }

  private GroupHistory history() {
    return step.state().histories().of(group);
  }

  public boolean isRebalancing() {
    return history().rebalanceSinceMs().isPresent();
  }

  /**
   * Records that a classic group has started a rebalance.
   *
   * @param goesOn whether the previous rebalance was incomplete, so that this one extends it
   */
  public void rebalanceStarted(int oldGeneration, boolean goesOn, GroupTrigger trigger) {
    add(rebalancing(goesOn), Kind.REBALANCE_STARTED, oldGeneration, trigger, 0, List.of());
  }

  public void epochBumped(int epoch, GroupTrigger trigger) {
    add(rebalancing(true), Kind.EPOCH_BUMPED, epoch, trigger, 0, List.of());
  }

  private GroupHistory rebalancing(boolean goesOn) {
    return goesOn && isRebalancing()
        ? history()
        : history().withRebalanceStart(OptionalLong.of(step.nowMs()));
  }

  /** Records that a member was removed or replaced without starting a new rebalance. */
  public void memberChanged(int generation, GroupTrigger trigger) {
    add(history(), Kind.MEMBER_CHANGED, generation, trigger, 0, List.of());
  }

  /**
   * Remembers the member that the current rebalance last waited for, which is named when the
   * rebalance completes.
   */
  public void recordAwaitedMember(MemberName member) {
    if (isRebalancing()) {
      step.updateInMemory(group, history().withAwaitedMember(member));
    }
  }

  /**
   * Records that the current rebalance has completed, with its duration and the number of members.
   */
  public void recordRebalanceCompleted(int generation, int members) {
    GroupHistory history = history();
    long tookMs = Math.max(0, step.nowMs() - history.rebalanceSinceMs().orElse(step.nowMs()));
    GroupTrigger end =
        new GroupTrigger(
            GroupCause.REBALANCE_COMPLETED,
            history.lastAwaitedMember(),
            Optional.empty(),
            OptionalLong.of(tookMs));
    add(
        history.withRebalanceStart(OptionalLong.empty()),
        Kind.STABILIZED,
        generation,
        end,
        members,
        List.of());
  }

  /**
   * Records that committed offsets were reset, deleted or expired. Does nothing if the list is
   * empty.
   */
  public void offsetsChanged(GroupTrigger trigger, List<GroupEvent.Offset> offsets) {
    if (!offsets.isEmpty()) {
      List<GroupEvent.Offset> named = offsets.stream().limit(MAX_NAMED_OFFSETS).toList();
      add(history(), Kind.OFFSETS_CHANGED, NO_GENERATION, trigger, offsets.size(), named);
    }
  }

  private void add(
      GroupHistory history,
      Kind kind,
      int generation,
      GroupTrigger trigger,
      int count,
      List<GroupEvent.Offset> offsets) {
    GroupHistories all = step.state().histories();
    GroupEvent event =
        new GroupEvent(
            all.nextSequence(step.nowMs()),
            step.nowMs(),
            kind,
            trigger.cause(),
            generation,
            trigger.member(),
            trigger.clientReason(),
            trigger.durationMs(),
            count,
            offsets);
    step.store(group, history.with(event, all.maxBytesOf(group)));
    step.log(() -> event.message(group));
  }

  /** Deletes the group's history, because the group was deleted. */
  public void deleteHistory() {
    if (step.state().histories().byGroup().containsKey(group)) {
      step.store(group, GroupHistory.NONE);
    }
  }

  /**
   * Deletes the history of a group that no longer exists, except for a recent expiry of its
   * offsets. That event explains to a returning consumer why it lost its position.
   */
  public void forgetAllButExpiry() {
    List<GroupEvent> events = history().events();
    List<GroupEvent> kept =
        events.reversed().stream()
            .filter(event -> event.cause() == GroupCause.OFFSETS_EXPIRED)
            .filter(event -> step.nowMs() - event.timeMs() < EXPIRY_KEPT_MS)
            .limit(1)
            .toList();
    if (kept.size() < events.size()) {
      step.store(group, GroupHistory.NONE.with(kept));
    }
  }
}
