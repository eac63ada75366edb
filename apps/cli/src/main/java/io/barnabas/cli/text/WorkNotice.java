package io.barnabas.cli.text;

import java.io.PrintStream;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/**
 * Tells a person at intervals that a command is still working, until it has printed its first
 * output. The notices are whole lines, because warnings may come between them.
 */
public final class WorkNotice implements AutoCloseable {
  private static final Duration INTERVAL = Duration.ofSeconds(5);

  private final CountDownLatch ended = new CountDownLatch(1);
  private final PrintStream err;
  private final Duration interval;

  WorkNotice(PrintStream err, Duration interval) {
    this.err = err;
    this.interval = interval;
  }

  /** Creates a notice on standard error, which is silent until it is started. */
  public WorkNotice() {
    this(System.err, INTERVAL);
  }

  /** Starts the notices if a person reads standard error. */
  public void startOnTerminal(Output out) {
    if (Progress.isErrTerminal() && !out.isJson()) {
      Thread.ofPlatform().daemon().name("work-notice").start(() -> repeatUntil(out::hasPrinted));
    }
  }

  void repeatUntil(BooleanSupplier hasPrinted) {
    try {
      for (Duration waited = interval;
          !ended.await(interval.toNanos(), TimeUnit.NANOSECONDS) && !hasPrinted.getAsBoolean();
          waited = waited.plus(interval)) {
        err.println("Still working after %s s.".formatted(waited.toSeconds()));
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  @Override
  public void close() {
    ended.countDown();
  }
}
