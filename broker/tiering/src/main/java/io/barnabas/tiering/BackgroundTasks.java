package io.barnabas.tiering;

import io.barnabas.tiering.state.Outcomes;
import io.barnabas.world.RareLog;
import io.barnabas.world.Signal;
import io.barnabas.world.World;
import io.barnabas.world.WorldThread;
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

  interface Task {
    void run() throws IOException;
  }

  private final World world;
  private final RareLog failures;
  private final List<Signal> signals = new ArrayList<>();
  private final List<WorldThread> threads = new ArrayList<>();

  BackgroundTasks(World world) {
    this.world = world;
    failures = new RareLog(world.clock(), LOG_PAUSE_NANOS, MAX_LOGGED);
  }

  void start(String name, long pauseNanos, Task task) {
    start(name, new Signal(world), () -> pauseNanos, task);
  }

  /** Runs a task after each pause, which the signal may cut short. */
  void start(String name, Signal signal, LongSupplier pauseNanos, Task task) {
    signals.add(signal);
    threads.add(
        world
            .threads()
            .startPlatform(
                "barnabas-tiering-" + name, () -> repeat(name, signal, pauseNanos, task)));
  }

  private void repeat(String name, Signal signal, LongSupplier pauseNanos, Task task) {
    signal.pause(pauseNanos.getAsLong());
    while (!signal.isClosed()) {
      try {
        task.run();
      } catch (IOException e) {
        if (!signal.isClosed() && failures.isDue(name)) {
          LOG.warn(
              "Tiered storage's {} task failed, and is repeated: {}", name, Outcomes.reason(e));
        }
      } catch (RuntimeException e) {
        if (failures.isDue(name + e.getClass())) {
          LOG.error("A defect in tiered storage's {} task, which is repeated", name, e);
        }
      }
      signal.pause(pauseNanos.getAsLong());
    }
  }

  void stop() {
    signals.forEach(Signal::close);
  }

  void join() {
    threads.forEach(WorldThread::join);
  }
}
