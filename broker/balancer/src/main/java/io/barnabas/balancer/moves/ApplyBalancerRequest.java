package io.barnabas.balancer.moves;

import io.barnabas.metadata.BalancerImage;
import io.barnabas.metadata.BalancerImage.Mark;
import io.barnabas.metadata.BalancerImage.PartitionId;
import io.barnabas.metadata.Cause;
import io.barnabas.metadata.Causes;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.Command;
import io.barnabas.metadata.Decision;
import io.barnabas.metadata.Features;
import io.barnabas.metadata.ManagedMove;
import io.barnabas.metadata.MetadataRecord;
import io.barnabas.metadata.PartitionImage;
import io.barnabas.metadata.ReleaseLevels;
import io.barnabas.metadata.partition.Elections;
import io.barnabas.metadata.partition.RestorePreferredLeaders;
import io.barnabas.metadata.topic.AlterPartitionReassignments.Result;
import io.barnabas.metadata.topic.AlterPartitionReassignments.Target;
import io.barnabas.metadata.topic.ManualAssignment;
import io.barnabas.metadata.topic.Reassignment;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.BrokerIdNotRegisteredException;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.errors.PolicyViolationException;
import org.apache.kafka.common.errors.ReassignmentInProgressException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.apache.kafka.common.errors.UnsupportedVersionException;
import org.apache.kafka.common.protocol.Errors;

/**
 * Decides an operator's request to the balancer.
 *
 * @param targets the reassignments to queue; none for the other requests
 */
