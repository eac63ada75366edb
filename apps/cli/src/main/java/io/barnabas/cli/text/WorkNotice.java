package io.barnabas.cli.text;

import io.barnabas.world.Signal;
import io.barnabas.world.World;
import io.barnabas.world.real.RealWorld;
import java.io.PrintStream;
import java.time.Duration;
import java.util.function.BooleanSupplier;

/**
 * Tells a person at intervals that a command is still working, until it has printed its first
 * output. The notices are whole lines, because warnings may come between them.
 */
public final class WorkNotice {
  private static final Duration INTERVAL = Duration.ofSeconds(5);

  private final Signal ended;
  private final PrintStream err;
  private final Duration interval;

  WorkNotice(Signal ended, PrintStream err, Duration interval) {
    this.ended = ended;
    this.err = err;
    this.interval = interval;
  }

  /** Starts the notices if a person reads standard error, and returns the action that ends them. */
  public static Runnable startOnTerminal(Output out) {
    if (!Progress.isErrTerminal() || out.isJson()) {
      return () -> {};
    }
    World world = RealWorld.create();
    WorkNotice notice = new WorkNotice(new Signal(world), System.err, INTERVAL);
    world.threads().startVirtual("work-notice", () -> notice.repeatUntil(out::hasPrinted));
    return notice.ended::close;
  }

  void repeatUntil(BooleanSupplier hasPrinted) {
    for (Duration waited = interval;
        ended.sleepUnlessClosed(interval.toNanos()) && !hasPrinted.getAsBoolean();
        waited = waited.plus(interval)) {
      err.println("Still working after %s s.".formatted(waited.toSeconds()));
    }
  }
}
