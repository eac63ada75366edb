package io.barnabas.records.stream;

import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;

/**
 * Decides when a leader sends the next response of a stream. Each response uses up one waiting
 * request, so the last ones are spread out until the follower's new requests arrive.
 *
 * @param spacingNanos the pause between two responses while few requests wait
 * @param maxWaitNanos the longest pause between two responses
 */
public record Pacing(long spacingNanos, long maxWaitNanos) {
  /** How many responses may be sent without a pause, and how many more with the spacing. */
  public static final int RESPONSES_PER_CYCLE = 12;

  /**
   * The number of requests that a follower keeps in flight. The leader leaves the newest one
   * waiting, because only a waiting request is notified when its connection ends.
   */
  public static final int REQUESTS = 2 * RESPONSES_PER_CYCLE + 1;

  /**
   * The most requests that a follower has in flight. A node stops reading a connection that has 32,
   * which would hold up reports.
   */
  public static final int MAX_REQUESTS = REQUESTS + 3;

  private static final long MAX_SPACING_NANOS = TimeUnit.MILLISECONDS.toNanos(50);
  private static final int MAX_WAIT_MS = 10_000;

  /** How soon the pending changes of a stream's partitions must be sent. */
  enum Urgency {
    /** Nothing has changed, or only a high watermark for which no consumer waits. */
    WITH_NEXT_RESPONSE,
    /** Offsets have changed for which a client may wait. Records may soon take them along. */
    AFTER_SPACING,
    /** There are records, or a subscription has ended. */
    AT_ONCE;

    Urgency max(Urgency other) {
      return compareTo(other) >= 0 ? this : other;
    }
  }

  /** Returns the pacing that a follower has asked for, within the leader's limits. */
  static Pacing of(long spacingNanos, int maxWaitMs) {
    long spacing = Math.clamp(spacingNanos, 0, MAX_SPACING_NANOS);
    long maxWait = TimeUnit.MILLISECONDS.toNanos(Math.clamp(maxWaitMs, 1, MAX_WAIT_MS));
    return new Pacing(spacing, Math.max(spacing, maxWait));
  }

  /**
   * Returns how long after the previous response the next one is due. It is empty if no request may
   * be answered.
   */
  OptionalLong pauseNanos(int waitingRequests, Urgency urgency) {
    if (waitingRequests < 2) {
      return OptionalLong.empty();
    }
    if (waitingRequests > REQUESTS) {
      return OptionalLong.of(0);
    }
    return OptionalLong.of(
        switch (urgency) {
          case WITH_NEXT_RESPONSE -> maxWaitNanos;
          case AFTER_SPACING -> spacingNanos;
          case AT_ONCE -> waitingRequests > REQUESTS - RESPONSES_PER_CYCLE ? 0 : spacingNanos;
        });
  }

  /** Whether a response is due even if it has no entries. */
  boolean needsEmptyResponse(int waitingRequests, long sinceResponseNanos) {
    return waitingRequests > REQUESTS || sinceResponseNanos >= maxWaitNanos;
  }
}
