package io.barnabas.log.inspect;

import io.barnabas.world.Disk;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.Set;
import java.util.function.Consumer;
import org.apache.kafka.common.record.internal.ControlRecordType;
import org.jspecify.annotations.Nullable;

/**
 * Checks that a log's transaction indexes agree with its abort markers. It must be given the
 * segments and their batches in order, and reports only the first error of each index.
 */
final class AbortCheck implements Closeable {
  private final Disk disk;
  private final Consumer<Corruption> found;
  private final long startOffset;
  private final long endOffset;

  /** The IDs of the producers whose open transaction has records. */
  private final Set<Long> open = new HashSet<>();

  /** The transaction index file of the current segment, or null after an error in it. */
  private @Nullable Path index;

  private @Nullable IndexReader<IndexEntry.OfAborted> reader;

  /** The next index entry, whose abort marker has not been reached yet. */
  private IndexEntry.@Nullable OfAborted entry;

  /**
   * Creates a check of the abort markers between two offsets.
   *
   * @param endOffset the offset of the newest producer snapshot. Later index entries may not have
   *     been written yet
   */
  AbortCheck(Disk disk, Consumer<Corruption> found, long startOffset, long endOffset) {
    this.disk = disk;
    this.found = found;
    this.startOffset = startOffset;
    this.endOffset = endOffset;
  }

  /** Begins to check a segment against its transaction index file, which need not exist. */
  void beginSegment(Path file) throws IOException {
    close();
    index = file;
    try {
      reader = disk.exists(file) ? IndexReader.aborted(disk, file) : null;
      advance();
    } catch (CorruptFileException e) {
      // The inspection of the index file itself reports this corruption.
      close();
    }
  }

  private void advance() throws IOException {
    entry = reader == null ? null : reader.next().orElse(null);
  }

  void checkBatch(BatchHeader batch, BatchReader batches) throws IOException {
    long offset = batch.lastOffset();
    boolean hasRecords = batch.isControl() && open.remove(batch.producerId());
    if (batch.isTransactional()
        && !batch.isControl()
        && batch.count() > 0
        && offset >= startOffset) {
      open.add(batch.producerId());
    }
    if (index != null && offset < endOffset) {
      try {
        compareWithIndex(index, offset, batch.isControl() && isAbort(batch, batches), hasRecords);
      } catch (CorruptFileException e) {
        close();
      }
    }
  }

  private void compareWithIndex(Path file, long offset, boolean isAbort, boolean hasRecords)
      throws IOException {
    IndexEntry.OfAborted next = entry;
    if (next != null && next.lastOffset() == offset && isAbort) {
      advance();
    } else if (next != null && next.lastOffset() <= offset) {
      reportError(file, next.at(), "is a transaction without an abort marker", next.lastOffset());
    } else if (isAbort && hasRecords) {
      long position = next != null ? next.at() : disk.exists(file) ? disk.size(file) : 0;
      reportError(file, position, "lacks the transaction that was aborted", offset);
    }
  }

  private void reportError(Path file, long position, String what, long offset) throws IOException {
    String text = "%s at offset %s (a restart rebuilds the file)".formatted(what, offset);
    found.accept(Corruption.of(file, position, text));
    close();
  }

  private static boolean isAbort(BatchHeader batch, BatchReader batches) throws IOException {
    boolean[] aborts = new boolean[1];
    batches.forEachRecord(
        batch,
        record -> {
          aborts[0] =
              record.keySize() >= Integer.BYTES
                  && record.key().getShort(Short.BYTES) == ControlRecordType.ABORT.type();
          return false;
        });
    return aborts[0];
  }

  /**
   * Ends the current segment's check because of corrupt bytes, which may have contained any marker.
   */
  void skipCorruptRegion() throws IOException {
    open.clear();
    close();
  }

  /** Ends the check of the current segment, and closes its index file. */
  @Override
  public void close() throws IOException {
    index = null;
    entry = null;
    if (reader != null) {
      reader.close();
      reader = null;
    }
  }
}
