package io.barnabas.bench.client;

import java.io.IOException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/** The end of a wait for something that should take seconds at most. */
public record Deadline(long nanos) {
  private static final int LIMIT_SECONDS = 120;
  private static final int PAUSE_MS = 5;

  public static Deadline fromNow() {
    return new Deadline(System.nanoTime() + TimeUnit.SECONDS.toNanos(LIMIT_SECONDS));
  }

  /** Waits for a moment of {@link System#nanoTime()}. */
  public static void awaitTime(long dueNanos) {
    while (dueNanos - System.nanoTime() > 0) {
      LockSupport.parkNanos(dueNanos - System.nanoTime());
    }
  }

  /** Fails if the time is over, and names the unmet condition. */
  public void check(String wrong) throws IOException {
    if (System.nanoTime() - nanos > 0) {
      throw new IOException("after " + LIMIT_SECONDS + " s: " + wrong);
    }
  }

  /** The same, with a short pause before the next try. */
  public void pause(String wrong) throws IOException, InterruptedException {
    check(wrong);
    Thread.sleep(PAUSE_MS);
  }
}
