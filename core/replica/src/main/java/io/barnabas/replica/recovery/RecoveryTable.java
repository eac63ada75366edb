package io.barnabas.replica.recovery;

import static io.barnabas.log.recovery.Reliance.NONE;
import static io.barnabas.log.recovery.Reliance.SHARED;
import static io.barnabas.log.recovery.Reliance.SOLE;
import static io.barnabas.log.segment.LogCondition.AMBIGUOUS_TAIL;
import static io.barnabas.log.segment.LogCondition.CORRUPT;
import static io.barnabas.log.segment.LogCondition.INTACT;
import static io.barnabas.log.segment.LogCondition.LOST_TAIL;
import static io.barnabas.log.segment.LogCondition.MISSING;
import static io.barnabas.log.segment.LogCondition.OUTDATED;
import static io.barnabas.log.segment.LogCondition.TORN_TAIL;
import static io.barnabas.replica.recovery.OtherLogs.HAVE_THEM;
import static io.barnabas.replica.recovery.OtherLogs.LACK_THEM;
import static io.barnabas.replica.recovery.OtherLogs.MAY_HAVE_THEM;
import static io.barnabas.replica.recovery.OtherLogs.NOT_COMPARED;
import static io.barnabas.replica.recovery.RecoveryAction.COMPARE;
import static io.barnabas.replica.recovery.RecoveryAction.COPY_AGAIN;
import static io.barnabas.replica.recovery.RecoveryAction.FETCH_TAIL;
import static io.barnabas.replica.recovery.RecoveryAction.REPAIR;
import static io.barnabas.replica.recovery.RecoveryAction.REPORT_CORRUPTION;
import static io.barnabas.replica.recovery.RecoveryAction.SALVAGE;
import static io.barnabas.replica.recovery.RecoveryAction.SERVE;
import static io.barnabas.replica.recovery.RecoveryAction.STAY_OFFLINE;
import static io.barnabas.replica.recovery.RecoveryAction.TRUNCATE;

import io.barnabas.log.recovery.Reliance;
import io.barnabas.log.segment.LogCondition;
import io.barnabas.metadata.recovery.ReplicaHealth;
import java.util.List;
import java.util.Set;

/**
 * Decides what a broker does with a replica that it is opening or has found damaged. Every
 * combination of the inputs matches exactly one row, and the manual's table is generated from these
 * rows.
 *
 * <p>The inputs are the replica's health in the metadata, the condition of its files, how much an
 * election would rely on it, and what the other replicas have. For the last in-sync replica the
 * reliance is {@code SOLE} if the ELR is empty, and {@code SHARED} otherwise. A row matches any
 * value of an input that it does not name.
 *
 * <p>The table does not decide which replica leads. A replica that is served after a crash leads
 * only if the controller's {@code LogComparison} finds none with newer records. It becomes {@code
 * OUTDATED} as soon as a follower proves that it has lost acknowledged records.
 */
final class RecoveryTable {
  /**
   * The inputs of one recovery decision.
   *
   * @param skipsLostRecords whether the partition may continue without records that no replica has
   */
  record Situation(
      ReplicaHealth health,
      LogCondition log,
      Reliance reliance,
      OtherLogs others,
      boolean skipsLostRecords) {}

  /**
   * The left side of a row in the recovery table. It matches each situation whose inputs are all
   * among the given values.
   */
  record Pattern(
      ReplicaHealth health,
      Set<LogCondition> logs,
      Set<Reliance> reliances,
      Set<OtherLogs> others,
      Set<Boolean> skipsLostRecords) {
    private Pattern log(LogCondition... some) {
      return new Pattern(health, Set.of(some), reliances, others, skipsLostRecords);
    }

    private Pattern reliance(Reliance... some) {
      return new Pattern(health, logs, Set.of(some), others, skipsLostRecords);
    }

    private Pattern others(OtherLogs... some) {
      return new Pattern(health, logs, reliances, Set.of(some), skipsLostRecords);
    }

    private Pattern skipping(boolean isAllowed) {
      return new Pattern(health, logs, reliances, others, Set.of(isAllowed));
    }

    private Row then(RecoveryAction action, String reason) {
      return new Row(this, action, reason);
    }

    boolean matches(Situation situation) {
      return health == situation.health()
          && logs.contains(situation.log())
          && reliances.contains(situation.reliance())
          && others.contains(situation.others())
          && skipsLostRecords.contains(situation.skipsLostRecords());
    }
  }

  /**
   * One row of the recovery table: a pattern, its action, and a sentence that says why the action
   * is right.
   */
  record Row(Pattern when, RecoveryAction action, String reason) {}

  private static final Pattern TRUSTED = any(ReplicaHealth.INTACT);
  private static final Pattern REPORTED = any(ReplicaHealth.CORRUPT);
  private static final Pattern SUPERSEDED = any(ReplicaHealth.SUPERSEDED);
  private static final Pattern ACCEPTED = any(ReplicaHealth.LOSS_ACCEPTED);

  /** Matches a corrupt replica when no other replica is known to have all acknowledged records. */
  private static final Pattern LAST_COPY =
      REPORTED.reliance(SOLE).log(AMBIGUOUS_TAIL, LOST_TAIL, OUTDATED, CORRUPT);

