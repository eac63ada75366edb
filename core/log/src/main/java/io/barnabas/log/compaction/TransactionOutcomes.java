package io.barnabas.log.compaction;

import io.barnabas.log.batch.BatchCursor;
import io.barnabas.log.batch.BatchFormat;
import io.barnabas.log.partition.CleaningAbortedException;
import io.barnabas.log.segment.AbortedTransaction;
import io.barnabas.log.segment.Segment;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.record.internal.ControlRecordType;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.jspecify.annotations.Nullable;

/**
 * Records which transactions of a log were aborted, by reading its batches before a compaction. The
 * transactions in a segment are numbered in the order of their first batches there, so each needs
 * only one bit.
 */
final class TransactionOutcomes {
  /**
   * The memory limit for the bit sets of dirty segments. Once it is reached, the pass includes no
   * further segment.
   */
  private static final int MAX_BIT_SET_BYTES = 2 << 20;

  /**
   * The part of a transaction that lies in one segment.
   *
   * @param firstOffset the first offset of the whole transaction
   * @param before the transaction's part in an earlier segment, or null
   */
  private record Part(long firstOffset, long baseOffset, int number, @Nullable Part before) {}

  private record Offsets(long from, long toExclusive) {
    boolean contains(long offset) {
      return from <= offset && offset < toExclusive;
    }
  }

  /** The numbers of the aborted transactions, by the base offsets of their segments. */
  private final Map<Long, BitSet> aborted = new HashMap<>();

  /**
   * The offsets of the transactions whose commit marker was lost, by producer ID. Each shares its
   * number with the producer's next transaction, which was aborted.
   */
  private final Map<Long, List<Offsets>> committedWithoutMarker = new HashMap<>();

  private final Map<Long, Part> open = new HashMap<>();
  private final AbortLookup aborts;
  private final long firstDirty;
  private long dirtyBits;
  private int nextNumber;

  /**
   * The offset from which on new transactions are not recorded, because the memory limit was
   * reached.
   */
  private long endOffset = Long.MAX_VALUE;

  private TransactionOutcomes(AbortLookup aborts, long firstDirty) {
    this.aborts = aborts;
    this.firstDirty = firstDirty;
  }

  /**
   * Reads the batch headers and transaction markers of the segments to find the outcome of each
   * transaction.
   *
   * @param below the offset from which on markers are ignored, because they may still be truncated
   */
  static TransactionOutcomes read(
      SegmentReader reader, AbortLookup aborts, List<Segment> segments, long firstDirty, long below)
      throws IOException, CleaningAbortedException, UncleanableException {
    TransactionOutcomes all = new TransactionOutcomes(aborts, firstDirty);
    for (Segment segment : segments) {
      if (all.dirtyBits / Byte.SIZE >= MAX_BIT_SET_BYTES) {
        all.endOffset = Math.min(all.endOffset, segment.baseOffset);
      }
      if (segment.baseOffset < below
          && (segment.baseOffset < all.endOffset || !all.open.isEmpty())) {
        all.nextNumber = 0;
        reader.forEachHeader(
            segment,
            batch -> {
              if (batch.lastOffset() < below) {
                all.recordBatch(segment, batch);
              }
            });
      }
    }
    return all;
  }

  /** Returns the offset below which the outcome of every transaction is known. */
  long firstUndecidedOffset() {
    return open.values().stream().mapToLong(Part::firstOffset).reduce(endOffset, Math::min);
  }

  /**
   * Returns whether a batch was aborted, given the number of its transaction in the segment at
   * {@code baseOffset}.
   */
  boolean isAborted(RecordBatch batch, long baseOffset, int number) {
    BitSet numbers = aborted.get(baseOffset);
    return numbers != null
        && numbers.get(number)
        && committedWithoutMarker.getOrDefault(batch.producerId(), List.of()).stream()
            .noneMatch(offsets -> offsets.contains(batch.baseOffset()));
  }

  private void recordBatch(Segment segment, BatchCursor batch)
      throws IOException, CleaningAbortedException, UncleanableException {
    long baseOffset = segment.baseOffset;
    int attributes = BatchFormat.attributes(batch.headerBuffer(), batch.bufferIndex());
    long producerId = batch.headerBuffer().getLong(batch.bufferIndex() + BatchFormat.PRODUCER_ID);
    if ((attributes & BatchFormat.TRANSACTIONAL) == 0) {
      return;
    }
    Part last = open.get(producerId);
    if ((attributes & BatchFormat.CONTROL) != 0) {
      open.remove(producerId);
      if (last != null && isAbort(batch)) {
        markAborted(last);
        // The index tells consumers where the aborted transaction began, and so it decides here
        // too.
        AbortedTransaction entry = aborts.entryOf(segment, batch.lastOffset());
        if (entry != null && entry.firstOffset() > last.firstOffset) {
          committedWithoutMarker
              .computeIfAbsent(producerId, _ -> new ArrayList<>())
              .add(new Offsets(last.firstOffset, entry.firstOffset()));
        }
      }
    } else if (baseOffset < endOffset && (last == null || last.baseOffset != baseOffset)) {
      long first = last == null ? batch.baseOffset() : last.firstOffset;
      open.put(producerId, new Part(first, baseOffset, nextNumber++, last));
    }
  }

  private void markAborted(Part last) {
    for (Part part = last; part != null; part = part.before) {
      BitSet numbers = aborted.computeIfAbsent(part.baseOffset, base -> new BitSet());
      int bits = numbers.size();
      numbers.set(part.number);
      dirtyBits += part.baseOffset >= firstDirty ? numbers.size() - bits : 0;
    }
  }

  private static boolean isAbort(BatchCursor batch) throws IOException, UncleanableException {
    ByteBuffer whole = batch.readWholeBatch();
    if (whole == null || !BatchFormat.isChecksumValid(whole, batch.bufferIndex())) {
      throw new UncleanableException(
          "The marker at offset %s does not match its checksum".formatted(batch.baseOffset()),
          null);
    }
    Iterator<Record> records =
        MemoryRecords.readableRecords(whole.slice(batch.bufferIndex(), batch.size()))
            .records()
            .iterator();
    return records.hasNext()
        && ControlRecordType.parse(records.next().key()) == ControlRecordType.ABORT;
  }
}
