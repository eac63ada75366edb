package io.barnabas.takeover.partition;

import io.barnabas.log.batch.BatchFormat;
import io.barnabas.world.Disk;
import io.barnabas.world.DiskFile;
import java.io.Closeable;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.apache.kafka.common.errors.CorruptRecordException;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.record.internal.Records;

/** Reads the batches of a file in any of Kafka's formats, and never writes. For one thread. */
public final class BatchFile implements Closeable {
  private static final Pattern SEGMENT = Pattern.compile("[0-9]{20}\\.log");
  private static final int NAME_DIGITS = 20;
  private static final int INDEX_ENTRY_BYTES = 8;
  private static final int CHUNK_BYTES = 256 << 10;

  /**
   * The largest batch that is read, since a corrupt header can claim any size. Kafka's requests
   * have at most 100 MiB by default.
   */
  private static final int MAX_BATCH_BYTES = 128 << 20;

  private final Disk disk;
  private final Path path;
  private final DiskFile file;
  private final long size;
  private ByteBuffer chunk = ByteBuffer.allocate(0);
  private long chunkStart;
  private long position;

  public BatchFile(Disk disk, Path path) throws IOException {
    this.disk = disk;
    this.path = path;
    size = disk.size(path);
    file = disk.openForRead(path);
  }

  /** The segments in a folder, by their base offsets. */
  public static NavigableMap<Long, Path> segmentsIn(Disk disk, Path folder) throws IOException {
    NavigableMap<Long, Path> segments = new TreeMap<>();
    for (Path name : disk.list(folder)) {
      if (SEGMENT.matcher(name.toString()).matches()) {
        segments.put(Long.parseLong(name.toString(), 0, NAME_DIGITS, 10), folder.resolve(name));
      }
    }
    return segments;
  }

  public long size() {
    return size;
  }

  /** Returns the file position from which {@link #next} reads the next batch. */
  public long position() {
    return position;
  }

  public boolean isAtEnd() {
    return position == size;
  }

  void rewind() {
    position = 0;
  }

  boolean beginsWithOldFormat() throws IOException {
    ByteBuffer magic = ByteBuffer.allocate(1);
    return file.read(magic, BatchFormat.MAGIC) == 1 && magic.get(0) < RecordBatch.MAGIC_VALUE_V2;
  }

  /**
   * Uses the segment's offset index to move to a batch that ends at or before an offset. Moves to
   * the beginning of the file if the index is missing or wrong.
   *
   * @param relativeOffset counted from the segment's base offset
   */
  public void seek(long relativeOffset) throws IOException {
    long found = disk.exists(index()) ? lookUp(index(), relativeOffset) : 0;
    position = found < size && batchAt(found).filter(RecordBatch::isValid).isPresent() ? found : 0;
  }

  /** The segment's offset index, if it points to a batch beyond the end of this file. */
  Optional<Path> indexBeyondEnd() throws IOException {
    long last = disk.exists(index()) ? lookUp(index(), Long.MAX_VALUE) : 0;
    return last > 0 && last >= size ? Optional.of(index()) : Optional.empty();
  }

  private Path index() {
    return path.resolveSibling(path.getFileName().toString().replace(".log", ".index"));
  }

  /**
   * Returns the file position of the last index entry at or before a relative offset, or 0 if there
   * is none. Ignores the zeros with which an active segment's index ends.
   */
  private long lookUp(Path index, long relativeOffset) throws IOException {
    try (DiskFile entries = disk.openForRead(index)) {
      ByteBuffer entry = ByteBuffer.allocate(INDEX_ENTRY_BYTES);
      long found = 0;
      long low = 0;
      long high = entries.size() / INDEX_ENTRY_BYTES;
      while (low < high) {
        long middle = (low + high) / 2;
        entries.read(entry.clear(), middle * INDEX_ENTRY_BYTES);
        int at = entry.getInt(Integer.BYTES);
        if (at > 0 && entry.getInt(0) <= relativeOffset) {
          found = at;
          low = middle + 1;
        } else {
          high = middle;
        }
      }
      return found;
    }
  }

  /**
   * The next batch, which is valid until the next call. Empty at the end, and at bytes that are no
   * batch or do not match their checksum.
   */
  public Optional<RecordBatch> next() throws IOException {
    Optional<RecordBatch> batch = batchAt(position).filter(RecordBatch::isValid);
    position += batch.map(RecordBatch::sizeInBytes).orElse(0);
    return batch;
  }

  /**
   * Returns whether a valid batch follows the unreadable bytes at the current position. If so,
   * these are corruption and not a torn write.
   */
  public boolean hasValidBatchAfterPosition() throws IOException {
    for (long at = position + 1; at + BatchFormat.MAGIC < size; at++) {
      if (bytes(at, BatchFormat.MAGIC + 1).get(BatchFormat.MAGIC) == RecordBatch.MAGIC_VALUE_V2
          && batchAt(at).filter(RecordBatch::isValid).isPresent()) {
        return true;
      }
    }
    return false;
  }

  /** Appends the bytes from a position to the end to another file. */
  void copyRest(long from, DiskFile target) throws IOException {
    for (long at = from; at < size; at += CHUNK_BYTES) {
      target.append(bytes(at, (int) Math.min(CHUNK_BYTES, size - at)));
    }
  }

  private Optional<RecordBatch> batchAt(long at) throws IOException {
    if (size - at < Records.LOG_OVERHEAD) {
      return Optional.empty();
    }
    long length =
        bytes(at, Records.LOG_OVERHEAD).getInt(Records.SIZE_OFFSET) + (long) Records.LOG_OVERHEAD;
    if (length <= Records.HEADER_SIZE_UP_TO_MAGIC
        || length > Math.min(size - at, MAX_BATCH_BYTES)) {
      return Optional.empty();
    }
    try {
      return Optional.of(
          MemoryRecords.readableRecords(bytes(at, (int) length)).batches().iterator().next());
    } catch (CorruptRecordException _) {
      return Optional.empty();
    }
  }

  private ByteBuffer bytes(long at, int count) throws IOException {
    if (at < chunkStart || at + count > chunkStart + chunk.limit()) {
      int wanted = (int) Math.min(size - at, Math.max(count, CHUNK_BYTES));
      chunk = chunk.capacity() < wanted ? ByteBuffer.allocate(wanted) : chunk.clear().limit(wanted);
      if (file.read(chunk, at) < wanted) {
        throw new EOFException(path + " has become shorter while it was read");
      }
      chunk.flip();
      chunkStart = at;
    }
    return chunk.slice((int) (at - chunkStart), count);
  }

  @Override
  public void close() throws IOException {
    file.close();
  }
}
