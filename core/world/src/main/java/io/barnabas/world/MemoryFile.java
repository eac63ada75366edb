package io.barnabas.world;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.NonWritableChannelException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.BooleanSupplier;

/** Buffers that are read like a file. It cannot be written. */
public final class MemoryFile implements DiskFile {
  private final List<ByteBuffer> parts;
  private final long size;
  private final BooleanSupplier isScarce;
  private volatile boolean isClosed;

  /** The remaining bytes of the buffers, which must not change until the file is closed. */
  public MemoryFile(ByteBuffer... buffers) {
    this(() -> false, buffers);
  }

  /** A file in a cache, which tells whether others wait for its memory. */
  public MemoryFile(BooleanSupplier isScarce, ByteBuffer... buffers) {
    this.isScarce = isScarce;
    parts = Arrays.stream(buffers).map(ByteBuffer::slice).toList();
    size = parts.stream().mapToLong(ByteBuffer::limit).sum();
  }

  /** Whether others wait for space in the cache of this file. */
  public boolean isCacheScarce() {
    return isScarce.getAsBoolean();
  }

  /** Views of a range, as far as the file has it. */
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
