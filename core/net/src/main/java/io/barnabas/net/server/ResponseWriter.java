package io.barnabas.net.server;

import io.barnabas.net.StoredRecords;
import io.barnabas.net.memory.NoMemoryException;
import io.barnabas.net.memory.Slab;
import io.barnabas.net.memory.SlabPool;
import io.barnabas.world.Connection;
import io.barnabas.world.FileRegion;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.MessageSizeAccumulator;
import org.apache.kafka.common.protocol.ObjectSerializationCache;
import org.apache.kafka.common.protocol.Writable;
import org.apache.kafka.common.record.internal.BaseRecords;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.UnalignedMemoryRecords;
import org.jspecify.annotations.Nullable;

/**
 * Writes responses to a connection through a buffer. A full buffer is sent at once, so a client
 * that does not read costs no more memory than that buffer, however long its response is. The
 * buffer is small, except that records are gathered in a larger one while the pool has any. Large
 * records go from their buffers and files to the connection without a copy, unless the connection
 * must encrypt them. For one thread at a time.
 */
final class ResponseWriter implements Writable {
  /**
   * The size of the initial write buffer, into which most responses fit. It is on the heap, because
   * every connection keeps it.
   */
  private static final int FIRST_BYTES = 512;

  private static final int BUFFER_BYTES = 16 * 1024;

  /** Long files are sent in steps of this size, so that the idle check sees each step. */
  private static final int FILE_STEP_BYTES = 256 * 1024;

  /** The largest buffer in which the records of a response are gathered for one write. */
  private static final int MAX_GATHERED_BYTES = 256 * 1024;

  private static final int MAX_COPIED_BYTES = 64 * 1024;

  private final Connection connection;
  private final SlabPool pool;

  /**
   * The latency samples of responses whose last bytes are still in the write buffer. They are
   * completed when it is flushed.
   */
  private final List<SampledTimes.Sample> unsent = new ArrayList<>(0);

  private @Nullable ByteBuffer first;
  private ByteBuffer out = ByteBuffer.allocate(0);
  private @Nullable Slab slab;
  private boolean isSlabOptional;
  private long streamedBytes;

  /** The value that {@link #streamedBytes} will have once the current response is sent. */
  private long responseEndBytes;

  private long writes;
  private volatile long writeCount;

  ResponseWriter(Connection connection, SlabPool pool) {
    this.connection = connection;
    this.pool = pool;
  }

  /**
   * Writes a response. Its last bytes may stay in the buffer until {@link #flush}.
   *
   * @throws RuntimeException if the message cannot be written in this version
   */
  void write(PendingCall call, ApiMessage message) throws IOException {
    SampledTimes.Sample sample = call.beginSendSample();
    ObjectSerializationCache cache = new ObjectSerializationCache();
    MessageSizeAccumulator size = call.measure(message, cache);
    boolean flexible = call.api().responseHeaderVersion(call.version()) >= 1;
    int length = Math.addExact(size.totalSize(), flexible ? 5 : 4);
    long begin = streamedBytes + out.position();
    responseEndBytes = begin + Integer.BYTES + length;
    try {
      writeInt(length);
      writeInt(call.correlationId());
      if (flexible) {
        writeByte((byte) 0);
      }
      message.write(this, cache, call.version());
    } catch (UncheckedIOException e) {
      throw Objects.requireNonNull(e.getCause());
    }
    call.accountResponseHeap(0);
    long written = streamedBytes + out.position() - begin;
    if (written != length + (long) Integer.BYTES) {
      throw new IllegalStateException(
          "a response of %s bytes took %s".formatted(length + Integer.BYTES, written));
    }
    if (sample != null) {
      unsent.add(sample);
      if (out.position() == 0) {
        completeSamples();
      }
    }
  }

  private void completeSamples() {
    unsent.forEach(SampledTimes.Sample::recordSent);
    unsent.clear();
  }

  /** The number of bytes that wait for {@link #flush}. */
  int unflushedBytes() {
    return out.position();
  }

  /** Sends the buffered bytes to the client, and returns a pooled buffer to the pool. */
  void flush() throws IOException {
    if (out.position() > 0) {
      flushWith();
    }
    release();
  }

  /** Discards the buffered bytes without sending them, and returns a pooled buffer to the pool. */
  void release() {
    Slab old = slab;
    slab = null;
    if (old != null) {
      out = first == null ? ByteBuffer.allocate(0) : first;
      if (isSlabOptional) {
        pool.releaseOptional(old);
      } else {
        pool.release(old);
      }
    }
    out.clear();
  }

  /** The number of writes to the connection so far. For any thread. */
  long writeCount() {
    return writeCount;
  }

  private void flushWith(ByteBuffer... more) throws IOException {
    ByteBuffer[] all = new ByteBuffer[more.length + 1];
    all[0] = out.flip();
    System.arraycopy(more, 0, all, 1, more.length);
    long bytes = 0;
    for (ByteBuffer buffer : all) {
      bytes += buffer.remaining();
    }
    connection.write(all);
    out.clear();
    recordWrite(bytes);
    if (!unsent.isEmpty()) {
      completeSamples();
    }
  }

