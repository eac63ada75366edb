package io.barnabas.quorum.ratis.group;

import io.barnabas.world.Monitor;
import io.barnabas.world.World;
import io.barnabas.world.WorldThread;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Calls of Ratis, which may hold up its callers: a thread of its own makes them all, in order. Each
 * is made or fails. Safe for use by any thread.
 */
final class RatisCallThread {
  /** So many wait at most. */
  private static final int MAX_WAITING = 1_000;

  private record Call(Runnable make, Consumer<IOException> fail) {}

  private final World world;
  private final Monitor monitor;

  // Under the monitor.
  private final Deque<Call> waiting = new ArrayDeque<>();
  private boolean ended;
  private int threads;
  private @Nullable WorldThread thread;

  RatisCallThread(World world) {
    this.world = world;
    monitor = world.threads().newMonitor();
  }

  /**
   * Begins to make what was added. A new thread replaces the former one, which may hang in a call.
   */
  void start() {
    monitor.lock();
    try {
      if (!ended) {
        int number = ++threads;
        thread = world.threads().startPlatform("barnabas-quorum-calls", () -> makeAll(number));
        // The former thread ends, unless it hangs.
        monitor.signalAll();
      }
    } finally {
      monitor.unlock();
    }
  }

  /**
   * Adds a call; never waits.
   *
   * @param fail told why the call will not be made
   */
  void add(Runnable make, Consumer<IOException> fail) {
    IOException refusal;
    monitor.lock();
    try {
      if (!ended && waiting.size() < MAX_WAITING) {
        waiting.add(new Call(make, fail));
        monitor.signalAll();
        return;
      }
      refusal =
          new IOException(ended ? "The quorum is closed" : "Too many requests wait for the quorum");
    } finally {
      monitor.unlock();
    }
    fail.accept(refusal);
  }

  private void makeAll(int number) {
    for (Call call = next(number); call != null; call = next(number)) {
      try {
        call.make().run();
      } catch (RuntimeException e) {
        call.fail().accept(new IOException("The quorum refused: " + e.getMessage(), e));
      }
    }
  }

  private @Nullable Call next(int number) {
    monitor.lock();
    try {
      while (waiting.isEmpty() && !ended && number == threads) {
        monitor.await();
      }
      return number == threads ? waiting.poll() : null;
    } finally {
      monitor.unlock();
    }
  }

  /** Takes no more calls, and waits until those that were added are made. */
  void finish() {
    WorldThread making;
    monitor.lock();
    try {
      ended = true;
      making = thread;
      monitor.signalAll();
    } finally {
      monitor.unlock();
    }
    if (making != null) {
      making.join();
    }
  }

  /** What was not made yet fails. Does not wait. */
  void end() {
    List<Call> left;
    monitor.lock();
    try {
      ended = true;
      left = List.copyOf(waiting);
      waiting.clear();
      monitor.signalAll();
    } finally {
      monitor.unlock();
    }
    left.forEach(call -> call.fail().accept(new IOException("The quorum is closed")));
  }
}
