package io.barnabas.net.memory;

import java.lang.foreign.Arena;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * A buffer outside the heap. {@link #free} returns its memory to the system at once, without
 * waiting for the garbage collector. Any later use throws an {@code IllegalStateException}.
 */
public final class Slab {
  private final Arena arena = Arena.ofShared();
  private final ByteBuffer bytes;

  /**
   * The lane of {@link RequestMemory} whose limit this buffer counts against, or null if none. Only
   * the buffer's current holder accesses it.
   */
  private RequestMemory.@Nullable Lane lane;

  /** Whether the holder may keep the slab between requests. Only the holder accesses it. */
  private boolean resident;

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
  public ByteBuffer bytes() {
    return bytes;
  }

  public int capacity() {
    return bytes.capacity();
  }

  /**
   * Records which lane's memory limit this buffer counts against (null for none), and whether its
   * connection may keep it between requests.
   */
  void chargeTo(RequestMemory.@Nullable Lane counting, boolean asResident) {
    lane = counting;
    resident = asResident;
  }

  RequestMemory.@Nullable Lane lane() {
    return lane;
  }

  public boolean isResident() {
    return resident;
  }

  void free() {
    arena.close();
  }
}
