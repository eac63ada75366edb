package io.barnabas.balancer.voters;

import static io.barnabas.balancer.voters.VoterChanges.mark;

import io.barnabas.balancer.control.BalancerSettings;
import io.barnabas.metadata.BalancerChange;
import io.barnabas.metadata.BalancerImage.Mark;
import io.barnabas.metadata.ReleaseLevels;
import io.barnabas.quorum.Quorum;
import io.barnabas.quorum.QuorumMember;
import io.barnabas.world.Clock;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Exchanges a working voter for a spare controller, to give a replaced voter its place back or so
 * that the quorum survives the loss of a rack. It adds before it removes, so that the quorum never
 * shrinks, unless the quorum already has the maximum number of voters. Used only by the balancer's
 * thread.
 */
public final class VoterSpread {
  private static final int FEWEST_TO_SPREAD = 3;

  /** The only number of voters that can lose one, and still tolerate a failure as before. */
  private static final int ONE_TOO_MANY = 4;

  private record Exchange(QuorumMember joining, QuorumMember leaving) {
    long mostInOneRack(VotersAndSpares now) {
      return now.maxVotersInOneRack(joining.nodeId(), leaving.nodeId());
    }

    List<BalancerChange> marks(boolean isSet) {
      return List.of(
          mark(Mark.Kind.VOTER_DUE, joining.nodeId(), isSet),
          mark(Mark.Kind.VOTER_INTERIM, leaving.nodeId(), isSet));
    }
  }

  /**
   * A snapshot of the quorum's members. Any change restarts the waiting period, because an operator
   * may be half-way through a change of the voters.
   */
  private record Members(
      Set<QuorumMember> voters, List<Integer> silent, List<QuorumMember> spares) {}

  private final Clock clock;
  private final VoterChanges changes;
  private Members members = new Members(Set.of(), List.of(), List.of());
  private long changedNanos;

  public VoterSpread(Clock clock, VoterChanges changes) {
    this.clock = clock;
    this.changes = changes;
  }

  /**
   * Exchanges a voter for a spare controller, if an exchange is due.
   *
   * @param isStill whether the brokers have been unchanged for balancer.settle.ms
   */
  public void check(VotersAndSpares now, BalancerSettings settings, boolean isStill) {
    Members seen = new Members(Set.copyOf(now.voters()), now.unresponsiveVoters(), now.spares());
    if (!seen.equals(members)) {
      if (!unmarkRemovedVoters(now)) {
        return;
      }
      members = seen;
      changedNanos = clock.nanoTime();
    }
    if (!changes.markedNodes(Mark.Kind.VOTER_LOST).isEmpty() || endUnfinishedExchange(now)) {
      return;
    }
    if (isStill
        && clock.nanoTime() - changedNanos >= TimeUnit.MILLISECONDS.toNanos(settings.settleMs())
        && seen.silent().isEmpty()
        && now.mayChangeVoters(settings)) {
      exchangeForReturnedVoter(now)
          .or(() -> exchangeForRackSpread(now))
          .ifPresent(exchange -> performExchange(now, exchange));
    }
  }

  /**
   * Clears the due-to-return mark of each controller that had rejoined the voters and that an
   * operator has since removed, so that it stays out. Returns false if that may not have been
   * stored.
   */
  private boolean unmarkRemovedVoters(VotersAndSpares now) {
    return changes.storeMarks(
        changes.markedNodes(Mark.Kind.VOTER_DUE).stream()
            .filter(id -> members.voters().stream().anyMatch(voter -> voter.nodeId() == id))
            .filter(id -> now.voter(id).isEmpty())
            .filter(id -> !now.image().balancer().has(Mark.Kind.VOTER_LOST, id))
            .map(id -> mark(Mark.Kind.VOTER_DUE, id, false))
            .toList());
  }