  /**
   * Matches a corrupt replica that is not needed as the leader, so that it can be repaired from
   * one.
   */
  private static final Pattern FOLLOWER =
      REPORTED.reliance(SHARED, NONE).log(AMBIGUOUS_TAIL, LOST_TAIL, OUTDATED, CORRUPT, MISSING);

  static final List<Row> ROWS =
      List.of(
          // In these rows the metadata lists the replica as intact.
          TRUSTED.log(INTACT).then(SERVE, "Nothing is wrong."),
          TRUSTED.log(TORN_TAIL).then(TRUNCATE, "An interrupted write was never acknowledged."),
          TRUSTED
              .log(AMBIGUOUS_TAIL)
              .reliance(SOLE)
              .then(TRUNCATE, "No other replica can tell whether it was acknowledged."),
          TRUSTED
              .log(AMBIGUOUS_TAIL)
              .reliance(SHARED)
              .others(NOT_COMPARED)
              .then(COMPARE, "The ISR and the ELR have all acknowledged records."),
          TRUSTED
              .log(AMBIGUOUS_TAIL)
              .reliance(SHARED)
              .others(MAY_HAVE_THEM)
              .then(STAY_OFFLINE, "Leading without the tail could make others truncate it."),
          TRUSTED
              .log(AMBIGUOUS_TAIL)
              .reliance(SHARED)
              .others(HAVE_THEM)
              .then(REPORT_CORRUPTION, "The longer log must lead."),
          TRUSTED
              .log(AMBIGUOUS_TAIL)
              .reliance(SHARED)
              .others(LACK_THEM)
              .then(TRUNCATE, "The tail was never acknowledged."),
          TRUSTED
              .log(AMBIGUOUS_TAIL)
              .reliance(NONE)
              .then(REPORT_CORRUPTION, "The tail is kept until a leader can replace it."),
          TRUSTED
              .log(LOST_TAIL, OUTDATED, CORRUPT, MISSING)
              .then(REPORT_CORRUPTION, "No election may rely on the replica."),

          // In these rows the broker has reported the replica as corrupt.
          REPORTED.log(INTACT).then(SERVE, "An operator has put good files back."),
          REPORTED
              .log(TORN_TAIL)
              .then(TRUNCATE, "The same, but the files end in an interrupted write."),
          REPORTED.reliance(SOLE).log(MISSING).then(STAY_OFFLINE, "The folder may be put back."),
          LAST_COPY
              .others(NOT_COMPARED)
              .then(COMPARE, "Replicas that are behind or corrupt may have the batches."),
          LAST_COPY.others(HAVE_THEM).then(REPAIR, "No record is lost."),
          LAST_COPY
              .others(MAY_HAVE_THEM)
              .then(STAY_OFFLINE, "A better copy may return, or be elected."),
          LAST_COPY
              .others(LACK_THEM)
              .skipping(true)
              .then(SALVAGE, "No better copy exists. The status reports the loss."),
          LAST_COPY
              .others(LACK_THEM)
              .skipping(false)
              .then(STAY_OFFLINE, "Only an operator may give the records up."),
          FOLLOWER.others(NOT_COMPARED).then(COMPARE, "The leader should have the batches."),
          FOLLOWER.others(HAVE_THEM).then(REPAIR, "Only the damaged batches need to be copied."),
          FOLLOWER
              .others(MAY_HAVE_THEM)
              .then(STAY_OFFLINE, "The next leader may need these files for its repair."),
          FOLLOWER
              .log(AMBIGUOUS_TAIL, LOST_TAIL, OUTDATED)
              .others(LACK_THEM)
              .then(FETCH_TAIL, "The records before the tail are intact."),
          FOLLOWER
              .log(CORRUPT, MISSING)
              .others(LACK_THEM)
              .then(COPY_AGAIN, "The log cannot be repaired in place."),

          // In these rows an operator has accepted a loss by an unclean election.
          SUPERSEDED
              .others(NOT_COMPARED)
              .then(COMPARE, "The elected replica may not have finished its salvage."),
          SUPERSEDED
              .others(MAY_HAVE_THEM)
              .then(STAY_OFFLINE, "The elected replica may need these files for its salvage."),
          SUPERSEDED
              .others(HAVE_THEM, LACK_THEM)
              .then(COPY_AGAIN, "It must not keep records in the leader's gaps."),
          ACCEPTED
              .others(NOT_COMPARED)
              .then(COMPARE, "The running replicas may have some of the batches."),
          ACCEPTED
              .others(HAVE_THEM, MAY_HAVE_THEM, LACK_THEM)
              .then(SALVAGE, "The operator has ended the wait."));

  private RecoveryTable() {}

  private static Pattern any(ReplicaHealth health) {
    return new Pattern(
        health,
        Set.of(LogCondition.values()),
        Set.of(Reliance.values()),
        Set.of(OtherLogs.values()),
        Set.of(true, false));
  }

  static RecoveryAction decide(Situation situation) {
    for (Row row : ROWS) {
      if (row.when().matches(situation)) {
        return row.action();
      }
    }
    throw new IllegalStateException("No row of the recovery table matches " + situation);
  }
}
