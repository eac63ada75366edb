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
 * Fsyncs logs: all that comes to a log while it is fsynced shares the next fsync. Several logs are
 * fsynced at the same time, by a few platform threads, because a file system makes fsyncs that come
 * together durable together.
 */
public final class Flusher {
  /** An fsync mostly waits, and a larger machine has a disk that takes more of them at once. */
  private static final int THREADS_PER_PROCESSOR = 4;

  private static final int LEAST_THREAD_LIMIT = 8;
  private static final int MOST_THREADS = 64;

  /** One background thread fsyncs up to this many waiting logs in turn. */
  private static final int FEW_LOGS = 8;

  public enum Turn {
    /** Nothing is to be done. */
    NONE,
    /** The log waits for a thread. */
    WAITS,
    /** A thread fsyncs it. */
    FLUSHING,
    /** A thread fsyncs it, and it has to be fsynced again after that. */
    FLUSHING_AND_WAITS
  }

  /** A log that the flusher fsyncs. */
  public interface Flushable {
    /** Belongs to the flusher; NONE at first. */
    AtomicReference<Turn> turn();

    /** Fsyncs all that came before. */
    void flush();
  }

  private final World world;
  private final String name;
  private final int mostInTurn;
  private final int threadLimit;
  private final Monitor monitor;
  private final Deque<Flushable> queue = new ArrayDeque<>();
  private final List<WorldThread> threads = new ArrayList<>();
  private int idle;
  private int fsyncing;
  private boolean stopped;

  private Flusher(World world, String name, int mostInTurn) {
    this.world = world;
    this.name = name;
    this.mostInTurn = mostInTurn;
    threadLimit =
        Math.clamp(
            (long) THREADS_PER_PROCESSOR * world.threads().processors(),
            LEAST_THREAD_LIMIT,
            MOST_THREADS);
    monitor = world.threads().newMonitor();
  }

  /** For fsyncs that producers wait for. Each begins as soon as a thread is free. */
  public static Flusher awaited(World world) {
    return new Flusher(world, "barnabas-flusher", 0);
  }

  /**
   * For fsyncs that no producer waits for. A write to the journal waits for all bytes that the disk
   * was given before. So a few logs are fsynced in turn, and the journal writes between them.
   */
  public static Flusher inBackground(World world) {
    return new Flusher(world, "barnabas-background-flusher", FEW_LOGS);
  }

  /** Has all appended bytes of a log fsynced soon. */
  public void add(Flushable log) {
    while (true) {
      Turn turn = log.turn().get();
      if (turn == Turn.WAITS || turn == Turn.FLUSHING_AND_WAITS) {
        return;
      }
      if (turn == Turn.NONE && log.turn().compareAndSet(turn, Turn.WAITS)) {
        enqueue(log);
        return;
      }
      if (turn == Turn.FLUSHING && log.turn().compareAndSet(turn, Turn.FLUSHING_AND_WAITS)) {
        return;
      }
    }
  }

  private void enqueue(Flushable log) {
    monitor.lock();
    try {
      queue.add(log);
      if (!mayBegin()) {
        return;
      }
      if (queue.size() > idle && threads.size() < threadLimit && !stopped) {
        threads.add(world.threads().startPlatform(name + "-" + threads.size(), this::run));
      } else {
        monitor.signal();
      }
    } finally {
      monitor.unlock();
    }
  }

  private boolean mayBegin() {
    return queue.size() > (fsyncing == 0 ? 0 : mostInTurn);
  }

  private void run() {
    for (Flushable log = take(0); log != null; log = take(1)) {
      // Set before the flush, so that an append from here on is fsynced again.
      log.turn().set(Turn.FLUSHING);
      log.flush();
      if (!log.turn().compareAndSet(Turn.FLUSHING, Turn.NONE)) {
        log.turn().set(Turn.WAITS);
        enqueue(log);
      }
    }
  }

  /**
   * The next to be fsynced; null once it was stopped and nothing is left for this thread.
   *
   * @param ended how many fsyncs this thread has just ended
   */
  private @Nullable Flushable take(int ended) {
    monitor.lock();
    try {
      fsyncing -= ended;
      idle++;
      while (!mayBegin() && !stopped) {
        monitor.await();
      }
      idle--;
      if (!mayBegin()) {
        return null;
      }
      fsyncing++;
      return queue.poll();
    } finally {
      monitor.unlock();
    }
  }

  /** Takes no more logs, fsyncs the waiting logs, and ends. */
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
