package io.barnabas.control;

import io.barnabas.metadata.Command;
import io.barnabas.world.Clock;
import io.barnabas.world.World;
import io.barnabas.world.tasks.BackgroundTask;
import io.barnabas.world.tasks.TaskStatus;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.function.Function;
import org.apache.kafka.common.errors.NotControllerException;
import org.jspecify.annotations.Nullable;

/**
 * Submits a command at intervals. It has an effect only while this node's controller is active.
 * Safe for use by any thread.
 */
public final class PeriodicCommand<A> implements AutoCloseable {
  /**
   * The command, and the steps after it. The control thread runs them, so they must not wait.
   *
   * @param answered takes a response, and gives the pause until the next time
   * @param failed takes a failure, unless that only says that another node decides
   */
  record Task<A>(
      BackgroundTask kind,
      Command<A> command,
      Function<A, Duration> answered,
      Consumer<Throwable> failed) {}

  private final World world;
  private final Controller controller;
  private final Duration interval;
  private final Task<A> task;
  private final ReentrantLock lock = new ReentrantLock();
  private Clock.@Nullable Timer timer;
  private boolean closed;

  private PeriodicCommand(World world, Controller controller, Duration interval, Task<A> task) {
    this.world = world;
    this.controller = controller;
    this.interval = interval;
    this.task = task;
  }

  /**
   * Begins after one interval.
   *
   * @param interval also the pause after a failure
   */
  static <A> PeriodicCommand<A> start(
      World world, Controller controller, Duration interval, Task<A> task) {
    PeriodicCommand<A> started = new PeriodicCommand<>(world, controller, interval, task);
    started.schedule(interval);
    return started;
  }

  private void schedule(Duration delay) {
    lock.lock();
    try {
      if (!closed) {
        timer = world.clock().schedule(delay.toNanos(), this::submit);
      }
    } finally {
      lock.unlock();
    }
  }

  private void submit() {
    CompletableFuture<A> _ =
        controller
            .submit(task.command())
            .whenComplete(
                (answer, failure) -> {
                  if (failure == null) {
                    world.tasks().of(task.kind()).succeeded();
                    schedule(task.answered().apply(answer));
                  } else {
                    tell(FutureFailures.cause(failure));
                    schedule(interval);
                  }
                });
  }

  private void tell(Throwable cause) {
    TaskStatus status = world.tasks().of(task.kind());
    if (cause instanceof NotControllerException) {
      status.isNotDue("");
    } else {
      status.failed(String.valueOf(cause.getMessage()));
      task.failed().accept(cause);
    }
  }

  /** Stops. A change that was submitted before still happens. */
  @Override
  public void close() {
    lock.lock();
    try {
      closed = true;
      if (timer != null) {
        timer.cancel();
      }
    } finally {
      lock.unlock();
    }
  }
}
