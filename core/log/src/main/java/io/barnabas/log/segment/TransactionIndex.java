package io.barnabas.log.segment;

import io.barnabas.log.disk.MalformedFileException;
import io.barnabas.log.disk.NotWrittenException;
import io.barnabas.world.Disk;
import io.barnabas.world.DiskFile;
import io.barnabas.world.DiskFile.DiskFullException;
import io.barnabas.world.TooManyFilesException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Predicate;
import java.util.zip.CRC32C;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The aborted transactions whose markers are in one segment, in the order of the markers. Only the
 * newest few are in memory, and readers find the others in the file. Thread-safe, and readers take
 * no lock.
 *
 * <p>The file has Kafka's format, and does not exist for a segment without aborted transactions. It
 * is appended to in place, so a restart trusts only the part that the {@link TransactionCheckpoint}
 * describes. The next save removes anything after that part, such as the checksum that earlier
 * releases wrote there.
 */
public final class TransactionIndex {
  public static final String SUFFIX = ".txnindex";

  private static final Logger LOG = LoggerFactory.getLogger(TransactionIndex.class);
  private static final int ENTRY_BYTES = TransactionIndexReader.ENTRY_BYTES;

  /** The number of entries that are collected in memory before they are written to the file. */
  private static final int WRITE_ENTRIES = 32;

  /** The number of entries in a transaction index file, and their CRC-32C. */
  public record Checksum(int entries, int crc) {
    public static final Checksum NONE = new Checksum(0, 0);

    /** A checksum that matches no file, which forces a rebuild of the index. */
    static final Checksum UNKNOWN = new Checksum(-1, 0);
  }

  /**
   * A snapshot of the index's entries. Readers share the array, so each element is written only
   * once.
   *
   * @param stored the number of entries in the file
   * @param lastStoredMarker the highest marker offset in the file
   * @param firstStoredOffset the lowest first offset of a transaction in the file
   * @param recent the entries in memory, which follow those in the file
   */
  @SuppressWarnings("ArrayRecordComponent") // Never compared.
  private record Entries(
      int stored,
      long lastStoredMarker,
      long firstStoredOffset,
      AbortedTransaction[] recent,
      int recentCount) {
    static final Entries NONE = new Entries(0, -1, Long.MAX_VALUE, new AbortedTransaction[0], 0);

    long lastMarker() {
      return recentCount == 0 ? lastStoredMarker : recent[recentCount - 1].lastOffset();
    }

    List<AbortedTransaction> inMemory() {
      return Arrays.asList(recent).subList(0, recentCount);
    }

    Entries withRecent(AbortedTransaction next) {
      AbortedTransaction[] room =
          recentCount < recent.length ? recent : Arrays.copyOf(recent, 2 * recentCount + 2);
      room[recentCount] = next;
      return new Entries(stored, lastStoredMarker, firstStoredOffset, room, recentCount + 1);
    }

    /** Returns a snapshot with one more entry in the file, and no entries in memory. */
    Entries withStored(AbortedTransaction next) {
      long first = Math.min(firstStoredOffset, next.firstOffset());
      return new Entries(stored + 1, next.lastOffset(), first, NONE.recent, 0);
    }
  }

  private final Disk disk;
  private final Path folder;
  private final long baseOffset;
  private final ReentrantLock writing = new ReentrantLock();

  /**
   * The current suffix of the index file. It differs from {@link #SUFFIX} until a new file is
   * complete.
   */
  private volatile String suffix;

  private volatile Entries entries = Entries.NONE;
  private volatile boolean retired;
  private volatile boolean lost;

  // The writing lock guards the following fields.
  private final CRC32C crc = new CRC32C();
  private boolean unsaved;

  /**
   * Creates an empty transaction index.
   *
   * @param suffix the suffix of its file. If that is not {@link #SUFFIX}, {@link #save} replaces
   *     the segment's index file by this file
   */
  TransactionIndex(Disk disk, Path folder, long baseOffset, String suffix) {
    this.disk = disk;
    this.folder = folder;
    this.baseOffset = baseOffset;
    this.suffix = suffix;
    unsaved = !suffix.equals(SUFFIX);
  }

  private Path path(String end) {
    return folder.resolve(Segment.name(baseOffset, end));
  }

