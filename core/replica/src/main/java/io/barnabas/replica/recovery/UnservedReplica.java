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
 * What this start of the node knows about a replica that it does not serve yet: the inspection of
 * its log, and the comparison with the other replicas. For one thread at a time, except for {@link
 * #summary} and {@link #cancel}.
 */
final class UnservedReplica {
  private final BatchSearch.Context node;
  private final LogDirectory directory;
  private final TopicIdPartition id;
  private final Inspection inspection;

  /** The version in which this node found damage that the metadata's mark would be about. */
  private final Optional<ReplicaVersion> ownDamage;

  /** Up to which the log has had records. A repair closes the log, which forgets that. */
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

  /** The health on which the node acts. */
  ReplicaHealth health(PartitionImage known) {
    wasMarked |= known.needsRepair(node.nodeId());
    boolean isOwnDamage = ownDamage.filter(it -> known.isCurrent(node.nodeId(), it)).isPresent();
    return LegacyRecoveryCodec.healthForBroker(known, node.nodeId(), isOwnDamage, wasMarked);
  }

  /** Notes a decision, and returns whether it differs from the one before. */
  boolean isNew(RecoveryAction action) {
    boolean differs = !lastAction.equals(Optional.of(action));
    lastAction = Optional.of(action);
    return differs;
  }

  /**
   * Begins or continues the comparison with the other replicas, and returns its result so far.
   *
   * @param completeCopies the other members of the ISR and the ELR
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

  /** After an accepted loss the other replicas copy the whole log, so all of it is checked. */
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
   * Whether an operator has accepted the loss that the repair leaves. The election's preview
   * counted on the running replicas, so a loss that one of them might have prevented is not
   * accepted.
   */
  boolean isLossAccepted(PartitionImage known) {
    return health(known) == ReplicaHealth.LOSS_ACCEPTED && !search.orElseThrow().hasFailed();
  }

  /** Hands over the repair that the comparison has prepared. A later comparison begins anew. */
  LogRepair takeRepair() {
    LogRepair repair = search.orElseThrow().repair();
    search = Optional.empty();
    return repair;
  }

  /** What was found and what the comparison is waiting for, as sentences for the operator. */
  String describe() {
    String found =
        inspection instanceof Inspection.Damaged(CorruptLogException finding)
            ? finding.getMessage()
            : "An unclean election has discarded records of this partition";
    return found + search.flatMap(BatchSearch::problem).map(problem -> ". " + problem).orElse("");
  }

  /** What the replica has, for other nodes; empty if it has nothing, or that is not known yet. */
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

  /** Ends the comparison. */
  void cancel() {
    search.ifPresent(BatchSearch::cancel);
  }
}
