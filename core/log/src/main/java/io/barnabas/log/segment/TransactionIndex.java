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
 * The aborted transactions whose markers are in a segment, in the order of the markers. Only the
 * newest few are in memory; readers find the others in the file. Thread-safe, and readers take no
 * lock.
 *
 * <p>The file has Kafka's format. A segment without aborted transactions has no file. The file is
 * appended to in place, so a restart trusts only the part that the {@link TransactionCheckpoint}
 * describes. The next save removes anything behind that part, such as the checksum that earlier
 * versions wrote there.
 */
public final class TransactionIndex {
  public static final String SUFFIX = ".txnindex";

  private static final Logger LOG = LoggerFactory.getLogger(TransactionIndex.class);
  private static final int ENTRY_BYTES = TransactionIndexReader.ENTRY_BYTES;

  /** So many entries are collected in memory for one write. */
  private static final int WRITE_ENTRIES = 32;

  /** The number of entries in a file, and their CRC-32C. */
  public record Checksum(int entries, int crc) {
    public static final Checksum NONE = new Checksum(0, 0);

    /** Matches no file. */
    static final Checksum UNKNOWN = new Checksum(-1, 0);
  }

  /**
   * The entries at one moment. Readers share the array, so each place in it is written only once.
   *
   * @param stored the number of entries in the file
   * @param lastStoredMarker the greatest last offset in the file
   * @param firstStoredOffset the least first offset in the file
   * @param recent the entries behind those in the file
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

    /** With one more entry in the file, and none in memory. */
    Entries withStored(AbortedTransaction next) {
      long first = Math.min(firstStoredOffset, next.firstOffset());
      return new Entries(stored + 1, next.lastOffset(), first, NONE.recent, 0);
    }
  }

  private final Disk disk;
  private final Path folder;
  private final long baseOffset;
  private final ReentrantLock writing = new ReentrantLock();

  /** The end of the file's name. It differs from {@link #SUFFIX} until a new file is complete. */
  private volatile String suffix;

  private volatile Entries entries = Entries.NONE;
  private volatile boolean retired;
  private volatile boolean lost;

  // While the lock is held.
  private final CRC32C crc = new CRC32C();
  private boolean unsaved;

  /**
   * An index without entries.
   *
   * @param suffix of its file. With another one than {@link #SUFFIX}, {@link #save} replaces the
   *     segment's file by this one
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

  /** An index without entries that is to take this one's place. */
  public TransactionIndex replacement() {
    // Not the name of this one's file, which is in use until then.
    String end = suffix.equals(SUFFIX + ".tmp") ? SUFFIX + ".2.tmp" : SUFFIX + ".tmp";
    return new TransactionIndex(disk, folder, baseOffset, end);
  }

  /** Adds a transaction, unless the index has it. */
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
   * Hands the entries whose markers are at or above an offset to a reader, in order.
   *
   * @param beginBelow the reader needs no transaction that begins at or above this offset
   * @param reader returns whether it wants more
   * @return whether the reader wants more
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
    // After the read, because the file may have been replaced just before it was opened.
    if (retired) {
      throw new MalformedFileException(path(suffix) + " was replaced or removed");
    }
    return more;
  }

  /** The offset of the last entry's marker; -1 if there is no entry. */
  public long lastMarkerOffset() {
    return entries.lastMarker();
  }

  /** Whether the file is missing or corrupt, so that the index must be rebuilt from the batches. */
  public boolean isLost() {
    return lost;
  }

  /** Has the index rebuilt before its next use. */
  void lose() {
    lost = true;
  }

  /** Ends all reads of the file. Must come before the file is replaced or removed. */
  public void retire() {
    retired = true;
  }

  /** Whether {@link #save} has anything to do. */
  public boolean isUnsaved() {
    writing.lock();
    try {
      return unsaved;
    } finally {
      writing.unlock();
    }
  }

  /**
   * Takes the file's entries whose markers are below an offset. The index must be empty and have no
   * readers. It {@link #isLost} afterwards unless the file begins with the expected entries.
   *
   * @param expectedBelow the file must have no other entries with markers below this offset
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
              || goesOnBelow(file, expectedBelow);
    } catch (MalformedFileException e) {
      lost = true;
    }
  }

  /** Whether the file's next entry has its marker below an offset. */
  private static boolean goesOnBelow(TransactionIndexReader file, long offset) throws IOException {
    try {
      return file.hasNext() && file.next().lastOffset() < offset;
    } catch (MalformedFileException e) {
      // A power loss has torn an append that no checkpoint names. The next save removes it.
      return false;
    }
  }

  /**
   * A copy with the entries whose markers are below an offset. It takes this one's file over, and
   * this one is retired.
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

  /** Appends the entries in memory to the file, without an fsync. */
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
        return saveNothing();
      }
      write();
      written = checksum();
      unsaved = false;
    } finally {
      writing.unlock();
    }
    boolean isSaved = false;
    try {
      // Without the lock, which appends to the log need.
      fsync();
      isSaved = true;
      return written;
    } catch (TooManyFilesException e) {
      throw new NotWrittenException(path(suffix), e);
    } finally {
      if (!isSaved) {
        saveLater();
      }
    }
  }

  private Checksum saveNothing() throws IOException {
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

  private void saveLater() {
    writing.lock();
    try {
      unsaved = true;
    } finally {
      writing.unlock();
    }
  }

  /**
   * Writes all entries, so that a {@link #save} after it needs no more space.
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
