package io.barnabas.balancer;

import io.barnabas.control.Controller;
import io.barnabas.control.FutureFailures;
import io.barnabas.metadata.Command;
import io.barnabas.world.Clock;
import io.barnabas.world.RareLog;
import io.barnabas.world.Signal;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.errors.NotControllerException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Has the balancer's changes made, and waits for each. For the balancer's thread. */
final class Decisions {
  private static final Logger LOG = LoggerFactory.getLogger(Decisions.class);
  private static final long LIMIT_NANOS = TimeUnit.SECONDS.toNanos(35);
  private static final long LOG_PAUSE_NANOS = TimeUnit.MINUTES.toNanos(5);
  private static final int SUBJECTS = 8;

  private final Clock clock;
  private final Controller controller;
  private final Signal signal;
  private final RareLog failures;

  Decisions(Clock clock, Controller controller, Signal signal) {
    this.clock = clock;
    this.controller = controller;
    this.signal = signal;
    failures = new RareLog(clock, LOG_PAUSE_NANOS, SUBJECTS);
  }

  /**
   * Submits a command, unless it would change nothing.
   *
   * @param what completes "The balancer could not"
   * @return false if it may not have been carried out
   */
  boolean make(String what, Command<?> command) {
    return command.decide(controller.image(), clock.wallTimeMillis()).records().isEmpty()
        || await(what, controller.submit(command));
  }

  /** Waits for a change, as {@link #make} does. */
  boolean await(String what, CompletableFuture<?> change) {
    CompletableFuture<Boolean> done =
        change.handle(
            (_, failure) -> {
              if (failure != null) {
                report(what, FutureFailures.cause(failure));
              }
              return failure == null;
            });
    return signal.await(done, LIMIT_NANOS).orElse(false);
  }

  private void report(String what, Throwable cause) {
    if (!(cause instanceof NotControllerException) && failures.isDue(what)) {
      LOG.warn("The balancer could not {}, and will try again: {}", what, cause.toString());
    }
  }
}
