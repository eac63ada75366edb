package io.barnabas.admin.topics;

import io.barnabas.reports.events.Event;
import io.barnabas.reports.events.EventKind;
import io.barnabas.reports.json.Json;
import io.barnabas.reports.node.DiskState;
import io.barnabas.reports.replicas.PartitionsReport;
import io.barnabas.reports.replicas.RecoveryWait;
import io.barnabas.reports.replicas.ReplicaReport;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.function.Predicate;

/**
 * A partition with the position of each replica. Nodes report at slightly different times, so a
 * follower may seem to be ahead of its leader.
 *
 * @param minIsr the in-sync replicas that acks=all needs
 * @param elr the eligible leader replicas (KIP-966)
 * @param leaderEvent why it has this leader, or none; empty if the cluster's history does not say
 */
public record PartitionView(
    String topic,
    int partition,
    OptionalInt leader,
    int leaderEpoch,
    int minIsr,
    List<Integer> isr,
    List<Integer> elr,
    Optional<Event> leaderEvent,
    List<ReplicaPosition> replicas) {
  /** Which node reported a replica's offsets. */
  public enum Source {
    /** The replica's own node reported its offsets. */
    OWN,
    /**
     * The replica's node gave no report, so the offsets are those of its last fetch, as the leader
     * reports them.
     */
    LEADER,
    NONE
  }

  /**
   * The state and offsets of one replica; {@link ReplicaReport} explains the numbers.
   *
   * @param lag how many offsets of the leader's log it lacks
   * @param outOfSyncEvent why it is outside the ISR
   */
  public record ReplicaPosition(
      int node,
      boolean isLeader,
      boolean isInSync,
      boolean isAdding,
      boolean isRemoving,
      boolean isCorrupt,
      Source source,
      Optional<Long> logStartOffset,
      Optional<Long> localStartOffset,
      Optional<Long> lastStableOffset,
      Optional<Long> highWatermark,
      Optional<Long> logEndOffset,
      Optional<Long> lag,
      Optional<Long> bytes,
      Optional<Long> sinceFetchMs,
      Optional<Long> sinceCaughtUpMs,
      boolean isRefusing,
      boolean isThrottled,
      boolean isStreamed,
      Optional<DiskState> disk,
      Optional<String> offlineReason,
      @Json.OmitEmpty Optional<RecoveryWait> recoveryWait,
      Optional<String> fetchError,
      Optional<Event> outOfSyncEvent) {
    public boolean waitsFor(RecoveryWait wait) {
      return recoveryWait.equals(Optional.of(wait));
    }
  }

  /**
   * Merges the nodes' reports on one partition.
   *
   * @param newest the report of the node with the newest metadata
   * @param events the events that explain this partition's present state
   */
  static PartitionView of(
      PartitionsReport.Partition newest,
      Map<Integer, PartitionsReport.Partition> byNode,
      List<Event> events) {
    Optional<ReplicaReport> leader =
        Optional.ofNullable(byNode.get(newest.leader().orElse(-1)))
            .flatMap(PartitionsReport.Partition::log)
            .filter(ReplicaReport::isLeader);
    return new PartitionView(
        newest.topic(),
        newest.partition(),
        newest.leader(),
        newest.leaderEpoch(),
        newest.minIsr(),
        newest.isr(),
        newest.elr(),
        latest(
                events,
                each ->
                    each.kind() == EventKind.LEADER_CHANGED
                        || each.kind() == EventKind.PARTITION_CREATED)
            .filter(each ->
                each.change().stream().allMatch(it -> it.leader() == newest.leader().orElse(-1))),
        newest.replicas().stream()
            .map(node ->
                replica(node, newest, Optional.ofNullable(byNode.get(node)), leader, events))
            .toList());
  }

  private static ReplicaPosition replica(
      int node,
      PartitionsReport.Partition partition,
      Optional<PartitionsReport.Partition> ofNode,
      Optional<ReplicaReport> leader,
      List<Event> events) {
    Optional<ReplicaReport> own = ofNode.flatMap(PartitionsReport.Partition::log);
    Optional<ReplicaReport.Follower> seen =
        leader.stream()
            .flatMap(it -> it.followers().stream())
            .filter(each -> each.node() == node)
            .findFirst();
    Optional<Long> logEnd =
        own.map(ReplicaReport::logEndOffset).or(() -> seen.flatMap(it -> boxed(it.logEndOffset())));
    boolean isInSync = partition.isr().contains(node);
    return new ReplicaPosition(
        node,
        partition.leader().equals(OptionalInt.of(node)),
        isInSync,
        partition.adding().contains(node),
        partition.removing().contains(node),
        partition.corrupt().contains(node),
        own.isPresent() ? Source.OWN : logEnd.isPresent() ? Source.LEADER : Source.NONE,
        own.map(ReplicaReport::logStartOffset)
            .or(() -> seen.flatMap(it -> boxed(it.logStartOffset()))),
        own.flatMap(ReplicaReport::localStartOffset),
        own.map(ReplicaReport::lastStableOffset),
        own.map(ReplicaReport::highWatermark),
        logEnd,
        leader.flatMap(it -> logEnd.map(end -> Math.max(0, it.logEndOffset() - end))),
        own.map(ReplicaReport::bytes),
        seen.flatMap(it -> boxed(it.sinceFetchMs())),
        // A new leader counts from its election, which is meaningless for a replica that has never
        // fetched from it.
        seen.filter(it -> it.logEndOffset().isPresent())
            .map(ReplicaReport.Follower::sinceCaughtUpMs),
        seen.filter(ReplicaReport.Follower::isRefusing).isPresent(),
        own.filter(ReplicaReport::isThrottled).isPresent(),
        seen.filter(ReplicaReport.Follower::isStreamed).isPresent(),
        own.map(ReplicaReport::disk),
        ofNode.flatMap(PartitionsReport.Partition::offlineReason),
        ofNode.flatMap(PartitionsReport.Partition::recoveryWait),
        own.flatMap(ReplicaReport::fetchError),
        latest(events, each -> !isInSync && explainsAbsenceFromIsr(each, node)));
  }

  private static boolean explainsAbsenceFromIsr(Event event, int node) {
    return (event.kind() == EventKind.ISR_SHRANK || event.kind() == EventKind.REPLICA_ADDED)
        && event.node().equals(OptionalInt.of(node));
  }

  private static Optional<Event> latest(List<Event> events, Predicate<Event> wanted) {
    return events.stream().filter(wanted).max(Comparator.comparingLong(Event::sequence));
  }

  private static Optional<Long> boxed(OptionalLong value) {
    return value.stream().boxed().findFirst();
  }
}
