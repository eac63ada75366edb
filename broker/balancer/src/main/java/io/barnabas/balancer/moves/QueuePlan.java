package io.barnabas.balancer.moves;

import io.barnabas.metadata.BalancerImage;
import io.barnabas.metadata.BalancerImage.Mark;
import io.barnabas.metadata.BalancerImage.PartitionId;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.Command;
import io.barnabas.metadata.Decision;
import io.barnabas.metadata.ManagedMove;
import io.barnabas.metadata.topic.Reassignment;
import java.util.List;
import java.util.SortedMap;
import org.pcollections.TreePMap;

/**
 * Replaces the balancer's own queued moves by those of a new plan. It leaves out what an operator
 * has decided since the plan was made. The response is the number of moves that it queued.
 *
 * @param filled the new brokers that have their share
 */
public record QueuePlan(SortedMap<PartitionId, ManagedMove> moves, List<Integer> filled)
    implements Command<Integer> {
  /** The empty plan, which drops the queued moves that the balancer has planned itself. */
  public static final QueuePlan NOTHING = new QueuePlan(TreePMap.empty(), List.of());

  public QueuePlan {
    moves = TreePMap.from(moves);
    filled = List.copyOf(filled);
  }

  @Override
  public Decision<Integer> decide(ClusterImage image, long nowMs) {
    MoveSteps steps = new MoveSteps(image);
    image
        .balancer()
        .queued()
        .forEach((id, old) -> {
          ManagedMove next = moves.get(id);
          if (!old.isRequested() && (next == null || !isAllowed(image, id, next))) {
            steps.drop(id);
          }
        });
    int queued = 0;
    for (var move : moves.entrySet()) {
      if (isAllowed(image, move.getKey(), move.getValue())) {
        steps.put(move.getKey(), move.getValue());
        queued++;
      } else if (redirectsRunningMove(image, move.getKey(), move.getValue())) {
        steps.start(move.getKey(), move.getValue(), nowMs);
      }
    }
    filled.forEach(broker -> steps.mark(new Mark(Mark.Kind.FILLING, broker), false));
    return new Decision<>(steps.records(), queued);
  }

  /**
   * Returns whether a planned healing move should redirect the partition's running move at once,
   * since the running move may be waiting for a lost replica.
   */
  private static boolean redirectsRunningMove(
      ClusterImage image, PartitionId id, ManagedMove move) {
    return move.isHealing()
        && !image.balancer().isPaused()
        && image.balancer().running().containsKey(id)
        && image
            .partition(id.topicId(), id.partition())
            .filter(AdvanceMoves::mayChangeTarget)
            .filter(each -> Reassignment.targetReplicas(each).equals(move.from()))
            .isPresent();
  }

  private static boolean fitsPin(BalancerImage balancer, PartitionId id, ManagedMove move) {
    return move.isReturnToPin()
        ? move.to().equals(balancer.pinned().get(id))
        : !balancer.pinned().containsKey(id);
  }

  private static boolean isAllowed(ClusterImage image, PartitionId id, ManagedMove move) {
    BalancerImage balancer = image.balancer();
    return !balancer.isPaused()
        && (move.isHealing() || fitsPin(balancer, id, move))
        && balancer.move(id).filter(each -> each.isRequested() || each.isRunning()).isEmpty()
        && image
            .partition(id.topicId(), id.partition())
            .filter(each -> !each.isReassigning() && each.replicas().equals(move.from()))
            .isPresent();
  }
}
