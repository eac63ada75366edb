package io.barnabas.log.journal;

import java.util.Arrays;

/**
 * Where a journal has the bytes of one segment, in the order in which they were appended. A journal
 * may have a million entries, so they are kept as numbers in one array.
 */
final class ReplayedBytes {
  private static final int FIELDS = 4;

  /**
   * The bytes of one entry.
   *
   * @param file the number of the journal's file among those that are replayed
   * @param from where the bytes are in that file
   * @param position where they belong in the segment
   * @param isDoubtful whether the log may have been truncated or compacted since, unnoticed
   */
  record Piece(int file, int from, int position, int length, boolean isDoubtful) {}

  private int[] fields = new int[FIELDS];
  private int count;
  private boolean hasBeginning;

  void add(Piece piece) {
    int at = count++ * FIELDS;
    if (at == fields.length) {
      fields = Arrays.copyOf(fields, 2 * at);
    }
    fields[at] = piece.isDoubtful ? ~piece.file : piece.file;
    fields[at + 1] = piece.from;
    fields[at + 2] = piece.position;
    fields[at + 3] = piece.length;
    hasBeginning |= piece.position == 0 && !piece.isDoubtful;
  }

  /** Whether any are doubtful. Those come first. */
  boolean hasDoubtful() {
    return get(0).isDoubtful;
  }

  int count() {
    return count;
  }

  Piece get(int index) {
    int at = index * FIELDS;
    boolean isDoubtful = fields[at] < 0;
    int file = isDoubtful ? ~fields[at] : fields[at];
    return new Piece(file, fields[at + 1], fields[at + 2], fields[at + 3], isDoubtful);
  }

  /** Whether the segment's first bytes are among them, beyond doubt. Only then is its file made. */
  boolean hasBeginning() {
    return hasBeginning;
  }
}
