package io.barnabas.replica.isr;

import io.barnabas.metadata.Cause;
import java.util.concurrent.TimeUnit;

/**
 * What a leader knows about one follower: the durable range of its log, when it was last caught up,
 * and whether it appends the records that it is sent. Guarded by the replica's lock.
 */
final class FollowerProgress {
  private static final long UNKNOWN = -1;

  /**
   * A follower is stuck when it has fetched the same records again and again for this long. A
   * shorter time could be explained by a lost response.
   */
  private static final long STUCK_AFTER_NANOS = TimeUnit.SECONDS.toNanos(1);

  /**
   * How long a follower still counts as recently stuck after it has made progress. A follower with
   * a full disk makes progress for a moment whenever retention frees some space.
   */
  private static final long RECENTLY_STUCK_NANOS = TimeUnit.SECONDS.toNanos(10);

  private LogBounds bounds = new LogBounds(UNKNOWN, UNKNOWN);
  private long brokerEpoch = UNKNOWN;
  private long lastFetchNanos;
  private long leaderEndAtLastFetch = UNKNOWN;
  private long caughtUpNanos;

  /**
   * The lag target: the leader's log end offset at an earlier report of a stream, and the time of
   * that report. It is kept until the follower reaches it.
   */
  private long lagTargetOffset = UNKNOWN;

  private long lagTargetNanos;

  /**
   * Whether the follower had all of the leader's records at its last fetch, and nothing was
   * appended since.
   */
  private boolean atEnd;

  /** Whether the response to the follower's last fetch had records. */
  private boolean lastResponseHadRecords;

  /**
   * Whether the follower has fetched the same offset again after a response with records, and has
   * made no progress since.
   */
  private boolean isRepeatingFetch;

  private long stuckSinceNanos;
  private long recentlyStuckUntilNanos;

  /**
   * Creates the progress of a follower that has not fetched yet. It counts as caught up now, which
   * gives it the full allowed lag time for its first fetch.
   */
  FollowerProgress(long nowNanos) {
    caughtUpNanos = nowNanos;
    lastFetchNanos = nowNanos;
    lagTargetNanos = nowNanos;
    recentlyStuckUntilNanos = nowNanos;
  }

  /** Returns the offset below which the follower's log is durable, or -1 before its first fetch. */
  long flushedEnd() {
    return bounds.end();
  }

  /** Returns the follower's log start offset, or -1 if it has not reported one. */
  long logStart() {
    return bounds.start();
  }

  /**
   * Whether the offset is within the follower's log, so that a consumer could start reading there.
   */
  boolean hasOffset(long offset) {
    return bounds.contains(offset);
  }

  FollowerPosition position(int node, long nowNanos) {
    return new FollowerPosition(
        node,
        bounds,
        atEnd,
        nowNanos - lastFetchNanos,
        atEnd ? 0 : nowNanos - caughtUpNanos,
        isStuck(nowNanos));
  }

  /** Returns the broker epoch in the follower's last fetch, or -1 before its first fetch. */
  long brokerEpoch() {
    return brokerEpoch;
  }

  /**
   * Records whether the follower is fetching the same offset again although the previous response
   * had records, and returns that. Call it before {@link #recordFetch}.
   *
   * @param responseHasRecords whether the response to this fetch has records
   */
  boolean recordIfRepeatedFetch(long offset, boolean responseHasRecords, long nowNanos) {
    boolean again = lastResponseHadRecords && offset == flushedEnd();
    lastResponseHadRecords = responseHasRecords;
    if (again && !isRepeatingFetch) {
      stuckSinceNanos = nowNanos;
    }
    isRepeatingFetch = again || (isRepeatingFetch && offset == flushedEnd());
    if (again && isStuck(nowNanos)) {
      recentlyStuckUntilNanos = nowNanos + RECENTLY_STUCK_NANOS;
    }
    return again;
  }

  /**
   * Whether the follower is stuck: for at least a second it has kept fetching the same offset
   * although it was sent records.
   */
  boolean isStuck(long nowNanos) {
    return isRepeatingFetch && nowNanos - stuckSinceNanos >= STUCK_AFTER_NANOS;
  }

