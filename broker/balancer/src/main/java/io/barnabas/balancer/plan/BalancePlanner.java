package io.barnabas.balancer.plan;

import io.barnabas.balancer.plan.BalancePlan.Disk;
import io.barnabas.balancer.plan.BalancePlan.Goal;
import io.barnabas.balancer.plan.BalancePlan.Load;
import io.barnabas.balancer.plan.BalancePlan.Status;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.ToIntFunction;
import org.apache.kafka.common.TopicPartition;

/**
 * Makes one {@link BalancePlan}, goal by goal. Each step serves its goal and harms no earlier one,
 * so the planning ends. For one use.
 */
final class BalancePlanner {
  /**
   * The used fraction up to which a disk gets replicas. It is well below the threshold for
   * draining, so that a disk is not drained of what it has just been given.
   */
  private static final double FILLED_UP_TO = 0.7;

  /**
   * The used fraction from which a disk is drained even though other files keep it above the target
   * of a drain, so that it can still be written to.
   */
  private static final double NEARLY_FULL = 0.9;

  /**
   * If all disks are above the usual fill limit, an operator's plan and empty replicas may fill a
   * disk to this fraction beyond the emptiest one.
   */
  private static final double TOLERANCE = 0.05;

  private static final double NEVER_FILLED_ABOVE = 0.95;

  /** The used fraction beyond which no disk is filled, even with a replica that must be placed. */
  private static final double FULL = 0.99;

  private final PlannedCluster placement;
  private final List<TopicPartition> unplaced = new ArrayList<>();
  private final Set<Goal> goals;
  private final double fillLimit;

  /** Whether an operator has asked to balance the cluster, and sees the plan first. */
  private final boolean isAsked;

  /**
   * The active brokers whose fullest disk was above the drain threshold before any planned move.
   */
  private final List<PlannedBroker> overfull;

  BalancePlanner(PlannedCluster placement, Set<Goal> goals) {
    this.placement = placement;
    this.goals = goals;
    isAsked = goals.contains(Goal.REPLICAS);
    overfull =
        placement.activeBrokers().stream()
            .filter(each -> Disk.isOverfull(each.fullnessWith(0)))
            .toList();
    double emptiest =
        placement.activeBrokers().stream()
            .mapToDouble(each -> each.fullnessWith(0))
            .min()
            .orElse(0);
    fillLimit =
        emptiest < FILLED_UP_TO ? FILLED_UP_TO : Math.min(emptiest + TOLERANCE, NEVER_FILLED_ABOVE);
  }

  BalancePlan plan(Map<TopicPartition, List<Integer>> pins) {
    List<Load> before = placement.loads();
    for (Goal goal : goals.stream().sorted().toList()) {
      switch (goal) {
        case REPLACE -> mostEndangeredFirst().forEach(this::replaceLeaving);
        case REPLICATION_FACTOR -> placement.movablePartitions().forEach(this::adjustReplicaCount);
        case PINS ->
            placement
                .movablePartitions()
                .forEach(
                    each -> returnToPin(each, pins.getOrDefault(each.given().id(), List.of())));
        case RACKS ->
            placement.movablePartitions().stream()
                .filter(_ -> placement.knowsRacks())
                .forEach(this::spreadOverRacks);
        case DISKS -> placement.activeBrokers().forEach(this::drain);
        case FILL, REPLICAS ->
            new ReplicaSpread(placement, goal, this::hasSpace, brokersToDrain()).run();
        case LEADERS -> new LeaderSpread(placement).run();
        case TRAFFIC -> new TrafficSpread(placement).run();
      }
    }
    return new BalancePlan(
        placement.moves(),
        before,
        placement.loads(),
        unplaced.stream().distinct().toList(),
        placement.isWhole());
  }

  private List<PlannedPartition> mostEndangeredFirst() {
    return placement.movablePartitions().stream()
        .filter(each -> each.replicas().stream().anyMatch(on -> on.hasLost(each.given().id())))
        .sorted(
            Comparator.comparingLong(
                each -> each.replicas().stream().filter(PlannedBroker::isActive).count()))
        .toList();
  }

