package io.barnabas.metadata.history;

import io.barnabas.metadata.BalancerChange;
import io.barnabas.metadata.BalancerImage;
import io.barnabas.metadata.BalancerImage.Mark;
import io.barnabas.metadata.Cause;
import io.barnabas.metadata.MetadataRecord;
import io.barnabas.reports.events.EventKind;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Derives the balancer's events from the records of one metadata log entry. Moves yield no events
 * here, because they appear as events of their partitions. For a single use by one thread.
 */
final class BalancerEvents {
  private final long timeMs;
  private final Consumer<ClusterEvent> events;
  private final List<MetadataRecord> entry;
  private final List<Integer> lostVoters;

  BalancerEvents(
      BalancerImage before,
      List<MetadataRecord> entry,
      long timeMs,
      Consumer<ClusterEvent> events) {
    this.entry = entry;
    this.timeMs = timeMs;
    this.events = events;
    lostVoters = new ArrayList<>(before.nodesMarked(Mark.Kind.VOTER_LOST));
  }

  void emitEventsFor(BalancerChange change) {
    switch (change) {
      case BalancerChange.Marked(Mark mark, boolean isSet) -> emitEventsFor(mark, isSet);
      case BalancerChange.Stalled(Optional<Cause> cause) ->
          emit(
              cause.isPresent() ? EventKind.BALANCER_STALLED : EventKind.BALANCER_STALL_ENDED,
              Cause.NO_NODE,
              cause.orElse(Cause.of(Cause.Type.STALL_ENDED)));
      case BalancerChange.Pinned _,
          BalancerChange.Displaced _,
          BalancerChange.VoterSilent _,
          BalancerChange.MoveChanged _ -> {}
    }
  }

  private void emitEventsFor(Mark mark, boolean isSet) {
    int node = mark.node();
    switch (mark.kind()) {
      case PAUSED ->
          emit(
              isSet ? EventKind.BALANCER_PAUSED : EventKind.BALANCER_RESUMED,
              Cause.NO_NODE,
              Cause.of(isSet ? whyPaused() : Cause.Type.BALANCER_RESUMED));
      case MAINTENANCE ->
          emit(
              isSet ? EventKind.MAINTENANCE_BEGAN : EventKind.MAINTENANCE_ENDED,
              node,
              Cause.of(isSet ? Cause.Type.MAINTENANCE : Cause.Type.MAINTENANCE_ENDED, node));
      case VOTER_LOST -> {
        if (isSet) {
          lostVoters.addFirst(node);
        } else {
          emit(EventKind.VOTER_REPLACEMENT_ENDED, node, Cause.of(Cause.Type.VOTER_LOST, node));
        }
      }
      case VOTER_CHOSEN -> {
        if (isSet && !lostVoters.isEmpty()) {
          Cause cause = Cause.of(Cause.Type.VOTER_LOST, lostVoters.getFirst());
          emit(EventKind.VOTER_REPLACEMENT_BEGAN, node, cause);
        }
      }
      case UPGRADED, FILLING, VOTER_DUE, VOTER_INTERIM -> {}
    }
  }

  /**
   * Returns why the balancer was paused: by a cancellation if the same entry also changes moves,
   * and otherwise by a plain pause.
   */
  private Cause.Type whyPaused() {
    return entry.stream()
            .anyMatch(each ->
                each instanceof MetadataRecord.BalancerChanged(BalancerChange.MoveChanged _))
        ? Cause.Type.MOVES_CANCELLED
        : Cause.Type.BALANCER_PAUSED;
  }

  private void emit(EventKind kind, int node, Cause cause) {
    events.accept(new ClusterEvent.OfNode(timeMs, kind, node, cause));
  }
}