  private void recordWrite(long bytes) {
    streamedBytes += bytes;
    writes++;
    writeCount = writes;
  }

  private ByteBuffer bufferWithSpace(int bytes) {
    if (out.remaining() < bytes) {
      makeSpace(bytes);
    }
    return out;
  }

  private void makeSpace(int bytes) {
    if (first == null && bytes <= FIRST_BYTES) {
      first = ByteBuffer.allocate(FIRST_BYTES);
      out = first;
    } else if (slab == null || slab.capacity() < bytes) {
      switchTo(takeSlab(Math.max(BUFFER_BYTES, out.position() + bytes)), /* isOptional= */ false);
    }
    if (out.remaining() < bytes) {
      flushUnchecked();
    }
  }

  private void switchTo(Slab larger, boolean isOptional) {
    larger.bytes().put(out.flip());
    release();
    slab = larger;
    isSlabOptional = isOptional;
    out = larger.bytes();
  }

  private Slab takeSlab(int bytes) {
    try {
      return pool.acquire(bytes);
    } catch (NoMemoryException e) {
      throw new UncheckedIOException(e);
    }
  }

  private void flushUnchecked(ByteBuffer... more) {
    try {
      flushWith(more);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public void writeByte(byte value) {
    bufferWithSpace(Byte.BYTES).put(value);
  }

  @Override
  public void writeShort(short value) {
    bufferWithSpace(Short.BYTES).putShort(value);
  }

  @Override
  public void writeInt(int value) {
    bufferWithSpace(Integer.BYTES).putInt(value);
  }

  @Override
  public void writeLong(long value) {
    bufferWithSpace(Long.BYTES).putLong(value);
  }

  @Override
  public void writeDouble(double value) {
    bufferWithSpace(Double.BYTES).putDouble(value);
  }

  @Override
  public void writeByteArray(byte[] bytes) {
    if (bytes.length <= BUFFER_BYTES) {
      bufferWithSpace(bytes.length).put(bytes);
    } else {
      flushUnchecked(ByteBuffer.wrap(bytes));
    }
  }

  @Override
  public void writeByteBuffer(ByteBuffer bytes) {
    if (bytes.remaining() <= BUFFER_BYTES) {
      bufferWithSpace(bytes.remaining()).put(bytes.duplicate());
    } else {
      flushUnchecked(bytes.duplicate());
    }
  }

  @Override
  public void writeUnsignedVarint(int value) {
    writeVarBits(value & 0xffffffffL);
  }

  @Override
  public void writeVarint(int value) {
    writeUnsignedVarint((value << 1) ^ (value >> 31));
  }

  @Override
  public void writeVarlong(long value) {
    writeVarBits((value << 1) ^ (value >> 63));
  }

  private void writeVarBits(long value) {
    long rest = value;
    while ((rest & ~0x7fL) != 0) {
      writeByte((byte) (rest | 0x80));
      rest >>>= 7;
    }
    writeByte((byte) rest);
  }

  @Override
  public void writeRecords(BaseRecords records) {
    switch (records) {
      case StoredRecords stored -> stored.regions().forEach(this::writeRegion);
      case MemoryRecords memory -> writeByteBuffer(memory.buffer());
      case UnalignedMemoryRecords memory -> writeByteBuffer(memory.buffer());
      default -> throw new UnsupportedOperationException("records of " + records.getClass());
    }
  }

  private void writeRegion(FileRegion region) {
    try {
      if (region.length() <= MAX_COPIED_BYTES || !connection.supportsZeroCopy()) {
        copy(region);
      } else {
        transfer(region);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /**
   * Copies a region into the buffer, so that the response goes out in few writes, which each wake
   * the client. In measurements this cost a third less than sending the file without a copy, even
   * at 60 KB.
   */
  private void copy(FileRegion region) throws IOException {
    if (out.remaining() < region.length()) {
      growForRestOfResponse();
    }
    int done = 0;
    while (done < region.length()) {
      // Asking for more space would take a larger buffer than a stalled client may hold.
      int wanted = Math.min(region.length() - done, BUFFER_BYTES - FIRST_BYTES);
      done += region.copyTo(bufferWithSpace(wanted), done);
    }
  }

  private void growForRestOfResponse() throws NoMemoryException {
    int wanted = (int) Math.min(responseEndBytes - streamedBytes, MAX_GATHERED_BYTES);
    Slab larger =
        wanted > Math.max(BUFFER_BYTES, out.capacity()) ? pool.tryAcquireOptional(wanted) : null;
    if (larger != null) {
      switchTo(larger, /* isOptional= */ true);
    }
  }

  private void transfer(FileRegion region) throws IOException {
    flushUnchecked();
    release();
    int step;
    for (int done = 0; done < region.length(); done += step) {
      step = Math.min(FILE_STEP_BYTES, region.length() - done);
      connection.write(region.file(), region.position() + done, step);
      recordWrite(step);
    }
  }
}
