package io.barnabas.log.segment;

import io.barnabas.log.batch.BatchCursor;
import io.barnabas.log.batch.BatchFormat;
import io.barnabas.log.disk.HeapBudget;
import io.barnabas.log.disk.NotWrittenException;
import io.barnabas.log.disk.WatchedDisk;
import io.barnabas.log.settings.LogDeclarations;
import io.barnabas.world.Disk;
import io.barnabas.world.DiskFile.DiskFullException;
import io.barnabas.world.TooManyFilesException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.zip.CRC32C;
import org.apache.kafka.common.errors.KafkaStorageException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One file of a log's batches, with its indexes. It is changed under the log's lock. Readers take
 * no lock, and read only up to a size that the log has published.
 */
public final class Segment {
  private static final int NAME_DIGITS = 20;
  private static final Logger LOG = LoggerFactory.getLogger(Segment.class);

  private static final int SCAN_BYTES = 256 * 1024;

  /**
   * The estimated heap size of one entry in the offset and time indexes together, including unused
   * array capacity.
   */
  private static final int INDEX_ENTRY_BYTES = 25;

  /**
   * The heap size at which one segment's index entries are always thinned. This limit also applies
   * during recovery and compaction, when no log accounts for them.
   */
  public static final long MAX_DENSE_BYTES =
      LogDeclarations.ACTIVE_INDEXES.bytes() / HeapBudget.PARTS;

  public final long baseOffset;
  final Path folder;
  public final SegmentFile file;

  /** The segment's offset index, which is replaced by a smaller copy when it is thinned. */
  private volatile OffsetIndex offsetIndex = new OffsetIndex();

  private volatile TimeIndex timeIndex = new TimeIndex();

  /**
   * Tracks the bytes that were written before the node started and whose checksums have not been
   * verified since.
   */
  public final UnverifiedBytes unverified = new UnverifiedBytes();

  /** The segment's transaction index, which is replaced when it is rebuilt or truncated. */
  private volatile TransactionIndex transactions;

  /** The number of entries that the offset index had directly after it was last thinned. */
  private volatile int thinEntries;

  /** The cached newest batches, or null unless a reader has tailed this active segment. */
  private volatile @Nullable SegmentTail tail;

  private volatile int size;
  private volatile long maxTimestamp = -1;
  private volatile long offsetOfMaxTimestamp = -1;
  private int bytesSinceIndexEntry;
  private volatile long firstTimestamp = -1;
  private final long createdMs;

  /** Whether the file has changed since its last fsync began. Guarded by the log's lock. */
  private boolean dirty;

  public Segment(WatchedDisk disk, Path folder, long baseOffset, long nowMs) throws IOException {
    this(disk, folder, baseOffset, nowMs, ".log");
  }

  /**
   * Opens or creates a segment whose file has the given suffix, such as a temporary suffix during
   * compaction.
   */
  public Segment(WatchedDisk disk, Path folder, long baseOffset, long nowMs, String suffix)
      throws IOException {
    this.folder = folder;
    this.baseOffset = baseOffset;
    createdMs = nowMs;
    String ofIndex = suffix.replace(".log", TransactionIndex.SUFFIX);
    transactions = new TransactionIndex(disk, folder, baseOffset, ofIndex);
    file = new SegmentFile(disk, folder, baseOffset, suffix);
    size = Math.toIntExact(file.size());
  }

  /**
   * Creates an empty segment.
   *
   * @throws NotWrittenException if the disk has no space for its file. Nothing has changed
   */
  public static Segment create(WatchedDisk disk, Path folder, long baseOffset, long nowMs)
      throws IOException {
    try {
      return new Segment(disk, folder, baseOffset, nowMs);
    } catch (DiskFullException | TooManyFilesException e) {
      throw new NotWrittenException(folder.resolve(name(baseOffset, ".log")), e);
    }
  }

  public static String name(long offset, String suffix) {
    // This avoids a formatter, which would noticeably slow down a startup with many logs.
    String digits = Long.toString(offset);
    return "0".repeat(NAME_DIGITS - digits.length()) + digits + suffix;
  }

  public Path path(String suffix) {
    return folder.resolve(name(baseOffset, suffix));
  }

  public int size() {
    return size;
  }

  public long maxTimestamp() {
    return maxTimestamp;
  }

  public OffsetIndex offsetIndex() {
    return offsetIndex;
  }

  public TimeIndex timeIndex() {
    return timeIndex;
  }

  public TransactionIndex transactions() {
    return transactions;
  }

  public void replaceTransactions(TransactionIndex rebuilt) {
    transactions.retire();
    transactions = rebuilt;
  }

