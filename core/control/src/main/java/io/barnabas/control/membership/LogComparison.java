package io.barnabas.control.membership;

import io.barnabas.log.recovery.ReplicaLog;
import io.barnabas.log.segment.EpochEnd;
import io.barnabas.log.segment.LogCondition;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.PartitionImage;
import io.barnabas.metadata.partition.ElectLeaders;
import io.barnabas.metadata.recovery.ReplicaHealth;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import org.apache.kafka.common.TopicPartition;

/**
 * The rules by which the controller chooses a leader by comparing the replicas' logs, as pure
 * functions. Each takes the reported logs in a map by broker ID.
 */
public final class LogComparison {
  private LogComparison() {}

  /**
   * Returns whether a partition needs a comparison of its logs: it has no leader, and its
   * candidates have crashed or its whole ISR is corrupt.
   */
  static boolean isDue(PartitionImage partition) {
    return partition.leader() == PartitionImage.NO_LEADER
        && !partition.trust().mayHaveOlderFiles()
        && partition.replicas().size() > 1
        && (hasCrashed(partition)
            || partition.isr().stream()
                .allMatch(it -> partition.healthOf(it) == ReplicaHealth.CORRUPT));
  }

  private static boolean hasCrashed(PartitionImage partition) {
    return partition.trust().crashed().stream().anyMatch(it -> !partition.needsRepair(it));
  }

  /**
   * Returns the replicas that may lead a partition whose logs are compared after a crash, or an
   * empty list if none may yet.
   *
   * @param haveAllReported whether every replica that may still have records has reported
   * @param isTimeUp whether the wait for further reports is over
   * @param isMirrored whether the log has the leader epochs of another cluster
   */
  static List<Integer> leadersAfterCrash(
      PartitionImage partition,
      Map<Integer, ReplicaLog> logs,
      boolean haveAllReported,
      boolean isTimeUp,
      boolean isMirrored) {
    List<Integer> intact =
        partition.replicas().stream()
            .filter(broker ->
                !partition.needsRepair(broker)
                    && logs.containsKey(broker)
                    && log(logs, broker).isIntact())
            .toList();
    if (!hasCrashed(partition)) {
      return haveAllReported || isTimeUp
          ? replacementForOutdatedLeader(partition, logs, intact, haveAllReported)
          : List.of();
    }
    List<Integer> candidates = intact.stream().filter(partition::isInIsrOrElr).toList();
    // Each candidate should have all acknowledged records, so two of them outweigh one bad disk.
    if (candidates.isEmpty() || !(candidates.size() > 1 || haveAllReported || isTimeUp)) {
      return List.of();
    }
    ReplicaLog bestLog = log(logs, withNewestRecord(candidates, logs).getFirst());
    // A replica outside the ISR may have records of a later epoch in place of committed ones. It is
    // known to have all records of the best candidate only if it continues the same epoch. If its
    // log starts earlier, it has missed a deletion, and would serve the deleted records again.
    List<Integer> longer =
        intact.stream()
            .filter(broker -> !isMirrored && partition.isCleanSince(bestLog.readableEnd().epoch()))
            .filter(
                broker -> log(logs, broker).readableEnd().epoch() == bestLog.readableEnd().epoch())
            .filter(broker -> log(logs, broker).endOffset() > bestLog.endOffset())
            .filter(broker -> log(logs, broker).startOffset() >= bestLog.startOffset())
            .toList();
    return longer.isEmpty()
        ? newestOrEmptiedReplicas(partition, candidates, logs)
        : withNewestRecord(longer, logs).subList(0, 1);
  }

  /**
   * Returns the replica that replaces a last in-sync replica which a follower has proved to lack
   * committed records; empty if there is none. The replacement's high watermark should cover the
   * proved offset. A follower that has restarted may know only an older high watermark, so once all
   * replicas have reported, a long enough log suffices.
   */
  private static List<Integer> replacementForOutdatedLeader(
      PartitionImage partition,
      Map<Integer, ReplicaLog> logs,
      List<Integer> intact,
      boolean haveAllReported) {
    OptionalLong proved =
        partition.isr().stream()
            .map(logs::get)
            .filter(log -> log != null && log.condition() == LogCondition.OUTDATED)
            .mapToLong(ReplicaLog::knownEndOffset)
            .max();
    List<Integer> longEnough =
        intact.stream()
            .filter(broker -> log(logs, broker).endOffset() >= proved.orElse(Long.MAX_VALUE))
            .toList();
    List<Integer> committed =
        longEnough.stream()
            .filter(broker -> log(logs, broker).highWatermark() >= proved.orElseThrow())
            .toList();
    return withNewestRecord(committed.isEmpty() && haveAllReported ? longEnough : committed, logs)
        .stream()
        .limit(1)
        .toList();
  }

