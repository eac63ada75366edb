package io.barnabas.balancer.control;

import io.barnabas.metadata.BalancerImage.PartitionId;
import io.barnabas.metadata.Cause;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.ManagedMove;
import io.barnabas.metadata.MetadataRecord.BrokerImage;
import io.barnabas.metadata.PartitionImage;
import io.barnabas.metadata.TopicImage;
import io.barnabas.metadata.history.ClusterEvent;
import io.barnabas.metadata.history.ClusterHistory;
import io.barnabas.metadata.history.StoredEvent;
import io.barnabas.metadata.topic.Reassignment;
import io.barnabas.reports.events.EventKind;
import java.util.EnumSet;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.IntPredicate;
import java.util.stream.Gatherers;

/**
 * Computes when the balancer's waiting periods end. They count from events in the cluster's
 * history, so a failover does not restart them, and each broker can predict what the active
 * controller will do. It has no side effects. All times are in milliseconds since 1970-01-01 UTC.
 */
public record BalancerDeadlines(
    ClusterImage image, ClusterHistory history, BalancerSettings settings) {
  /** The upper bound on configured durations, which keeps sums of times from overflowing. */
  private static final long MAX_DURATION_MS = Long.MAX_VALUE / 4;

  /**
   * The active controller must itself observe an absence for at least balancer.heal.after.ms
   * divided by this number.
   */
  private static final int MIN_OBSERVATION_DIVISOR = 6;

  /**
   * The kinds of events whose latest occurrence marks the start of a broker's absence, or the end
   * of the maintenance that excused it.
   */
  private static final Set<EventKind> LEAVING =
      Set.of(
          EventKind.BROKER_FENCED,
          EventKind.BROKER_SHUTTING_DOWN,
          EventKind.BROKER_UNFENCED,
          EventKind.MAINTENANCE_ENDED);

  /** The kinds of events whose latest occurrence marks the start of a data directory's absence. */
  private static final Set<EventKind> OF_DISKS =
      Set.of(
          EventKind.BROKER_REGISTERED,
          EventKind.DISK_IMPAIRED,
          EventKind.DISK_RECOVERED,
          EventKind.MAINTENANCE_ENDED);

  private static final Set<EventKind> UNSETTLING =
      Set.of(
          EventKind.BROKER_REGISTERED,
          EventKind.BROKER_UNFENCED,
          EventKind.BROKER_FENCED,
          EventKind.BROKER_SHUTTING_DOWN,
          EventKind.BROKER_UNREGISTERED,
          EventKind.MAINTENANCE_BEGAN,
          EventKind.MAINTENANCE_ENDED);

  private static final Set<Cause.Type> OF_OPERATORS =
      Set.of(
          Cause.Type.REASSIGNMENT_STARTED,
          Cause.Type.REASSIGNMENT_CANCELLED,
          Cause.Type.BALANCE_REQUESTED,
          Cause.Type.REMOVAL_REQUESTED,
          Cause.Type.REPLICAS_REQUESTED);

  /**
   * Returns the time at which an absent broker, directory or voter counts as lost. After a stop of
   * the whole cluster the nodes need time to start, and the wall clock may have jumped. So the
   * result is bounded on both sides by how long the active controller has itself observed the
   * absence.
   *
   * @param watchedSinceMs when the active controller first observed the absence
   * @param isBeingReplaced whether an earlier controller has already observed it for long enough
   */
  public static long lostAtMs(
      BalancerSettings settings, long awaySinceMs, long watchedSinceMs, boolean isBeingReplaced) {
    long afterMs = Math.min(settings.healAfterMs(), MAX_DURATION_MS);
    long earliestMs =
        isBeingReplaced ? Long.MIN_VALUE : watchedSinceMs + afterMs / MIN_OBSERVATION_DIVISOR;
    return Math.clamp(awaySinceMs + afterMs, earliestMs, watchedSinceMs + afterMs);
  }

  /**
   * Returns the time at which an absent broker will count as lost, provided that the active
   * controller does not change.
   */
  public long lostAtMs(int broker) {
    long awayMs = awaySinceMs(broker);
    long watchedMs =
        Math.max(awayMs, lastEventTimeMs(Set.of(EventKind.CONTROLLER_CHANGED), _ -> true));
    return lostAtMs(settings, awayMs, watchedMs, AbsenceTracker.isBeingReplaced(image, broker));
  }

  long awaySinceMs(int broker) {
    IntPredicate its = node -> node == broker;
    long leftMs = lastEventTimeMs(LEAVING, its);
    // A broker that hangs, or was unregistered while it ran, has not been fenced.
    return leftMs > lastEventTimeMs(Set.of(EventKind.BROKER_UNFENCED), its)
        ? leftMs
        : lastEventTimeMs(EnumSet.allOf(EventKind.class), its);
  }

  long directoryAwaySinceMs(int broker) {
    return lastEventTimeMs(OF_DISKS, node -> node == broker);
  }

  /**
   * Returns the time of the latest event of these kinds and nodes, or the time at which the history
   * began if there is none.
   */
  private long lastEventTimeMs(Set<EventKind> kinds, IntPredicate nodes) {
    return history
        .nodeEvents()
        .filter(each -> kinds.contains(each.kind()))
        .map(StoredEvent::event)
        .filter(event -> nodes.test(event.node()))
        .mapToLong(ClusterEvent::timeMs)
        .max()
        .orElse(history.beganMs().orElse(0));
  }

  boolean isSettled(long nowMs) {
    return settledAtMs().stream().anyMatch(atMs -> atMs <= nowMs);
  }

  /**
   * Returns the time at which balancer.settle.ms will have passed since the last change of a broker
   * or reassignment by an operator. Returns empty while an operator's reassignment is running.
   */
  public OptionalLong settledAtMs() {
    if (isOperatorReassigning()) {
      return OptionalLong.empty();
    }
    long changedMs = Math.max(lastEventTimeMs(UNSETTLING, _ -> true), lastReassignmentMs());
    return OptionalLong.of(changedMs + Math.min(settings.settleMs(), MAX_DURATION_MS));
  }

  /**
   * Returns whether an operator's reassignment is in progress. One that waits for a broker or a
   * leader does not count, because it may wait forever.
   */
  private boolean isOperatorReassigning() {
    for (TopicImage topic : image.topics().values()) {
      for (var each : topic.partitions().entrySet()) {
        PartitionImage partition = each.getValue();
        if (partition.isReassigning()
            && partition.leader() != PartitionImage.NO_LEADER
            && Reassignment.targetReplicas(partition).stream().allMatch(this::isActive)
            && image.balancer().move(new PartitionId(topic.id(), each.getKey())).stream()
                .allMatch(ManagedMove::isRequested)) {
          return true;
        }
      }
    }
    return false;
  }

  private boolean isActive(int broker) {
    return image.broker(broker).filter(BrokerImage::isActive).isPresent();
  }

  /**
   * Returns the time at which an operator's reassignment last started or ended, or 0. A completion
   * event does not name the initiator of the reassignment, so it is paired with the event before
   * it.
   */
  private long lastReassignmentMs() {
    return history
        .partitionEvents(_ -> true, OptionalInt.empty())
        .filter(each -> each.kind() == EventKind.REPLICAS_CHANGED)
        .map(each -> (ClusterEvent.OfPartition) each.event())
        .gather(Gatherers.windowSliding(2))
        .mapToLong(pair -> operatorsTimeMs(pair.getFirst(), pair.getLast()))
        .max()
        .orElse(0);
  }

  /**
   * Returns the time of the later of two consecutive events that belongs to an operator's
   * reassignment, or 0 if neither does.
   */
  private static long operatorsTimeMs(
      ClusterEvent.OfPartition first, ClusterEvent.OfPartition next) {
    boolean isFirst = OF_OPERATORS.contains(first.cause().type());
    boolean isNext =
        OF_OPERATORS.contains(next.cause().type())
            || (isFirst
                && next.cause().type() == Cause.Type.REASSIGNMENT_COMPLETED
                && next.partition().equals(first.partition()));
    return Math.max(isFirst ? first.timeMs() : 0, isNext ? next.timeMs() : 0);
  }
}