  private void replaceLeaving(PlannedPartition partition) {
    for (PlannedBroker from : partition.replicas()) {
      if (from.hasLost(partition.given().id())) {
        Optional<PlannedBroker> to =
            bestTargetBroker(
                partition, partition.replicas(), on -> partition.countReplicasInRackOf(on, from));
        if (to.isEmpty()) {
          unplaced.add(partition.given().id());
        } else if (placement.mayChange(List.of(partition))) {
          placement.change(
              partition,
              partition.replicasAfterReplacing(from, to.get()),
              Goal.REPLACE,
              from.id(),
              whyLost(from));
        }
      }
    }
  }

  private String whyLost(PlannedBroker broker) {
    if (!placement.isMember(broker)) {
      return "broker %s is not a member of the cluster".formatted(broker.id());
    }
    return broker.status() == Status.LEAVING
        ? "broker %s is lost or being removed".formatted(broker.id())
        : "broker %s has lost a disk".formatted(broker.id());
  }

  /**
   * Adds or removes replicas until a partition has its replication factor. Replicas on absent
   * brokers are removed first, because the move would wait for them.
   */
  private void adjustReplicaCount(PlannedPartition partition) {
    int wanted = partition.given().replicationFactor();
    if (partition.replicas().size() == wanted) {
      return;
    }
    List<PlannedBroker> to = new ArrayList<>(partition.replicas());
    to.retainAll(
        to.stream().sorted(Comparator.comparing(on -> !on.isActive())).limit(wanted).toList());
    while (to.size() < wanted) {
      Optional<PlannedBroker> next =
          bestTargetBroker(
              partition, to, on -> (int) to.stream().filter(on::sharesRackWith).count());
      if (next.isEmpty()) {
        unplaced.add(partition.given().id());
        return;
      }
      to.add(next.get());
    }
    if (placement.mayChange(List.of(partition))) {
      String reason = "the topic is to have %s replicas".formatted(wanted);
      placement.change(partition, to, Goal.REPLICATION_FACTOR, -1, reason);
    }
  }

  /** Returns whether a broker has enough disk space to get a replica by an optional move. */
  private boolean hasSpace(PlannedBroker broker, PlannedPartition partition) {
    double fullness = broker.fullnessWithNewReplica(partition.sizeBytes());
    boolean fillsNothing = partition.sizeBytes() == 0;
    return (isAsked || fillsNothing)
        ? fullness <= fillLimit
        : fullness <= FILLED_UP_TO && !overfull.contains(broker);
  }

  private void returnToPin(PlannedPartition partition, List<Integer> pin) {
    List<PlannedBroker> to = pin.stream().map(placement::broker).toList();
    boolean isPossible =
        to.stream()
            .allMatch(on ->
                on.isActive()
                    && !on.hasLost(partition.given().id())
                    && (partition.replicas().contains(on) || hasSpace(on, partition)));
    if (!to.isEmpty()
        && isPossible
        && !to.equals(partition.replicas())
        && placement.mayChange(List.of(partition))) {
      placement.change(partition, to, Goal.PINS, -1, "an operator has placed it there");
    }
  }

  /**
   * Moves a partition's replicas from racks that have several to racks that have fewer. It moves
   * replicas on full disks first and those on new brokers last. Otherwise it starts at the end of
   * the assignment, so that the preferred leader stays.
   */
  private void spreadOverRacks(PlannedPartition partition) {
    List<PlannedBroker> replicas = new ArrayList<>(partition.replicas().reversed());
    replicas.sort(
        Comparator.comparing((PlannedBroker on) -> !overfull.contains(on))
            .thenComparing(on -> on.status() == Status.NEW));
    for (PlannedBroker from : replicas) {
      int others = partition.countReplicasInRackOf(from, from);
      if (others == 0) {
        continue;
      }
      List<PlannedBroker> inEmptierRacks =
          placement.activeBrokers().stream()
              .filter(on -> partition.countReplicasInRackOf(on, from) < others)
              .toList();
      if (!isAsked && wouldOverload(inEmptierRacks, partition)) {
        unplaced.add(partition.given().id());
        continue;
      }
      Optional<PlannedBroker> to =
          inEmptierRacks.stream()
              .filter(on -> !partition.replicas().contains(on) && hasSpace(on, partition))
              .min(bestFirst(partition, on -> partition.countReplicasInRackOf(on, from)));
      if (to.isPresent() && placement.mayChange(List.of(partition))) {
        String reason =
            "rack %s has %s of its replicas, rack %s only %s"
                .formatted(
                    from.rackName(),
                    others + 1,
                    to.get().rackName(),
                    partition.countReplicasInRackOf(to.get(), from));
        placement.change(
            partition, partition.replicasAfterReplacing(from, to.get()), Goal.RACKS, -1, reason);
      }
    }
  }

