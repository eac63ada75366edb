package io.barnabas.net.tls;

import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * Buffers for outgoing TLS packets, one packet each. A connection holds one only while it sends, so
 * few buffers serve many connections. Thread-safe.
 */
final class TlsPacketBuffers {
  /**
   * The maximum number of unused packet buffers that are kept for reuse. Further ones are left to
   * the garbage collector.
   */
  private static final int MAX_SPARE = 64;

  private final ReentrantLock lock = new ReentrantLock();
  private final Deque<ByteBuffer> spare = new ArrayDeque<>();

  /** Takes an empty buffer on the heap. The caller gives it back with {@link #release}. */
  ByteBuffer acquire(int bytes) {
    ByteBuffer found = spare();
    return found == null || found.capacity() < bytes ? ByteBuffer.allocate(bytes) : found.clear();
  }

  private @Nullable ByteBuffer spare() {
    lock.lock();
    try {
      return spare.pollLast();
    } finally {
      lock.unlock();
    }
  }

  void release(ByteBuffer packet) {
    lock.lock();
    try {
      if (spare.size() < MAX_SPARE) {
        spare.addLast(packet);
      }
    } finally {
      lock.unlock();
    }
  }
}
