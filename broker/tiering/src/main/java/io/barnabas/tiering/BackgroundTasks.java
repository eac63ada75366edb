package io.barnabas.tiering;

import io.barnabas.tiering.s3.TieringDeclarations;
import io.barnabas.tiering.state.StoreFailures;
import io.barnabas.world.RareLog;
import io.barnabas.world.Signal;
import io.barnabas.world.World;
import io.barnabas.world.WorldThread;
import io.barnabas.world.tasks.BackgroundTask;
import io.barnabas.world.tasks.TaskStatus;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Repeats tasks, each on its own platform thread, whether they succeed or not. */
final class BackgroundTasks {
  private static final Logger LOG = LoggerFactory.getLogger(BackgroundTasks.class);
  private static final long LOG_PAUSE_NANOS = TimeUnit.MINUTES.toNanos(5);
  private static final int MAX_LOGGED = 16;

  /**
   * The time after which a running task is reported as hung. Each request to a bucket has a
   * timeout, but a folder on a network disk may hang forever.
   */
  private static final long HUNG_NANOS = TimeUnit.MINUTES.toNanos(15);

  /**
   * The time after which a running sweep is reported as hung. It is long because a sweep lists the
   * whole bucket.
   */
  private static final long HUNG_SWEEP_NANOS = TimeUnit.HOURS.toNanos(12);

  /**
   * The longest pause before a task is retried after its first failure, which may be due to a
   * failover. It doubles with further failures.
   */
  private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(30);

  interface Task {
    /** Runs the task once. Returns false if it had no work to do. */
    boolean run() throws IOException;
  }

  /** A task that does not tell whether something was due. */
  interface Step {
    void run() throws IOException;
  }

  static Task alwaysDue(Step step) {
    return () -> {
      step.run();
      return true;
    };
  }

  private final World world;
  private final RareLog failures;
  private final List<Signal> signals = new ArrayList<>();
  private final List<WorldThread> threads = new ArrayList<>();

  BackgroundTasks(World world) {
    this.world = world;
    failures = new RareLog(world.clock(), LOG_PAUSE_NANOS, MAX_LOGGED);
  }

  void start(String name, BackgroundTask kind, long pauseNanos, Task task) {
    start(name, kind, new Signal(world), () -> pauseNanos, task);
  }

  /**
   * Starts a thread that runs a task repeatedly, after a pause each time. Waking the signal cuts
   * the pause short.
   */
  void start(String name, BackgroundTask kind, Signal signal, LongSupplier pauseNanos, Task task) {
    signals.add(signal);
    Runnable repeat =
        () -> {
          signal.pause(pauseNanos.getAsLong());
          long retryNanos = RETRY_NANOS;
          while (!signal.isClosed()) {
            if (attempt(name, kind, signal, task)) {
              retryNanos = RETRY_NANOS;
              signal.pause(pauseNanos.getAsLong());
            } else {
              long nanos = Math.min(pauseNanos.getAsLong(), retryNanos);
              retryNanos = Math.max(RETRY_NANOS, 2 * nanos);
              signal.pause(nanos);
            }
          }
        };
    threads.add(world.threads().startPlatform("barnabas-tiering-" + name, repeat));
  }

  /** Runs a task once and reports the outcome. Returns false if it failed. */
  private boolean attempt(String name, BackgroundTask kind, Signal signal, Task task) {
    TaskStatus status = world.tasks().of(kind);
    status.recordAttemptStart(
        name, kind.equals(TieringDeclarations.SWEEP) ? HUNG_SWEEP_NANOS : HUNG_NANOS);
    try {
      if (task.run()) {
        status.succeeded(name);
      } else {
        status.markNotDue(name);
      }
      return true;
    } catch (IOException e) {
      status.failed(name, StoreFailures.reason(e));
      if (!signal.isClosed() && failures.isDue(name)) {
        LOG.warn(
            "Tiered storage's {} task failed, and will be retried: {}",
            name,
            StoreFailures.reason(e));
      }
    } catch (RuntimeException e) {
      status.failed(name, e.toString());
      if (failures.isDue(name + e.getClass())) {
        LOG.error("A defect in tiered storage's {} task, which will be retried", name, e);
      }
    }
    return false;
  }

  void stop() {
    signals.forEach(Signal::close);
  }

  void join() {
    threads.forEach(WorldThread::join);
  }
}
