package io.barnabas.queues.partition;

import java.util.HashMap;
import java.util.Map;

/**
 * Tracks the members of a share partition, and limits how many records each may acquire per fetch.
 * Slow members get equal shares, so that all have work. Fast members get as many as they process in
 * 250 ms, because smaller shares would only cost more requests. Not thread-safe.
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

  /**
   * Returns the maximum number of records that a member's waiting fetch may acquire, or 0 if the
   * member has left.
   */
  long maxRecordsFor(String member, int maxLocks, long acquirable, int waitingFetches) {
    Pace pace = members.get(member);
    if (pace == null) {
      return 0;
    }
    long equalPart =
        Math.min(Math.max(1, maxLocks / members.size()), Math.ceilDiv(acquirable, waitingFetches));
    return Math.max(equalPart, pace.recordsPerTurn());
  }
}
