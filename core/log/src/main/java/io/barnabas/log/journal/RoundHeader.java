package io.barnabas.log.journal;

import io.barnabas.world.WriteThroughFile;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * The header of a journal round that was read and matches its checksum. {@link JournalRound}
 * describes the format.
 */
record RoundHeader(
    int position, int length, int entries, long sequence, long previous, long oldest) {
  /**
   * Parses the round at a position of a journal file's content. Empty if no round begins there, or
   * if it does not match its checksum.
   */
  static Optional<RoundHeader> parseAt(ByteBuffer content, int position, long journalId) {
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

  /**
   * Returns the headers of all intact rounds in a journal file's content, in the order of their
   * positions.
   */
  static List<RoundHeader> findAll(ByteBuffer content, long journalId) {
    List<RoundHeader> rounds = new ArrayList<>();
    int position = 0;
    while (position + JournalRound.HEADER_BYTES <= content.limit()) {
      Optional<RoundHeader> found = parseAt(content, position, journalId);
      found.ifPresent(rounds::add);
      position =
          found.map(RoundHeader::endPosition).orElse(position + WriteThroughFile.BLOCK_BYTES);
    }
    return rounds;
  }

  /**
   * Returns the highest sequence number that any header in a file's content names as its
   * predecessor, or 0 if there is none. That round was completely written, even if the round with
   * that header is torn.
   */
  static long newestNamedPredecessor(ByteBuffer content, long journalId) {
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

  /** Returns the journal ID in the header at a position. Empty if no header begins there. */
  static OptionalLong journalIdAt(ByteBuffer content, int position) {
    return content.getInt(position) == JournalRound.MAGIC
        ? OptionalLong.of(content.getLong(position + 16))
        : OptionalLong.empty();
  }

  private static boolean isHeader(ByteBuffer content, int position, long journalId) {
    return journalIdAt(content, position).equals(OptionalLong.of(journalId));
  }

  /**
   * Returns the block-aligned file position after this round, at which the next round can begin.
   */
  int endPosition() {
    return position + JournalRound.roundUpToBlocks(length);
  }

  /**
   * Returns this round's encoded entries, as a slice of the file content from which the header was
   * read.
   */
  ByteBuffer entriesOf(ByteBuffer content) {
    int from = position + JournalRound.HEADER_BYTES;
    return content.slice(from, length - JournalRound.HEADER_BYTES);
  }
}