  /** Returns an empty index with a temporary file, into which this index is rebuilt. */
  public TransactionIndex newReplacement() {
    // The suffix must differ from that of this index's file, which stays in use until it is
    // replaced.
    String end = suffix.equals(SUFFIX + ".tmp") ? SUFFIX + ".2.tmp" : SUFFIX + ".tmp";
    return new TransactionIndex(disk, folder, baseOffset, end);
  }

  /** Adds an aborted transaction, unless the index already has it or is lost. */
  public void add(AbortedTransaction aborted) throws IOException {
    writing.lock();
    try {
      if (!lost && aborted.lastOffset() > entries.lastMarker()) {
        entries = entries.withRecent(aborted);
        unsaved = true;
        if (entries.recentCount % WRITE_ENTRIES == 0) {
          write();
        }
      }
    } catch (NotWrittenException e) {
      LOG.warn("Aborted transactions stay in memory until the next write: {}", e.getMessage());
    } finally {
      writing.unlock();
    }
  }

  /**
   * Passes the aborted transactions whose markers are at or above an offset to a callback, in
   * order.
   *
   * @param beginBelow the caller needs no transaction that begins at or above this offset
   * @param reader returns whether to continue
   * @return false if the callback has stopped the read
   * @throws MalformedFileException if the index {@link #isLost} or was retired
   */
  public boolean read(long fromOffset, long beginBelow, Predicate<AbortedTransaction> reader)
      throws IOException {
    Entries now = entries;
    boolean more = true;
    if (!lost && fromOffset <= now.lastStoredMarker && now.firstStoredOffset < beginBelow) {
      more = readFile(now.stored, fromOffset, reader);
    }
    if (lost) {
      throw new MalformedFileException(path(suffix) + " is missing or corrupt");
    }
    for (int i = 0; i < now.recentCount && more; i++) {
      more = now.recent[i].lastOffset() < fromOffset || reader.test(now.recent[i]);
    }
    return more;
  }

  private boolean readFile(int stored, long fromOffset, Predicate<AbortedTransaction> reader)
      throws IOException {
    boolean more = true;
    try (TransactionIndexReader file = new TransactionIndexReader(disk, path(suffix), stored)) {
      file.seek(fromOffset);
      while (more && file.hasNext()) {
        more = reader.test(file.next());
      }
    } catch (NoSuchFileException | MalformedFileException e) {
      lost = true;
    }
    // This is checked after the read, because the file may have been replaced just before it was
    // opened.
    if (retired) {
      throw new MalformedFileException(path(suffix) + " was replaced or removed");
    }
    return more;
  }

  /** Returns the offset of the last entry's abort marker, or -1 if the index is empty. */
  public long lastMarkerOffset() {
    return entries.lastMarker();
  }

  /**
   * Returns whether the index file is missing or corrupt, so that the index must be rebuilt from
   * the batches.
   */
  public boolean isLost() {
    return lost;
  }

  /** Marks the index as lost, so that it is rebuilt before its next use. */
  void markLost() {
    lost = true;
  }

  /**
   * Makes all current and later reads of the index file fail. Must be called before the file is
   * replaced or removed.
   */
  public void retire() {
    retired = true;
  }

  /** Returns whether the index has changes that {@link #save} has not made durable yet. */
  public boolean isUnsaved() {
    writing.lock();
    try {
      return unsaved;
    } finally {
      writing.unlock();
    }
  }

  /**
   * Loads the index from its file, with the entries whose markers are below {@code belowOffset}.
   * The index must be empty and have no readers. It is marked as lost unless the file begins with
   * the expected entries.
   *
   * @param expectedBelow the offset below which the file must have no further entries' markers
   */
  public void load(Checksum expected, long expectedBelow, long belowOffset) throws IOException {
    Path path = path(suffix);
    if (!disk.exists(path)) {
      lost = !expected.equals(Checksum.NONE);
      return;
    }
    long bytes = disk.size(path);
    int inFile = Math.toIntExact(bytes / ENTRY_BYTES);
    try (TransactionIndexReader file = new TransactionIndexReader(disk, path, inFile)) {
      CRC32C all = new CRC32C();
      for (int i = 0; i < expected.entries; i++) {
        AbortedTransaction next = file.next();
        all.update(file.bytes());
        if (next.lastOffset() < belowOffset) {
          crc.update(file.bytes());
          entries = entries.withStored(next);
        }
      }
      unsaved |= entries.stored == 0 || (long) entries.stored * ENTRY_BYTES != bytes;
      lost =
          expected.entries < 0
              || expected.crc != (int) all.getValue()
              || hasNextEntryBelow(file, expectedBelow);
    } catch (MalformedFileException e) {
      lost = true;
    }
  }

