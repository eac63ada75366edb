package io.barnabas.log.inspect;

import io.barnabas.log.recovery.OldFormat;
import io.barnabas.world.Disk;
import io.barnabas.world.DiskFile;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Optional;
import java.util.zip.CRC32C;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.record.internal.Records;
import org.apache.kafka.common.utils.internals.BufferSupplier;
import org.apache.kafka.common.utils.internals.CloseableIterator;
import org.jspecify.annotations.Nullable;

/**
 * Reads a segment file batch by batch from its beginning, and reports corruption. After corrupt
 * bytes it searches for the next valid batch. Not thread-safe.
 */
public final class BatchReader implements Closeable {
  private static final int CHUNK_BYTES = 256 * 1024;

  /**
   * The search for a valid batch stops after it has checksummed this many bytes without a match. A
   * record's value can look like any number of large batches.
   */
  private static final long MAX_CHECKED_BYTES = 1L << 30;

  private final Path path;
  private final DiskFile file;
  private final long end;
  private final long segmentBase;
  private final ByteBuffer chunk = ByteBuffer.allocate(CHUNK_BYTES).limit(0);
  private long chunkStart;
  private long next;

  /** The lowest offset that the next batch may have. */
  private long notBelow;

  private BatchReader(Path path, DiskFile file) throws IOException {
    this.path = path;
    this.file = file;
    end = file.size();
    segmentBase = FileKind.baseOffset(path).orElse(0);
    notBelow = segmentBase;
  }

  /** Opens a segment file for reading. Bytes that are appended later are ignored. */
  public static BatchReader open(Disk disk, Path path) throws IOException {
    DiskFile file = disk.openForRead(path);
    try {
      return new BatchReader(path, file);
    } catch (IOException e) {
      file.close();
      throw e;
    }
  }

  /** Returns the size that the file had when it was opened. */
  public long sizeBytes() {
    return end;
  }

  /** Returns the next valid batch or corrupt region of the file, or empty at the file's end. */
  public Optional<SegmentRegion> next() throws IOException {
    if (next >= end) {
      return Optional.empty();
    }
    BatchHeader header = headerAt(next);
    if (header != null && header.isPlausible(segmentBase, end - next) && isChecksumValid(header)) {
      next += header.sizeBytes();
      long expected = notBelow;
      notBelow = header.lastOffset() + 1;
      return Optional.of(
          header.baseOffset() >= expected ? header : outOfOrderCorruption(header, expected));
    }
    return Optional.of(
        OldFormat.isAt(file, next) ? skipOldFormatMessages() : skipCorruptBytes(header));
  }

  /**
   * Skips consecutive messages in Kafka's formats v0 and v1, and returns them as one corrupt
   * region. Each message begins with its last offset and its size.
   */
  private Corruption skipOldFormatMessages() throws IOException {
    long position = next;
    long first = notBelow;
    ByteBuffer start = ByteBuffer.allocate(Records.LOG_OVERHEAD);
    do {
      file.read(start.clear(), next);
      notBelow = Math.max(notBelow, start.getLong(Records.OFFSET_OFFSET) + 1);
      next += Records.LOG_OVERHEAD + (long) start.getInt(Records.SIZE_OFFSET);
    } while (next < end && OldFormat.isAt(file, next));
    String what = OldFormat.PROBLEM + ", which Barnabas does not read";
    return new Corruption(path, position, next - position, first, notBelow - 1, what);
  }

  private Corruption outOfOrderCorruption(BatchHeader header, long expected) {
    return new Corruption(
        path,
        header.position(),
        header.sizeBytes(),
        header.baseOffset(),
        header.lastOffset(),
        "is a batch whose first offset is not above %s, the last before it"
            .formatted(expected - 1));
  }

  /** Skips to the next valid batch or to the end of the file, and describes the skipped bytes. */
  private Corruption skipCorruptBytes(@Nullable BatchHeader header) throws IOException {
    long position = next;
    boolean possible = header != null && header.isPlausible(segmentBase, end - next);
    BatchHeader later = null;
    if (header != null && possible) {
      // First tries the position after the corrupt batch. Its length may be correct, and its
      // records may look like batches.
      later = validBatchAt(position + header.sizeBytes());
      next = position + header.sizeBytes();
    }
    if (later == null && next != end) {
      later = findNextValidBatch(position + 1);
      next = later == null ? end : later.position();
    }
    long lastOffset = later == null ? -1 : Math.max(notBelow, later.baseOffset()) - 1;
    long firstOffset = notBelow;
    String what = "is no batch";
    if (header != null && possible) {
      // A set-aside file has the name of its segment, which may have begun long before its first
      // batch.
      boolean beginsFile = position == 0 && (later == null || header.baseOffset() <= lastOffset);
      firstOffset = beginsFile ? header.baseOffset() : notBelow;
      what = "is a batch that does not match its checksum";
      lastOffset = later == null && next == end ? header.lastOffset() : lastOffset;
    } else if (end - position < BatchHeader.BYTES) {
      what = "is the beginning of a batch";
    }
    return new Corruption(path, position, next - position, firstOffset, lastOffset, what);
  }

