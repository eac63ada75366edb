package io.barnabas.log.disk;

import io.barnabas.world.Monitor;
import io.barnabas.world.World;
import io.barnabas.world.WorldThread;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * Forces logs: all that comes to a log while it is forced shares the next force. Several logs are
 * forced at the same time, by a few platform threads, because a file system makes forces that come
 * together durable together.
 */
public final class Flusher {
  private static final int MAX_THREADS = 8;

  /** One background thread forces up to this many waiting logs in turn. */
  private static final int FEW_LOGS = 8;

  /** A log's state in the flusher. */
  public enum Turn {
    /** Nothing is to be done. */
    NONE,
    /** The log waits for a thread. */
    WAITS,
    /** A thread forces it. */
    FORCED,
    /** A thread forces it, and it has to be forced again after that. */
    FORCED_AND_WAITS
  }

  /** A log that the flusher forces. */
  public interface Forced {
    /** Belongs to the flusher; NONE at first. */
    AtomicReference<Turn> turn();

    /** Forces all that came before. */
    void flush();
  }

  private final World world;
  private final String name;
  private final int mostInTurn;
  private final Monitor monitor;
  private final Deque<Forced> queue = new ArrayDeque<>();
  private final List<WorldThread> threads = new ArrayList<>();
  private int idle;
  private int forcing;
  private boolean stopped;

  private Flusher(World world, String name, int mostInTurn) {
    this.world = world;
    this.name = name;
    this.mostInTurn = mostInTurn;
    monitor = world.threads().newMonitor();
  }

  /** For forces that producers wait for. Each begins as soon as a thread is free. */
  public static Flusher awaited(World world) {
    return new Flusher(world, "barnabas-flusher", 0);
  }

  /**
   * For forces that no producer waits for. A write to the journal waits for all bytes that the disk
   * was given before. So a few logs are forced in turn, and the journal writes between them.
   */
  public static Flusher inBackground(World world) {
    return new Flusher(world, "barnabas-background-flusher", FEW_LOGS);
  }

  /** Has all appended bytes of a log forced soon. */
  public void add(Forced log) {
    while (true) {
      Turn turn = log.turn().get();
      if (turn == Turn.WAITS || turn == Turn.FORCED_AND_WAITS) {
        return;
      }
      if (turn == Turn.NONE && log.turn().compareAndSet(turn, Turn.WAITS)) {
        enqueue(log);
        return;
      }
      if (turn == Turn.FORCED && log.turn().compareAndSet(turn, Turn.FORCED_AND_WAITS)) {
        return;
      }
    }
  }

  private void enqueue(Forced log) {
    monitor.lock();
    try {
      queue.add(log);
      if (!mayBegin()) {
        return;
      }
      if (queue.size() > idle && threads.size() < MAX_THREADS && !stopped) {
        threads.add(world.threads().startPlatform(name + "-" + threads.size(), this::run));
      } else {
        monitor.signal();
      }
    } finally {
      monitor.unlock();
    }
  }

  private boolean mayBegin() {
    return queue.size() > (forcing == 0 ? 0 : mostInTurn);
  }

  private void run() {
    for (Forced log = take(0); log != null; log = take(1)) {
      // Set before the flush, so that an append from here on is forced again.
      log.turn().set(Turn.FORCED);
      log.flush();
      if (!log.turn().compareAndSet(Turn.FORCED, Turn.NONE)) {
        log.turn().set(Turn.WAITS);
        enqueue(log);
      }
    }
  }

  /**
   * The next to be forced; null once it was stopped and nothing is left for this thread.
   *
   * @param ended how many forces this thread has just ended
   */
  private @Nullable Forced take(int ended) {
    monitor.lock();
    try {
      forcing -= ended;
      idle++;
      while (!mayBegin() && !stopped) {
        monitor.await();
      }
      idle--;
      if (!mayBegin()) {
        return null;
      }
      forcing++;
      return queue.poll();
    } finally {
      monitor.unlock();
    }
  }

  /** Takes no more logs, forces the waiting logs, and ends. */
  public void stop() {
    List<WorldThread> all;
    monitor.lock();
    try {
      stopped = true;
      all = List.copyOf(threads);
      monitor.signalAll();
    } finally {
      monitor.unlock();
    }
    all.forEach(WorldThread::join);
  }
}
