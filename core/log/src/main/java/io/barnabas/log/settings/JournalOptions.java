package io.barnabas.log.settings;

import io.barnabas.world.WriteThroughFile;

/**
 * The size and timing options of a data directory's journal.
 *
 * @param fileBytes the size of each journal file, a multiple of the block size
 * @param usualFiles the maximum number of files while few logs are active, at least two, or 0 if
 *     there is no journal
 * @param maxFiles the maximum number of files while many logs are active
 * @param fsyncsPerFile the journal grows beyond its usual size so that filling one file causes at
 *     most this many fsyncs of logs
 * @param maxRoundBytes the size limit of one write. A larger append is fsynced in its segment
 *     instead
 * @param delayMs how long after the first record the files are created, because startup has more
 *     urgent writes
 * @param maxUnsyncedLogs if more logs than this have unsynced records, the idle ones are fsynced
 *     without delay, because each keeps a file open
 */
public record JournalOptions(
    int fileBytes,
    int usualFiles,
    int maxFiles,
    int fsyncsPerFile,
    int maxRoundBytes,
    int delayMs,
    int maxUnsyncedLogs) {
  /**
   * The options that disable the journal, so that all acknowledged records are fsynced in their
   * segments.
   */
  public static final JournalOptions NONE = new JournalOptions(0, 0, 0, 0);

  /** The default size limit of a journal, which it reaches only with thousands of active logs. */
  public static final int DEFAULT_BYTES = 1 << 30;

  private static final int MIN_FILE_BYTES = 64 << 10;
  private static final int MAX_FILE_BYTES = 16 << 20;
  private static final int USUAL_FILES = 8;
  private static final int ROUNDS_IN_A_FILE = 4;
  private static final int DELAY_MS = 500;

  /** With files of 16 MiB, an fsync then covers 256 KiB on average. */
  private static final int FSYNCS_PER_FILE = 64;

  /** A quarter of the lowest limit of open files that the manual allows for a data directory. */
  private static final int MAX_UNSYNCED_LOGS = 2_048;

  /**
   * The divisor that limits a journal file on a small disk: each file uses at most 1/2048 of the
   * disk.
   */
  private static final int PART_OF_DISK = 2048;

  /**
   * The divisor that limits a round on a small node. Rounds are outside the heap, but a node with a
   * small heap has little memory there too.
   */
  private static final int PART_OF_HEAP = 128;

  /** Creates the options of a journal whose size limit does not depend on the number of logs. */
  public JournalOptions(int fileBytes, int maxFiles, int maxRoundBytes, int delayMs) {
    this(fileBytes, maxFiles, maxFiles, FSYNCS_PER_FILE, maxRoundBytes, delayMs, MAX_UNSYNCED_LOGS);
  }

  /** Returns the options for a journal of at most about this size, or {@link #NONE} for 0. */
  public static JournalOptions ofBytes(int bytes) {
    return ofBytes(bytes, MAX_UNSYNCED_LOGS);
  }

  /** As {@link #ofBytes(int)}, with the given {@link #maxUnsyncedLogs}. */
  public static JournalOptions ofBytes(int bytes, int maxUnsyncedLogs) {
    return bytes == 0
        ? NONE
        : ofFiles(bytes / USUAL_FILES, bytes / MAX_FILE_BYTES, maxUnsyncedLogs);
  }

  private static JournalOptions ofFiles(long bytes, int maxFiles, int maxUnsyncedLogs) {
    int whole = Math.clamp(bytes & -WriteThroughFile.BLOCK_BYTES, MIN_FILE_BYTES, MAX_FILE_BYTES);
    int round = whole / ROUNDS_IN_A_FILE & -WriteThroughFile.BLOCK_BYTES;
    int files = Math.max(USUAL_FILES, maxFiles);
    return new JournalOptions(
        whole, USUAL_FILES, files, FSYNCS_PER_FILE, round, DELAY_MS, maxUnsyncedLogs);
  }

  /**
   * Returns these options with smaller journal files if a disk of this total size is too small for
   * them.
   */
  public JournalOptions scaledToDisk(long totalBytes) {
    long most = totalBytes / PART_OF_DISK;
    return fileBytes <= Math.max(most, MIN_FILE_BYTES)
        ? this
        : ofFiles(most, maxFiles, maxUnsyncedLogs);
  }

  /** Returns these options with smaller rounds if the node's heap is below 512 MiB. */
  public JournalOptions scaledToHeap(long heapBytes) {
    long most = Math.max(MIN_FILE_BYTES, heapBytes / PART_OF_HEAP & -WriteThroughFile.BLOCK_BYTES);
    int round = (int) Math.min(maxRoundBytes, most);
    return new JournalOptions(
        fileBytes, usualFiles, maxFiles, fsyncsPerFile, round, delayMs, maxUnsyncedLogs);
  }

  /**
   * Returns how many files a journal of at least its usual size keeps free, so that rounds can be
   * written while logs are fsynced.
   */
  public int spareFiles() {
    return Math.ceilDiv(usualFiles, 2);
  }

  /**
   * Returns how many files should be in use for this number of logs with unsynced records. Beyond
   * twice the usual number of files, it grows with the square of the number of logs. With that many
   * logs, the fsyncs burden a disk more than the longer replay does.
   */
  public long filesInUseFor(int unsyncedLogs) {
    long files = Math.ceilDiv(unsyncedLogs, fsyncsPerFile);
    return Math.max(files, files * files / (2L * usualFiles));
  }

  public boolean isNone() {
    return maxFiles == 0;
  }
}
