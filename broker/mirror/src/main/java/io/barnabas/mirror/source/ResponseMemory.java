package io.barnabas.mirror.source;

import java.util.concurrent.locks.ReentrantLock;

/**
 * Bounds the sum of the response buffers of a source's open connections. They are outside the heap,
 * where the node's clients need memory too. Thread-safe.
 */
final class ResponseMemory {
  private static final long MAX_BYTES = 128 << 20;

  private final ReentrantLock lock = new ReentrantLock();
  private long usedBytes;

  /** The part of one connection. */
  final class Share {
    private int bytes;
    private boolean closed;

    /** Returns whether the connection's buffer may have this size from now on. */
    boolean resize(int wantedBytes) {
      lock.lock();
      try {
        if (closed || usedBytes - bytes + wantedBytes > MAX_BYTES) {
          return false;
        }
        usedBytes += wantedBytes - bytes;
        bytes = wantedBytes;
        return true;
      } finally {
        lock.unlock();
      }
    }

    void close() {
      lock.lock();
      try {
        resize(0);
        closed = true;
      } finally {
        lock.unlock();
      }
    }
  }

  Share newShare() {
    return new Share();
  }
}
