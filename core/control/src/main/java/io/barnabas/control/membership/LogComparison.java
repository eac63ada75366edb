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
 * The rules by which the controller chooses a leader from the replicas' logs, as pure functions.
 * Each takes the logs of the replicas that have reported, by their brokers.
 */
public final class LogComparison {
  private LogComparison() {}

  /** Whether a partition has no leader, and has replicas that may lead only after a comparison. */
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
   * The replicas that may lead a partition for which a comparison {@link #isDue}; empty if none may
   * yet.
   *
   * @param areAllIn whether every replica has reported that may still have records
   * @param isTimeUp whether the wait for further replicas is over
   * @param isMirrored whether the log has the leader epochs of another cluster
   */
  static List<Integer> newest(
      PartitionImage partition,
      Map<Integer, ReplicaLog> logs,
      boolean areAllIn,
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
      return areAllIn || isTimeUp
          ? insteadOfOutdated(partition, logs, intact, areAllIn)
          : List.of();
    }
    List<Integer> candidates = intact.stream().filter(partition::isReliedOn).toList();
    // Each candidate should have all acknowledged records, so two of them outweigh one bad disk.
    if (candidates.isEmpty() || !(candidates.size() > 1 || areAllIn || isTimeUp)) {
      return List.of();
    }
    ReplicaLog bestLog = log(logs, withNewestRecord(candidates, logs).getFirst());
    // Another replica may have records of a later epoch in place of committed ones. It is known to
    // have all that the best candidate has only if it continues the same epoch. With an earlier
    // start it has missed a deletion, and would serve the deleted records again.
    List<Integer> longer =
        intact.stream()
            .filter(broker -> !isMirrored && partition.isCleanSince(bestLog.readableEnd().epoch()))
            .filter(
                broker -> log(logs, broker).readableEnd().epoch() == bestLog.readableEnd().epoch())
            .filter(broker -> log(logs, broker).endOffset() > bestLog.endOffset())
            .filter(broker -> log(logs, broker).startOffset() >= bestLog.startOffset())
            .toList();
    return longer.isEmpty()
        ? best(partition, candidates, logs)
        : withNewestRecord(longer, logs).subList(0, 1);
  }

  /**
   * The replica that takes over from a last in-sync replica which has given way to a follower. A
   * follower that has restarted since its proof may know an older high watermark, so its length
   * suffices if no other replica can do better.
   */
  private static List<Integer> insteadOfOutdated(
      PartitionImage partition,
      Map<Integer, ReplicaLog> logs,
      List<Integer> intact,
      boolean areAllIn) {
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
    return withNewestRecord(committed.isEmpty() && areAllIn ? longEnough : committed, logs).stream()
        .limit(1)
        .toList();
  }

  /** Applies {@link #forUncleanElection(PartitionImage, Map)} to the partitions that have logs. */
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
   * The replica that an unclean election takes: the one with the newest records. That may be a
   * damaged one, because it fills its holes from the others before it leads. Empty if a replica
   * serves the partition, or if no replica has reported a log.
   */
  public static Optional<ElectLeaders.Choice> forUncleanElection(
      PartitionImage partition, Map<Integer, ReplicaLog> logs) {
    if (!isWaiting(partition, logs)) {
      return Optional.empty();
    }
    List<Integer> reported = partition.replicas().stream().filter(logs::containsKey).toList();
    return best(partition, reported, logs).stream()
        .min(
            Comparator.comparing((Integer broker) ->
                    log(logs, broker).isDamaged() || partition.needsRepair(broker))
                .thenComparingLong(broker -> log(logs, broker).unreadableOffsets()))
        .map(broker ->
            new ElectLeaders.Choice(
                broker, log(logs, broker).readableEnd().epoch(), log(logs, broker).isDamaged()));
  }

  /** Whether a partition has no leader, or one that waits for the comparison of its tail. */
  public static boolean isWaiting(PartitionImage partition, Map<Integer, ReplicaLog> logs) {
    ReplicaLog leaders = logs.get(partition.leader());
    return partition.leader() == PartitionImage.NO_LEADER
        || (leaders != null
            && leaders.condition() == LogCondition.AMBIGUOUS_TAIL
            && partition.healthOf(partition.leader()) == ReplicaHealth.INTACT);
  }

  /**
   * Those of some brokers whose logs end with the newest record, in their order. An emptied log of
   * the ISR or the ELR has no leader epoch, but takes their place if they have only records that it
   * has deleted.
   */
  static List<Integer> best(
      PartitionImage partition, List<Integer> brokers, Map<Integer, ReplicaLog> logs) {
    List<Integer> newest = withNewestRecord(brokers, logs);
    List<Integer> emptied =
        brokers.stream()
            .filter(partition::isReliedOn)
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
    // A restored log may be from before an unclean election, after which its offsets were reused.
    boolean mayBeOlder =
        partition.trust().mayHaveOlderFiles()
            && ((uncleanEpoch > 0 && epoch >= uncleanEpoch) || epoch > partition.leaderEpoch());
    return !mayBeOlder
        && log.startOffset() == log.endOffset()
        && other.startOffset() < log.startOffset()
        && other.knownEndOffset() <= log.startOffset();
  }

  /** Those of some brokers whose logs end with the newest record, in their order. */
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
