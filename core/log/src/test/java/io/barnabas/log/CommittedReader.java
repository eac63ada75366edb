package io.barnabas.log;

import io.barnabas.log.segment.AbortedTransaction;
import io.barnabas.log.segment.LogSlice;
import io.barnabas.world.FileRegion;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.Set;
import org.apache.kafka.common.record.internal.ControlRecordType;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.RecordBatch;

/** Reads a log like a consumer with isolation.level=read_committed. */
final class CommittedReader {
  private final PartitionLog log;
  private final int mostBytes;

  CommittedReader(PartitionLog log, int mostBytes) {
    this.log = log;
    this.mostBytes = mostBytes;
  }

  /**
   * The offsets of the committed records between two offsets. The second is at most the last stable
   * offset.
   */
  List<Long> offsets(long from, long stableOffset) throws IOException {
    List<Long> offsets = new ArrayList<>();
    long next = from;
    while (next < stableOffset) {
      try (LogSlice slice = log.readCommitted(next, stableOffset, mostBytes, true)) {
        if (slice.sizeBytes() == 0 && nextBatch(next) >= stableOffset) {
          // Compaction has removed the records.
          return offsets;
        }
        if (slice.sizeBytes() == 0) {
          throw new IllegalStateException("nothing was read at " + next + " below " + stableOffset);
        }
        next = take(slice, next, offsets);
      }
    }
    return offsets;
  }

  /** The base offset of the first batch that a consumer gets from an offset on. */
  private long nextBatch(long offset) throws IOException {
    try (LogSlice slice = log.read(offset, Long.MAX_VALUE, 1, true)) {
      FileRegion region = slice.regions().getFirst();
      ByteBuffer header = ByteBuffer.allocate(Long.BYTES);
      region.file().read(header, region.position());
      return header.getLong(0);
    }
  }

  /** Reads one fetch response. The next one starts without its aborted transactions. */
  private static long take(LogSlice slice, long from, List<Long> offsets) throws IOException {
    Queue<AbortedTransaction> ahead =
        new PriorityQueue<>(Comparator.comparingLong(AbortedTransaction::firstOffset));
    ahead.addAll(slice.abortedTransactions());
    Set<Long> aborting = new HashSet<>();
    long next = from;
    for (FileRegion region : slice.regions()) {
      ByteBuffer bytes = ByteBuffer.allocate(region.length());
      region.file().read(bytes, region.position());
      for (RecordBatch batch : MemoryRecords.readableRecords(bytes.flip()).batches()) {
        while (!ahead.isEmpty() && ahead.element().firstOffset() <= batch.lastOffset()) {
          aborting.add(ahead.remove().producerId());
        }
        if (batch.isControlBatch()) {
          if (isAbort(batch)) {
            aborting.remove(batch.producerId());
          }
        } else if (!batch.isTransactional() || !aborting.contains(batch.producerId())) {
          for (Record record : batch) {
            if (record.offset() >= from) {
              offsets.add(record.offset());
            }
          }
        }
        next = batch.lastOffset() + 1;
      }
    }
    return next;
  }

  private static boolean isAbort(RecordBatch control) {
    Iterator<Record> records = control.iterator();
    return records.hasNext()
        && ControlRecordType.parse(records.next().key()) == ControlRecordType.ABORT;
  }
}
