package io.barnabas.log.journal;

import io.barnabas.world.WriteThroughFile;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * One write to the journal: a header, the entries, and zeros up to the end of the block. The buffer
 * grows with the entries, and is reused for later rounds.
 *
 * <p>Header: magic (4 bytes), CRC-32C of all that follows it without the zeros (4), length without
 * the zeros (4), number of entries (4), the journal's ID (8), sequence number (8), sequence number
 * of the previous round (8), sequence number of the oldest round that a replay still needs (8).
 */
final class JournalRound {
  static final int MAGIC = 0x424a524e;
  static final int HEADER_BYTES = 48;

  /** The position in a round from which on its checksum covers the bytes. */
  static final int CHECKED_FROM = 8;

  private static final int FIRST_BYTES = 64 << 10;

  /** One log's entries in a round. The log's owner is notified when they are durable. */
  static final class Part {
    private final JournalledLog log;
    private final JournalledLog.@Nullable Owner owner;
    private long entry;
    private JournalledLog.End end;

    Part(JournalledLog log, JournalledLog.@Nullable Owner owner, JournalledLog.End end) {
      this.end = end;
      this.log = log;
      this.owner = owner;
    }

    /** Records that the round now includes the log's entries up to this number and this end. */
    void extend(long newestEntry, JournalledLog.End newEnd) {
      entry = newestEntry;
      end = newEnd;
    }

    void onWrittenTo(RingFile file, long sequence) {
      log.onEntryWritten(entry, sequence);
      file.recordNewestEntry(log, entry);
    }

    /**
     * Notifies the log's owner that its entries in this round are durable, unless they are fsynced
     * or truncated already. A truncation writes rounds while it holds its log's lock, so two
     * truncations that notified each other's logs would deadlock.
     */
    void notifyOwner() {
      if (owner != null && !log.isFsynced(entry)) {
        owner.onDurableInJournal(end);
      }
    }
  }

  private final int maxBytes;
  private final List<Part> parts = new ArrayList<>();
  private ByteBuffer buffer;
  private int entries;
  private long number;

  JournalRound(int maxBytes) {
    this.maxBytes = maxBytes;
    buffer = WriteThroughFile.newBuffer(Math.min(FIRST_BYTES, maxBytes));
    clear(0);
  }

  /**
   * Empties the round for reuse.
   *
   * @param newNumber distinguishes it from all earlier rounds in memory. It is independent of the
   *     sequence numbers on disk
   */
  void clear(long newNumber) {
    number = newNumber;
    parts.clear();
    entries = 0;
    buffer.clear().position(HEADER_BYTES);
  }

  long number() {
    return number;
  }

  List<Part> parts() {
    return parts;
  }

  int entries() {
    return entries;
  }

  int blockBytes() {
    return roundUpToBlocks(buffer.position());
  }

  static int roundUpToBlocks(int bytes) {
    return (bytes + WriteThroughFile.BLOCK_BYTES - 1) & -WriteThroughFile.BLOCK_BYTES;
  }

  /**
   * Adds an entry, for which the round must have {@link #ensureCapacity capacity}.
   *
   * @param prefix the log's topic ID and folder name, from {@link JournalEntry#encodePrefix}
   */
  void add(byte[] prefix, long baseOffset, int position, ByteBuffer bytes) {
    buffer.put(prefix).putLong(baseOffset).putInt(position).putInt(bytes.remaining());
    // The absolute put leaves the position of the caller's buffer unchanged.
    buffer.put(buffer.position(), bytes, bytes.position(), bytes.remaining());
    buffer.position(buffer.position() + bytes.remaining());
    entries++;
  }

  /** Makes space for an entry of this size, or returns false if the round would be too large. */
  boolean ensureCapacity(long bytes) {
    if (bytes <= buffer.remaining()) {
      return true;
    }
    long wanted = buffer.position() + bytes;
    if (wanted > maxBytes) {
      return false;
    }
    int doubled = (int) Math.min(maxBytes, Math.max(wanted, 2L * buffer.capacity()));
    buffer = WriteThroughFile.newBuffer(roundUpToBlocks(doubled)).put(buffer.flip());
    return true;
  }

  /** Registers a log that is notified when this round is durable. */
  void add(Part part) {
    parts.add(part);
  }

  /**
   * Fills in the round's header and padding, and returns the bytes to write.
   *
   * @param oldest the oldest round that a replay still needs, which may be this round
   */
  ByteBuffer finish(long journalId, long sequence, long previous, long oldest) {
    int length = buffer.position();
    while (buffer.position() < roundUpToBlocks(length)) {
      buffer.put((byte) 0);
    }
    buffer.putInt(0, MAGIC);
    buffer.putInt(8, length);
    buffer.putInt(12, entries);
    buffer.putLong(16, journalId);
    buffer.putLong(24, sequence);
    buffer.putLong(32, previous);
    buffer.putLong(40, oldest);
    buffer.putInt(4, checksum(buffer, 0, length));
    return buffer.flip();
  }

  static int checksum(ByteBuffer bytes, int from, int length) {
    CRC32C crc = new CRC32C();
    crc.update(bytes.slice(from + CHECKED_FROM, length - CHECKED_FROM));
    return (int) crc.getValue();
  }
}
