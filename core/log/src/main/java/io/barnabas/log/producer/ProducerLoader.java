package io.barnabas.log.producer;

import io.barnabas.log.batch.BatchCursor;
import io.barnabas.log.batch.BatchFormat;
import io.barnabas.log.segment.AbortedTransaction;
import io.barnabas.log.segment.CorruptLogException;
import io.barnabas.log.segment.Segment;
import io.barnabas.world.Disk;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Loads the producer state at a log's end, from the newest snapshot and the batches after it. The
 * transaction indexes are written before a snapshot, so they contain every aborted transaction
 * below it.
 */
public final class ProducerLoader {
  private static final Logger LOG = LoggerFactory.getLogger(ProducerLoader.class);
  private static final int NAME_DIGITS = 20;
  private static final Pattern SNAPSHOT = Pattern.compile("\\d{20}\\.snapshot");
  private static final Pattern TRANSACTIONS = Pattern.compile("\\d{20}\\.txnindex");

  private final Disk disk;
  private final Path folder;
  private final ProducerStates producers;
  private final List<Segment> segments;
  private final long nowMs;
  private final TreeMap<Long, Path> snapshots = new TreeMap<>();
  private final Set<Long> indexed = new HashSet<>();
  private boolean removed;
  private boolean misleading;

  /**
   * Creates a loader, without reading any file.
   *
   * @param names the names of the files in the log's folder
   */
  public ProducerLoader(
      Disk disk,
      Path folder,
      List<Path> names,
      ProducerStates producers,
      List<Segment> segments,
      long nowMs) {
    this.disk = disk;
    this.folder = folder;
    this.producers = producers;
    this.segments = segments;
    this.nowMs = nowMs;
    for (Path name : names) {
      String text = name.toString();
      if (SNAPSHOT.matcher(text).matches()) {
        snapshots.put(parseOffset(text), folder.resolve(name));
      } else if (TRANSACTIONS.matcher(text).matches()) {
        indexed.add(parseOffset(text));
      }
    }
  }

  private static long parseOffset(String name) {
    return Long.parseLong(name, 0, NAME_DIGITS, 10);
  }

  /**
   * The result of loading a log's producer state.
   *
   * @param snapshot the offset of the snapshot that was used, or the log start offset if there was
   *     none
   * @param removed whether files were deleted, so that the folder must be fsynced later
   * @param needsFsyncBeforeAppend whether a deleted file described records that are gone. The
   *     folder must then be fsynced before the next append, or a power failure could restore the
   *     file beside other records
   */
  public record Producers(long snapshot, boolean removed, boolean needsFsyncBeforeAppend) {}

  /** Loads the producer state and the transaction indexes when a log is opened. */
  public Producers open(long logStartOffset, long logEndOffset) throws IOException {
    removeOrphanedTransactionIndexes();
    long from = loadSnapshot(logStartOffset, logEndOffset);
    new TransactionIndexLoader(disk, folder, segments).load(from);
    return replayFrom(from, logEndOffset);
  }

  /**
   * Reloads the producer state after a truncation. The transaction indexes are already correct, and
   * are not reloaded.
   */
  public Producers loadAfterTruncation(long logStartOffset, long logEndOffset) throws IOException {
    return replayFrom(loadSnapshot(logStartOffset, logEndOffset), logEndOffset);
  }

  /**
   * Loads the producer state of the batches that end below an offset, without changing any file or
   * index. If a batch below the log start offset is corrupt, the state has only the producers of
   * the batches from that offset on, because nothing repairs such a batch.
   *
   * @param firstOffset where to begin if there is no snapshot, at or below the log start offset
   * @throws CorruptLogException if the batches from the log start offset on cannot be read
   */
  public void replayTo(long firstOffset, long logStartOffset, long offset) throws IOException {
    long from = firstOffset;
    for (Map.Entry<Long, Path> snapshot :
        snapshots.headMap(offset, true).descendingMap().entrySet()) {
      if (snapshot.getKey() >= segments.getFirst().baseOffset
          && producers.load(Disk.read(disk, snapshot.getValue()), nowMs)) {
        from = snapshot.getKey();
        break;
      }
      producers.clear();
    }
    try {
      replay(from, offset);
    } catch (CorruptLogException e) {
      if (from >= logStartOffset) {
        throw e;
      }
      producers.clear();
      replay(logStartOffset, offset);
      LOG.warn("A producer snapshot omits the records below the log start: {}", e.getMessage());
    }
  }

