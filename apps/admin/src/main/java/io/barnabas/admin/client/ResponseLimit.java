package io.barnabas.admin.client;

import java.nio.ByteBuffer;
import org.apache.kafka.common.memory.MemoryPool;
import org.jspecify.annotations.Nullable;

/**
 * A memory pool that refuses to allocate a response above a size limit, and records the refusal.
 * The selector's own limit could not be told from a lost connection. Not thread-safe.
 */
final class ResponseLimit implements MemoryPool {
  private final int maxBytes;
  private boolean hasRefused;

  ResponseLimit(int maxBytes) {
    this.maxBytes = maxBytes;
  }

  /**
   * Returns whether a response was refused as too large since the last call, and clears that flag.
   */
  boolean getAndClearRefusal() {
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
