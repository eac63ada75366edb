package io.barnabas.balancer.report;

import io.barnabas.balancer.control.AbsenceTracker;
import io.barnabas.balancer.control.BalancerDeadlines;
import io.barnabas.balancer.control.BalancerSettings;
import io.barnabas.balancer.control.PlanSelector;
import io.barnabas.balancer.control.PlanningConditions;
import io.barnabas.balancer.moves.HoldReasons;
import io.barnabas.balancer.plan.BalancePlan.Goal;
import io.barnabas.balancer.plan.BalancePlan.Status;
import io.barnabas.balancer.plan.BrokerLoads;
import io.barnabas.metadata.BalancerImage.Mark;
import io.barnabas.metadata.Cause;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.MetadataRecord.BrokerImage;
import io.barnabas.reports.balancer.BalancerReport.Reason;
import io.barnabas.reports.balancer.BalancerReport.Wait;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;

/**
 * Predicts what the balancer will do and when, without side effects. It uses the same {@link
 * PlanSelector} and {@link BalancerDeadlines} as the balancer, but assumes that all disks have
 * space.
 */
record MoveForecast(BalancerDeadlines deadlines, long nowMs) {
  private static final String RACKS = "spread replicas over racks";

  /**
   * Returns the time at which the balancer will begin to replace an absent broker's replicas, or
   * empty if it will not.
   */
  OptionalLong replaceAtMs(int broker) {
    ClusterImage image = deadlines.image();
    boolean heals =
        isOn()
            && !image.balancer().has(Mark.Kind.MAINTENANCE, broker)
            && (AbsenceTracker.isBeingReplaced(image, broker)
                || (HoldReasons.of(image).isEmpty()
                    && selector(Set.of(broker)).wouldMove(Goal.REPLACE)));
    return heals
        ? OptionalLong.of(plusCheckInterval(deadlines.lostAtMs(broker)))
        : OptionalLong.empty();
  }

  /**
   * Returns the work that the balancer is postponing and the reason, unless a pause or a stall
   * already explains it.
   */
  Optional<Wait> postponedWork() {
    ClusterImage image = deadlines.image();
    if (!isOn() || image.balancer().isPaused()) {
      return Optional.empty();
    }
    PlanSelector now = selector(Set.of());
    Optional<Cause> hold = now.conditions().hold();
    if (hold.isPresent()) {
      return hold.filter(_ -> now.conditions().awaited().isPresent())
          .filter(_ -> !image.balancer().stall().equals(hold))
          .map(it ->
              new Wait(
                  "replace the replicas of absent brokers",
                  ReportedState.reason(it),
                  OptionalLong.empty()));
    }
    return now.conditions().awaited().isPresent()
        ? Optional.empty()
        : waitForSettling(now).or(() -> waitForRacks(now));
  }

  private Optional<Wait> waitForSettling(PlanSelector now) {
    OptionalLong stillAtMs = deadlines.settledAtMs();
    if (stillAtMs.isEmpty()) {
      return describePendingWork(now)
          .map(it ->
              waitWithoutDeadline(
                  it, "OPERATOR_REASSIGNS", "an operator's reassignment is running"));
    }
    Reason reason =
        new Reason(
            "SETTLING",
            OptionalInt.empty(),
            "the cluster has changed too recently (balancer.settle.ms)");
    return stillAtMs.getAsLong() <= nowMs
        ? Optional.empty()
        : describePendingWork(now)
            .map(it ->
                new Wait(it, reason, OptionalLong.of(plusCheckInterval(stillAtMs.getAsLong()))));
  }

  private Optional<String> describePendingWork(PlanSelector now) {
    List<String> work = new ArrayList<>();
    if (now.hasPartitionsAwayFromPins() && now.wouldMove(Goal.PINS)) {
      work.add("take healed partitions back to their pins");
    }
    if (rackCount() > 1 && now.wouldMove(Goal.RACKS)) {
      work.add(RACKS);
    }
    List<Integer> added = now.brokersWithStatus(Status.NEW);
    if (!added.isEmpty() && (now.wouldMove(Goal.FILL) || now.wouldMove(Goal.LEADERS))) {
      work.add(added.size() == 1 ? "fill broker " + added.getFirst() : "fill the new brokers");
    }
    return Optional.of(String.join(", and to ", work)).filter(_ -> !work.isEmpty());
  }

  private Optional<Wait> waitForRacks(PlanSelector now) {
    if (rackCount() < 2) {
      return Optional.empty();
    }
    OptionalInt without =
        deadlines.image().brokers().values().stream()
            .filter(broker -> broker.rack().isEmpty())
            .mapToInt(BrokerImage::id)
            .min();
    if (without.isPresent()) {
      String text = "broker %s has no broker.rack".formatted(without.getAsInt());
      return Optional.of(
          new Wait(RACKS, new Reason("RACK_MISSING", without, text), OptionalLong.empty()));
    }
    return now.forecast(Goal.RACKS)
        .filter(plan -> !plan.unplaced().isEmpty())
        .findFirst()
        .map(_ ->
            waitWithoutDeadline(
                RACKS,
                "RACK_TOO_SMALL",
                "a rack has too few brokers for a replica of each partition"));
  }

  private static Wait waitWithoutDeadline(String work, String cause, String text) {
    return new Wait(work, new Reason(cause, OptionalInt.empty(), text), OptionalLong.empty());
  }

  /** Returns the number of distinct racks of the brokers, counting "no rack" as one. */
  private long rackCount() {
    return deadlines.image().brokers().values().stream().map(BrokerImage::rack).distinct().count();
  }

  private boolean isOn() {
    return deadlines.settings().mode() == BalancerSettings.Mode.ON;
  }

  /**
   * Returns the latest time at which the balancer notices a deadline, which is one check interval
   * after it.
   */
  private long plusCheckInterval(long dueMs) {
    return dueMs + deadlines.settings().checkIntervalMs();
  }

  private PlanSelector selector(Set<Integer> lost) {
    ClusterImage image = deadlines.image();
    Set<Integer> all = image.brokers().keySet();
    PlanningConditions conditions =
        PlanningConditions.of(image, deadlines.settings(), lost, Set.of(), all, all, true);
    return new PlanSelector(image, conditions, new BrokerLoads(Map.of()), _ -> 0, false);
  }
}
