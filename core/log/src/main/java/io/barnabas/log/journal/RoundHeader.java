package io.barnabas.log.journal;

import io.barnabas.world.WriteThroughFile;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** The beginning of a round that was read and is whole; see {@link JournalRound}. */
record RoundHeader(
    int position, int length, int entries, long sequence, long previous, long oldest) {
  /** The round that begins at a position; empty if none does, or if it is not whole. */
  static Optional<RoundHeader> at(ByteBuffer content, int position, long journalId) {
    if (!isHeader(content, position, journalId)) {
      return Optional.empty();
    }
    int length = content.getInt(position + 8);
    if (length < JournalRound.HEADER_BYTES
        || length > content.limit() - position
        || content.getInt(position + 4) != JournalRound.checksum(content, position, length)) {
      return Optional.empty();
    }
    return Optional.of(
        new RoundHeader(
            position,
            length,
            content.getInt(position + 12),
            content.getLong(position + 24),
            content.getLong(position + 32),
            content.getLong(position + 40)));
  }

  /** All whole rounds in a file's content, in the order of their places. */
  static List<RoundHeader> all(ByteBuffer content, long journalId) {
    List<RoundHeader> rounds = new ArrayList<>();
    int position = 0;
    while (position + JournalRound.HEADER_BYTES <= content.limit()) {
      Optional<RoundHeader> found = at(content, position, journalId);
      found.ifPresent(rounds::add);
      position = found.map(RoundHeader::end).orElse(position + WriteThroughFile.BLOCK_BYTES);
    }
    return rounds;
  }

  /**
   * The newest round that any header in a file's content names as the one before it; 0 if there is
   * none. That round was whole on disk, even if the one with this header is not.
   */
  static long newestPrevious(ByteBuffer content, long journalId) {
    long newest = 0;
    int last = content.limit() - JournalRound.HEADER_BYTES;
    for (int position = 0; position <= last; position += WriteThroughFile.BLOCK_BYTES) {
      long previous = content.getLong(position + 32);
      // No checksum covers the header alone, so its two numbers check each other.
      if (isHeader(content, position, journalId)
          && content.getLong(position + 24) == previous + 1) {
        newest = Math.max(newest, previous);
      }
    }
    return newest;
  }

  private static boolean isHeader(ByteBuffer content, int position, long journalId) {
    return content.getInt(position) == JournalRound.MAGIC
        && content.getLong(position + 16) == journalId;
  }

  /** Where the next round can begin. */
  int end() {
    return position + JournalRound.toBlocks(length);
  }

  /** The entries, from the same content. */
  ByteBuffer entriesOf(ByteBuffer content) {
    int from = position + JournalRound.HEADER_BYTES;
    return content.slice(from, length - JournalRound.HEADER_BYTES);
  }
}
