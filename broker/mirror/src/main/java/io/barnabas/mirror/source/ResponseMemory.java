package io.barnabas.mirror.source;

import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * Bounds the sum of the response buffers of a node's connections to sources. They are outside the
 * heap, where the node's clients need memory too. One source gets at most half. Thread-safe.
 */
final class ResponseMemory {
  private static final long MAX_NODE_BYTES = 256 << 20;

  private final ReentrantLock lock;
  private final long maxBytes;
  private final @Nullable ResponseMemory whole;
  private long usedBytes;

  private ResponseMemory(ReentrantLock lock, long maxBytes, @Nullable ResponseMemory whole) {
    this.lock = lock;
    this.maxBytes = maxBytes;
    this.whole = whole;
  }

  static ResponseMemory ofNode() {
    return new ResponseMemory(new ReentrantLock(), MAX_NODE_BYTES, null);
  }

  ResponseMemory ofSource() {
    return new ResponseMemory(lock, maxBytes / 2, this);
  }

  private boolean tryReserve(long bytes) {
    if (usedBytes + bytes > maxBytes || (whole != null && !whole.tryReserve(bytes))) {
      return false;
    }
    usedBytes += bytes;
    return true;
  }

  /** The memory that one connection has reserved for its response buffer. */
  final class Share {
    private int bytes;
    private boolean closed;

    /**
     * Tries to change the memory reserved for the connection's buffer, and returns whether that
     * size was granted.
     */
    boolean resize(int wantedBytes) {
      lock.lock();
      try {
        if (closed || !tryReserve(wantedBytes - bytes)) {
          return false;
        }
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
