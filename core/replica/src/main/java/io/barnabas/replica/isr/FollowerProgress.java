package io.barnabas.replica.isr;

import io.barnabas.metadata.Cause;
import java.util.concurrent.TimeUnit;

/**
 * A leader's knowledge of one follower: its log, whether it is caught up, and whether it accepts
 * records. Guarded by the replica's lock.
 */
final class FollowerProgress {
  private static final long UNKNOWN = -1;

  /** A follower that accepts nothing for this long has not merely lost a response. */
  private static final long REFUSES_NANOS = TimeUnit.SECONDS.toNanos(1);

  /**
   * A follower with a full disk accepts records for a moment whenever some are deleted there. So it
   * counts as refusing for this long after its last refusal.
   */
  private static final long DISTRUST_NANOS = TimeUnit.SECONDS.toNanos(10);

  private LogBounds bounds = new LogBounds(UNKNOWN, UNKNOWN);
  private long brokerEpoch = UNKNOWN;
  private long lastFetchNanos;
  private long leaderEndThen = UNKNOWN;
  private long caughtUpNanos;

  /** Whether the follower has all of the leader's records, as far as the leader knows. */
  private boolean atEnd;

  /** Whether the response to its last request had records. */
  private boolean sent;

  /** Whether it has repeated a request since then, without accepting the records. */
  private boolean stuck;

  private long stuckSinceNanos;
  private long trustedFromNanos;

  /** The follower counts as caught up at first, until it has had time to prove that. */
  FollowerProgress(long nowNanos) {
    caughtUpNanos = nowNanos;
    lastFetchNanos = nowNanos;
    trustedFromNanos = nowNanos;
  }

  /** All records below this offset are on the follower's disk; -1 before its first fetch. */
  long flushedEnd() {
    return bounds.end();
  }

  /** The start of the follower's log; -1 if it has not stated it. */
  long logStart() {
    return bounds.start();
  }

  /** Whether a consumer may begin to read at this offset on the follower. */
  boolean has(long offset) {
    return bounds.have(offset);
  }

  FollowerPosition position(int node, long nowNanos) {
    return new FollowerPosition(
        node,
        bounds,
        atEnd,
        nowNanos - lastFetchNanos,
        atEnd ? 0 : nowNanos - caughtUpNanos,
        refuses(nowNanos));
  }

  /** The broker epoch in its last fetch; -1 if there was none. */
  long brokerEpoch() {
    return brokerEpoch;
  }

  /**
   * Whether the follower repeats a request whose response had records. Must be called before {@link
   * #fetched}.
   *
   * @param responded whether it gets records now
   */
  boolean asksAgain(long offset, boolean responded, long nowNanos) {
    boolean again = sent && offset == flushedEnd();
    sent = responded;
    if (again && !stuck) {
      stuckSinceNanos = nowNanos;
    }
    stuck = again || (stuck && offset == flushedEnd());
    if (again && refuses(nowNanos)) {
      trustedFromNanos = nowNanos + DISTRUST_NANOS;
    }
    return again;
  }

  /** Whether it has repeatedly not accepted records for some time. */
  boolean refuses(long nowNanos) {
    return stuck && nowNanos - stuckSinceNanos >= REFUSES_NANOS;
  }

  /** Whether it refuses records, or did so recently. */
  boolean refusedLately(long nowNanos) {
    return nowNanos - trustedFromNanos < 0;
  }

  void fetched(LogBounds log, long epoch, long leaderEnd, long nowNanos) {
    long offset = log.end();
    if (atEnd || offset >= leaderEnd) {
      caughtUpNanos = nowNanos;
    } else if (leaderEndThen != UNKNOWN
        && offset >= leaderEndThen
        && lastFetchNanos - caughtUpNanos > 0) {
      // The follower now has everything that the leader had at its previous fetch.
      caughtUpNanos = lastFetchNanos;
    }
    atEnd = offset >= leaderEnd;
    bounds = log;
    brokerEpoch = epoch;
    leaderEndThen = leaderEnd;
    lastFetchNanos = nowNanos;
  }

  /**
   * Notes the leader's log end after an append. A follower that had all records so far was caught
   * up until now, although it has not fetched meanwhile. It stays so if the append was a duplicate,
   * or if it has fetched those records already.
   *
   * @return whether it still has all records
   */
  boolean leaderAppended(long leaderEnd, long nowNanos) {
    if (atEnd) {
      atEnd = bounds.end() >= leaderEnd;
      caughtUpNanos = nowNanos;
    }
    return atEnd;
  }

  /** A follower joins at the high watermark, and gets the allowed lag to reach the log's end. */
  void joinedIsr(long nowNanos) {
    caughtUpNanos = nowNanos;
  }

  /** Whether the follower had all of the leader's records at some time within the allowed lag. */
  boolean isCaughtUp(long leaderEnd, long nowNanos, long lagNanos) {
    return bounds.end() == leaderEnd || nowNanos - caughtUpNanos <= lagNanos;
  }

  /**
   * Why the follower is not caught up. A follower that runs fetches many times within the allowed
   * lag, so half of it without a fetch is silence.
   */
  Cause whyBehind(int broker, long leaderEnd, long nowNanos, long lagNanos) {
    if (nowNanos - lastFetchNanos > lagNanos / 2 || flushedEnd() == UNKNOWN) {
      return cause(Cause.Type.FOLLOWER_SILENT, broker, nowNanos - lastFetchNanos, leaderEnd);
    }
    return refuses(nowNanos)
        ? whyStuck(broker, nowNanos)
        : cause(Cause.Type.FOLLOWER_SLOW, broker, nowNanos - caughtUpNanos, leaderEnd);
  }

  /** The cause for a follower that {@link #refuses} records. */
  Cause whyStuck(int broker, long nowNanos) {
    return cause(Cause.Type.FOLLOWER_STUCK, broker, nowNanos - stuckSinceNanos, leaderEndThen);
  }

  private Cause cause(Cause.Type type, int broker, long nanos, long leaderEnd) {
    long lagOffsets = flushedEnd() == UNKNOWN ? 0 : leaderEnd - flushedEnd();
    return Cause.of(type, broker, TimeUnit.NANOSECONDS.toMillis(nanos), lagOffsets);
  }
}
