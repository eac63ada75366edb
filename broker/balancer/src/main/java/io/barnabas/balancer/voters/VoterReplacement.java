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
 * Replaces a permanently lost voter with a controller that is not a voter. It removes the old voter
 * first, which costs no fault tolerance and keeps within the limit of voters. Both nodes are marked
 * in the metadata beforehand, so that the next active controller can complete the replacement.
 * {@link VoterSpread} reverses it when the old voter returns. Used only by the balancer's thread.
 */
public final class VoterReplacement {
  private final Clock clock;
  private final VoterChanges changes;
  private final long beganNanos;

  /**
   * The monotonic time at which this controller first found each voter unresponsive, by node ID.
   */
  private final Map<Integer, Long> silentSinceNanos = new HashMap<>();

  public VoterReplacement(Clock clock, VoterChanges changes) {
    this.clock = clock;
    this.changes = changes;
    beganNanos = clock.nanoTime();
  }

  /** Takes the next step in replacing a lost voter, if a step is due. */
  public void check(VotersAndSpares now, BalancerSettings settings) {
    List<Integer> silent =
        now.unresponsiveVoters().stream()
            .filter(id -> !now.isInMaintenance(id) && !now.status().conflicting().contains(id))
            .toList();
    silentSinceNanos.keySet().retainAll(silent);
    silent.forEach(id -> silentSinceNanos.putIfAbsent(id, clock.nanoTime()));
    storeUnresponsiveVoters(now, silent);
    List<Integer> marked = now.image().balancer().nodesMarked(Mark.Kind.VOTER_LOST);
    boolean mayRemove = now.mayChangeVoters(settings);
    if (!marked.isEmpty()) {
      continueReplacement(now, marked.getFirst(), mayRemove && silent.contains(marked.getFirst()));
    } else if (mayRemove) {
      silent.stream()
          .filter(id -> isLost(now, id, settings))
          .findFirst()
          .ifPresent(lost ->
              chooseSpare(now, lost).ifPresent(spare -> beginReplacement(lost, spare.nodeId())));
    }
  }

  /**
   * Stores in the metadata since when each voter has been unresponsive, so that the next active
   * controller continues the count.
   */
  private void storeUnresponsiveVoters(VotersAndSpares now, List<Integer> silent) {
    List<BalancerChange> noted = new ArrayList<>();
    for (int id : silent) {
      MetadataRecord.ControllerImage registered = now.image().controllers().get(id);
      if (registered != null && storedSinceMs(now, id).isEmpty()) {
        Silence silence = new Silence(registered.incarnation(), now.nowMs());
        noted.add(new BalancerChange.VoterSilent(id, Optional.of(silence)));
      }
    }
    // Just after its election, the quorum's leader may count all voters as having responded.
    if (msSince(beganNanos) >= VotersAndSpares.RECENT_MS) {
      now.image().balancer().silentVoters().keySet().stream()
          .filter(id -> !silent.contains(id))
          .forEach(id -> noted.add(new BalancerChange.VoterSilent(id, Optional.empty())));
    }
    boolean _ = changes.storeMarks(noted);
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

  private void beginReplacement(int lost, int chosen) {
    boolean _ =
        changes.storeMarks(
            List.of(
                mark(Mark.Kind.VOTER_LOST, lost, true),
                mark(Mark.Kind.VOTER_CHOSEN, chosen, true)));
  }

  /**
   * Takes the next step of a replacement that has begun: removes the lost voter, adds the spare, or
   * ends it. Until the old voter is removed, the replacement can be called off.
   */
  private void continueReplacement(VotersAndSpares now, int lost, boolean mayRemove) {
    int chosen = now.image().balancer().nodesMarked(Mark.Kind.VOTER_CHOSEN).getFirst();
    Optional<QuorumMember> old = now.voter(lost);
    Optional<QuorumMember> spare = chooseSpare(now, lost);
    if (now.voter(chosen).isPresent() || (old.isPresent() && (!mayRemove || spare.isEmpty()))) {
      endReplacement(lost, chosen, old.isEmpty());
    } else if (old.isPresent()) {
      boolean _ = changes.remove(old.get());
    } else if (spare.isPresent() && spare.get().nodeId() != chosen) {
      boolean _ =
          changes.storeMarks(
              List.of(
                  mark(Mark.Kind.VOTER_CHOSEN, chosen, false),
                  mark(Mark.Kind.VOTER_CHOSEN, spare.get().nodeId(), true)));
    } else if (spare.isPresent()) {
      boolean _ = changes.add(spare.get());
    }
  }

  /**
   * Clears the marks of a voter replacement. If it succeeded, marks the lost voter as due to return
   * and its replacement as interim. A lost interim voter has no place to return to, and a
   * replacement that was itself due to return stays for good.
   */
  private void endReplacement(int lost, int chosen, boolean isReplaced) {
    List<BalancerChange> marks = new ArrayList<>();
    marks.add(mark(Mark.Kind.VOTER_LOST, lost, false));
    marks.add(mark(Mark.Kind.VOTER_CHOSEN, chosen, false));
    if (isReplaced) {
      marks.add(
          changes.markedNodes(Mark.Kind.VOTER_INTERIM).contains(lost)
              ? mark(Mark.Kind.VOTER_INTERIM, lost, false)
              : mark(Mark.Kind.VOTER_DUE, lost, true));
      marks.add(
          changes.markedNodes(Mark.Kind.VOTER_DUE).contains(chosen)
              ? mark(Mark.Kind.VOTER_DUE, chosen, false)
              : mark(Mark.Kind.VOTER_INTERIM, chosen, true));
    }
    boolean _ = changes.storeMarks(marks);
  }

  /**
   * Picks the controller that replaces a lost voter: the one already chosen, or else the best for
   * the spread over racks, or else the one with the lowest ID.
   */
  private Optional<QuorumMember> chooseSpare(VotersAndSpares now, int lost) {
    Comparator<Integer> bestFirst =
        Comparator.comparing(
                (Integer id) -> !now.image().balancer().has(Mark.Kind.VOTER_CHOSEN, id))
            .thenComparingLong(id -> now.maxVotersInOneRack(id, lost))
            .thenComparing(id -> !now.rack(id).equals(now.rack(lost)))
            .thenComparing(id -> !changes.markedNodes(Mark.Kind.VOTER_DUE).contains(id))
            .thenComparingInt(id -> id);
    return now.spares().stream().min(Comparator.comparing(QuorumMember::nodeId, bestFirst));
  }
}