  /** Whether the follower is stuck, or was stuck within the last ten seconds. */
  boolean wasStuckRecently(long nowNanos) {
    return nowNanos - recentlyStuckUntilNanos < 0;
  }

  void recordFetch(LogBounds log, long epoch, long leaderEnd, long nowNanos) {
    long offset = log.end();
    if (atEnd || offset >= leaderEnd) {
      caughtUpNanos = nowNanos;
    } else if (leaderEndAtLastFetch != UNKNOWN
        && offset >= leaderEndAtLastFetch
        && lastFetchNanos - caughtUpNanos > 0) {
      // The follower now has everything that the leader had at its previous fetch.
      caughtUpNanos = lastFetchNanos;
    }
    atEnd = offset >= leaderEnd;
    bounds = log;
    brokerEpoch = epoch;
    leaderEndAtLastFetch = leaderEnd;
    lastFetchNanos = nowNanos;
  }

  /**
   * Records a report of a stream. Under load, every report is a round trip old, so it never reaches
   * the log end offset of the previous one. The follower is therefore measured by the lag target.
   */
  void recordReport(LogBounds log, long leaderEnd, long nowNanos) {
    if (log.end() >= lagTargetOffset) {
      if (lagTargetNanos - caughtUpNanos > 0) {
        caughtUpNanos = lagTargetNanos;
      }
      lagTargetOffset = leaderEnd;
      lagTargetNanos = nowNanos;
    }
    recordIfRepeatedFetch(log.end(), false, nowNanos);
    recordFetch(log, brokerEpoch, leaderEnd, nowNanos);
  }

  /**
   * Updates the follower's progress after an append by the leader. A follower that had all records
   * was caught up until now, even if it has not fetched for a while. It still has all of them if
   * the append was a duplicate, or if it has already fetched the new records.
   *
   * @return whether the follower still has all of the leader's records
   */
  boolean onLeaderAppend(long leaderEnd, long nowNanos) {
    if (atEnd) {
      atEnd = bounds.end() >= leaderEnd;
      caughtUpNanos = nowNanos;
    }
    return atEnd;
  }

  /**
   * Restarts the follower's lag timer when it joins the ISR. It joins at the high watermark, and so
   * gets the full allowed lag time to reach the log end offset.
   */
  void onJoinedIsr(long nowNanos) {
    caughtUpNanos = nowNanos;
  }

  /**
   * Whether the follower has had all of the leader's records at some moment within the allowed lag
   * time.
   */
  boolean isCaughtUp(long leaderEnd, long nowNanos, long lagNanos) {
    return bounds.end() == leaderEnd || nowNanos - caughtUpNanos <= lagNanos;
  }

  /**
   * Returns the cause to record when this follower is removed from the ISR: silent, stuck or slow.
   * A running follower fetches many times within the allowed lag time, so it counts as silent after
   * half of that time without a fetch.
   */
  Cause lagCause(int broker, long leaderEnd, long nowNanos, long lagNanos) {
    if (nowNanos - lastFetchNanos > lagNanos / 2 || flushedEnd() == UNKNOWN) {
      return cause(Cause.Type.FOLLOWER_SILENT, broker, nowNanos - lastFetchNanos, leaderEnd);
    }
    return isStuck(nowNanos)
        ? stuckCause(broker, nowNanos)
        : cause(Cause.Type.FOLLOWER_SLOW, broker, nowNanos - caughtUpNanos, leaderEnd);
  }

  /**
   * Returns the cause to record when a follower is removed from the ISR because it does not append
   * the records that it is sent.
   */
  Cause stuckCause(int broker, long nowNanos) {
    return cause(
        Cause.Type.FOLLOWER_STUCK, broker, nowNanos - stuckSinceNanos, leaderEndAtLastFetch);
  }

  private Cause cause(Cause.Type type, int broker, long nanos, long leaderEnd) {
    long lagOffsets = flushedEnd() == UNKNOWN ? 0 : leaderEnd - flushedEnd();
    return Cause.of(type, broker, TimeUnit.NANOSECONDS.toMillis(nanos), lagOffsets);
  }
}
