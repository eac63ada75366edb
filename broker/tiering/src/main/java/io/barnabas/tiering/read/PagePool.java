package io.barnabas.tiering.read;

import io.barnabas.tiering.s3.StoreSettings;
import io.barnabas.world.MemoryFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.function.BooleanSupplier;

/**
 * A pool of reusable pages of direct memory. The caller must limit how many it takes. Thread-safe.
 */
final class PagePool {
  private static final int PAGE_BYTES = 64 << 10;

  private final Deque<ByteBuffer> free = new ConcurrentLinkedDeque<>();

  /** Pages, and the file through which they are read. */
  record Pages(List<ByteBuffer> buffers, MemoryFile file) {}

  static long roundUp(int bytes) {
    return (long) Math.ceilDiv(bytes, PAGE_BYTES) * PAGE_BYTES;
  }

  Pages take(int bytes, BooleanSupplier isScarce) throws IOException {
    List<ByteBuffer> taken = new ArrayList<>();
    try {
      for (int left = bytes; left > 0; left -= PAGE_BYTES) {
        ByteBuffer used = free.poll();
        ByteBuffer page = used == null ? ByteBuffer.allocateDirect(PAGE_BYTES) : used;
        taken.add(page.limit(Math.min(left, PAGE_BYTES)));
      }
    } catch (OutOfMemoryError e) {
      free.addAll(taken);
      throw new IOException(
          "No direct memory is left: raise -XX:MaxDirectMemorySize, or lower "
              + StoreSettings.CACHE_BYTES,
          e);
    }
    return new Pages(taken, new MemoryFile(isScarce, taken.toArray(ByteBuffer[]::new)));
  }

  void release(Pages pages) {
    pages.file().close();
    pages.buffers().forEach(free::push);
  }
}
