package io.barnabas.log.producer;

import io.barnabas.log.batch.BatchCursor;
import io.barnabas.log.batch.BatchFormat;
import io.barnabas.log.segment.AbortedTransaction;
import io.barnabas.log.segment.CorruptLogException;
import io.barnabas.log.segment.Segment;
import io.barnabas.log.segment.TransactionCheckpoint;
import io.barnabas.log.segment.TransactionIndex;
import io.barnabas.world.Disk;
import java.io.IOException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.SequencedMap;
import org.apache.kafka.common.record.internal.ControlRecordType;
import org.apache.kafka.common.record.internal.EndTransactionMarker;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Loads a log's transaction indexes, and rebuilds from the batches those that the transaction
 * checkpoint does not confirm. A rebuild does not change the producer state, because in a compacted
 * log an old snapshot may have an open transaction whose marker is gone. Not thread-safe, and the
 * log must not change meanwhile.
 */
public final class TransactionIndexLoader {
  private static final Logger LOG = LoggerFactory.getLogger(TransactionIndexLoader.class);

  private final Disk disk;
  private final Path folder;
  private final List<Segment> segments;

  /** The first offsets of the open transactions by producer ID, the oldest first. */
  private SequencedMap<Long, Long> open = new LinkedHashMap<>();

  /** The index of the segment at whose beginning the transactions in {@code open} are open. */
  private int next;

  public TransactionIndexLoader(Disk disk, Path folder, List<Segment> segments) {
    this.disk = disk;
    this.folder = folder;
    this.segments = segments;
  }

  /**
   * Fills the segments' empty transaction indexes with the entries whose markers are below an
   * offset, from their files or from the batches.
   */
  void load(long belowOffset) throws IOException {
    TransactionCheckpoint checkpoint = TransactionCheckpoint.read(disk, folder);
    if (checkpoint.belowOffset() <= segments.getFirst().baseOffset
        && belowOffset > segments.getFirst().baseOffset) {
      LOG.info("{} has no {}, so its batches are read once", folder, TransactionCheckpoint.FILE);
    }
    for (int i = 0; i < segments.size(); i++) {
      Segment segment = segments.get(i);
      // An interrupted compaction may have merged entries of the next segments into this file.
      long end = i + 1 < segments.size() ? segments.get(i + 1).baseOffset : Long.MAX_VALUE;
      long needed = Math.min(end, belowOffset);
      if (needed <= segment.baseOffset) {
        segment.transactions().load(TransactionIndex.Checksum.NONE, 0, 0);
      } else if (needed <= checkpoint.belowOffset()) {
        segment.transactions().load(checkpoint.checksumOf(segment), needed, needed);
        warnIfLost(segment);
      } else {
        rebuild(i, needed);
      }
      if (segment.transactions().isLost()) {
        rebuild(i, needed);
      }
    }
  }

  /**
   * Rebuilds the transaction indexes whose files were found missing or corrupt while the log was
   * open.
   */
  public void rebuildLostIndexes() throws IOException {
    for (int i = 0; i < segments.size(); i++) {
      if (segments.get(i).transactions().isLost()) {
        warnIfLost(segments.get(i));
        rebuild(i, Long.MAX_VALUE);
      }
    }
  }

  private static void warnIfLost(Segment segment) {
    if (segment.transactions().isLost()) {
      LOG.warn(
          "{} is missing, corrupt, or newer than its checkpoint, as after a crash during"
              + " compaction. It is rebuilt from the batches",
          segment.path(TransactionIndex.SUFFIX));
    }
  }

  private void rebuild(int index, long belowOffset) throws IOException {
    Segment segment = segments.get(index);
    TransactionIndex rebuilt = segment.transactions().newReplacement();
    if (belowOffset > segment.baseOffset) {
      findOpenTransactionsAt(index);
      scan(segment, belowOffset, Optional.of(rebuilt));
      next = index + 1;
    }
    segment.replaceTransactions(rebuilt);
  }

  /**
   * Determines the transactions that are open at a segment's beginning, by scanning from the
   * nearest earlier producer snapshot.
   */
  private void findOpenTransactionsAt(int index) throws IOException {
    int from = index;
    while ((from > next || from == 0) && !loadSnapshot(segments.get(from)) && from > 0) {
      from--;
    }
    for (int i = from; i < index; i++) {
      scan(segments.get(i), Long.MAX_VALUE, Optional.empty());
    }
  }

  private boolean loadSnapshot(Segment segment) throws IOException {
    Path file = segment.path(".snapshot");
    Optional<SequencedMap<Long, Long>> found =
        disk.exists(file)
            ? ProducerSnapshot.openTransactions(Disk.read(disk, file))
            : Optional.empty();
    open = found.orElse(open);
    return found.isPresent();
  }

  private void scan(Segment segment, long belowOffset, Optional<TransactionIndex> index)
      throws IOException {
    BatchCursor batch = segment.cursor(0, segment.size());
    long end = segment.baseOffset;
    int at = 0;
    while (at < segment.size() && end < belowOffset) {
      if (!batch.advance() || !batch.isHeaderPlausible(end)) {
        throw new CorruptLogException(
            segment.path(".log"), at, end, Long.MAX_VALUE, "has no batch");
      }
      at += batch.size();
      end = batch.lastOffset() + 1;
      if (end <= belowOffset) {
        applyBatch(segment, batch, index);
      }
    }
  }

  private void applyBatch(Segment segment, BatchCursor batch, Optional<TransactionIndex> index)
      throws IOException {
    int attributes = BatchFormat.attributes(batch.headerBuffer(), batch.bufferIndex());
    long producerId = batch.headerBuffer().getLong(batch.bufferIndex() + BatchFormat.PRODUCER_ID);
    if ((attributes & BatchFormat.CONTROL) == 0) {
      if ((attributes & BatchFormat.TRANSACTIONAL) != 0) {
        open.putIfAbsent(producerId, batch.baseOffset());
      }
      return;
    }
    ProducerLoader.readAndVerifyMarker(segment, batch);
    if (producerId < 0) {
      // A mirror copies control batches that end no transaction.
      return;
    }
    EndTransactionMarker marker =
        ProducerStates.parseMarker(batch.headerBuffer(), batch.bufferIndex());
    Long first = open.remove(producerId);
    if (first != null && marker != null && marker.controlType() == ControlRecordType.ABORT) {
      long last = batch.lastOffset();
      long stable = open.isEmpty() ? last + 1 : open.firstEntry().getValue();
      if (index.isPresent()) {
        index.get().add(new AbortedTransaction(producerId, first, last, stable));
      }
    }
  }
}
