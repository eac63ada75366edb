package io.barnabas.admin.records;

import io.barnabas.admin.Blocking;
import io.barnabas.admin.units.Times;
import java.util.concurrent.TimeUnit;

/**
 * The bytes and the time that the scan of one page may use. It also makes the scan sleep for a
 * third of its time, so that the node's clients find a free processor. Not thread-safe.
 */
final class ScanBudget {
  private static final int CHECK_EVERY_BYTES = 32 << 10;
  private static final long WORK_NANOS = TimeUnit.MILLISECONDS.toNanos(2);
  private static final long PAUSE_MS = 1;

  private final long maxBytes;
  private final long maxNanos;
  private long beganNanos = Times.nanos();
  private long resumedNanos = beganNanos;
  private long checkedNanos = beganNanos;
  private long bytes;
  private long checkedBytes;

  ScanBudget(long maxBytes, long maxMs) {
    this.maxBytes = maxBytes;
    maxNanos = TimeUnit.MILLISECONDS.toNanos(maxMs);
  }

  /**
   * Charges fetched or decoded bytes to the scan's budget. It may sleep briefly, to limit the
   * scan's processor use.
   */
  void spend(long moreBytes) {
    bytes += moreBytes;
    if (bytes - checkedBytes >= CHECK_EVERY_BYTES) {
      checkTime();
    }
  }

  /**
   * Updates the scan's elapsed time, and sleeps for a millisecond after every two milliseconds of
   * work.
   */
  void checkTime() {
    checkedBytes = bytes;
    checkedNanos = Times.nanos();
    if (checkedNanos - resumedNanos >= WORK_NANOS) {
      Blocking.sleep(PAUSE_MS);
      resumedNanos = Times.nanos();
    }
  }

  /**
   * Excludes the time since the last check from the budget, so that waiting for a silent node does
   * not end the scan of other partitions.
   */
  void excludeTimeSinceLastCheck() {
    long nowNanos = Times.nanos();
    beganNanos += nowNanos - checkedNanos;
    checkedNanos = nowNanos;
  }

  /**
   * Returns whether the scan has used up its bytes or its time, so that no new step should begin.
   */
  boolean isSpent() {
    return bytes >= maxBytes || checkedNanos - beganNanos >= maxNanos;
  }

  /**
   * Returns whether the scan has used twice its time, so that even a running step must be
   * abandoned.
   */
  boolean isOverdue() {
    return (checkedNanos - beganNanos) / 2 >= maxNanos;
  }
}