  private @Nullable BatchHeader findNextValidBatch(long from) throws IOException {
    long checked = 0;
    for (long at = from; checked < MAX_CHECKED_BYTES; at++) {
      BatchHeader header = headerAt(at);
      if (header == null) {
        return null;
      }
      if (mayFollow(header)) {
        if (isChecksumValid(header)) {
          return header;
        }
        checked += header.sizeBytes();
      }
    }
    return null;
  }

  private boolean mayFollow(BatchHeader header) {
    return header.baseOffset() >= notBelow
        && header.isPlausible(segmentBase, end - header.position());
  }

  private @Nullable BatchHeader validBatchAt(long position) throws IOException {
    BatchHeader header = headerAt(position);
    return header != null && mayFollow(header) && isChecksumValid(header) ? header : null;
  }

  private @Nullable BatchHeader headerAt(long position) throws IOException {
    if (end - position < BatchHeader.BYTES) {
      return null;
    }
    if (position < chunkStart || position + BatchHeader.BYTES > chunkStart + chunk.limit()) {
      readChunk(chunk, position, CHUNK_BYTES);
      chunkStart = position;
      if (chunk.limit() < BatchHeader.BYTES) {
        return null;
      }
    }
    return BatchHeader.read(chunk.duplicate().position((int) (position - chunkStart)), position);
  }

  private void readChunk(ByteBuffer buffer, long from, long bytes) throws IOException {
    buffer.clear().limit((int) Math.min(Math.min(buffer.capacity(), bytes), end - from));
    file.read(buffer, from);
    buffer.flip();
  }

  private boolean isChecksumValid(BatchHeader header) throws IOException {
    long from = header.position() + BatchHeader.BEFORE_CHECKED;
    long stop = header.position() + header.sizeBytes();
    CRC32C crc = new CRC32C();
    if (header.position() >= chunkStart && stop <= chunkStart + chunk.limit()) {
      crc.update(chunk.slice((int) (from - chunkStart), (int) (stop - from)));
      return crc.getValue() == header.crc();
    }
    ByteBuffer part = ByteBuffer.allocate((int) Math.min(CHUNK_BYTES, stop - from));
    while (from < stop) {
      readChunk(part, from, stop - from);
      if (!part.hasRemaining()) {
        return false;
      }
      from += part.remaining();
      crc.update(part);
    }
    return crc.getValue() == header.crc();
  }

  @FunctionalInterface
  public interface RecordVisitor {
    /**
     * Processes a record, which is valid only during this call.
     *
     * @return whether to continue with the next record
     */
    boolean accept(Record record);
  }

  /**
   * Passes each record of a valid batch to a callback, and decompresses the batch incrementally.
   *
   * @throws CorruptFileException if a record is corrupt. The callback has received the records
   *     before it
   */
  public void forEachRecord(BatchHeader header, RecordVisitor taker) throws IOException {
    ByteBuffer batch = ByteBuffer.allocate(header.sizeBytes());
    file.read(batch, header.position());
    RecordBatch whole = MemoryRecords.readableRecords(batch.flip()).batches().iterator().next();
    int given = 0;
    try (CloseableIterator<Record> records = whole.streamingIterator(BufferSupplier.NO_CACHING)) {
      while (records.hasNext()) {
        Record record = records.next();
        given++;
        if (!taker.accept(record)) {
          return;
        }
      }
    } catch (KafkaException e) {
      throw unreadableRecordsException(header, given, e);
    }
  }

  private CorruptFileException unreadableRecordsException(
      BatchHeader header, int given, Exception cause) {
    return new CorruptFileException(
        new Corruption(
            path,
            header.position(),
            header.sizeBytes(),
            header.baseOffset(),
            header.lastOffset(),
            "is a batch whose records after the first %s cannot be read (%s)"
                .formatted(given, cause.getMessage())));
  }

  @Override
  public void close() throws IOException {
    file.close();
  }
}