  /**
   * Completes or clears an exchange of voters that an earlier controller or an operator has left
   * unfinished. Returns false if there is none.
   */
  private boolean endUnfinishedExchange(VotersAndSpares now) {
    List<Integer> due = changes.markedNodes(Mark.Kind.VOTER_DUE);
    List<Integer> interim = changes.markedNodes(Mark.Kind.VOTER_INTERIM);
    List<BalancerChange> ended = new ArrayList<>();
    due.stream()
        .filter(id -> interim.isEmpty() || !now.image().controllers().containsKey(id))
        .forEach(id -> ended.add(mark(Mark.Kind.VOTER_DUE, id, false)));
    for (int id : interim) {
      if (due.isEmpty() || now.voter(id).isEmpty()) {
        ended.add(mark(Mark.Kind.VOTER_INTERIM, id, false));
      }
    }
    if (interim.stream().anyMatch(id -> now.voter(id).isEmpty())) {
      Optional<QuorumMember> joining = returnedControllers(now).findFirst();
      boolean isHalfMade =
          joining.filter(now.voters()::contains).isEmpty()
              && due.stream().anyMatch(now.image().controllers()::containsKey)
              && now.voters().size() == Quorum.MAX_VOTERS - 1;
      // Wait for an unresponsive spare, which may not have contacted the quorum's new leader yet.
      if (isHalfMade && !joining.map(changes::add).orElse(false)) {
        return true;
      }
      joining.ifPresent(it -> ended.add(mark(Mark.Kind.VOTER_DUE, it.nodeId(), false)));
    }
    boolean _ = changes.storeMarks(ended);
    return !ended.isEmpty();
  }

  /**
   * Returns the controllers that were replaced as voters and are due to get their place back: first
   * those that are voters again, then the running spares.
   */
  private Stream<QuorumMember> returnedControllers(VotersAndSpares now) {
    List<Integer> due = changes.markedNodes(Mark.Kind.VOTER_DUE);
    return Stream.concat(now.voters().stream(), now.spares().stream())
        .filter(member -> due.contains(member.nodeId()));
  }

  private Optional<Exchange> exchangeForReturnedVoter(VotersAndSpares now) {
    List<Integer> interim = changes.markedNodes(Mark.Kind.VOTER_INTERIM);
    return returnedControllers(now)
        .flatMap(joining -> bestExchange(now, Stream.of(joining), interim::contains).stream())
        .filter(exchange -> exchange.mostInOneRack(now) <= now.maxVotersInOneRack())
        .findFirst();
  }

  private Optional<Exchange> exchangeForRackSpread(VotersAndSpares now) {
    List<QuorumMember> voters = now.voters();
    if (voters.size() < FEWEST_TO_SPREAD
        || 2 * now.maxVotersInOneRack() < voters.size()
        || voters.stream().anyMatch(voter -> now.rack(voter.nodeId()).isEmpty())) {
      return Optional.empty();
    }
    return bestExchange(
            now, now.spares().stream().filter(it -> now.rack(it.nodeId()).isPresent()), _ -> true)
        .filter(exchange -> exchange.mostInOneRack(now) < now.maxVotersInOneRack());
  }

  /**
   * Returns the exchange that spreads the voters best over the racks. In a tie it keeps the active
   * controller, which avoids an election.
   */
  private static Optional<Exchange> bestExchange(
      VotersAndSpares now, Stream<QuorumMember> joining, Predicate<Integer> mayLeave) {
    List<QuorumMember> leaving =
        now.voters().stream()
            .filter(it -> mayLeave.test(it.nodeId()) && !now.isInMaintenance(it.nodeId()))
            .toList();
    return joining
        .flatMap(one -> leaving.stream().map(other -> new Exchange(one, other)))
        .min(
            Comparator.comparingLong((Exchange each) -> each.mostInOneRack(now))
                .thenComparing(
                    each -> each.leaving().nodeId() == now.image().activeController().id())
                .thenComparingInt(each -> -each.leaving().nodeId()));
  }

  private void performExchange(VotersAndSpares now, Exchange exchange) {
    boolean hasJoined = now.voters().contains(exchange.joining());
    if (hasJoined && now.voters().size() != ONE_TOO_MANY) {
      // An operator has chosen these voters, and fewer would tolerate less.
      boolean _ = changes.storeMarks(exchange.marks(false));
      return;
    }
    boolean removesFirst = !hasJoined && now.voters().size() == Quorum.MAX_VOTERS;
    if (removesFirst && !ReleaseLevels.hasBalancerMemory(now.image())) {
      // At this level the next active controller would not know that a voter is yet to be added.
      return;
    }
    boolean _ =
        changes.storeMarks(exchange.marks(true))
            && (removesFirst
                ? changes.remove(exchange.leaving()) && changes.add(exchange.joining())
                : (hasJoined || changes.add(exchange.joining()))
                    && changes.remove(exchange.leaving()))
            && changes.storeMarks(exchange.marks(false));
  }
}
