package io.barnabas.admin.client;

import java.nio.ByteBuffer;
import org.apache.kafka.common.memory.MemoryPool;
import org.jspecify.annotations.Nullable;

/**
 * Refuses the memory for a large response before it is read. The selector's own limit would look
 * like a lost connection. Not thread-safe.
 */
final class ResponseLimit implements MemoryPool {
  private final int maxBytes;
  private boolean hasRefused;

  ResponseLimit(int maxBytes) {
    this.maxBytes = maxBytes;
  }

  /** Whether a response was refused since the last call. */
  boolean takeRefusal() {
    boolean had = hasRefused;
    hasRefused = false;
    return had;
  }

  @Override
  public @Nullable ByteBuffer tryAllocate(int sizeBytes) {
    hasRefused |= sizeBytes > maxBytes;
    return sizeBytes > maxBytes ? null : ByteBuffer.allocate(sizeBytes);
  }

  @Override
  public void release(ByteBuffer buffer) {}

  @Override
  public long size() {
    return Long.MAX_VALUE;
  }

  @Override
  public long availableMemory() {
    return Long.MAX_VALUE;
  }

  @Override
  public boolean isOutOfMemory() {
    return false;
  }
}
