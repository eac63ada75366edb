package io.barnabas.replica.recovery;

import io.barnabas.log.LogDirectory;
import io.barnabas.log.PartitionLog;
import io.barnabas.log.recovery.LogRepair;
import io.barnabas.log.recovery.OffsetRange;
import io.barnabas.log.recovery.Reliance;
import io.barnabas.log.recovery.ReplicaLog;
import io.barnabas.log.segment.CorruptLogException;
import io.barnabas.log.segment.EpochEnd;
import io.barnabas.log.segment.LogCondition;
import io.barnabas.log.settings.LogConfig;
import io.barnabas.metadata.LegacyRecoveryCodec;
import io.barnabas.metadata.PartitionImage;
import io.barnabas.metadata.recovery.ReplicaHealth;
import io.barnabas.metadata.recovery.ReplicaVersion;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.TopicIdPartition;

/**
 * The recovery state of a replica that is not served yet: the inspection of its log, and the
 * comparison with the other replicas. It is kept only in memory. Only one thread at a time may use
 * it, except that any thread may call {@link #summary} and {@link #cancel}.
 */
final class UnservedReplica {
  private final BatchSearch.Context node;
  private final LogDirectory directory;
  private final TopicIdPartition id;
  private final Inspection inspection;

  /**
   * The version of the replica's health in which this node has found the damage itself. It is empty
   * if the metadata marked the replica for another reason, such as an unclean election.
   */
  private final Optional<ReplicaVersion> ownDamage;

  /**
   * The end offset that the log is known to have reached. It is kept here because a repair closes
   * the log, which then forgets it.
   */
  private final long knownEndOffset;

  private boolean wasMarked;
  private Optional<TailComparison> tail = Optional.empty();
  private volatile Optional<BatchSearch> search = Optional.empty();
  private Optional<RecoveryAction> lastAction = Optional.empty();

  UnservedReplica(
      BatchSearch.Context node,
      LogDirectory directory,
      TopicIdPartition id,
      Inspection inspection,
      Optional<ReplicaVersion> ownDamage,
      long knownEndOffset) {
    this.node = node;
    this.directory = directory;
    this.id = id;
    this.inspection = inspection;
    this.ownDamage = ownDamage;
    this.knownEndOffset = knownEndOffset;
  }

  LogDirectory directory() {
    return directory;
  }

  TopicIdPartition id() {
    return id;
  }

  Inspection inspection() {
    return inspection;
  }

  long knownEndOffset() {
    return knownEndOffset;
  }

  /**
   * Returns the replica's health as the recovery table needs it. Below feature level 4 the metadata
   * does not distinguish corrupt from superseded, so this uses what the node has observed.
   */
  ReplicaHealth health(PartitionImage known) {
    wasMarked |= known.needsRepair(node.nodeId());
    boolean isOwnDamage = ownDamage.filter(it -> known.isCurrent(node.nodeId(), it)).isPresent();
    return LegacyRecoveryCodec.healthForBroker(known, node.nodeId(), isOwnDamage, wasMarked);
  }

  /**
   * Records the action that was decided, and returns whether it differs from the previous one, so
   * that each is logged once.
   */
  boolean recordActionIfChanged(RecoveryAction action) {
    boolean differs = !lastAction.equals(Optional.of(action));
    lastAction = Optional.of(action);
    return differs;
  }

  /**
   * Begins or continues the comparison with the other replicas, and returns its result so far.
   *
   * @param completeCopies the other members of the ISR and the ELR that are not marked as damaged
   */
  OtherLogs compare(
      PartitionImage known, Reliance reliance, List<Integer> completeCopies, LogConfig config)
      throws IOException {
    ReplicaHealth health = health(known);
    if (health == ReplicaHealth.INTACT) {
      if (tail.isEmpty()) {
        tail =
            Optional.of(
                new TailComparison(
                    node.links().logEnds(),
                    id,
                    summary().orElseThrow(),
                    () -> node.wake().accept(id.topicId())));
      }
      return tail.get().compare(completeCopies);
    }
    if (search.filter(it -> it.health() == health).isEmpty()) {
      cancel();
      search =
          Optional.of(
              new BatchSearch(
                  node,
                  directory,
                  id,
                  health,
                  inspection.condition(),
                  beginRepair(health, known, config)));
    }
    return search.get().compare(known, reliance);
  }

  /**
   * Prepares the repair of the log's damaged range; empty if there are no files to repair. After an
   * accepted loss the whole log is checked, because the other replicas will replace their logs with
   * it.
   */
  private Optional<LogRepair> beginRepair(
      ReplicaHealth health, PartitionImage known, LogConfig config) throws IOException {
    OffsetRange suspect;
    if (health == ReplicaHealth.LOSS_ACCEPTED) {
      suspect = new OffsetRange(0, Long.MAX_VALUE);
    } else if (inspection instanceof Inspection.Damaged(CorruptLogException finding)
        && finding.condition() != LogCondition.MISSING) {
      directory.checkFolder(id);
      suspect =
          new OffsetRange(
              finding.firstOffset(), Math.min(finding.lastOffset(), Long.MAX_VALUE - 1) + 1);
    } else {
      return Optional.empty();
    }
    return Optional.of(
        directory.beginRepair(id, config, known.leaderEpoch(), suspect, knownEndOffset));
  }

  /**
   * Whether an operator has accepted the loss that remains after the repair. The preview of the
   * unclean election counted on the running replicas, so the loss is not accepted if one of them
   * could not be read.
   */
  boolean isLossAccepted(PartitionImage known) {
    return health(known) == ReplicaHealth.LOSS_ACCEPTED && !search.orElseThrow().hasFailed();
  }

  /**
   * Returns the repair that the comparison has prepared, and discards the comparison. A later
   * comparison starts from the beginning.
   */
  LogRepair takeRepair() {
    LogRepair repair = search.orElseThrow().repair();
    search = Optional.empty();
    return repair;
  }

  /** Describes the damage and what the comparison is waiting for, in sentences for the operator. */
  String describe() {
    String found =
        inspection instanceof Inspection.Damaged(CorruptLogException finding)
            ? finding.getMessage()
            : "An unclean election has discarded records of this partition";
    return found + search.flatMap(BatchSearch::problem).map(problem -> ". " + problem).orElse("");
  }

  /**
   * Returns a summary of this replica's log for other nodes. It is empty if the replica has no
   * records, or if its files have not been scanned yet.
   */
  Optional<ReplicaLog> summary() {
    Optional<ReplicaLog> surveyed = search.flatMap(BatchSearch::summary);
    return switch (inspection) {
      case Inspection.Intact(PartitionLog log) ->
          Optional.of(
              ReplicaLog.intact(
                  new EpochEnd(log.latestEpoch().value(), log.view().logEndOffset()), 0));
      case Inspection.Damaged(CorruptLogException finding) ->
          switch (finding.condition()) {
            case AMBIGUOUS_TAIL, OUTDATED ->
                finding
                    .readableEnd()
                    .map(end ->
                        new ReplicaLog(
                            finding.condition(),
                            end,
                            0,
                            0,
                            Math.max(knownEndOffset, end.endOffset()),
                            0));
            default -> surveyed;
          };
    };
  }

  /** Cancels the search for missing batches, if one is running. */
  void cancel() {
    search.ifPresent(BatchSearch::cancel);
  }
}
