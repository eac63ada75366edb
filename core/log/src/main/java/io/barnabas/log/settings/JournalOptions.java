package io.barnabas.log.settings;

import io.barnabas.world.WriteThroughFile;

/**
 * How much space a journal has.
 *
 * @param fileBytes the length of each of its files, in whole blocks
 * @param mostFiles how many there are at most, no fewer than two; 0 if there is no journal
 * @param mostRoundBytes the limit for one write. A larger append is fsynced in its log's own file
 * @param delayMs how long after the first record its files are made: a start has more urgent things
 *     to write
 */
public record JournalOptions(int fileBytes, int mostFiles, int mostRoundBytes, int delayMs) {
  /** No journal: all that is acknowledged is fsynced in the logs' own files. */
  public static final JournalOptions NONE = new JournalOptions(0, 0, 0, 0);

  /** So many bytes are replayed in about a second. */
  public static final int DEFAULT_BYTES = 128 << 20;

  private static final int LEAST_FILE_BYTES = 64 << 10;
  private static final int FILES = 8;
  private static final int ROUNDS_IN_A_FILE = 4;
  private static final int DELAY_MS = 500;

  /** A file is no more than this part of a small disk. */
  private static final int PART_OF_DISK = 2048;

  /** A journal of at most so many bytes, or none for 0. */
  public static JournalOptions ofBytes(int bytes) {
    return bytes == 0 ? NONE : ofFiles(bytes / FILES);
  }

  private static JournalOptions ofFiles(long bytes) {
    int whole = (int) Math.max(LEAST_FILE_BYTES, bytes & -WriteThroughFile.BLOCK_BYTES);
    int round = whole / ROUNDS_IN_A_FILE & -WriteThroughFile.BLOCK_BYTES;
    return new JournalOptions(whole, FILES, round, DELAY_MS);
  }

  /** The same, but smaller on a small disk. */
  public JournalOptions onDisk(long totalBytes) {
    long most = totalBytes / PART_OF_DISK;
    return fileBytes <= Math.max(most, LEAST_FILE_BYTES) ? this : ofFiles(most);
  }

  public boolean isNone() {
    return mostFiles == 0;
  }
}