  /** Returns whether the file has changes that no fsync has begun to cover. */
  public boolean isDirty() {
    return dirty;
  }

  public void markDirty() {
    dirty = true;
  }

  /** Records that the file is fsynced, or that the caller is about to fsync it. */
  public void markClean() {
    dirty = false;
  }

  /** Fsyncs the file on the calling thread. Nothing may be appended meanwhile. */
  public void fsync() throws IOException {
    file.fsync();
    dirty = false;
  }

  public long createdMs() {
    return createdMs;
  }

  /**
   * Returns the maximum timestamp of the segment's first batch, from which its age for rolling is
   * measured, or -1 if unknown.
   */
  public long firstTimestamp() {
    return firstTimestamp;
  }

  /** Returns the first batch's timestamp, or the segment's creation time if it has none. */
  public long startedMs() {
    long first = firstTimestamp;
    return first >= 0 ? first : createdMs();
  }

  /**
   * Keeps the segment's file open until {@link #release}. Returns false if the segment is
   * permanently closed.
   */
  public boolean retain() throws IOException {
    return file.retain();
  }

  public void release() {
    file.release();
  }

  /** Takes the segment out of use permanently. Its file is closed once no reader holds it. */
  public void retire() {
    dropTail();
    transactions.retire();
    file.retire();
  }

  /** Records that a reader has reached the end of the log, so that the next batches are cached. */
  public void markTailed(TailCache cache) {
    SegmentTail known = tail;
    if (known == null) {
      tail = cache.newTail();
    } else {
      known.markRead();
    }
  }

  /** Returns the cached newest batches, or null if the segment has none. */
  public @Nullable SegmentTail tail() {
    return tail;
  }

  /** Forgets the cached batches, so that later reads use the file. */
  public void dropTail() {
    tail = null;
  }

  /**
   * Reduces the in-memory indexes to one entry for each 256 KiB, because full indexes of much data
   * would dominate the heap. Index files that are written later have only those entries. The caller
   * holds the log's lock, unless the segment is rolled.
   */
  public void thinIndexes() {
    thinIndexes(OffsetIndex.THIN_INTERVAL_BYTES);
  }

  /** Reduces the in-memory indexes to one entry for each {@code intervalBytes} of the segment. */
  public void thinIndexes(int intervalBytes) {
    OffsetIndex thinned = offsetIndex.thinned(intervalBytes);
    offsetIndex = thinned;
    timeIndex = timeIndex.thinned(thinned);
    thinEntries = thinned.count();
  }

  /**
   * Returns the heap size of the index entries that remained after the last {@link #thinIndexes}.
   */
  public long thinIndexBytes() {
    return (long) INDEX_ENTRY_BYTES * thinEntries;
  }

  /**
   * Returns the heap size of the index entries that were added since the last {@link #thinIndexes}.
   */
  public long denseIndexBytes() {
    return (long) INDEX_ENTRY_BYTES * Math.max(0, offsetIndex.count() - thinEntries);
  }

  /**
   * Writes batches whose offsets are already assigned to the end of the file, and indexes them.
   *
   * @throws NotWrittenException if the disk is full, or too many files are open. Nothing has
   *     changed
   */
  public void append(ByteBuffer batches, int indexIntervalBytes) throws IOException {
    int from = batches.position();
    int end = batches.limit();
    int start = size;
    retainForAppend();
    dirty = true;
    try {
      file.append(batches.duplicate());
    } catch (DiskFullException e) {
      // A partial write must not stay in front of the next batches.
      file.truncate(start);
      if (end - from > BatchFormat.size(batches, from)) {
        // The partial write may contain whole batches. A power failure must not restore them in
        // place of later batches, where the next segment could seem to continue them. Only
        // followers append several batches at once.
        file.fsync();
      }
      throw new NotWrittenException(path(".log"), e);
    } finally {
      release();
    }
    SegmentTail tailed = tail;
    for (int at = from; at < end; at += BatchFormat.size(batches, at)) {
      indexBatch(batches, at, start + at - from, indexIntervalBytes);
      if (tailed != null) {
        tailed.add(batches, at, start + at - from);
      }
    }
    size = start + end - from;
  }

  private void retainForAppend() throws IOException {
    try {
      if (!retain()) {
        throw new ClosedChannelException();
      }
    } catch (ClosedChannelException | TooManyFilesException e) {
      throw new NotWrittenException(path(".log"), e);
    }
  }

