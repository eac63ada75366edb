package io.barnabas.admin.explain.group;

import io.barnabas.admin.explain.Cause;
import io.barnabas.admin.explain.Scope;
import io.barnabas.admin.explain.Severity;

/** The causes of the findings about a group. */
public enum GroupProblem implements Cause {
  NO_SUCH_GROUP(Severity.WARNING),
  COORDINATOR_UNAVAILABLE(Severity.ERROR),
  NO_MEMBERS(Severity.WARNING),
  CONSUMER_NOT_AUTHORIZED(Severity.ERROR),
  TOPIC_MISSING(Severity.WARNING),
  PARTITION_UNAVAILABLE(Severity.ERROR),
  HELD_BY_TRANSACTION(Severity.WARNING),
  PENDING_OFFSETS(Severity.WARNING),
  IDLE_MEMBERS(Severity.NOTE),
  STARTED_AT_END(Severity.NOTE),
  CAUGHT_UP(Severity.NOTE),
  RARE_COMMITS(Severity.NOTE),
  PARTITION_STUCK(Severity.WARNING),
  CONSUMER_THROTTLED(Severity.WARNING),
  PARTITION_SKEW(Severity.WARNING),
  CONSUMERS_TOO_SLOW(Severity.WARNING),
  KEEPS_REBALANCING(Severity.WARNING),
  WAITING_FOR_MEMBER(Severity.WARNING),
  MEMBER_REMOVED(Severity.NOTE),
  OFFSET_OUT_OF_RANGE(Severity.WARNING),
  OFFSETS_RESET(Severity.NOTE),
  NON_MEMBER_COMMITTED(Severity.NOTE),
  OFFSETS_DELETED(Severity.NOTE),
  OFFSETS_EXPIRED(Severity.NOTE),
  DEAD_LETTERS_FAILING(Severity.ERROR),
  SHARE_STATE_FAILING(Severity.ERROR),
  HEAP_LIMITS_DELIVERY(Severity.WARNING),
  WINDOW_FULL(Severity.WARNING),
  HELD_BY_TIMESTAMP(Severity.WARNING),
  RECORDS_DELAYED(Severity.NOTE),
  RECORDS_DISCARDED(Severity.WARNING),
  SLOW_RECORD(Severity.NOTE),
  DEAD_LETTERS_WRITTEN(Severity.NOTE);

  private final Severity severity;

  GroupProblem(Severity severity) {
    this.severity = severity;
  }

  @Override
  public Severity severity() {
    return severity;
  }

  @Override
  public Scope scope() {
    return switch (this) {
      case COORDINATOR_UNAVAILABLE,
          PARTITION_UNAVAILABLE,
          SHARE_STATE_FAILING,
          HEAP_LIMITS_DELIVERY ->
          Scope.CLUSTER;
      default -> Scope.CLIENTS;
    };
  }
}