public record ApplyBalancerRequest(BalancerRequest request, List<Target> targets)
    implements Command<List<Result>> {
  /** The maximum number of reassignments in one request. */
  public static final int MAX_TARGETS = 10_000;

  /**
   * The maximum number of queued moves in the cluster. One decision must be able to drop them all,
   * as a cancellation does.
   */
  static final int MAX_QUEUED = 100_000;

  public ApplyBalancerRequest {
    targets = List.copyOf(targets);
  }

  /**
   * Applies the request, and responds with one result for each target, in the order of the targets.
   *
   * @throws ApiException with a sentence for the operator, if the whole request is refused
   */
  @Override
  public Decision<List<Result>> decide(ClusterImage image, long nowMs) {
    check(image);
    MoveSteps steps = new MoveSteps(image);
    List<Result> results = new ArrayList<>();
    switch (request) {
      case BalancerRequest.Queue queue -> {
        for (int rank = 0; rank < targets.size(); rank++) {
          results.add(queue(steps, queue, rank, nowMs));
        }
      }
      case BalancerRequest.Pause() -> steps.mark(Mark.PAUSED, true);
      case BalancerRequest.Resume() -> steps.mark(Mark.PAUSED, false);
      case BalancerRequest.Cancel() -> cancel(steps);
      case BalancerRequest.Pins pins -> pin(steps, pins);
      case BalancerRequest.Maintenance(int broker, boolean isOn) -> {
        return new Decision<>(setMaintenance(image, broker, isOn), results);
      }
    }
    return new Decision<>(steps.records(), results);
  }

  private void check(ClusterImage image) {
    if (!ReleaseLevels.hasBalancer(image)) {
      throw new UnsupportedVersionException(
          "The balancer needs level %s of %s.".formatted(ReleaseLevels.BALANCER, Features.RELEASE));
    }
    int expected = request instanceof BalancerRequest.Queue queue ? queue.bytes().size() : 0;
    if (targets.size() != expected || expected > MAX_TARGETS) {
      throw new InvalidRequestException(
          "The request has %s partitions, for %s sizes; the limit is %s."
              .formatted(targets.size(), expected, MAX_TARGETS));
    }
    if (expected > 0 && image.balancer().queued().size() + expected > MAX_QUEUED) {
      throw new PolicyViolationException(
          "At most %s moves can be queued. Ask again when the queued ones are made."
              .formatted(MAX_QUEUED));
    }
  }

  private Result queue(MoveSteps steps, BalancerRequest.Queue queue, int rank, long nowMs) {
    Target target = targets.get(rank);
    try {
      PartitionId id = find(steps.image(), target.partition());
      PartitionImage partition = steps.partition(id);
      List<Integer> to = target.replicas().orElse(List.of());
      ManualAssignment.check(steps.image(), to, partition.replicas(), -1);
      boolean isRunning = steps.image().balancer().running().containsKey(id);
      if (partition.isReassigning() && !(isRunning && AdvanceMoves.mayChangeTarget(partition))) {
        throw new ReassignmentInProgressException("The partition is already being reassigned.");
      }
      List<Integer> from = Reassignment.originalReplicas(partition);
      long bytes = queue.bytes().get(rank);
      ManagedMove move =
          new ManagedMove(from, to, queue.cause(), rank, bytes, queue.pace(), ManagedMove.QUEUED);
      if (isRunning) {
        steps.start(id, move, nowMs);
      } else {
        steps.put(id, move);
      }
      keepBalancerFromUndoing(steps, id, move);
      return new Result(target.partition(), Errors.NONE, Optional.empty());
    } catch (ApiException e) {
      return new Result(
          target.partition(), Errors.forException(e), Optional.ofNullable(e.getMessage()));
    }
  }

  /**
   * Keeps the balancer from undoing an operator's move: pins a partition whose replicas are
   * reduced, and stops filling a broker that is being removed. A requested balance instead unpins
   * the partition.
   */
  private static void keepBalancerFromUndoing(MoveSteps steps, PartitionId id, ManagedMove move) {
    BalancerImage balancer = steps.image().balancer();
    if (move.to().size() < move.from().size()) {
      balancer.recordsToSetPin(id, true).forEach(steps::add);
    } else if (move.cause().type() == Cause.Type.BALANCE_REQUESTED) {
      balancer.recordsToSetPin(id, false).forEach(steps::add);
    } else if (move.cause().type() == Cause.Type.REMOVAL_REQUESTED) {
      steps.mark(new Mark(Mark.Kind.FILLING, move.cause().node()), false);
    }
  }

  private static PartitionId find(ClusterImage image, TopicPartition name) {
    return image
        .topicByName(name.topic())
        .filter(topic -> topic.partitions().containsKey(name.partition()))
        .map(topic -> new PartitionId(topic.id(), name.partition()))
        .orElseThrow(() -> new UnknownTopicOrPartitionException("There is no such partition."));
  }

  /**
   * Pins or unpins the selected partitions. An existing pin is left unchanged, so that a partition
   * moved by healing still returns to its pinned brokers.
   */
  private static void pin(MoveSteps steps, BalancerRequest.Pins pins) {
    BalancerImage before = steps.image().balancer();
    for (PartitionId id : select(steps.image(), pins)) {
      if (before.pinned().containsKey(id) != pins.isOn()) {
        before.recordsToSetPin(id, pins.isOn()).forEach(steps::add);
        before
            .move(id)
            .filter(move -> !move.isRunning() && !move.isRequested() && !move.isHealing())
            .ifPresent(_ -> steps.drop(id));
        Optional.ofNullable(before.running().get(id))
            .filter(ManagedMove::isHealing)
            .ifPresent(move -> steps.rememberPin(id, move));
      }
    }
  }

  private static List<PartitionId> select(ClusterImage image, BalancerRequest.Pins pins) {
    List<PartitionId> selected =
        image.topics().values().stream()
            .flatMap(topic ->
                topic.partitions().keySet().stream()
                    .filter(number -> pins.selects(topic.name(), number))
                    .map(number -> new PartitionId(topic.id(), number)))
            .toList();
    if (selected.isEmpty() && pins.topic().isPresent()) {
      throw new UnknownTopicOrPartitionException("There is no such topic or partition.");
    }
    return selected;
  }

  /**
   * Pauses the balancer, drops all queued moves, and abandons unfinished copies. New replicas that
   * are already in the ISR stay, because they may be its only members.
   */
  private static void cancel(MoveSteps steps) {
    BalancerImage balancer = steps.image().balancer();
    steps.mark(Mark.PAUSED, true);
    balancer.queued().keySet().forEach(steps::drop);
    balancer
        .running()
        .forEach((id, move) -> {
          List<Integer> copying = AdvanceMoves.abandonableCopies(steps.partition(id));
          if (!copying.isEmpty()) {
            steps.abandonCopies(id, move, copying, Cause.of(Cause.Type.MOVES_CANCELLED));
          }
        });
  }

  private static List<MetadataRecord> setMaintenance(ClusterImage image, int broker, boolean isOn) {
    boolean isBroker = image.broker(broker).isPresent();
    if (!isBroker && !image.controllers().containsKey(broker)) {
      throw new BrokerIdNotRegisteredException(
          "The cluster has no broker %s, and no such controller.".formatted(broker));
    }
    if (!isBroker && isOn && !ReleaseLevels.hasBalancerMemory(image)) {
      // An active controller of an earlier release could not end this maintenance.
      throw new UnsupportedVersionException(
          "A dedicated controller's maintenance needs level %s of %s. Pause the balancer instead."
              .formatted(ReleaseLevels.BALANCER_MEMORY, Features.RELEASE));
    }
    List<MetadataRecord> records =
        new ArrayList<>(
            image
                .balancer()
                .recordsToSetMark(new Mark(Mark.Kind.MAINTENANCE, broker), isOn)
                .toList());
    if (isBroker && !records.isEmpty()) {
      ClusterImage marked = image.apply(records);
      records.addAll(
          isOn
              ? new Elections(marked)
                  .changesAfterBrokerChange(broker, Causes.of(Cause.Type.MAINTENANCE, broker))
              : RestorePreferredLeaders.recordsForBroker(
                  marked, broker, Cause.of(Cause.Type.MAINTENANCE_ENDED, broker)));
    }
    return records;
  }
}
