package io.barnabas.log.segment;

import io.barnabas.log.batch.BatchCursor;
import io.barnabas.log.batch.BatchFormat;
import io.barnabas.log.disk.HeapBudget;
import io.barnabas.log.disk.NotWrittenException;
import io.barnabas.log.disk.WatchedDisk;
import io.barnabas.world.Disk;
import io.barnabas.world.DiskFile.DiskFullException;
import io.barnabas.world.TooManyFilesException;
import io.barnabas.world.heap.HeapShare;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One file of batches with its indexes. Changed under the log's lock. Readers take no lock: they
 * read up to a size that the log has published.
 */
public final class Segment {
  private static final int NAME_DIGITS = 20;
  private static final Logger LOG = LoggerFactory.getLogger(Segment.class);

  private static final int SCAN_BYTES = 256 * 1024;

  /** The heap for an entry in both indexes, with the unused part of their arrays. */
  private static final int INDEX_ENTRY_BYTES = 25;

  /**
   * The most that one segment's index entries take before they are thinned. That also holds while
   * it is recovered or compacted, when no log counts them.
   */
  public static final long MOST_DENSE_BYTES = HeapShare.ACTIVE_INDEXES.bytes() / HeapBudget.PARTS;

  public final long baseOffset;
  final Path folder;
  public final SegmentFile file;

  /** Replaced by a smaller one when it is thinned. */
  private volatile OffsetIndex offsetIndex = new OffsetIndex();

  private volatile TimeIndex timeIndex = new TimeIndex();

  /** The bytes from before the node's start that were not compared with their checksums since. */
  public final UnverifiedBytes unverified = new UnverifiedBytes();

  /** Replaced when it is rebuilt or truncated. */
  private volatile TransactionIndex transactions;

  /** The entries that the offset index had right after it was last thinned. */
  private volatile int thinEntries;

  private volatile int size;
  private volatile long maxTimestamp = -1;
  private volatile long offsetOfMaxTimestamp = -1;
  private int bytesSinceIndexEntry;
  private volatile long firstTimestamp = -1;
  private final long createdMs;

  /** Whether bytes were added since the last fsync began; under the log's lock. */
  private boolean dirty;

  public Segment(WatchedDisk disk, Path folder, long baseOffset, long nowMs) throws IOException {
    this(disk, folder, baseOffset, nowMs, ".log");
  }

  /** Opens or makes a segment whose file has another suffix for now. */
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
   * Makes an empty segment.
   *
   * @throws NotWrittenException if the disk has no space for its file: nothing changed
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
    // Without a formatter, which a start with many logs would spend much time in.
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

  /** Whether the file needs an fsync that has not begun. */
  public boolean isDirty() {
    return dirty;
  }

  public void markDirty() {
    dirty = true;
  }

  /** Notes that the file is on disk, or that the caller is about to fsync it. */
  public void markClean() {
    dirty = false;
  }

  /** Fsyncs the file on this thread. Nothing may be appended meanwhile. */
  public void fsync() throws IOException {
    file.fsync();
    dirty = false;
  }

  public long createdMs() {
    return createdMs;
  }

  /** The timestamp of the first batch, from which the time until the next segment counts. */
  public long firstTimestamp() {
    return firstTimestamp;
  }

  /** Keeps the file open until {@link #release}; false if it is closed for good. */
  public boolean hold() throws IOException {
    return file.hold();
  }

  public void release() {
    file.release();
  }

  /** Takes the segment out of use: its file closes once no reader holds it. */
  public void retire() {
    transactions.retire();
    file.retire();
  }

  /**
   * Keeps only few index entries in memory; index files that are written later have only those.
   * With much data the indexes would take more memory than everything else. Under the log's lock,
   * unless the segment is full.
   */
  public void thinIndexes() {
    thinIndexes(OffsetIndex.THIN_INTERVAL_BYTES);
  }

  /** The same with one entry for so many bytes of the segment. */
  public void thinIndexes(int intervalBytes) {
    OffsetIndex thinned = offsetIndex.thinned(intervalBytes);
    offsetIndex = thinned;
    timeIndex = timeIndex.thinned(thinned);
    thinEntries = thinned.count();
  }

  /** The heap for the index entries that {@link #thinIndexes} has left. */
  public long thinIndexBytes() {
    return (long) INDEX_ENTRY_BYTES * thinEntries;
  }

  /** The heap for the index entries that were added since {@link #thinIndexes}. */
  public long denseIndexBytes() {
    return (long) INDEX_ENTRY_BYTES * Math.max(0, offsetIndex.count() - thinEntries);
  }

  /**
   * Appends batches that have their offsets.
   *
   * @throws NotWrittenException if the disk is full, or too many files are open: nothing changed
   */
  public void append(ByteBuffer batches, int indexIntervalBytes) throws IOException {
    int from = batches.position();
    int end = batches.limit();
    int start = size;
    holdForAppend();
    dirty = true;
    try {
      file.append(batches.duplicate());
    } catch (DiskFullException e) {
      // A part that was written must not stay in front of the next batches.
      file.truncate(start);
      if (end - from > BatchFormat.size(batches, from)) {
        // The part may have whole batches. A power loss must not put them back in the place of
        // later ones, where the next segment could fit them. Only followers append several.
        file.fsync();
      }
      throw new NotWrittenException(path(".log"), e);
    } finally {
      release();
    }
    for (int at = from; at < end; at += BatchFormat.size(batches, at)) {
      note(batches, at, start + at - from, indexIntervalBytes);
    }
    size = start + end - from;
  }

