package io.barnabas.log.batch;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.stream.IntStream;
import org.apache.kafka.common.utils.internals.BufferSupplier;
import org.jspecify.annotations.Nullable;

/**
 * A pool of the heap buffers that decompression needs, which are often a hundred times larger than
 * the batch. The buffers belong to no thread, because there may be a virtual thread for each of
 * thousands of connections. Thread-safe, and never blocks.
 *
 * <p>The codecs request only a few different sizes. The pool has slots for each power of two, and
 * keeps a buffer only if a slot for its size is empty.
 */
public final class CodecBuffers extends BufferSupplier {
  /**
   * The slots for one size hold about this many bytes at most. It is the largest block of lz4,
   * which some clients choose even for the smallest batch.
   */
  private static final int MAX_BYTES_PER_SIZE = 4 << 20;

  /**
   * Decompression never waits, so one batch for each processor is decompressed at a time. That may
   * need two buffers of one size.
   */
  private static final int SLOTS_PER_PROCESSOR = 2;

  /** The slots for the buffers whose size is at least two to the power of the index. */
  private final List<AtomicReferenceArray<@Nullable ByteBuffer>> slotsBySize;

  /** Creates an empty pool for a machine with this many processors. */
  public CodecBuffers(int processors) {
    slotsBySize =
        IntStream.range(0, Integer.SIZE)
            .map(power -> Math.min(SLOTS_PER_PROCESSOR * processors, MAX_BYTES_PER_SIZE >> power))
            .mapToObj(AtomicReferenceArray<@Nullable ByteBuffer>::new)
            .toList();
  }

  private AtomicReferenceArray<@Nullable ByteBuffer> slotsFor(int bytes) {
    return slotsBySize.get(Integer.SIZE - 1 - Integer.numberOfLeadingZeros(bytes | 1));
  }

  /** Returns a buffer of exactly this capacity. It may hold bytes of an earlier batch. */
  @Override
  public ByteBuffer get(int bytes) {
    AtomicReferenceArray<@Nullable ByteBuffer> slots = slotsFor(bytes);
    for (int i = 0; i < slots.length(); i++) {
      ByteBuffer kept = slots.get(i);
      if (kept != null && kept.capacity() == bytes && slots.compareAndSet(i, kept, null)) {
        return kept.clear();
      }
    }
    return ByteBuffer.allocate(bytes);
  }

  @Override
  public void release(ByteBuffer buffer) {
    AtomicReferenceArray<@Nullable ByteBuffer> slots = slotsFor(buffer.capacity());
    for (int i = 0; i < slots.length(); i++) {
      if (slots.get(i) == null && slots.compareAndSet(i, null, buffer)) {
        return;
      }
    }
  }

  /** Does nothing, because the garbage collector frees the buffers with the pool. */
  @Override
  public void close() {}
}
