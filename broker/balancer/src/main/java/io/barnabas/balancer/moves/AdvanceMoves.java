package io.barnabas.balancer.moves;

import io.barnabas.metadata.BalancerImage.Mark;
import io.barnabas.metadata.BalancerImage.PartitionId;
import io.barnabas.metadata.Cause;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.Command;
import io.barnabas.metadata.Decision;
import io.barnabas.metadata.ManagedMove;
import io.barnabas.metadata.MetadataRecord.BrokerImage;
import io.barnabas.metadata.PartitionImage;
import io.barnabas.metadata.partition.Elections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.Uuid;

/**
 * The controller command that executes all managed moves, both the balancer's own and those
 * requested by operators. It ends the moves that are complete or cannot succeed, and starts the
 * next queued ones. The response is the number of remaining moves.
 *
 * @param lost the brokers that have been away for too long to wait for
 * @param perBroker how many of the balancer's own large copies a broker sends or receives at once
 * @param obstacle the reason why the last plan left necessary work out, if any
 */
public record AdvanceMoves(Set<Integer> lost, int perBroker, Optional<Cause> obstacle)
    implements Command<Integer> {
  /**
   * The maximum number of moves that one decision starts, so that not all clients have to find new
   * leaders at once.
   */
  private static final int MAX_STARTS = 500;

  private static final Comparator<Map.Entry<PartitionId, ManagedMove>> BY_PRIORITY =
      Comparator.comparing(
              (Map.Entry<PartitionId, ManagedMove> each) -> !each.getValue().isHealing())
          .thenComparing(each -> !each.getValue().isRequested())
          .thenComparingInt(each -> each.getValue().rank());

  public AdvanceMoves {
    lost = Set.copyOf(lost);
  }

  @Override
  public Decision<Integer> decide(ClusterImage image, long nowMs) {
    MoveSteps steps = new MoveSteps(image);
    image.balancer().running().forEach((id, move) -> finishOrAbandonMove(steps, id, move));
    Optional<Cause> stall = startQueuedMoves(steps, nowMs);
    steps.setStallCause(
        stall.or(() -> steps.image().balancer().hasMoves() ? Optional.empty() : obstacle));
    int left = steps.image().balancer().queued().size() + steps.image().balancer().running().size();
    return new Decision<>(steps.records(), left);
  }

  private void finishOrAbandonMove(MoveSteps steps, PartitionId id, ManagedMove move) {
    PartitionImage partition = steps.partition(id);
    if (!partition.isReassigning()) {
      steps.finish(id, move);
      return;
    }
    List<Integer> hopeless =
        abandonableCopies(partition).stream()
            .filter(broker ->
                cannotReceiveReplica(steps.image(), broker, partition.directoryOf(broker)))
            .toList();
    if (!hopeless.isEmpty()) {
      steps.abandonCopies(
          id, move, hopeless, Cause.of(Cause.Type.TARGET_LOST, hopeless.getFirst()));
    }
  }

  /** The new replicas that are not in the ISR yet. */
  private static List<Integer> addingReplicasOutsideIsr(PartitionImage partition) {
    return partition.addingReplicas().stream().filter(id -> !partition.isr().contains(id)).toList();
  }

  /**
   * Returns the brokers whose unfinished copies of a moving partition may be abandoned. There are
   * none while the partition has no leader, or while a new replica is in the ELR, since that may be
   * the last one with all acknowledged records.
   */
  static List<Integer> abandonableCopies(PartitionImage partition) {
    return mayChangeTarget(partition) ? addingReplicasOutsideIsr(partition) : List.of();
  }

  /** Whether a running move may get another target, which drops its copies outside the ISR. */
  static boolean mayChangeTarget(PartitionImage partition) {
    return partition.leader() != PartitionImage.NO_LEADER
        && partition.addingReplicas().stream().noneMatch(partition.elr()::contains);
  }

  private boolean cannotReceiveReplica(ClusterImage image, int id, Uuid directory) {
    BrokerImage broker = image.brokers().get(id);
    return broker == null
        || lost.contains(id)
        // A broker in maintenance never counts as lost, so the move would wait for as long as the
        // maintenance lasts.
        || (broker.fenced() && image.balancer().has(Mark.Kind.MAINTENANCE, id))
        || !broker.hasSpaceIn(directory)
        || Elections.isDirectoryGone(directory, broker.directories());
  }

  /**
   * Starts queued moves in order of priority, as far as the limits allow, and drops outdated ones.
   *
   * @return the reason why the moves wait, if none makes progress
   */
  private Optional<Cause> startQueuedMoves(MoveSteps steps, long nowMs) {
    ClusterImage image = steps.image();
    MoveSlots slots = new MoveSlots(perBroker);
    Optional<Cause> awaited = Optional.empty();
    boolean isMoving = false;
    for (var running : image.balancer().running().entrySet()) {
      PartitionImage partition = steps.partition(running.getKey());
      Optional<Cause> waits = reasonToWait(image, partition, addingReplicasOutsideIsr(partition));
      if (waits.isEmpty()) {
        slots.occupy(running.getValue(), partition.leader());
        isMoving = true;
      }
      awaited = awaited.isPresent() ? awaited : waits;
    }
    Optional<Cause> hold =
        image.balancer().queued().isEmpty() ? Optional.empty() : HoldReasons.of(image);
    int started = 0;
    for (var queued : image.balancer().queued().entrySet().stream().sorted(BY_PRIORITY).toList()) {
      ManagedMove move = queued.getValue();
      PartitionImage partition = steps.partition(queued.getKey());
      Optional<Cause> waits =
          hold.filter(_ -> !move.isRequested() || image.balancer().isPaused())
              .or(() -> reasonToWait(image, partition, move.added()));
      if (isOutdated(image, partition, move)) {
        steps.drop(queued.getKey());
      } else if (waits.isPresent()) {
        awaited = awaited.isPresent() ? awaited : waits;
      } else if (started < MAX_STARTS && slots.fits(move, partition.leader())) {
        start(steps, queued.getKey(), move, nowMs);
        slots.occupy(move, partition.leader());
        started++;
      }
    }
    return isMoving || started > 0 ? Optional.empty() : awaited;
  }

  private static void start(MoveSteps steps, PartitionId id, ManagedMove move, long nowMs) {
    steps.start(id, move, nowMs);
    int from = move.cause().node();
    if (move.cause().type() == Cause.Type.BROKER_LOST && steps.image().broker(from).isPresent()) {
      steps.mark(new Mark(Mark.Kind.FILLING, from), true);
    } else if (move.cause().type() == Cause.Type.DISK_USAGE) {
      // A fill would bring back what the drain takes away.
      steps.mark(new Mark(Mark.Kind.FILLING, from), false);
    }
  }

  /**
   * Returns whether a queued move should be dropped, because its lost broker is back, the
   * partition's replicas have changed, or a target broker cannot take it.
   */
  private boolean isOutdated(ClusterImage image, PartitionImage partition, ManagedMove move) {
    int from = move.cause().node();
    boolean isBack =
        move.cause().type() == Cause.Type.BROKER_LOST
            && (isActive(image, from) || !lost.contains(from));
    return isBack
        || partition.isReassigning()
        || !partition.replicas().equals(move.from())
        || move.added().stream()
            .anyMatch(id -> cannotReceiveReplica(image, id, PartitionImage.UNASSIGNED));
  }

  private static Optional<Cause> reasonToWait(
      ClusterImage image, PartitionImage partition, List<Integer> targets) {
    if (partition.leader() == PartitionImage.NO_LEADER) {
      return Optional.of(Cause.of(Cause.Type.LEADER_AWAITED));
    }
    // With all copies made, a reassignment waits for its other replicas to join the ISR.
    List<Integer> needed =
        targets.isEmpty() && partition.isReassigning() ? partition.replicas() : targets;
    return needed.stream()
        .filter(id -> !isActive(image, id) && !partition.removingReplicas().contains(id))
        .findFirst()
        .map(id -> Cause.of(Cause.Type.BROKER_AWAITED, id));
  }

  private static boolean isActive(ClusterImage image, int id) {
    return image.broker(id).filter(BrokerImage::isActive).isPresent();
  }
}
