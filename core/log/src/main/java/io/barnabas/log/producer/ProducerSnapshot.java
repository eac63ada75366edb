package io.barnabas.log.producer;

import io.barnabas.log.producer.ProducerStates.Written;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.function.Consumer;
import java.util.zip.CRC32C;

/**
 * Encodes and decodes producer snapshots. The format is Kafka's version 1, followed by a trailer
 * with the batches before each producer's last batch, which Kafka's readers ignore. Kafka keeps
 * only the last batch, and would refuse a producer that retries five batches after a restart. The
 * file of a mirrored log ends with its era, unless that is 0.
 */
final class ProducerSnapshot {
  private static final int HEADER_BYTES = 10;
  private static final int ENTRY_BYTES = 46;
  private static final int EARLIER_BYTES = 32;
  private static final int BODY_START = 6;
  private static final short VERSION = 1;

  private ProducerSnapshot() {}

  static ByteBuffer write(List<Producer> all, int era) {
    int earlier = all.stream().mapToInt(p -> p.earlierBatches().size()).sum();
    ByteBuffer file =
        ByteBuffer.allocate(
            HEADER_BYTES
                + ENTRY_BYTES * all.size()
                + Integer.BYTES
                + EARLIER_BYTES * earlier
                + (era == 0 ? 0 : Integer.BYTES));
    file.putShort(VERSION).putInt(0).putInt(all.size());
    for (Producer p : all) {
      p.writeEntry(file);
    }
    file.putInt(earlier);
    for (Producer p : all) {
      for (Written written : p.earlierBatches()) {
        file.putLong(p.id).putInt(written.firstSequence()).putInt(written.lastSequence());
        file.putLong(written.firstOffset()).putLong(written.lastOffset());
      }
    }
    if (era != 0) {
      file.putInt(era);
    }
    file.flip();
    file.putInt(2, bodyCrc(file));
    return file;
  }

  /** Returns the era that an intact producer snapshot records, or 0 if it records none. */
  static int era(ByteBuffer file) {
    return hasEra(file) ? file.getInt(file.limit() - Integer.BYTES) : 0;
  }

  private static boolean hasEra(ByteBuffer file) {
    int entriesEnd = HEADER_BYTES + ENTRY_BYTES * file.getInt(BODY_START);
    return (file.limit() - entriesEnd - Integer.BYTES) % EARLIER_BYTES == Integer.BYTES;
  }

  private static int bodyCrc(ByteBuffer file) {
    CRC32C crc = new CRC32C();
    crc.update(file.slice(BODY_START, file.limit() - BODY_START));
    return (int) crc.getValue();
  }

  /**
   * Reads the first offsets of a snapshot's open transactions by producer ID, the oldest first.
   * Empty if the snapshot is corrupt.
   */
  static Optional<SequencedMap<Long, Long>> openTransactions(ByteBuffer file) {
    List<Producer> open = new ArrayList<>();
    boolean isIntact =
        read(
            file,
            0,
            producer -> {
              if (producer.hasOpenTransaction()) {
                open.add(producer);
              }
            });
    open.sort(Comparator.comparingLong(Producer::transactionStart));
    SequencedMap<Long, Long> starts = new LinkedHashMap<>();
    open.forEach(p -> starts.put(p.id, p.transactionStart()));
    return isIntact ? Optional.of(starts) : Optional.empty();
  }

  /** Passes each producer in a snapshot to a callback. Returns false if the snapshot is corrupt. */
  static boolean read(ByteBuffer file, long nowMs, Consumer<Producer> reader) {
    if (file.remaining() < HEADER_BYTES
        || file.getShort() != VERSION
        || file.getInt() != bodyCrc(file.duplicate().rewind())) {
      return false;
    }
    int entries = file.getInt();
    if (entries < 0 || entries > file.remaining() / ENTRY_BYTES) {
      return false;
    }
    ByteBuffer earlier = file.duplicate().position(HEADER_BYTES + entries * ENTRY_BYTES);
    earlier.limit(file.limit() - (hasEra(file) ? Integer.BYTES : 0));
    // A file that Kafka wrote ends here, without a trailer.
    if (earlier.hasRemaining()
        && (earlier.remaining() < Integer.BYTES
            || earlier.getInt() * (long) EARLIER_BYTES != earlier.remaining())) {
      return false;
    }
    for (int i = 0; i < entries; i++) {
      reader.accept(readEntry(file, earlier, nowMs));
    }
    return !earlier.hasRemaining();
  }

  /**
   * Reads one producer's entry and its earlier batches. The trailer lists those batches in the same
   * order as the entries.
   */
  private static Producer readEntry(ByteBuffer file, ByteBuffer earlier, long nowMs) {
    Producer p = new Producer(file.getLong());
    while (earlier.hasRemaining() && earlier.getLong(earlier.position()) == p.id) {
      earlier.position(earlier.position() + Long.BYTES);
      p.addBatch(
          new Written(earlier.getInt(), earlier.getInt(), earlier.getLong(), earlier.getLong()));
    }
    p.readEntry(file, nowMs);
    return p;
  }
}
