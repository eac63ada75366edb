package io.barnabas.clusters.simulation.queues;

import java.util.Arrays;
import java.util.EnumMap;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;

/** How often things happened in some runs, to show that the checks had something to check. */
public final class QueueTotals {
  /** Most of these count records. */
  enum Count {
    RECORDS,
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
    STALLED_PAST_LOCK,
    DROPPED_CONNECTIONS,
    FETCHES_AT_DEPOSED_LEADER,
    FULL_WINDOWS,
    LEADER_EPOCHS,
    SHARE_COORDINATOR_EPOCHS,
    GROUP_COORDINATOR_EPOCHS,
    POWER_FAILURES,
    SIMULATED_MS
  }

  private final Map<Count, Long> counts = new EnumMap<>(Count.class);
  private int runs;

  public void add(QueuesRun.Result result) {
    runs++;
    result.counts().forEach((what, count) -> counts.merge(what, count, Long::sum));
  }

  double perSeed(Count what) {
    return (double) counts.getOrDefault(what, 0L) / runs;
  }

  @Override
  public String toString() {
    return Arrays.stream(Count.values())
        .map(what -> String.format(Locale.ROOT, "%s %.2f", what, perSeed(what)))
        .collect(Collectors.joining(", ", "per seed: ", ""));
  }
}
