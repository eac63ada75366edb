package io.barnabas.tiering.format;

import io.barnabas.log.segment.AbortedTransaction;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * What readers need of a remote segment besides its batches.
 *
 * @param chunks in order; they serve as a sparse index of offsets and timestamps
 * @param aborted all aborted transactions that overlap the segment, also those that end later
 */
public record SegmentIndex(List<Chunk> chunks, List<AbortedTransaction> aborted) {
  private static final int ENTRY_BYTES = 32;

  public SegmentIndex {
    chunks = List.copyOf(chunks);
    aborted = List.copyOf(aborted);
  }

  /** The chunks that have batches at or above an offset. */
  public List<Chunk> chunksFrom(long offset) {
    return chunks.stream().dropWhile(chunk -> chunk.lastOffset() < offset).toList();
  }

  /** The aborted transactions that overlap a range of offsets, both included. */
  public List<AbortedTransaction> abortedBetween(long firstOffset, long lastOffset) {
    return aborted.stream()
        .filter(each -> each.lastOffset() >= firstOffset && each.firstOffset() <= lastOffset)
        .toList();
  }

  int encodedBytes() {
    return Integer.BYTES + ENTRY_BYTES * (chunks.size() + aborted.size());
  }

  void writeTo(ByteBuffer out) {
    out.putInt(chunks.size());
    for (Chunk each : chunks) {
      out.putLong(each.position()).putInt(each.sizeBytes()).putLong(each.lastOffset());
      out.putLong(each.maxTimestampMs()).putInt(each.checksum());
    }
    for (AbortedTransaction each : aborted) {
      out.putLong(each.producerId()).putLong(each.firstOffset());
      out.putLong(each.lastOffset()).putLong(each.lastStableOffset());
    }
  }

  static SegmentIndex readFrom(ByteBuffer in) {
    List<Chunk> chunks = new ArrayList<>();
    for (int left = in.getInt(); left > 0; left--) {
      chunks.add(new Chunk(in.getLong(), in.getInt(), in.getLong(), in.getLong(), in.getInt()));
    }
    List<AbortedTransaction> aborted = new ArrayList<>();
    while (in.hasRemaining()) {
      aborted.add(new AbortedTransaction(in.getLong(), in.getLong(), in.getLong(), in.getLong()));
    }
    return new SegmentIndex(chunks, aborted);
  }
}
