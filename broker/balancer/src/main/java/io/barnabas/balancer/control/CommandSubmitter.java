package io.barnabas.balancer.control;

import io.barnabas.control.Controller;
import io.barnabas.control.FutureFailures;
import io.barnabas.metadata.Command;
import io.barnabas.world.Clock;
import io.barnabas.world.RareLog;
import io.barnabas.world.Signal;
import io.barnabas.world.World;
import io.barnabas.world.tasks.TaskStatus;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.errors.NotControllerException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Submits the balancer's commands to the controller, waits for each, and reports failures. Used
 * only by the balancer's thread.
 */
public final class CommandSubmitter {
  private static final Logger LOG = LoggerFactory.getLogger(CommandSubmitter.class);
  private static final long LIMIT_NANOS = TimeUnit.SECONDS.toNanos(35);
  private static final long LOG_PAUSE_NANOS = TimeUnit.MINUTES.toNanos(5);
  private static final int SUBJECTS = 8;

  private final Clock clock;
  private final Controller controller;
  private final Signal signal;
  private final RareLog failures;
  private final TaskStatus status;

  public CommandSubmitter(World world, Controller controller, Signal signal) {
    clock = world.clock();
    status = world.tasks().of(BalancerDeclarations.BALANCER);
    this.controller = controller;
    this.signal = signal;
    failures = new RareLog(clock, LOG_PAUSE_NANOS, SUBJECTS);
  }

  /**
   * Submits a command to the controller and waits for it, unless it would change nothing.
   *
   * @param what completes the log message "The balancer could not"
   * @return false if the command may not have been carried out
   */
  public boolean submitAndWait(String what, Command<?> command) {
    if (command.decide(controller.image(), clock.wallTimeMillis()).records().isEmpty()) {
      status.markNotDue(subject(what));
      return true;
    }
    return await(what, controller.submit(command));
  }

  /**
   * Waits for a submitted change and reports its failure, if any. Returns false if the change
   * failed or timed out.
   */
  public boolean await(String what, CompletableFuture<?> change) {
    CompletableFuture<Boolean> done =
        change.handle((_, failure) -> {
          if (failure == null) {
            status.succeeded(subject(what));
          } else {
            reportFailure(what, FutureFailures.cause(failure));
          }
          return failure == null;
        });
    return signal.await(done, LIMIT_NANOS).orElse(false);
  }

  private static String subject(String what) {
    return "It could not " + what;
  }

  private void reportFailure(String what, Throwable cause) {
    if (cause instanceof NotControllerException) {
      status.markNotDue(subject(what));
      return;
    }
    status.failed(subject(what), String.valueOf(cause.getMessage()));
    if (failures.isDue(what)) {
      LOG.warn("The balancer could not {}, and will try again: {}", what, cause.toString());
    }
  }
}
