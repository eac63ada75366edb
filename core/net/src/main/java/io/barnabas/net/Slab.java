package io.barnabas.net;

import java.lang.foreign.Arena;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * A buffer outside the heap. {@link #free} returns its memory to the system at once, without
 * waiting for the garbage collector. Any later use throws an {@code IllegalStateException}.
 */
final class Slab {
  private final Arena arena = Arena.ofShared();
  private final ByteBuffer bytes;

  /**
   * The lane of {@link RequestMemory} that counts this slab, if any. The slab's holder guards it.
   */
  RequestMemory.@Nullable Lane lane;

  /** Whether the holder may keep the slab between requests. {@link RequestMemory} guards it. */
  boolean resident;

  Slab(int capacity) {
    boolean allocated = false;
    try {
      bytes = arena.allocate(capacity).asByteBuffer();
      allocated = true;
    } finally {
      if (!allocated) {
        arena.close();
      }
    }
  }

  /** The whole buffer, big-endian as the protocol. The holder sets position and limit. */
  ByteBuffer bytes() {
    return bytes;
  }

  int capacity() {
    return bytes.capacity();
  }

  void free() {
    arena.close();
  }
}
