package io.barnabas.log.journal;

import io.barnabas.world.Monitor;

/**
 * Lets one thread at a time write a round. If another has written its round, a thread goes on at
 * once. With a lock it would write the next round, too, for which only others wait. Thread-safe.
 */
final class WriteTurns {
  private final Monitor monitor;

  // Under the monitor.
  private boolean isTaken;
  private long writtenRounds;

  WriteTurns(Monitor monitor) {
    this.monitor = monitor;
  }

  /**
   * Waits until so many rounds are on the disk, or this thread may write.
   *
   * @return whether it is this thread's turn, which it must {@link #end}
   */
  boolean take(long wantedRounds) {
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
   * Ends this thread's turn.
   *
   * @param rounds how many are on the disk now; 0 if it has written none
   */
  void end(long rounds) {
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