  /** Updates the segment's timestamps and indexes for the batch at a file position. */
  public void indexBatch(ByteBuffer buffer, int at, int position, int indexIntervalBytes) {
    long lastOffset = BatchFormat.lastOffset(buffer, at);
    long timestamp = buffer.getLong(at + BatchFormat.MAX_TIMESTAMP);
    if (firstTimestamp < 0) {
      firstTimestamp = timestamp;
    }
    if (timestamp > maxTimestamp) {
      maxTimestamp = timestamp;
      offsetOfMaxTimestamp = lastOffset;
    }
    if (bytesSinceIndexEntry > indexIntervalBytes) {
      offsetIndex.add((int) (lastOffset - baseOffset), position);
      if (maxTimestamp >= 0) {
        timeIndex.maybeAdd(maxTimestamp, (int) (offsetOfMaxTimestamp - baseOffset));
      }
      bytesSinceIndexEntry = 0;
      if (denseIndexBytes() > MAX_DENSE_BYTES) {
        thinIndexes();
      }
    }
    bytesSinceIndexEntry += BatchFormat.size(buffer, at);
  }

  /**
   * Adds an aborted transaction whose marker is in this segment to the transaction index. Does
   * nothing for null.
   */
  public void addAbortedTransaction(@Nullable AbortedTransaction aborted) throws IOException {
    if (aborted != null) {
      transactions.add(aborted);
    }
  }

  /** Truncates the file to a size in bytes. The indexes must have no entry for the removed part. */
  public void truncateTo(int bytes) throws IOException {
    dropTail();
    file.truncate(bytes);
    size = bytes;
    dirty = true;
  }

  /**
   * Makes this new object the truncated successor of an old segment with the same file. It
   * truncates and fsyncs the file, and builds the indexes from the remaining batches.
   *
   * @param bytes the position of the batch that contains the truncation offset
   * @return the offset after the remaining batches
   */
  public long truncateAndReplace(Segment old, long offset, int bytes, int indexIntervalBytes)
      throws IOException {
    transactions = old.transactions.truncatedTo(offset);
    truncateTo(bytes);
    fsync();
    if (!old.unverified.isEmpty()) {
      unverified.markUnverifiedBelow(bytes);
    }
    long end = baseOffset;
    int at = 0;
    BatchCursor cursor = cursor(0, bytes);
    while (cursor.advance()) {
      indexBatch(
          cursor.headerBuffer(), cursor.bufferIndex(), cursor.position(), indexIntervalBytes);
      end = cursor.lastOffset() + 1;
      at += cursor.size();
    }
    if (at < bytes) {
      throw new CorruptLogException(
          path(".log"), at, end, Math.max(end, offset - 1), "has no batch");
    }
    return end;
  }

  /**
   * Loads the offset and time index entries below an offset from their files. Returns false if the
   * indexes must be rebuilt.
   */
  public boolean loadIndexes(Disk disk, long belowOffset) throws IOException {
    if (!disk.exists(path(".index")) || !disk.exists(path(".timeindex"))) {
      return false;
    }
    long relative = belowOffset - baseOffset;
    ByteBuffer offsets = Disk.read(disk, path(".index"));
    ByteBuffer times = Disk.read(disk, path(".timeindex"));
    if (!indexChecksumsMatch(disk, offsets, times)
        || !offsetIndex.load(offsets, size, relative)
        || !timeIndex.load(times, relative)) {
      LOG.warn("The indexes of {} do not match it, and are rebuilt", path(".log"));
      clearIndexes();
      return false;
    }
    maxTimestamp = timeIndex.lastTimestamp();
    offsetOfMaxTimestamp = timeIndex.count() == 0 ? -1 : baseOffset + timeIndex.lastOffset();
    return true;
  }

  /**
   * Returns whether the index files match their stored checksums. True if there are none, as for
   * files that Kafka wrote.
   */
  private boolean indexChecksumsMatch(Disk disk, ByteBuffer offsets, ByteBuffer times)
      throws IOException {
    Path file = path(SegmentFiles.CHECKSUMS);
    return !disk.exists(file) || Disk.read(disk, file).equals(checksums(offsets, times));
  }

  private static ByteBuffer checksums(ByteBuffer... files) {
    ByteBuffer checksums = ByteBuffer.allocate(files.length * Integer.BYTES);
    for (ByteBuffer file : files) {
      CRC32C crc = new CRC32C();
      crc.update(file.duplicate());
      checksums.putInt((int) crc.getValue());
    }
    return checksums.flip();
  }