  private void holdForAppend() throws IOException {
    try {
      if (!hold()) {
        throw new ClosedChannelException();
      }
    } catch (ClosedChannelException | TooManyFilesException e) {
      throw new NotWrittenException(path(".log"), e);
    }
  }

  /** Adds a batch at a position of the file to the indexes. */
  public void note(ByteBuffer buffer, int at, int position, int indexIntervalBytes) {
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
      if (denseIndexBytes() > MOST_DENSE_BYTES) {
        thinIndexes();
      }
    }
    bytesSinceIndexEntry += BatchFormat.size(buffer, at);
  }

  /** Adds an aborted transaction whose marker is in this segment. Null adds nothing. */
  public void noteTransaction(@Nullable AbortedTransaction aborted) throws IOException {
    if (aborted != null) {
      transactions.add(aborted);
    }
  }

  /** Truncates the file. The indexes must have no entry of the part that goes. */
  public void truncateTo(int bytes) throws IOException {
    file.truncate(bytes);
    size = bytes;
    dirty = true;
  }

  /**
   * Truncates and fsyncs the file that this new object shares with an old one, and builds the
   * indexes from the remaining batches.
   *
   * @param bytes the position of the batch that has the offset
   * @return the offset behind the remaining batches
   */
  public long takePlaceOf(Segment old, long offset, int bytes, int indexIntervalBytes)
      throws IOException {
    transactions = old.transactions.truncatedTo(offset);
    truncateTo(bytes);
    fsync();
    if (!old.unverified.isEmpty()) {
      unverified.begin(bytes);
    }
    long end = baseOffset;
    int at = 0;
    BatchCursor cursor = cursor(0, bytes);
    while (cursor.advance()) {
      note(cursor.header(), cursor.at(), cursor.position(), indexIntervalBytes);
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
   * Loads the index entries below an offset from their files; false if the indexes must be rebuilt.
   */
  public boolean loadIndexes(Disk disk, long belowOffset) throws IOException {
    if (!disk.exists(path(".index")) || !disk.exists(path(".timeindex"))) {
      return false;
    }
    long relative = belowOffset - baseOffset;
    ByteBuffer offsets = Disk.read(disk, path(".index"));
    ByteBuffer times = Disk.read(disk, path(".timeindex"));
    if (!checksumsHold(disk, offsets, times)
        || !offsetIndex.load(offsets, size, relative)
        || !timeIndex.load(times, relative)) {
      LOG.warn("The indexes of {} do not match it, and are rebuilt", path(".log"));
      forgetIndexes();
      return false;
    }
    maxTimestamp = timeIndex.lastTimestamp();
    offsetOfMaxTimestamp = timeIndex.count() == 0 ? -1 : baseOffset + timeIndex.lastOffset();
    return true;
  }

  /** Whether the index files match their checksums. Files that Kafka wrote have none. */
  private boolean checksumsHold(Disk disk, ByteBuffer offsets, ByteBuffer times)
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
   * Whether the index files have no entry at or above an offset. Such an entry may describe a batch
   * that a crash took away, and would mislead once another batch is in its place.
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

  /** Empties the indexes before they are rebuilt. Only while no reader has the segment. */
  public void forgetIndexes() {
    offsetIndex.clear();
    timeIndex.clear();
    thinEntries = 0;
    maxTimestamp = -1;
    offsetOfMaxTimestamp = -1;
    bytesSinceIndexEntry = 0;
    firstTimestamp = -1;
  }

  /** Reads the first batch's timestamp from the file, if recovery read only the end of it. */
  public void loadFirstTimestamp() throws IOException {
    BatchCursor first = cursor(0, size);
    if (first.advance()) {
      firstTimestamp = first.maxTimestamp();
    }
  }

  /** Completes the time index: its last entry is the segment's greatest timestamp. */
  public void completeTimeIndex() {
    if (maxTimestamp >= 0) {
      timeIndex.maybeAdd(maxTimestamp, (int) (offsetOfMaxTimestamp - baseOffset));
    }
  }

  /** The contents of the index files, with the entries below an offset. */
  public Map<Path, ByteBuffer> indexFiles(long belowOffset) {
    long relative = belowOffset - baseOffset;
    // In this order, because thinned times do not fit an offset index that is not thinned yet.
    ByteBuffer times = timeIndex.toFile(relative);
    ByteBuffer offsets = offsetIndex.toFile(relative);
    // In a fixed order, so that a simulation writes them alike in every process.
    Map<Path, ByteBuffer> files = new LinkedHashMap<>();
    files.put(path(".index"), offsets);
    files.put(path(".timeindex"), times);
    files.put(path(SegmentFiles.CHECKSUMS), checksums(offsets, times));
    return files;
  }

  /**
   * A cursor from a position to the end that reads large chunks, for callers that need all of it.
   */
  public BatchCursor scan(int start) {
    return new BatchCursor(file, start, size, Math.min(SCAN_BYTES, Math.max(1, size - start)));
  }

  public BatchCursor cursor(int start, int end) {
    return new BatchCursor(file, start, end);
  }

  /** The position from which a search finds the batch that has an offset. */
  public int positionAtOrBefore(long offset) {
    return offsetIndex.positionAtOrBefore(offset - baseOffset);
  }

  /** A cursor at the first batch whose last offset is not below this one; null if there is none. */
  public @Nullable BatchCursor find(long offset, int upToPosition) throws IOException {
    BatchCursor cursor = cursor(positionAtOrBefore(offset), upToPosition);
    while (cursor.advance()) {
      if (cursor.lastOffset() >= offset) {
        return cursor;
      }
    }
    return null;
  }

  /** The end of the last whole batch that ends at or before a position; at least {@code from}. */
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
