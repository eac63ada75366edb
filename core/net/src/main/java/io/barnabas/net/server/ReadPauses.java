package io.barnabas.net.server;

import io.barnabas.net.Call;
import io.barnabas.world.Monitor;
import io.barnabas.world.World;
import java.util.concurrent.CompletionStage;

/** The reasons for which a connection is not read: unfinished stages and pauses. Thread-safe. */
final class ReadPauses {
  private final World world;
  private final Monitor monitor;

  /** Whether there is any such reason. Written under the monitor. */
  private volatile boolean held;

  /** Whether the bytes of a request are still in use. Written under the monitor. */
  private volatile boolean bytesInUse;

  // Under the monitor.
  private int open;
  private boolean pausing;
  private long pausedUntilNanos;
  private boolean ending;

  ReadPauses(World world) {
    this.world = world;
    monitor = world.threads().newMonitor();
  }

  /** See {@link Call#holdUntil}. */
  void until(CompletionStage<?> done) {
    change(1);
    var _ = done.whenComplete((result, failure) -> change(-1));
  }

  private void change(int by) {
    monitor.lock();
    try {
      open += by;
      bytesInUse = open > 0;
      held = open > 0 || pausing;
      monitor.signalAll();
    } finally {
      monitor.unlock();
    }
  }

  /** See {@link Call#holdFor}. */
  void forNanos(long nanos) {
    long until = world.clock().nanoTime() + nanos;
    monitor.lock();
    try {
      if (!pausing || until - pausedUntilNanos > 0) {
        pausedUntilNanos = until;
      }
      pausing = true;
      held = true;
      monitor.signalAll();
    } finally {
      monitor.unlock();
    }
  }

  /**
   * Whether the reading thread has to wait. Cheap, because that thread calls it before and after
   * each request.
   */
  boolean isHeld() {
    return held;
  }

  /** Whether a request's bytes must stay as they are. */
  boolean areBytesInUse() {
    return bytesInUse;
  }

  /** Waits until no request's bytes are in use. */
  void awaitBytes() {
    monitor.lock();
    try {
      while (open > 0) {
        monitor.await();
      }
    } finally {
      monitor.unlock();
    }
  }

  /** Waits until the connection may be read again. */
  void await() {
    monitor.lock();
    try {
      while (open > 0 || isPausing()) {
        if (open > 0) {
          monitor.await();
        } else {
          monitor.awaitUntil(pausedUntilNanos);
        }
      }
    } finally {
      monitor.unlock();
    }
  }

  private boolean isPausing() {
    pausing = pausing && !ending && pausedUntilNanos - world.clock().nanoTime() > 0;
    held = open > 0 || pausing;
    return pausing;
  }

  /** Ends the current pause and all later ones, because the connection is about to end. */
  void endPauses() {
    monitor.update(() -> ending = true);
  }
}
