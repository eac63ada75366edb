package io.barnabas.queues.partition;

import java.util.HashMap;
import java.util.Map;

/**
 * The members of a share partition, and how many records each may acquire at once. Slow members get
 * equal parts, so that all have work. Fast members get what they finish within one turn, because
 * small parts would only cost them requests. For one thread at a time.
 */
final class AcquisitionLimits {
  private static final long TURN_MS = 250;

  private record Pace(long acquiredAtMs, long recordsPerTurn) {}

  private final Map<String, Pace> members = new HashMap<>();

  void join(String member) {
    members.putIfAbsent(member, new Pace(0, 0));
  }

  void leave(String member) {
    members.remove(member);
  }

  boolean has(String member) {
    return members.containsKey(member);
  }

  int members() {
    return members.size();
  }

  void acquired(String member, long nowMs) {
    members.replace(member, new Pace(nowMs, 0));
  }

  void acknowledged(String member, long records, long nowMs) {
    members.computeIfPresent(
        member,
        (_, pace) ->
            new Pace(
                pace.acquiredAtMs(), records * TURN_MS / Math.max(1, nowMs - pace.acquiredAtMs())));
  }

  /** The most records for a member's next fetch, which is one of those that wait. */
  long of(String member, int maxLocks, long acquirable, int waitingFetches) {
    Pace pace = members.get(member);
    if (pace == null) {
      return 0;
    }
    long equalPart =
        Math.min(Math.max(1, maxLocks / members.size()), Math.ceilDiv(acquirable, waitingFetches));
    return Math.max(equalPart, pace.recordsPerTurn());
  }
}
