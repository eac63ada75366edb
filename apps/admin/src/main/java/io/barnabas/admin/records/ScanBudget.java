package io.barnabas.admin.records;

import io.barnabas.admin.Blocking;
import io.barnabas.admin.units.Times;
import java.util.concurrent.TimeUnit;

/**
 * The bytes and the time that one call may spend. It also makes the scan pause for a third of its
 * time, so that the node's clients find a free processor. Not thread-safe.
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

  /** Counts fetched or decoded bytes. May pause. */
  void spend(long moreBytes) {
    bytes += moreBytes;
    if (bytes - checkedBytes >= CHECK_EVERY_BYTES) {
      checkTime();
    }
  }

  /** Counts the time since the last check. May pause. */
  void checkTime() {
    checkedBytes = bytes;
    checkedNanos = Times.nanos();
    if (checkedNanos - resumedNanos >= WORK_NANOS) {
      Blocking.sleep(PAUSE_MS);
      resumedNanos = Times.nanos();
    }
  }

  /** Does not count the time since the last check: a silent node must not stop other partitions. */
  void excuseWait() {
    long nowNanos = Times.nanos();
    beganNanos += nowNanos - checkedNanos;
    checkedNanos = nowNanos;
  }

  /** Whether no new step should begin. */
  boolean isSpent() {
    return bytes >= maxBytes || checkedNanos - beganNanos >= maxNanos;
  }

  /** Whether even a step that has begun must be given up. */
  boolean isOverdue() {
    return (checkedNanos - beganNanos) / 2 >= maxNanos;
  }
}
