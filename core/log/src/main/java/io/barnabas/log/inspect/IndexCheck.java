package io.barnabas.log.inspect;

import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Checks an index file against the batches of its segment, which it must be given in order. It
 * reports only the first error, because that may cause the following errors.
 *
 * @param <E> the type of the index's entries
 */
abstract class IndexCheck<E extends IndexEntry> implements Closeable {
  private final Path path;
  private final IndexReader<E> reader;
  private final Consumer<Corruption> found;

  /**
   * The next index entry, whose batch has not been reached yet. Null at the end of the index and
   * after an error.
   */
  protected @Nullable E entry;

  IndexCheck(Path path, IndexReader<E> reader, Consumer<Corruption> found) {
    this.path = path;
    this.reader = reader;
    this.found = found;
  }

  /**
   * Returns an error text if two consecutive index entries are out of order, and otherwise null.
   */
  protected abstract @Nullable String orderError(E before, E next);

  abstract void checkBatch(BatchHeader batch) throws IOException;

  /** Processes a corrupt region of the segment, against which no index entry can be checked. */
  abstract void skipCorruptRegion(Corruption gap) throws IOException;

  /**
   * Returns the error text for an index entry that points beyond the segment's last batch, or null
   * if the entry may be correct.
   */
  protected abstract @Nullable String errorBeyondLastBatch(E left);

  /** Reads the first entry of the index. */
  void readFirstEntry() throws IOException {
    advance();
  }

  protected final void advance() throws IOException {
    E before = entry;
    entry = null;
    try {
      E next = reader.next().orElse(null);
      String wrong = before == null || next == null ? null : orderError(before, next);
      if (next != null && wrong != null) {
        reportError(next, wrong);
      } else {
        entry = next;
      }
    } catch (CorruptFileException e) {
      found.accept(e.damage());
    }
  }

  /** Reports an index entry as corrupt, and ends the check of this index. */
  protected final void reportError(E wrong, String what) {
    found.accept(Corruption.of(path, wrong.at(), what));
    entry = null;
  }

  final void checkRemainingEntries() {
    E left = entry;
    String wrong = left == null ? null : errorBeyondLastBatch(left);
    if (left != null && wrong != null) {
      reportError(left, wrong);
    }
  }

  @Override
  public void close() throws IOException {
    reader.close();
  }

  static final class OfOffsets extends IndexCheck<IndexEntry.OfOffset> {
    OfOffsets(Path path, IndexReader<IndexEntry.OfOffset> reader, Consumer<Corruption> found) {
      super(path, reader, found);
    }

    @Override
    protected @Nullable String orderError(IndexEntry.OfOffset before, IndexEntry.OfOffset next) {
      return next.offset() > before.offset() && next.position() > before.position()
          ? null
          : "is an entry that is not above the one before it";
    }

    @Override
    void checkBatch(BatchHeader batch) throws IOException {
      IndexEntry.OfOffset at = entry;
      if (at != null && at.position() < batch.position()) {
        reportError(at, "says that a batch begins at byte %s of the log".formatted(at.position()));
      } else if (at != null && at.position() == batch.position()) {
        if (at.offset() == batch.lastOffset()) {
          advance();
        } else {
          reportError(
              at,
              "says that offset %s is at byte %s of the log, where the offsets %s to %s are"
                  .formatted(at.offset(), at.position(), batch.baseOffset(), batch.lastOffset()));
        }
      }
    }

    @Override
    void skipCorruptRegion(Corruption gap) throws IOException {
      while (entry != null && entry.position() < gap.position() + gap.bytes()) {
        advance();
      }
    }

    @Override
    protected String errorBeyondLastBatch(IndexEntry.OfOffset left) {
      return "says that offset %s is at byte %s of the log, which ends before"
          .formatted(left.offset(), left.position());
    }
  }

  /** Checks a time index against the timestamps of its segment's batches. */
  static final class OfTimes extends IndexCheck<IndexEntry.OfTime> {
    private long maxTimestampMs = -1;
    private boolean hasGap;

    OfTimes(Path path, IndexReader<IndexEntry.OfTime> reader, Consumer<Corruption> found) {
      super(path, reader, found);
    }

    @Override
    protected @Nullable String orderError(IndexEntry.OfTime before, IndexEntry.OfTime next) {
      return next.timestampMs() > before.timestampMs() && next.offset() >= before.offset()
          ? null
          : "is an entry that is not above the one before it";
    }

    @Override
    void checkBatch(BatchHeader batch) throws IOException {
      maxTimestampMs = Math.max(maxTimestampMs, batch.maxTimestampMs());
      while (entry != null && entry.offset() <= batch.lastOffset()) {
        if (!hasGap && entry.timestampMs() != maxTimestampMs) {
          reportError(
              entry,
              "says that the greatest timestamp up to offset %s is %s, which is %s"
                  .formatted(entry.offset(), entry.timestampMs(), maxTimestampMs));
        } else {
          advance();
        }
      }
    }

    @Override
    void skipCorruptRegion(Corruption gap) {
      hasGap = true;
    }

    @Override
    protected @Nullable String errorBeyondLastBatch(IndexEntry.OfTime left) {
      return hasGap
          ? null
          : "says that the log has offset %s, before which it ends".formatted(left.offset());
    }
  }
}
