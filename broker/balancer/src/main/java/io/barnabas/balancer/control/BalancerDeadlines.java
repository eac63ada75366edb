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
 * When the balancer's waits end. They count from events in the history, so a failover does not
 * begin them again, and each broker can tell what the active controller will do. Pure. All times
 * are in milliseconds since 1970-01-01 UTC.
 */
public record BalancerDeadlines(
    ClusterImage image, ClusterHistory history, BalancerSettings settings) {
  /** Keeps sums of times from overflowing. */
  private static final long LONGEST_MS = Long.MAX_VALUE / 4;

  /** A controller watches an absence itself for at least this part of the time to heal. */
  private static final int WATCHED_PART = 6;

  /** The last of these has begun an absence, or ended the maintenance that excused it. */
  private static final Set<EventKind> LEAVING =
      Set.of(
          EventKind.BROKER_FENCED,
          EventKind.BROKER_SHUTTING_DOWN,
          EventKind.BROKER_UNFENCED,
          EventKind.MAINTENANCE_ENDED);

  /** The same for a log directory. */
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
   * When a broker, directory or voter counts as lost. After a stop of the whole cluster the others
   * need time to start, and the wall clock may have jumped. So the controller's own watch sets both
   * the earliest and the latest time.
   *
   * @param watchedSinceMs since when the active controller has seen the absence
   * @param isBeingReplaced whether its predecessor has watched for long enough
   */
  public static long lostAtMs(
      BalancerSettings settings, long awaySinceMs, long watchedSinceMs, boolean isBeingReplaced) {
    long afterMs = Math.min(settings.healAfterMs(), LONGEST_MS);
    long earliestMs = isBeingReplaced ? Long.MIN_VALUE : watchedSinceMs + afterMs / WATCHED_PART;
    return Math.clamp(awaySinceMs + afterMs, earliestMs, watchedSinceMs + afterMs);
  }

  /** The same for an absent broker, if the active controller stays. */
  public long lostAtMs(int broker) {
    long awayMs = awaySinceMs(broker);
    long watchedMs = Math.max(awayMs, last(Set.of(EventKind.CONTROLLER_CHANGED), _ -> true));
    return lostAtMs(settings, awayMs, watchedMs, AbsenceTracker.isBeingReplaced(image, broker));
  }

  long awaySinceMs(int broker) {
    IntPredicate its = node -> node == broker;
    long leftMs = last(LEAVING, its);
    // A broker that hangs, or was unregistered while it ran, has not been fenced.
    return leftMs > last(Set.of(EventKind.BROKER_UNFENCED), its)
        ? leftMs
        : last(EnumSet.allOf(EventKind.class), its);
  }

  long directoryAwaySinceMs(int broker) {
    return last(OF_DISKS, node -> node == broker);
  }

  /** Without such an event, the time at which the history began. */
  private long last(Set<EventKind> kinds, IntPredicate nodes) {
    return history
        .ofNodes()
        .filter(each -> kinds.contains(each.kind()))
        .map(StoredEvent::event)
        .filter(event -> nodes.test(event.node()))
        .mapToLong(ClusterEvent::timeMs)
        .max()
        .orElse(history.beganMs().orElse(0));
  }

  boolean isStill(long nowMs) {
    return stillAtMs().stream().anyMatch(atMs -> atMs <= nowMs);
  }

  /** When the cluster will have been still for long enough; empty while an operator reassigns. */
  public OptionalLong stillAtMs() {
    if (isOperatorReassigning()) {
      return OptionalLong.empty();
    }
    long changedMs = Math.max(last(UNSETTLING, _ -> true), lastReassignmentMs());
    return OptionalLong.of(changedMs + Math.min(settings.settleMs(), LONGEST_MS));
  }

  /** A reassignment that waits for a broker or a leader does not count: it may wait forever. */
  private boolean isOperatorReassigning() {
    for (TopicImage topic : image.topics().values()) {
      for (var each : topic.partitions().entrySet()) {
        PartitionImage partition = each.getValue();
        if (partition.isReassigning()
            && partition.leader() != PartitionImage.NO_LEADER
            && Reassignment.wanted(partition).stream().allMatch(this::isActive)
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

  /** The last start or end of an operator's reassignment. An end does not say whose it was. */
  private long lastReassignmentMs() {
    return history
        .ofPartitions(_ -> true, OptionalInt.empty())
        .filter(each -> each.kind() == EventKind.REPLICAS_CHANGED)
        .map(each -> (ClusterEvent.OfPartition) each.event())
        .gather(Gatherers.windowSliding(2))
        .mapToLong(pair -> operatorsTimeMs(pair.getFirst(), pair.getLast()))
        .max()
        .orElse(0);
  }

  /** The later time of those of two consecutive events that are an operator's; 0 if neither is. */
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
