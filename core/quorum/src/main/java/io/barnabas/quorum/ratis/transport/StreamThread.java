package io.barnabas.quorum.ratis.transport;

import io.barnabas.world.Monitor;
import io.barnabas.world.Threads;
import org.jspecify.annotations.Nullable;

/**
 * The platform thread for one direction of a {@link StreamChannel}. Busy clients can keep a virtual
 * thread waiting for longer than an election time-out. Starts with its first task. Thread-safe.
 */
final class StreamThread {
  private final Threads threads;
  private final String name;
  private final Monitor monitor;

  // Under the monitor.
  private @Nullable Runnable next;
  private boolean started;
  private boolean ended;

  StreamThread(Threads threads, String name) {
    this.threads = threads;
    this.name = name;
    monitor = threads.newMonitor();
  }

  /** Runs a task, unless this has ended. The previous task must have begun. */
  void run(Runnable task) {
    monitor.lock();
    try {
      next = task;
      monitor.signal();
      if (!started && !ended) {
        started = true;
        threads.startPlatform(name, this::runAll);
      }
    } finally {
      monitor.unlock();
    }
  }

  private void runAll() {
    for (Runnable task = take(); task != null; task = take()) {
      task.run();
    }
  }

  private @Nullable Runnable take() {
    monitor.lock();
    try {
      while (next == null && !ended) {
        monitor.await();
      }
      Runnable task = ended ? null : next;
      next = null;
      return task;
    } finally {
      monitor.unlock();
    }
  }

  /** The thread ends after its present task. */
  void end() {
    monitor.lock();
    try {
      ended = true;
      monitor.signal();
    } finally {
      monitor.unlock();
    }
  }
}
