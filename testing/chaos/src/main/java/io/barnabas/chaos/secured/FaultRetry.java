package io.barnabas.chaos.secured;

import java.io.IOException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Repeats a step that fails while a fault lasts. */
final class FaultRetry {
  private static final long LIMIT_SECONDS = 300;

  private FaultRetry() {}

  /** A step that says whether it has reached its aim. */
  interface Attempt {
    boolean succeeds() throws IOException, InterruptedException, ExecutionException;
  }

  /**
   * Returns once the attempt succeeds.
   *
   * @param aim in words
   * @throws TimeoutException after five minutes, with the aim and the last failure
   */
  static void until(String aim, long pauseMs, Attempt attempt)
      throws InterruptedException, TimeoutException {
    long deadlineNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(LIMIT_SECONDS);
    String last = "";
    while (System.nanoTime() - deadlineNanos < 0) {
      try {
        if (attempt.succeeds()) {
          return;
        }
        last = "";
      } catch (IOException | ExecutionException e) {
        last = ": " + e;
      }
      Thread.sleep(pauseMs);
    }
    throw new TimeoutException("not within %s s: %s%s".formatted(LIMIT_SECONDS, aim, last));
  }
}
