package io.barnabas.log.journal;

import io.barnabas.world.Monitor;

/**
 * Lets one thread at a time write a journal round. A waiting thread returns as soon as another
 * thread has written its round. With a plain lock it would go on to write the next round, which
 * only other threads need. Thread-safe.
 */
final class WriteTurns {
  private final Monitor monitor;

  // The monitor guards the following fields.
  private boolean isTaken;
  private long writtenRounds;

  WriteTurns(Monitor monitor) {
    this.monitor = monitor;
  }

  /**
   * Waits until the given number of rounds is durable, or until this thread may write.
   *
   * @return true if this thread now has the write turn, which it must {@link #endTurn}
   */
  boolean awaitTurn(long wantedRounds) {
    monitor.lock();
    try {
      while (isTaken && writtenRounds < wantedRounds) {
        monitor.await();
      }
      if (writtenRounds >= wantedRounds) {
        return false;
      }
      isTaken = true;
      return true;
    } finally {
      monitor.unlock();
    }
  }

  /**
   * Ends this thread's write turn, and wakes the waiting threads.
   *
   * @param rounds the number of rounds that are durable now, or 0 if this thread has written none
   */
  void endTurn(long rounds) {
    monitor.lock();
    try {
      isTaken = false;
      writtenRounds = Math.max(writtenRounds, rounds);
      monitor.signalAll();
    } finally {
      monitor.unlock();
    }
  }
}
