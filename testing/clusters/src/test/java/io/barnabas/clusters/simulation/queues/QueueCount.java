package io.barnabas.clusters.simulation.queues;

/** What a run counts, to show that the checks had something to check. Most count records. */
public enum QueueCount {
  JOBS,
  ABORTED,
  ACCEPTED,
  RELEASED,
  RENEWED,
  REFUSED_ACKS,
  UNKNOWN_ACKS,
  REDELIVERED,
  REDELIVERED_BY_ANOTHER_NODE,
  BACKOFFS_OVER_FAILOVER,
  DEAD_REJECTED,
  DEAD_AT_LIMIT,
  DEAD_EXPIRED,
  REDRIVEN,
  STALLED_PAST_LOCK,
  DROPPED_CONNECTIONS,
  FETCHES_AT_DEPOSED_LEADER,
  FULL_WINDOWS
}