  /**
   * Returns whether the index files have no entry at or above an offset. Such an entry may describe
   * a batch that a crash has lost, and would be wrong once another batch takes its place.
   */
  public boolean indexFilesEndBelow(Disk disk, long offset) throws IOException {
    ByteBuffer offsets = Disk.read(disk, path(".index"));
    ByteBuffer times = Disk.read(disk, path(".timeindex"));
    int lastOfOffsets = offsets.limit() - OffsetIndex.ENTRY_BYTES;
    int lastOfTimes = times.limit() - Integer.BYTES;
    long relative = offset - baseOffset;
    return (lastOfOffsets < 0 || offsets.getInt(lastOfOffsets) < relative)
        && (lastOfTimes < 0 || times.getInt(lastOfTimes) < relative);
  }

  /**
   * Empties the in-memory indexes before they are rebuilt. Call this only while no reader uses the
   * segment.
   */
  public void clearIndexes() {
    offsetIndex.clear();
    timeIndex.clear();
    thinEntries = 0;
    maxTimestamp = -1;
    offsetOfMaxTimestamp = -1;
    bytesSinceIndexEntry = 0;
    firstTimestamp = -1;
  }

  /**
   * Reads the first batch's timestamp from the file, which is needed if recovery has read only the
   * segment's end.
   */
  public void loadFirstTimestamp() throws IOException {
    BatchCursor first = cursor(0, size);
    if (first.advance()) {
      firstTimestamp = first.maxTimestamp();
    }
  }

  /**
   * Adds the segment's greatest timestamp as the last entry of the time index, unless it is already
   * there.
   */
  public void completeTimeIndex() {
    if (maxTimestamp >= 0) {
      timeIndex.maybeAdd(maxTimestamp, (int) (offsetOfMaxTimestamp - baseOffset));
    }
  }

  /**
   * Returns the contents of the offset index, time index and checksum files, with the entries below
   * an offset.
   */
  public Map<Path, ByteBuffer> indexFiles(long belowOffset) {
    long relative = belowOffset - baseOffset;
    // The time index is read first, because a thinned time index does not match an offset index
    // that is not thinned yet.
    ByteBuffer times = timeIndex.encodeEntriesBelow(relative);
    ByteBuffer offsets = offsetIndex.encodeEntriesBelow(relative);
    // The files have a fixed order, so that a simulation writes them identically in every process.
    Map<Path, ByteBuffer> files = new LinkedHashMap<>();
    files.put(path(".index"), offsets);
    files.put(path(".timeindex"), times);
    files.put(path(SegmentFiles.CHECKSUMS), checksums(offsets, times));
    return files;
  }

  /**
   * Returns a cursor from a position to the end of the segment. It reads large chunks, for callers
   * that need every batch.
   */
  public BatchCursor scanningCursor(int start) {
    return new BatchCursor(file, start, size, Math.min(SCAN_BYTES, Math.max(1, size - start)));
  }

  public BatchCursor cursor(int start, int end) {
    return new BatchCursor(file, start, end);
  }

  /**
   * Returns an indexed file position from which a forward scan finds the batch that contains an
   * offset.
   */
  public int positionAtOrBefore(long offset) {
    return offsetIndex.positionAtOrBefore(offset - baseOffset);
  }

  /** Returns the highest indexed file position below a position, or 0 if there is none. */
  public int indexedPositionBefore(int position) {
    return offsetIndex.positionNotAbove(position - 1L);
  }

  /**
   * Returns a cursor at the first batch whose last offset is at least the given offset, or null if
   * there is none before {@code upToPosition}.
   */
  public @Nullable BatchCursor findBatch(long offset, int upToPosition) throws IOException {
    BatchCursor cursor = cursor(positionAtOrBefore(offset), upToPosition);
    while (cursor.advance()) {
      if (cursor.lastOffset() >= offset) {
        return cursor;
      }
    }
    return null;
  }

  /** Returns the offset after the last of the whole batches between two file positions. */
  long readOffsetAfterBatches(int from, int upToPosition) throws IOException {
    int start = Math.max(from, offsetIndex.positionNotAbove(upToPosition - 1));
    for (BatchCursor cursor = cursor(start, upToPosition); cursor.advance(); ) {
      if (cursor.position() + cursor.size() == upToPosition) {
        return cursor.lastOffset() + 1;
      }
    }
    throw new KafkaStorageException(
        "No batch ends at position %s of the segment %s".formatted(upToPosition, baseOffset));
  }

  /**
   * Returns the file position after the last whole batch that ends at or before {@code position}.
   * The result is at least {@code from}.
   */
  public int batchEndNotAbove(int position, int from, int upToPosition) throws IOException {
    if (position >= upToPosition) {
      return upToPosition;
    }
    int end = Math.max(from, offsetIndex.positionNotAbove(position));
    BatchCursor cursor = cursor(end, upToPosition);
    while (cursor.advance() && cursor.position() + cursor.size() <= position) {
      end = cursor.position() + cursor.size();
    }
    return end;
  }
}
