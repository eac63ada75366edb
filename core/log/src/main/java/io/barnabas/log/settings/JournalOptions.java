package io.barnabas.log.settings;

import io.barnabas.world.WriteThroughFile;

/**
 * The size and timing options of a data directory's journal.
 *
 * @param fileBytes the size of each journal file, a multiple of the block size
 * @param maxFiles the maximum number of files, at least two, or 0 if there is no journal
 * @param maxRoundBytes the size limit of one write. A larger append is fsynced in its segment
 *     instead
 * @param delayMs how long after the first record the files are created, because startup has more
 *     urgent writes
 */
public record JournalOptions(int fileBytes, int maxFiles, int maxRoundBytes, int delayMs) {
  /**
   * The options that disable the journal, so that all acknowledged records are fsynced in their
   * segments.
   */
  public static final JournalOptions NONE = new JournalOptions(0, 0, 0, 0);

  /** The default size of a journal, which can be replayed in about a second. */
  public static final int DEFAULT_BYTES = 128 << 20;

  private static final int MIN_FILE_BYTES = 64 << 10;
  private static final int FILES = 8;
  private static final int ROUNDS_IN_A_FILE = 4;
  private static final int DELAY_MS = 500;

  /**
   * The divisor that limits a journal file on a small disk: each file uses at most 1/2048 of the
   * disk.
   */
  private static final int PART_OF_DISK = 2048;

  /** Returns the options for a journal of about this total size, or {@link #NONE} for 0. */
  public static JournalOptions ofBytes(int bytes) {
    return bytes == 0 ? NONE : ofFiles(bytes / FILES);
  }

  private static JournalOptions ofFiles(long bytes) {
    int whole = (int) Math.max(MIN_FILE_BYTES, bytes & -WriteThroughFile.BLOCK_BYTES);
    int round = whole / ROUNDS_IN_A_FILE & -WriteThroughFile.BLOCK_BYTES;
    return new JournalOptions(whole, FILES, round, DELAY_MS);
  }

  /**
   * Returns these options with smaller journal files if a disk of this total size is too small for
   * them.
   */
  public JournalOptions scaledToDisk(long totalBytes) {
    long most = totalBytes / PART_OF_DISK;
    return fileBytes <= Math.max(most, MIN_FILE_BYTES) ? this : ofFiles(most);
  }

  public boolean isNone() {
    return maxFiles == 0;
  }
}