  private void replay(long from, long below) throws IOException {
    for (int i = 0;
        i < segments.size() && from < below && segments.get(i).baseOffset < below;
        i++) {
      if (i == segments.size() - 1 || segments.get(i + 1).baseOffset > from) {
        replay(segments.get(i), from, below);
      }
    }
  }

  private void replay(Segment segment, long from, long below) throws IOException {
    int sizeBytes = segment.size();
    int position = segment.positionAtOrBefore(from);
    long next = Math.max(from, segment.baseOffset);
    for (BatchCursor cursor = segment.cursor(position, sizeBytes); cursor.advance(); ) {
      if (cursor.lastOffset() >= below) {
        return;
      }
      if (cursor.lastOffset() >= from) {
        applyBatches(segment, cursor);
        next = cursor.lastOffset() + 1;
      }
      position = cursor.position() + cursor.size();
    }
    if (position < sizeBytes && next < below) {
      // If the rest were skipped, a transaction whose marker is in it would seem open.
      throw new CorruptLogException(
          segment.path(".log"), position, next, below - 1, "has a batch with an invalid length");
    }
  }

  private void removeOrphanedTransactionIndexes() throws IOException {
    segments.forEach(segment -> indexed.remove(segment.baseOffset));
    for (long orphan : indexed) {
      // The segment was removed, or compacted into another one.
      disk.delete(folder.resolve(Segment.name(orphan, ".txnindex")));
      removed = true;
      misleading = true;
    }
  }

  /**
   * Loads the newest intact snapshot at or below an offset, and returns its offset, or else the log
   * start offset. Unusable snapshots are deleted. That includes any from before the first segment,
   * in which a transaction that has since ended would seem open.
   */
  private long loadSnapshot(long logStartOffset, long notAbove) throws IOException {
    producers.clear();
    long from = logStartOffset;
    long notBelow = segments.getFirst().baseOffset;
    for (long offset : snapshots.descendingKeySet()) {
      Path snapshot = folder.resolve(Segment.name(offset, ".snapshot"));
      boolean isWithinLog = offset >= notBelow && offset <= notAbove;
      if (isWithinLog && producers.load(Disk.read(disk, snapshot), nowMs)) {
        from = offset;
        break;
      }
      producers.clear();
      if (isWithinLog) {
        LOG.warn("The producer snapshot {} is corrupt, and is removed", snapshot);
      }
      disk.delete(snapshot);
      removed = true;
      misleading |= offset > notAbove;
    }
    for (long older : snapshots.headMap(from).keySet()) {
      // A snapshot at the beginning of a segment helps when the log is truncated there. The last
      // one up to the log start offset has the producers of the records in tiered storage.
      boolean coversStart =
          older >= notBelow && Objects.equals(snapshots.floorKey(logStartOffset), older);
      if (!coversStart && segments.stream().noneMatch(s -> s.baseOffset == older)) {
        disk.delete(folder.resolve(Segment.name(older, ".snapshot")));
        removed = true;
      }
    }
    return from;
  }

  private Producers replayFrom(long from, long logEndOffset) throws IOException {
    for (int i = 0; i < segments.size(); i++) {
      boolean covered = i < segments.size() - 1 && segments.get(i + 1).baseOffset <= from;
      if (!covered && from < logEndOffset) {
        applyBatches(segments.get(i), from);
      }
    }
    return new Producers(from, removed, misleading);
  }

  private void applyBatches(Segment segment, long from) throws IOException {
    BatchCursor cursor = segment.findBatch(Math.max(from, segment.baseOffset), segment.size());
    boolean more = cursor != null;
    while (more && cursor != null) {
      if (cursor.lastOffset() >= from) {
        segment.addAbortedTransaction(applyBatches(segment, cursor));
      }
      more = cursor.advance();
    }
  }

  private @Nullable AbortedTransaction applyBatches(Segment segment, BatchCursor cursor)
      throws IOException {
    readAndVerifyMarker(segment, cursor);
    return producers.recordBatch(cursor.headerBuffer(), cursor.bufferIndex(), nowMs);
  }

  /**
   * Reads the whole batch into the cursor's buffer and verifies its checksum, if it is a control
   * batch.
   */
  static void readAndVerifyMarker(Segment segment, BatchCursor cursor) throws IOException {
    boolean control =
        (BatchFormat.attributes(cursor.headerBuffer(), cursor.bufferIndex()) & BatchFormat.CONTROL)
            != 0;
    if (control && (cursor.readWholeBatch() == null || !cursor.isChecksumValid())) {
      throw new CorruptLogException(
          segment.path(".log"),
          cursor.position(),
          cursor.baseOffset(),
          cursor.lastOffset(),
          "has a marker that does not match its checksum");
    }
  }
}
