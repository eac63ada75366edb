package io.barnabas.balancer.voters;

import static io.barnabas.balancer.voters.VoterChanges.mark;

import io.barnabas.balancer.control.BalancerDeadlines;
import io.barnabas.balancer.control.BalancerSettings;
import io.barnabas.metadata.BalancerChange;
import io.barnabas.metadata.BalancerImage.Mark;
import io.barnabas.metadata.BalancerImage.Silence;
import io.barnabas.metadata.MetadataRecord;
import io.barnabas.quorum.QuorumMember;
import io.barnabas.world.Clock;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * Gives the vote of a voter that is lost for good to a controller that has none. It removes the old
 * voter first, which costs no tolerance and keeps within the limit of voters. Both nodes are marked
 * in the metadata before, so that a successor ends what was begun. {@link VoterSpread} gives the
 * vote back. For the balancer's thread.
 */
public final class VoterReplacement {
  private final Clock clock;
  private final VoterChanges changes;
  private final long beganNanos;

  /** Since when this controller has seen each voter silent, by a clock that does not jump. */
  private final Map<Integer, Long> silentSinceNanos = new HashMap<>();

  public VoterReplacement(Clock clock, VoterChanges changes) {
    this.clock = clock;
    this.changes = changes;
    beganNanos = clock.nanoTime();
  }

  /** Takes the next step, if one is due. */
  public void check(VotersAndSpares now, BalancerSettings settings) {
    List<Integer> silent =
        now.silent().stream()
            .filter(id -> !now.isInMaintenance(id) && !now.status().conflicting().contains(id))
            .toList();
    silentSinceNanos.keySet().retainAll(silent);
    silent.forEach(id -> silentSinceNanos.putIfAbsent(id, clock.nanoTime()));
    noteSilences(now, silent);
    List<Integer> marked = now.image().balancer().marked(Mark.Kind.VOTER_LOST);
    boolean mayRemove = now.mayChange(settings);
    if (!marked.isEmpty()) {
      goOn(now, marked.getFirst(), mayRemove && silent.contains(marked.getFirst()));
    } else if (mayRemove) {
      silent.stream()
          .filter(id -> isLost(now, id, settings))
          .findFirst()
          .ifPresent(lost -> spare(now, lost).ifPresent(spare -> begin(lost, spare.nodeId())));
    }
  }

  /** Stores since when voters are silent, so that a successor goes on counting. */
  private void noteSilences(VotersAndSpares now, List<Integer> silent) {
    List<BalancerChange> noted = new ArrayList<>();
    for (int id : silent) {
      MetadataRecord.ControllerImage registered = now.image().controllers().get(id);
      if (registered != null && storedSinceMs(now, id).isEmpty()) {
        Silence silence = new Silence(registered.incarnation(), now.nowMs());
        noted.add(new BalancerChange.VoterSilent(id, Optional.of(silence)));
      }
    }
    // A new leader of the quorum may take its election for a response of all.
    if (msSince(beganNanos) >= VotersAndSpares.RECENT_MS) {
      now.image().balancer().silentVoters().keySet().stream()
          .filter(id -> !silent.contains(id))
          .forEach(id -> noted.add(new BalancerChange.VoterSilent(id, Optional.empty())));
    }
    boolean _ = changes.note(noted);
  }

  private static Optional<Long> storedSinceMs(VotersAndSpares now, int voter) {
    MetadataRecord.ControllerImage registered = now.image().controllers().get(voter);
    return Optional.ofNullable(now.image().balancer().silentVoters().get(voter))
        .filter(it -> registered != null && it.incarnation().equals(registered.incarnation()))
        .map(Silence::sinceMs);
  }

  private boolean isLost(VotersAndSpares now, int voter, BalancerSettings settings) {
    long watchedMs = now.nowMs() - msSince(silentSinceNanos.getOrDefault(voter, clock.nanoTime()));
    long awayMs = storedSinceMs(now, voter).orElse(watchedMs);
    return now.nowMs() >= BalancerDeadlines.lostAtMs(settings, awayMs, watchedMs, false);
  }

  private long msSince(long nanos) {
    return TimeUnit.NANOSECONDS.toMillis(clock.nanoTime() - nanos);
  }

  private void begin(int lost, int chosen) {
    boolean _ =
        changes.note(
            List.of(
                mark(Mark.Kind.VOTER_LOST, lost, true),
                mark(Mark.Kind.VOTER_CHOSEN, chosen, true)));
  }

  /** Until the old voter is removed, the replacement can be called off. */
  private void goOn(VotersAndSpares now, int lost, boolean mayRemove) {
    int chosen = now.image().balancer().marked(Mark.Kind.VOTER_CHOSEN).getFirst();
    Optional<QuorumMember> old = now.voter(lost);
    Optional<QuorumMember> spare = spare(now, lost);
    if (now.voter(chosen).isPresent() || (old.isPresent() && (!mayRemove || spare.isEmpty()))) {
      end(lost, chosen, old.isEmpty());
    } else if (old.isPresent()) {
      boolean _ = changes.remove(old.get());
    } else if (spare.isPresent() && spare.get().nodeId() != chosen) {
      boolean _ =
          changes.note(
              List.of(
                  mark(Mark.Kind.VOTER_CHOSEN, chosen, false),
                  mark(Mark.Kind.VOTER_CHOSEN, spare.get().nodeId(), true)));
    } else if (spare.isPresent()) {
      boolean _ = changes.add(spare.get());
    }
  }

  /**
   * An interim voter that is lost has no place to return to, and one that was due keeps its own.
   */
  private void end(int lost, int chosen, boolean isReplaced) {
    List<BalancerChange> marks = new ArrayList<>();
    marks.add(mark(Mark.Kind.VOTER_LOST, lost, false));
    marks.add(mark(Mark.Kind.VOTER_CHOSEN, chosen, false));
    if (isReplaced) {
      marks.add(
          changes.marked(Mark.Kind.VOTER_INTERIM).contains(lost)
              ? mark(Mark.Kind.VOTER_INTERIM, lost, false)
              : mark(Mark.Kind.VOTER_DUE, lost, true));
      marks.add(
          changes.marked(Mark.Kind.VOTER_DUE).contains(chosen)
              ? mark(Mark.Kind.VOTER_DUE, chosen, false)
              : mark(Mark.Kind.VOTER_INTERIM, chosen, true));
    }
    boolean _ = changes.note(marks);
  }

  /** The chosen one, or else the best for the racks, or else the lowest id. */
  private Optional<QuorumMember> spare(VotersAndSpares now, int lost) {
    Comparator<Integer> bestFirst =
        Comparator.comparing(
                (Integer id) -> !now.image().balancer().has(Mark.Kind.VOTER_CHOSEN, id))
            .thenComparingLong(id -> now.mostInOneRack(id, lost))
            .thenComparing(id -> !now.rack(id).equals(now.rack(lost)))
            .thenComparing(id -> !changes.marked(Mark.Kind.VOTER_DUE).contains(id))
            .thenComparingInt(id -> id);
    return now.spares().stream().min(Comparator.comparing(QuorumMember::nodeId, bestFirst));
  }
}
