package io.barnabas.balancer.control;

import io.barnabas.balancer.moves.HoldReasons;
import io.barnabas.balancer.plan.BalancePlan.Status;
import io.barnabas.metadata.BalancerImage.Mark;
import io.barnabas.metadata.Cause;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.MetadataRecord.BrokerImage;
import io.barnabas.metadata.PartitionImage;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The state of the brokers on which a plan is based. When it changes, the balancer plans again.
 *
 * @param brokers the status of each registered broker, and of unregistered ones that have replicas
 * @param silent the brokers that count as away only because they have not reported their disks
 * @param awaited a broker with replicas that is away or in maintenance, but not lost. Moves that
 *     are not urgent wait for it
 * @param isStill whether no broker and no operator has changed anything for a while, and no
 *     election after a crash is under way
 * @param pins the number of pinned partitions, so that releasing a pin triggers a plan
 */
public record PlanningConditions(
    BalancerSettings settings,
    Map<Integer, Status> brokers,
    Set<Integer> silent,
    Set<AbsenceTracker.Directory> lostDirectories,
    Optional<Integer> awaited,
    Optional<Cause> hold,
    boolean isStill,
    int pins) {
  /**
   * Derives the planning conditions from a metadata image and the balancer's observations.
   *
   * @param responding the brokers that have reported their disks
   * @param settled the brokers that had also reported at the previous check. Waiting for this lets
   *     one plan fill all new brokers that start together
   */
  public static PlanningConditions of(
      ClusterImage image,
      BalancerSettings settings,
      Set<Integer> lost,
      Set<AbsenceTracker.Directory> lostDirectories,
      Set<Integer> responding,
      Set<Integer> settled,
      boolean isStill) {
    Map<Integer, Status> brokers = new TreeMap<>();
    Set<Integer> absent = HoldReasons.absentWithReplicas(image);
    absent.forEach(id -> brokers.put(id, Status.AWAY));
    Set<Integer> emptied = brokersBeingRemoved(image);
    Set<Integer> silent = new HashSet<>();
    for (BrokerImage broker : image.brokers().values()) {
      int id = broker.id();
      boolean takes =
          broker.isActive()
              && broker.hasUncordonedDirectory()
              && !emptied.contains(id)
              && !image.balancer().has(Mark.Kind.MAINTENANCE, id);
      boolean isNew = settled.contains(id) && image.balancer().has(Mark.Kind.FILLING, id);
      if (takes && !responding.contains(id)) {
        silent.add(id);
      }
      boolean isAway = !takes || silent.contains(id);
      brokers.put(id, isAway ? Status.AWAY : isNew ? Status.NEW : Status.ACTIVE);
    }
    lost.forEach(id -> brokers.put(id, Status.LEAVING));
    Optional<Integer> awaited =
        Stream.concat(absent.stream(), image.balancer().nodesMarked(Mark.Kind.MAINTENANCE).stream())
            .filter(id -> brokers.containsKey(id) && !lost.contains(id))
            .findFirst();
    return new PlanningConditions(
        settings,
        brokers,
        silent,
        lostDirectories,
        awaited,
        HoldReasons.of(image),
        isStill && !isLogComparisonPending(image),
        image.balancer().pinned().size());
  }

  /**
   * Whether a partition is about to get a leader, once the logs of its crashed replicas are
   * compared. It cannot move until then, so a plan would leave it out and count as complete.
   */
  private static boolean isLogComparisonPending(ClusterImage image) {
    return image.topics().values().stream()
        .flatMap(topic -> topic.partitions().values().stream())
        .filter(partition ->
            partition.leader() == PartitionImage.NO_LEADER
                && partition.replicaStates().isEmpty()
                && !partition.trust().mayHaveOlderFiles())
        .flatMap(partition -> partition.trust().crashed().stream())
        .anyMatch(id -> image.broker(id).filter(BrokerImage::isActive).isPresent());
  }

  /** The brokers that an operator is removing. */
  private static Set<Integer> brokersBeingRemoved(ClusterImage image) {
    Set<Integer> brokers = new HashSet<>();
    Stream.of(image.balancer().queued(), image.balancer().running())
        .flatMap(moves -> moves.values().stream())
        .filter(move -> move.cause().type() == Cause.Type.REMOVAL_REQUESTED)
        .forEach(move -> brokers.add(move.cause().node()));
    return brokers;
  }
}