  /**
   * Chooses the replica that an unclean election would elect, for each partition whose logs were
   * reported.
   */
  public static ElectLeaders.Comparison forUncleanElection(
      ClusterImage image, Map<TopicPartition, Map<Integer, ReplicaLog>> logs) {
    Map<TopicPartition, ElectLeaders.Choice> choices = new HashMap<>();
    logs.forEach((name, its) ->
        image
            .topicByName(name.topic())
            .flatMap(topic -> image.partition(topic.id(), name.partition()))
            .flatMap(partition -> forUncleanElection(partition, its))
            .ifPresent(choice -> choices.put(name, choice)));
    return new ElectLeaders.Comparison(image, choices);
  }

  /**
   * Returns the replica that an unclean election elects: the one with the newest records. That may
   * be a damaged replica, because it copies its missing batches from the others before it leads.
   * Empty if a replica serves the partition, or if no replica has reported a log.
   */
  public static Optional<ElectLeaders.Choice> forUncleanElection(
      PartitionImage partition, Map<Integer, ReplicaLog> logs) {
    if (!isUnserved(partition, logs)) {
      return Optional.empty();
    }
    List<Integer> reported = partition.replicas().stream().filter(logs::containsKey).toList();
    return newestOrEmptiedReplicas(partition, reported, logs).stream()
        .min(
            Comparator.comparing((Integer broker) ->
                    log(logs, broker).isDamaged() || partition.needsRepair(broker))
                .thenComparingLong(broker -> log(logs, broker).unreadableOffsets()))
        .map(broker ->
            new ElectLeaders.Choice(
                broker, log(logs, broker).readableEnd().epoch(), log(logs, broker).isDamaged()));
  }

  /**
   * Returns whether a partition is not served, because it has no leader or its leader waits to
   * compare an ambiguous tail with other replicas.
   */
  public static boolean isUnserved(PartitionImage partition, Map<Integer, ReplicaLog> logs) {
    ReplicaLog leaders = logs.get(partition.leader());
    return partition.leader() == PartitionImage.NO_LEADER
        || (leaders != null
            && leaders.condition() == LogCondition.AMBIGUOUS_TAIL
            && partition.healthOf(partition.leader()) == ReplicaHealth.INTACT);
  }

  /**
   * Returns those of the given brokers whose logs end with the newest record, in the given order. A
   * log of the ISR or the ELR whose records were all deleted has no leader epoch, but is returned
   * instead if the others have only those deleted records.
   */
  static List<Integer> newestOrEmptiedReplicas(
      PartitionImage partition, List<Integer> brokers, Map<Integer, ReplicaLog> logs) {
    List<Integer> newest = withNewestRecord(brokers, logs);
    List<Integer> emptied =
        brokers.stream()
            .filter(partition::isInIsrOrElr)
            .filter(broker ->
                newest.stream()
                    .allMatch(
                        other -> hasDeletedAllOf(partition, log(logs, broker), log(logs, other))))
            .toList();
    return emptied.isEmpty() ? newest : withNewestRecord(emptied, logs);
  }

  private static boolean hasDeletedAllOf(
      PartitionImage partition, ReplicaLog log, ReplicaLog other) {
    int epoch = other.readableEnd().epoch();
    int uncleanEpoch = partition.trust().uncleanEpoch();
    // A restored log may predate an unclean election, after which its offsets were reused.
    boolean mayBeOlder =
        partition.trust().mayHaveOlderFiles()
            && ((uncleanEpoch > 0 && epoch >= uncleanEpoch) || epoch > partition.leaderEpoch());
    return !mayBeOlder
        && log.startOffset() == log.endOffset()
        && other.startOffset() < log.startOffset()
        && other.knownEndOffset() <= log.startOffset();
  }

  /**
   * Returns those of the given brokers whose logs end with the newest record, in the given order.
   */
  private static List<Integer> withNewestRecord(
      List<Integer> brokers, Map<Integer, ReplicaLog> logs) {
    Optional<EpochEnd> newest =
        brokers.stream()
            .map(broker -> log(logs, broker))
            .max(ReplicaLog.BY_NEWEST_RECORD)
            .map(ReplicaLog::readableEnd);
    return brokers.stream()
        .filter(broker -> newest.equals(Optional.of(log(logs, broker).readableEnd())))
        .toList();
  }

  private static ReplicaLog log(Map<Integer, ReplicaLog> logs, int broker) {
    return Objects.requireNonNull(logs.get(broker), "it has reported");
  }
}
