package io.barnabas.log.journal;

import java.util.Arrays;

/**
 * The locations of one segment's bytes in the journal, in the order in which they were appended. A
 * journal may have a million entries, so they are stored as numbers in one array.
 */
final class ReplayedBytes {
  private static final int FIELDS = 4;

  /**
   * The location of one journal entry's bytes.
   *
   * @param file the index of the journal file among those that are replayed
   * @param from the position of the bytes in that journal file
   * @param position the position at which the bytes belong in the segment
   * @param mayBeStale whether the bytes may be stale, because the log may have been truncated or
   *     compacted since without a surviving marker
   */
  record Piece(int file, int from, int position, int length, boolean mayBeStale) {}

  private int[] fields = new int[FIELDS];
  private int count;
  private boolean hasSegmentStart;

  void add(Piece piece) {
    int at = count++ * FIELDS;
    if (at == fields.length) {
      fields = Arrays.copyOf(fields, 2 * at);
    }
    fields[at] = piece.mayBeStale ? ~piece.file : piece.file;
    fields[at + 1] = piece.from;
    fields[at + 2] = piece.position;
    fields[at + 3] = piece.length;
    hasSegmentStart |= piece.position == 0 && !piece.mayBeStale;
  }

  /** Returns whether any entry of the segment may be stale. Such entries always come first. */
  boolean hasPossiblyStaleEntries() {
    return get(0).mayBeStale;
  }

  int count() {
    return count;
  }

  Piece get(int index) {
    int at = index * FIELDS;
    boolean mayBeStale = fields[at] < 0;
    int file = mayBeStale ? ~fields[at] : fields[at];
    return new Piece(file, fields[at + 1], fields[at + 2], fields[at + 3], mayBeStale);
  }

  /**
   * Returns whether an entry that is certainly current has the segment's first bytes. Only then may
   * a missing segment file be recreated.
   */
  boolean hasSegmentStart() {
    return hasSegmentStart;
  }
}
