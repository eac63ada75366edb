package io.barnabas.balancer.control;

import io.barnabas.balancer.moves.AdvanceMoves;
import io.barnabas.balancer.moves.QueuePlan;
import io.barnabas.balancer.plan.BrokerLoads;
import io.barnabas.metadata.Cause;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.ManagedMove;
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
public final class Balancer {
  /**
   * The number of checks after which the balancer plans even if no broker has changed. Only a new
   * topic can then need a plan, which is not urgent.
   */
  private static final int CHECKS_PER_PLAN = 20;

  /**
   * The number of checks to wait after draining a disk before its usage is trusted again, since
   * files are deleted with a delay.
   */
  private static final int CHECKS_AFTER_DRAIN = 8;

  private final ManagedCluster cluster;
  private final AbsenceTracker absences;

  private long lastCheckNanos;
  private Set<Integer> responding;
  private Set<Integer> overfull = Set.of();
  private Optional<PlanningConditions> planned = Optional.empty();
  private Optional<Cause> obstacle;
  private int checksSincePlan;
  private int checksSinceDrain = CHECKS_AFTER_DRAIN;
  private boolean hasMovedSincePlan;

  public Balancer(ManagedCluster cluster) {
    this.cluster = cluster;
    lastCheckNanos = now();
    ClusterImage image = cluster.image();
    obstacle = image.balancer().stall();
    absences = new AbsenceTracker(cluster);
    absences.update(deadlines(image, cluster.settings(image)));
    // Lets the first plan continue a fill that the previous active controller has begun.
    responding = image.balancer().hasMoves() ? image.brokers().keySet() : Set.of();
  }

  /**
   * Runs one iteration of the balancer: checks the brokers and plans if that is due, and advances
   * the moves.
   *
   * @return the time until the next check, in nanoseconds
   */
  public long step() {
    ClusterImage image = cluster.image();
    BalancerSettings settings = cluster.settings(image);
    long intervalNanos = TimeUnit.MILLISECONDS.toNanos(settings.checkIntervalMs());
    absences.forgetReturnedBrokers(image);
    noteMoves(image);
    boolean plans = settings.mode() != BalancerSettings.Mode.OFF;
    if (settings.mode() != BalancerSettings.Mode.ON) {
      boolean _ = cluster.submitAndWait("drop its own moves", QueuePlan.NOTHING);
    }
    if (!plans) {
      obstacle = Optional.empty();
      planned = Optional.empty();
    }
    if (now() - lastCheckNanos >= intervalNanos) {
      absences.update(deadlines(image, settings));
      if (plans) {
        checkBrokersAndPlan(settings);
      }
      lastCheckNanos = now();
    }
    Set<Integer> lost = absences.lostBrokers(settings);
    boolean _ =
        cluster.submitAndWait(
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

  private void checkBrokersAndPlan(BalancerSettings settings) {
    BrokerLoads disks = cluster.loads(false);
    Set<Integer> settled = responding;
    responding = disks.byBroker().keySet();
    boolean hasNewOverfull = !overfull.containsAll(disks.overfullBrokers());
    boolean hasRelief =
        disks.overfullBrokers().isEmpty() && !overfull.isEmpty() && obstacle.isPresent();
    overfull = disks.overfullBrokers();
    ClusterImage image = cluster.image();
    checksSincePlan++;
    checksSinceDrain = Math.min(checksSinceDrain + 1, CHECKS_AFTER_DRAIN + 1);
    boolean isDue =
        checksSincePlan >= CHECKS_PER_PLAN
            || hasRelief
            || checksSinceDrain == CHECKS_AFTER_DRAIN
            || (hasMovedSincePlan && !image.balancer().hasMoves());
    // A stalled queue may wait forever, so it must not prevent planning.
    boolean isBusy =
        image.balancer().stall().isEmpty()
            && has(image.balancer().queued().values(), move -> !move.isRequested());
    PlanningConditions conditions = conditions(image, settings, settled);
    cluster.checkVoters(settings, conditions.isStill());
    if (hasNewOverfull || !planned.equals(Optional.of(conditions)) || (isDue && !isBusy)) {
      plan(settings, settled);
    }
  }

  private void plan(BalancerSettings settings, Set<Integer> settled) {
    BrokerLoads loads = cluster.loads(true);
    responding = loads.byBroker().keySet();
    ClusterImage image = cluster.image();
    absences.forgetReturnedBrokers(image);
    PlanningConditions conditions = conditions(image, settings, settled);
    boolean mayDrain =
        checksSinceDrain >= CHECKS_AFTER_DRAIN
            || has(image.balancer().queued().values(), Balancer::isDraining);
    PlanSelector selector =
        new PlanSelector(
            image, conditions, loads, topic -> cluster.minReplicas(topic, image), mayDrain);
    PlanSelector.Verdict verdict = selector.verdict();
    boolean isQueued = cluster.submitAndWait("queue its plan", verdict.plan());
    if (isQueued && !verdict.plan().filled().isEmpty()) {
      selector.lackingSpaceForFill().forEach(this::warnOfShortFill);
    }
    planned = Optional.of(conditions).filter(_ -> isQueued);
    obstacle = verdict.obstacle();
    checksSincePlan = 0;
    hasMovedSincePlan = !verdict.plan().moves().isEmpty();
  }

  private void warnOfShortFill(int broker) {
    cluster.warn(
        ("The fill of broker %s has ended short of its share of replicas, because more would fill"
             + " its disk beyond 70 %%. To give it more, add disk space and run 'barnabas cluster"
             + " balance --execute'.")
            .formatted(broker));
  }

  private PlanningConditions conditions(
      ClusterImage image, BalancerSettings settings, Set<Integer> settled) {
    return PlanningConditions.of(
        image,
        settings,
        absences.lostBrokers(settings),
        absences.lostDirectories(settings),
        responding,
        settled,
        deadlines(image, settings).isSettled(cluster.nowMs()));
  }

  private BalancerDeadlines deadlines(ClusterImage image, BalancerSettings settings) {
    return new BalancerDeadlines(image, cluster.history(), settings);
  }

  private long now() {
    return cluster.nowNanos();
  }
}
