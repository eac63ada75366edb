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
 * Fsyncs logs on a pool of platform threads. All appends that arrive during a log's fsync share its
 * next fsync. Several logs are fsynced in parallel, because a file system commits concurrent fsyncs
 * together.
 */
public final class Flusher {
  /**
   * The number of flusher threads for each processor. An fsync mostly waits, and a larger machine's
   * disk handles more of them at once.
   */
  private static final int THREADS_PER_PROCESSOR = 4;

  private static final int MIN_THREAD_LIMIT = 8;
  private static final int MAX_THREADS = 64;

  /**
   * Up to this many logs may wait while one background thread fsyncs them in turn. More waiting
   * logs start further threads.
   */
  private static final int MAX_QUEUED_BACKGROUND_LOGS = 8;

  /** The scheduling state of a log in a flusher. */
  public enum FlushState {
    /** The log needs no fsync and is not being fsynced. */
    NONE,
    /** The log is queued for a flusher thread. */
    WAITS,
    /** A flusher thread is fsyncing the log. */
    FLUSHING,
    /**
     * A flusher thread is fsyncing the log, and another fsync has been requested since that began.
     */
    FLUSHING_AND_WAITS
  }

  /** A log that the flusher fsyncs. */
  public interface Flushable {
    /**
     * Returns the log's scheduling state in the flusher. It is initially {@code NONE}, and only the
     * flusher changes it.
     */
    AtomicReference<FlushState> flushState();

    /** Fsyncs everything that was appended before this call. */
    void flush();
  }

  private final World world;
  private final String name;
  private final int maxQueuedForOneThread;
  private final int threadLimit;
  private final Monitor monitor;
  private final Deque<Flushable> queue = new ArrayDeque<>();
  private final List<WorldThread> threads = new ArrayList<>();
  private int idle;
  private int fsyncing;
  private boolean stopped;

  private Flusher(World world, String name, int maxQueuedForOneThread) {
    this.world = world;
    this.name = name;
    this.maxQueuedForOneThread = maxQueuedForOneThread;
    threadLimit =
        Math.clamp(
            (long) THREADS_PER_PROCESSOR * world.threads().processors(),
            MIN_THREAD_LIMIT,
            MAX_THREADS);
    monitor = world.threads().newMonitor();
  }

  /**
   * Creates a flusher for fsyncs that producers wait for. Each fsync begins as soon as a thread is
   * free.
   */
  public static Flusher forAcknowledgements(World world) {
    return new Flusher(world, "barnabas-flusher", 0);
  }

  /**
   * Creates a flusher for fsyncs that no producer waits for. A journal write waits behind all
   * earlier writes to the disk, so this flusher fsyncs a few logs one after the other, and the
   * journal can write between them.
   */
  public static Flusher inBackground(World world) {
    return new Flusher(world, "barnabas-background-flusher", MAX_QUEUED_BACKGROUND_LOGS);
  }

  /** Schedules an fsync that covers everything appended to the log so far. */
  public void scheduleFlush(Flushable log) {
    while (true) {
      FlushState turn = log.flushState().get();
      if (turn == FlushState.WAITS || turn == FlushState.FLUSHING_AND_WAITS) {
        return;
      }
      if (turn == FlushState.NONE && log.flushState().compareAndSet(turn, FlushState.WAITS)) {
        enqueue(log);
        return;
      }
      if (turn == FlushState.FLUSHING
          && log.flushState().compareAndSet(turn, FlushState.FLUSHING_AND_WAITS)) {
        return;
      }
    }
  }

  private void enqueue(Flushable log) {
    monitor.lock();
    try {
      queue.add(log);
      if (!mayStartFsync()) {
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

  private boolean mayStartFsync() {
    return queue.size() > (fsyncing == 0 ? 0 : maxQueuedForOneThread);
  }

  private void run() {
    for (Flushable log = awaitNextLog(0); log != null; log = awaitNextLog(1)) {
      // The state is set before the flush, so that any later append causes another fsync.
      log.flushState().set(FlushState.FLUSHING);
      log.flush();
      if (!log.flushState().compareAndSet(FlushState.FLUSHING, FlushState.NONE)) {
        log.flushState().set(FlushState.WAITS);
        enqueue(log);
      }
    }
  }

  /**
   * Waits for the next log to fsync. Returns null once the flusher has stopped and no work is left
   * for this thread.
   *
   * @param ended the number of fsyncs that this thread has just finished
   */
  private @Nullable Flushable awaitNextLog(int ended) {
    monitor.lock();
    try {
      fsyncing -= ended;
      idle++;
      while (!mayStartFsync() && !stopped) {
        monitor.await();
      }
      idle--;
      if (!mayStartFsync()) {
        return null;
      }
      fsyncing++;
      return queue.poll();
    } finally {
      monitor.unlock();
    }
  }

  /** Fsyncs the logs that are still queued, and waits until the flusher's threads have ended. */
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
