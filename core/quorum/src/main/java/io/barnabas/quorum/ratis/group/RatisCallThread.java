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
 * Makes calls into Ratis in order on a dedicated thread, because they can block their caller. Each
 * call is either made or reported as failed. Thread-safe.
 */
final class RatisCallThread {
  /** The maximum number of queued calls into Ratis. Further calls fail at once. */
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
   * Starts a thread that makes the queued calls. It replaces any previous thread, which may be hung
   * in a call.
   */
  void start() {
    monitor.lock();
    try {
      if (!ended) {
        int number = ++threads;
        thread = world.threads().startPlatform("barnabas-quorum-calls", () -> runCalls(number));
        // The former thread ends, unless it hangs.
        monitor.signalAll();
      }
    } finally {
      monitor.unlock();
    }
  }

  /**
   * Queues a call into Ratis. Never waits.
   *
   * @param fail receives the reason if the call is rejected or throws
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

  private void runCalls(int number) {
    for (Call call = awaitNextCall(number); call != null; call = awaitNextCall(number)) {
      try {
        call.make().run();
      } catch (RuntimeException e) {
        call.fail().accept(new IOException("The quorum refused: " + e.getMessage(), e));
      }
    }
  }

  private @Nullable Call awaitNextCall(int number) {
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

  /** Rejects new calls, and blocks until the queued calls have been made. */
  void drainAndStop() {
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

  /** Rejects new calls and fails all queued calls, without waiting for the thread. */
  void failQueuedCalls() {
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
