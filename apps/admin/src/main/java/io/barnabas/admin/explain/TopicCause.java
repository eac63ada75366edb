package io.barnabas.admin.explain;

import static io.barnabas.admin.explain.Severity.ERROR;
import static io.barnabas.admin.explain.Severity.NOTE;
import static io.barnabas.admin.explain.Severity.WARNING;

/**
 * The causes of findings about partitions. A replica's cause is an error if it leaves its partition
 * offline or below min.insync.replicas.
 */
public enum TopicCause implements Cause {
  BROKER_FENCED(WARNING),
  BROKER_UNREGISTERED(WARNING),
  DISK_FULL(WARNING),
  DISK_HUNG(WARNING),
  DISK_FAILED(WARNING),
  /** The node runs, but cannot open the replica. */
  REPLICA_OFFLINE(WARNING),
  FOLLOWER_FETCH_FAILS(WARNING),
  FOLLOWER_NOT_FETCHING(WARNING),
  /** The follower fetches the same records again and again. */
  FOLLOWER_STUCK(WARNING),
  FOLLOWER_THROTTLED(WARNING),
  FOLLOWER_BEHIND(WARNING),
  /** The replica is outside the ISR, and no report says what keeps it there. */
  REPLICA_OUT_OF_SYNC(WARNING),
  NO_ELIGIBLE_REPLICA(ERROR),
  /** After a crash, the controller compares the replicas' logs before it elects one. */
  COMPARING_REPLICAS(ERROR),
  /** The ISR is below its minimum, and the leader has records above the high watermark. */
  HIGH_WATERMARK_STOPPED(ERROR),
  /**
   * The ISR is below min.insync.replicas. Only the list of topics uses this cause, since it does
   * not look for a more specific one.
   */
  UNDER_MIN_ISR(ERROR),
  LEADER_SILENT(WARNING),
  /** A node in the ISR does not respond, and no controller can replace it. */
  NO_ACTIVE_CONTROLLER(ERROR),
  REASSIGNING(NOTE),

  LEADER_FAILED(NOTE),
  LEADER_SHUT_DOWN(NOTE),
  LEADER_STORAGE_FAILED(NOTE),
  LEADER_RETURNED(NOTE),
  LEADER_REASSIGNED(NOTE),
  PREFERRED_ELECTION(NOTE),
  UNCLEAN_ELECTION(NOTE),
  /** The partition's leader changed for a reason that has no cause of its own. */
  LEADER_CHANGED(NOTE),

  /** A partition no longer serves acknowledged records, and no operator has accepted that. */
  RECORDS_LOST(ERROR),
  /** Recovery or a truncation has removed files from a log, and kept them for inspection. */
  FILES_SET_ASIDE(NOTE),

  RETENTION_NEXT_CHECK(NOTE),
  RETENTION_ACTIVE_SEGMENT(NOTE),
  RETENTION_WHOLE_SEGMENT(NOTE),
  RETENTION_FUTURE_TIMESTAMP(NOTE),
  RETENTION_NOT_REPLICATED(NOTE),
  COMPACTION_ACTIVE_SEGMENT(NOTE),
  COMPACTION_DIRTY_RATIO(NOTE),
  COMPACTION_MIN_LAG(NOTE),
  COMPACTION_OPEN_TRANSACTION(NOTE),
  COMPACTION_NOT_REPLICATED(NOTE),
  COMPACTION_MOVING(NOTE),
  COMPACTION_OFF(WARNING),
  COMPACTION_FAILED(WARNING),

  TIERED(NOTE),
  TIERING_COPY_DISABLED(NOTE),
  TIERING_FAILS(WARNING),

  WRITES_REFUSED(WARNING),
  WRONG_SCHEMA_STORED(WARNING),
  OPEN_TRANSACTION(WARNING);

  private final Severity severity;

  TopicCause(Severity severity) {
    this.severity = severity;
  }

  @Override
  public Severity severity() {
    return severity;
  }

  @Override
  public Scope scope() {
    return switch (this) {
      case WRITES_REFUSED, WRONG_SCHEMA_STORED, OPEN_TRANSACTION -> Scope.CLIENTS;
      default -> Scope.CLUSTER;
    };
  }
}
