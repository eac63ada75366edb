package io.barnabas.net.tls;

import io.barnabas.net.NetworkDeclarations;
import io.barnabas.world.World;
import io.barnabas.world.heap.HeapAllowance;
import java.nio.ByteBuffer;
import java.util.Deque;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * Heap buffers for TLS packets. A connection holds one only while it sends, or while a long message
 * arrives, so few buffers serve many connections. Thread-safe and lock-free.
 */
final class TlsPacketBuffers {
  /** The size of a large buffer, in which nine full packets move with one system call. */
  static final int LARGE_BYTES = 148 * 1024;

  /**
   * The number of unused buffers of each size that are kept for each processor. Further ones are
   * left to the garbage collector.
   */
  private static final int SPARES_PER_PROCESSOR = 4;

  private static final int MAX_SPARES = 64;

  private final HeapAllowance heap;
  private final Spares small;
  private final Spares large;

  private record Spares(Deque<ByteBuffer> buffers, AtomicInteger freePlaces) {
    Spares(int places) {
      this(new ConcurrentLinkedDeque<>(), new AtomicInteger(places));
    }

    ByteBuffer take(int bytes) {
      ByteBuffer found = buffers.pollLast();
      if (found != null) {
        freePlaces.incrementAndGet();
      }
      return found == null || found.capacity() < bytes ? ByteBuffer.allocate(bytes) : found.clear();
    }

    void add(ByteBuffer buffer) {
      if (freePlaces.getAndUpdate(free -> Math.max(0, free - 1)) > 0) {
        buffers.addLast(buffer);
      }
    }
  }

  TlsPacketBuffers(World world) {
    heap = world.heap().of(NetworkDeclarations.TLS_BUFFERS);
    int places = Math.min(MAX_SPARES, SPARES_PER_PROCESSOR * world.threads().processors());
    small = new Spares(places);
    large = new Spares(places);
  }

  /** Takes an empty buffer for one packet. The caller gives it back with {@link #release}. */
  ByteBuffer acquire(int packetBytes) {
    return small.take(packetBytes);
  }

  /**
   * Takes an empty large buffer, or returns null if their heap share is used up. The caller gives
   * it back with {@link #release} or {@link #abandonLarge}.
   */
  @Nullable ByteBuffer tryAcquireLarge() {
    return heap.tryTake(LARGE_BYTES) ? large.take(LARGE_BYTES) : null;
  }

  void release(ByteBuffer buffer) {
    if (buffer.capacity() == LARGE_BYTES) {
      large.add(buffer);
      heap.add(-LARGE_BYTES);
    } else {
      small.add(buffer);
    }
  }

  /** Stops counting a large buffer that is not reused, because a thread may still access it. */
  void abandonLarge() {
    heap.add(-LARGE_BYTES);
  }
}
