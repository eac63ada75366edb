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
 * Compares the transaction indexes of a log with its abort markers. The segments and their batches
 * come in order. Reports only the first error of each index.
 */
final class AbortCheck implements Closeable {
  private final Disk disk;
  private final Consumer<Corruption> found;
  private final long startOffset;
  private final long endOffset;

  /** The producers whose open transactions have records. */
  private final Set<Long> open = new HashSet<>();

  /** The index of the current segment; null after an error. */
  private @Nullable Path index;

  private @Nullable IndexReader<IndexEntry.OfAborted> reader;

  /** The first entry whose marker has not come yet. */
  private IndexEntry.@Nullable OfAborted entry;

  /**
   * Checks the markers between two offsets.
   *
   * @param endOffset that of the newest producer snapshot. Later entries may not be written yet
   */
  AbortCheck(Disk disk, Consumer<Corruption> found, long startOffset, long endOffset) {
    this.disk = disk;
    this.found = found;
    this.startOffset = startOffset;
    this.endOffset = endOffset;
  }

  /** Begins a segment. The file of its index need not exist. */
  void segment(Path file) throws IOException {
    close();
    index = file;
    try {
      reader = disk.exists(file) ? IndexReader.aborted(disk, file) : null;
      advance();
    } catch (CorruptFileException e) {
      // The inspection of the file itself reports that.
      close();
    }
  }

  private void advance() throws IOException {
    entry = reader == null ? null : reader.next().orElse(null);
  }

  void batch(BatchHeader batch, BatchReader batches) throws IOException {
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
        compare(index, offset, batch.isControl() && isAbort(batch, batches), hasRecords);
      } catch (CorruptFileException e) {
        close();
      }
    }
  }

  private void compare(Path file, long offset, boolean isAbort, boolean hasRecords)
      throws IOException {
    IndexEntry.OfAborted next = entry;
    if (next != null && next.lastOffset() == offset && isAbort) {
      advance();
    } else if (next != null && next.lastOffset() <= offset) {
      say(file, next.at(), "is a transaction without an abort marker", next.lastOffset());
    } else if (isAbort && hasRecords) {
      long position = next != null ? next.at() : disk.exists(file) ? disk.size(file) : 0;
      say(file, position, "lacks the transaction that was aborted", offset);
    }
  }

  private void say(Path file, long position, String what, long offset) throws IOException {
    String text = "%s at offset %s (a restart rebuilds the file)".formatted(what, offset);
    found.accept(Corruption.of(file, position, text));
    close();
  }

  private static boolean isAbort(BatchHeader batch, BatchReader batches) throws IOException {
    boolean[] aborts = new boolean[1];
    batches.records(
        batch,
        record -> {
          aborts[0] =
              record.keySize() >= Integer.BYTES
                  && record.key().getShort(Short.BYTES) == ControlRecordType.ABORT.type();
          return false;
        });
    return aborts[0];
  }

  /** Takes corruption in place of a batch, which may have been any marker. */
  void gap() throws IOException {
    open.clear();
    close();
  }

  /** Ends the comparison of the current segment. */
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
