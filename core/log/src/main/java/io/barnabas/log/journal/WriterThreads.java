package io.barnabas.log.journal;

import io.barnabas.world.Monitor;
import io.barnabas.world.Threads;
import io.barnabas.world.WorldThread;
import java.util.ArrayList;
import java.util.List;

/**
 * The threads that write the journal's rounds on request. One thread normally does all the work. A
 * second thread is used only if a write is requested while the first notifies many logs, so a
 * request to an idle journal wakes exactly one thread. Thread-safe.
 */
final class WriterThreads {
  private static final int MAX_THREADS = 2;

  private final Threads threads;
  private final Runnable write;
  private final Monitor monitor;

  // The monitor guards the following fields.
  private final List<WorldThread> started = new ArrayList<>();
  private int idleThreads;
  private boolean ended;

  /** The number of threads that are writing, and will then look for the next request. */
  private int writingThreads;

  /** Whether a write has been requested since the last one began. Written under the monitor. */
  private volatile boolean isRequested;

  /**
   * Starts no thread before the first request.
   *
   * @param write serves the requests that were made before it was called
   */
  WriterThreads(Threads threads, Runnable write) {
    this.threads = threads;
    this.write = write;
    monitor = threads.newMonitor();
  }

  /** Asks a thread to write. Returns without waiting. */
  void requestWrite() {
    if (isRequested) {
      return;
    }
    monitor.lock();
    try {
      if (!isRequested) {
        isRequested = true;
        wakeThreadIfNeeded();
      }
    } finally {
      monitor.unlock();
    }
  }

  private void wakeThreadIfNeeded() {
    if (!isRequested || writingThreads > 0 || ended) {
      return;
    }
    if (idleThreads > 0) {
      monitor.signal();
    } else if (started.size() < MAX_THREADS) {
      started.add(threads.startPlatform("barnabas-journal", this::run));
    }
  }

  /** Runs long work on the calling writer thread, while the other thread serves the requests. */
  void runWithoutDelayingWrites(Runnable work) {
    monitor.runLocked(() -> {
      writingThreads--;
      wakeThreadIfNeeded();
    });
    work.run();
    monitor.runLocked(() -> writingThreads++);
  }

  private void run() {
    for (boolean hasWritten = false; awaitRequest(hasWritten); hasWritten = true) {
      write.run();
    }
  }

  private boolean awaitRequest(boolean hasWritten) {
    monitor.lock();
    try {
      writingThreads -= hasWritten ? 1 : 0;
      idleThreads++;
      while ((!isRequested || writingThreads > 0) && !ended) {
        monitor.await();
      }
      idleThreads--;
      writingThreads++;
      isRequested = false;
      return !ended;
    } finally {
      monitor.unlock();
    }
  }

  /** Lets the threads end after their current write. */
  void end() {
    monitor.update(() -> ended = true);
  }

  /** Waits until the threads have ended. Call this after {@link #end}. */
  void join() {
    monitor.locked(() -> List.copyOf(started)).forEach(WorldThread::join);
  }
}