  /** Returns whether the file has a next entry, and that entry's marker is below an offset. */
  private static boolean hasNextEntryBelow(TransactionIndexReader file, long offset)
      throws IOException {
    try {
      return file.hasNext() && file.next().lastOffset() < offset;
    } catch (MalformedFileException e) {
      // A power failure has torn an append that no checkpoint covers. The next save removes it.
      return false;
    }
  }

  /**
   * Returns a copy of the index with only the entries whose markers are below an offset. The copy
   * takes over the file, and this index is retired.
   */
  public TransactionIndex truncatedTo(long offset) throws IOException {
    writing.lock();
    try {
      TransactionIndex kept = new TransactionIndex(disk, folder, baseOffset, suffix);
      kept.load(checksum(), baseOffset, offset);
      kept.unsaved |= unsaved;
      retire();
      for (AbortedTransaction one : entries.inMemory()) {
        if (one.lastOffset() < offset) {
          kept.add(one);
        }
      }
      return kept;
    } finally {
      writing.unlock();
    }
  }

  private Checksum checksum() {
    return lost ? Checksum.UNKNOWN : new Checksum(entries.stored, (int) crc.getValue());
  }

  /** Appends the entries that are in memory to the index file, without an fsync. */
  private void write() throws IOException {
    Entries now = entries;
    ByteBuffer added = TransactionIndexReader.encode(now.inMemory());
    long at = (long) now.stored * ENTRY_BYTES;
    Path path = path(suffix);
    try (DiskFile file = disk.openForAppend(path)) {
      if (file.size() < at) {
        lost = true;
        return;
      }
      file.overwrite(added.duplicate(), at);
      at += added.remaining();
      crc.update(added);
      Entries all = now;
      for (AbortedTransaction one : now.inMemory()) {
        all = all.withStored(one);
      }
      entries = all;
      file.truncate(at);
    } catch (DiskFullException | TooManyFilesException e) {
      throw new NotWrittenException(path, e);
    }
  }

  /**
   * Makes all entries durable, and returns their checksum. One thread at a time may call this.
   *
   * @throws NotWrittenException if the disk has no space, or too many files are open
   */
  public Checksum save() throws IOException {
    Checksum written;
    writing.lock();
    try {
      if (!unsaved || lost) {
        return checksum();
      }
      if (entries.lastMarker() < 0) {
        return saveEmptyIndex();
      }
      write();
      written = checksum();
      unsaved = false;
    } finally {
      writing.unlock();
    }
    boolean isSaved = false;
    try {
      // The fsync runs without the writing lock, which appends to the log need.
      fsync();
      isSaved = true;
      return written;
    } catch (TooManyFilesException e) {
      throw new NotWrittenException(path(suffix), e);
    } finally {
      if (!isSaved) {
        markUnsaved();
      }
    }
  }

  private Checksum saveEmptyIndex() throws IOException {
    if (disk.exists(path(SUFFIX))) {
      disk.delete(path(SUFFIX));
      try {
        disk.fsyncDirectory(folder);
      } catch (TooManyFilesException e) {
        throw new NotWrittenException(folder, e);
      }
    }
    suffix = SUFFIX;
    unsaved = false;
    return Checksum.NONE;
  }

  private void fsync() throws IOException {
    try (DiskFile file = disk.openForAppend(path(suffix))) {
      file.fsync();
    }
    writing.lock();
    try {
      if (!suffix.equals(SUFFIX)) {
        disk.rename(path(suffix), path(SUFFIX));
        suffix = SUFFIX;
      }
    } finally {
      writing.unlock();
    }
    disk.fsyncDirectory(folder);
  }

  private void markUnsaved() {
    writing.lock();
    try {
      unsaved = true;
    } finally {
      writing.unlock();
    }
  }

  /**
   * Writes all entries to the file without an fsync, so that a following {@link #save} needs no
   * more disk space.
   *
   * @throws NotWrittenException if the disk has no space
   */
  public void prepareSave() throws IOException {
    writing.lock();
    try {
      if (entries.lastMarker() >= 0) {
        write();
      }
    } finally {
      writing.unlock();
    }
  }
}
