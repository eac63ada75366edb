package io.barnabas.balancer;

import io.barnabas.metadata.Cause;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.ManagedMove;
import io.barnabas.metadata.balance.BrokerLoads;
import io.barnabas.metadata.moves.AdvanceMoves;
import io.barnabas.metadata.moves.QueuePlan;
import io.barnabas.world.Signal;
import java.util.Collection;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/**
 * The balancer during one term of the active controller. At intervals it checks the brokers, and
 * plans if they have changed. After each change of the metadata it advances the moves. Plans are
 * queued in the metadata, so its successor needs nothing from it. For the balancer's thread.
 */
final class Balancer implements AutoCloseable {
  /** Without a change of the brokers, only a new topic can need a plan, and that is not urgent. */
  private static final int CHECKS_PER_PLAN = 20;

  /** After a drain, so many checks pass before the disks count again. */
  private static final int CHECKS_AFTER_DRAIN = 8;

  private final BalancerFeature node;
  private final Decisions decisions;
  private final LoadReports reports;
  private final VoterReplacement voters;
  private final Absences absences = new Absences();

  private long lastCheckNanos;
  private Set<Integer> responding = Set.of();
  private Set<Integer> overfull = Set.of();
  private Optional<Situation> planned = Optional.empty();
  private Optional<Cause> obstacle;
  private int checksSincePlan;
  private int checksSinceDrain = CHECKS_AFTER_DRAIN;
  private boolean hasMovedSincePlan;

  Balancer(BalancerFeature node, Signal signal) {
    this.node = node;
    decisions = new Decisions(node.world().clock(), node.controller(), signal);
    reports = new LoadReports(node.client(), signal);
    voters = new VoterReplacement(node.world().clock(), node.controller(), decisions);
    lastCheckNanos = now();
    obstacle = node.controller().image().balancer().stall();
  }

  /**
   * Does what is due.
   *
   * @return the time until the next check, in nanoseconds
   */
  long step() {
    ClusterImage image = node.controller().image();
    BalancerSettings settings = BalancerSettings.of(node.live().asOf(image), image);
    long intervalNanos = TimeUnit.MILLISECONDS.toNanos(settings.checkIntervalMs());
    absences.noteReturns(image);
    noteMoves(image);
    boolean plans =
        settings.mode() != BalancerSettings.Mode.OFF && node.live().atStart().cluster().hasQuorum();
    if (settings.mode() != BalancerSettings.Mode.ON) {
      boolean _ = decisions.make("drop its own moves", QueuePlan.NOTHING);
    }
    if (!plans) {
      obstacle = Optional.empty();
      planned = Optional.empty();
    }
    if (now() - lastCheckNanos >= intervalNanos) {
      absences.update(image, now());
      if (plans) {
        check(settings);
      }
      lastCheckNanos = now();
    }
    Set<Integer> lost = absences.lostBrokers(now(), settings.healAfterMs());
    boolean _ =
        decisions.make(
            "advance its moves", new AdvanceMoves(lost, settings.movesPerBroker(), obstacle));
    return Math.max(0, lastCheckNanos + intervalNanos - now());
  }

  private void noteMoves(ClusterImage image) {
    hasMovedSincePlan |= image.balancer().hasMoves();
    if (has(image.balancer().running().values(), Balancer::isDraining)) {
      checksSinceDrain = 0;
    }
  }

  private static boolean isDraining(ManagedMove move) {
    return move.cause().type() == Cause.Type.DISK_USAGE;
  }

  private static boolean has(Collection<ManagedMove> moves, Predicate<ManagedMove> condition) {
    return moves.stream().anyMatch(condition);
  }

  private void check(BalancerSettings settings) {
    voters.check(settings);
    BrokerLoads disks = reports.ask(node.controller().image(), false);
    Set<Integer> settled = responding;
    responding = disks.byBroker().keySet();
    boolean hasNewOverfull = !overfull.containsAll(disks.overfull());
    boolean hasRelief = disks.overfull().isEmpty() && !overfull.isEmpty() && obstacle.isPresent();
    overfull = disks.overfull();
    ClusterImage image = node.controller().image();
    checksSincePlan++;
    checksSinceDrain = Math.min(checksSinceDrain + 1, CHECKS_AFTER_DRAIN + 1);
    boolean isDue =
        checksSincePlan >= CHECKS_PER_PLAN
            || hasRelief
            || checksSinceDrain == CHECKS_AFTER_DRAIN
            || (hasMovedSincePlan && !image.balancer().hasMoves());
    if (hasNewOverfull
        || !planned.equals(Optional.of(situation(image, settings, settled)))
        || (isDue && !has(image.balancer().queued().values(), move -> !move.isRequested()))) {
      plan(settings, settled);
    }
  }

  private void plan(BalancerSettings settings, Set<Integer> settled) {
    BrokerLoads loads = reports.ask(node.controller().image(), true);
    responding = loads.byBroker().keySet();
    ClusterImage image = node.controller().image();
    absences.noteReturns(image);
    Situation situation = situation(image, settings, settled);
    boolean mayDrain = checksSinceDrain >= CHECKS_AFTER_DRAIN;
    Assessment.Verdict verdict =
        new Assessment(image, situation, loads, node.internalTopics(), mayDrain).verdict();
    boolean isQueued = decisions.make("queue its plan", verdict.plan());
    planned = Optional.of(situation).filter(_ -> isQueued);
    obstacle = verdict.obstacle();
    checksSincePlan = 0;
    hasMovedSincePlan = !verdict.plan().moves().isEmpty();
  }

  private Situation situation(ClusterImage image, BalancerSettings settings, Set<Integer> settled) {
    return Situation.of(
        image,
        settings,
        absences.lostBrokers(now(), settings.healAfterMs()),
        absences.lostDirectories(now(), settings.healAfterMs()),
        responding,
        settled);
  }

  private long now() {
    return node.world().clock().nanoTime();
  }

  @Override
  public void close() {
    reports.close();
  }
}