  /**
   * Returns whether the given brokers would have at least twice their share if every such partition
   * gave them a replica. Their rack is then so small that its name may be a typo.
   */
  private boolean wouldOverload(List<PlannedBroker> takers, PlannedPartition partition) {
    return !partition.replicas().containsAll(takers)
        && placement.activeBrokers().size() >= 2 * takers.size() * partition.replicas().size();
  }

  private List<PlannedBroker> brokersToDrain() {
    return overfull.stream().filter(this::needsDrain).toList();
  }

  private boolean needsDrain(PlannedBroker broker) {
    double fullness = broker.fullnessWith(0);
    return Disk.isOverfull(fullness)
        && (fullness >= NEARLY_FULL
            || broker.fullnessWith(-placement.replicaBytesOn(broker)) <= FILLED_UP_TO);
  }

  /**
   * Moves replicas off a broker's overfull disk. It moves large partitions first, but prefers
   * smaller ones where these are enough.
   */
  private void drain(PlannedBroker from) {
    if (!needsDrain(from)) {
      return;
    }
    double fullness = from.fullnessWith(0);
    String reason =
        "a disk of broker %s is %s %% full".formatted(from.id(), Math.round(100 * fullness));
    List<PlannedPartition> largestFirst =
        placement.movablePartitions().stream()
            .filter(each -> each.sizeBytes() > 0 && each.replicas().contains(from))
            .filter(each -> from.isOnFullestDisk(each.given().id()))
            .sorted(Comparator.comparingLong(PlannedPartition::sizeBytes).reversed())
            .toList();
    for (PlannedPartition partition : largestFirst) {
      if (from.fullnessWith(-partition.sizeBytes()) >= FILLED_UP_TO) {
        moveToEmptiest(partition, from, reason);
      }
    }
    for (PlannedPartition partition : largestFirst.reversed()) {
      if (from.fullnessWith(0) > FILLED_UP_TO && partition.replicas().contains(from)) {
        moveToEmptiest(partition, from, reason);
      }
    }
  }

  private void moveToEmptiest(PlannedPartition partition, PlannedBroker from, String reason) {
    Optional<PlannedBroker> to =
        placement.activeBrokers().stream()
            .filter(on -> on.fullnessWithNewReplica(partition.sizeBytes()) <= FILLED_UP_TO)
            .filter(on -> !overfull.contains(on))
            .filter(on -> partition.canMove(from, on))
            .min(
                Comparator.comparingDouble(on -> on.fullnessWithNewReplica(partition.sizeBytes())));
    if (to.isPresent() && placement.mayChange(List.of(partition))) {
      placement.change(
          partition,
          partition.replicasAfterReplacing(from, to.get()),
          Goal.DISKS,
          from.id(),
          reason);
    }
  }

  /**
   * Chooses the broker for a replica that must be placed, among all with enough space. Returns
   * empty if there is none.
   *
   * @param inRack how many of the partition's other replicas are in a broker's rack
   */
  private Optional<PlannedBroker> bestTargetBroker(
      PlannedPartition partition, List<PlannedBroker> taken, ToIntFunction<PlannedBroker> inRack) {
    return placement.activeBrokers().stream()
        .filter(
            on -> !taken.contains(on) && on.fullnessWithNewReplica(partition.sizeBytes()) < FULL)
        .min(bestFirst(partition, inRack));
  }

  private Comparator<PlannedBroker> bestFirst(
      PlannedPartition partition, ToIntFunction<PlannedBroker> inRack) {
    return Comparator.comparingInt(inRack)
        .thenComparing(on -> on.fullnessWithNewReplica(partition.sizeBytes()) > fillLimit)
        .thenComparingInt(partition.topic()::replicasOn)
        .thenComparingInt(PlannedBroker::replicas);
  }
}
