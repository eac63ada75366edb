package io.barnabas.world;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.NonWritableChannelException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.BooleanSupplier;

/** A read-only file whose content is a sequence of buffers in memory. */
public final class MemoryFile implements DiskFile {
  private final List<ByteBuffer> parts;
  private final long size;
  private final BooleanSupplier isScarce;
  private volatile boolean isClosed;

  /**
   * Creates a file of the buffers' remaining bytes, which must not change until the file is closed.
   */
  public MemoryFile(ByteBuffer... buffers) {
    this(() -> false, buffers);
  }

  /**
   * Creates a file whose buffers belong to a cache.
   *
   * @param isScarce tells whether other readers are waiting for space in that cache
   */
  public MemoryFile(BooleanSupplier isScarce, ByteBuffer... buffers) {
    this.isScarce = isScarce;
    parts = Arrays.stream(buffers).map(ByteBuffer::slice).toList();
    size = parts.stream().mapToLong(ByteBuffer::limit).sum();
  }

  /**
   * Returns whether other readers are waiting for space in the cache that holds this file's
   * buffers.
   */
  public boolean isCacheScarce() {
    return isScarce.getAsBoolean();
  }

  /**
   * Returns buffers that share a range of the file's bytes without copying them. A range that
   * reaches past the end of the file is shortened.
   */
  public ByteBuffer[] slices(long position, long count) throws IOException {
    if (isClosed) {
      throw new ClosedChannelException();
    }
    List<ByteBuffer> slices = new ArrayList<>();
    long partStart = 0;
    for (ByteBuffer part : parts) {
      int from = Math.clamp(position - partStart, 0, part.limit());
      int to = Math.clamp(position + count - partStart, 0, part.limit());
      if (from < to) {
        slices.add(part.slice(from, to - from));
      }
      partStart += part.limit();
    }
    return slices.toArray(ByteBuffer[]::new);
  }

  @Override
  public long size() {
    return size;
  }

  @Override
  public int read(ByteBuffer target, long position) throws IOException {
    int room = target.remaining();
    for (ByteBuffer slice : slices(position, room)) {
      target.put(slice);
    }
    return position >= size ? -1 : room - target.remaining();
  }

  @Override
  public boolean isInMemory(long position, long count) {
    return true;
  }

  @Override
  public void append(ByteBuffer... sources) {
    throw new NonWritableChannelException();
  }

  @Override
  public void overwrite(ByteBuffer source, long position) {
    throw new NonWritableChannelException();
  }

  @Override
  public void truncate(long size) {
    throw new NonWritableChannelException();
  }

  @Override
  public void fsync() {
    throw new NonWritableChannelException();
  }

  @Override
  public void rewrite(long from) {
    throw new NonWritableChannelException();
  }

  @Override
  public void close() {
    isClosed = true;
  }
}
