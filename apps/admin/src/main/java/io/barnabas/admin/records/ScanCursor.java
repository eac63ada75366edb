package io.barnabas.admin.records;

import io.barnabas.admin.InvalidArgumentException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Base64;
import java.util.SortedMap;
import java.util.TreeMap;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.utils.internals.ByteUtils;

/**
 * The position at which a record scan continues on its next page. The client keeps it, so nodes
 * store nothing between pages, and any node can serve the next one.
 *
 * @param nextPartition the partition that is scanned first, so that short pages still reach all
 *     partitions
 * @param ranges the remaining offsets by partition; a partition is absent if no leader has reported
 *     its offsets yet
 */
record ScanCursor(
    Uuid topicId, Scanned scanned, int nextPartition, SortedMap<Integer, Range> ranges) {
  /**
   * The maximum number of partitions in one scan. It bounds the scan's memory, and keeps a cursor
   * within a request's body.
   */
  static final int MAX_PARTITIONS = 20_000;

  private static final int MAX_NUMBER_BYTES = 10;
  private static final int HEAD_NUMBERS = 12;
  private static final int RANGE_NUMBERS = 4;

  /**
   * The offsets that are left to scan in a partition.
   *
   * @param window how many offsets the next backward step takes; 0 before the first
   */
  record Range(long from, long to, long window) {
    long offsets() {
      return to - from;
    }
  }

  String encode() {
    ByteBuffer out =
        ByteBuffer.allocate(MAX_NUMBER_BYTES * (HEAD_NUMBERS + RANGE_NUMBERS * ranges.size()));
    out.putLong(topicId.getMostSignificantBits()).putLong(topicId.getLeastSignificantBits());
    put(out, scanned.offsets(), scanned.records(), scanned.bytes(), scanned.markers());
    put(out, scanned.aborted(), scanned.deleted(), scanned.tooLarge(), scanned.partlySearched());
    put(out, scanned.undecoded(), nextPartition);
    ranges.forEach((number, it) -> put(out, number, it.from(), it.offsets(), it.window()));
    return Base64.getUrlEncoder()
        .withoutPadding()
        .encodeToString(Arrays.copyOf(out.array(), out.position()));
  }

  private static void put(ByteBuffer out, long... numbers) {
    Arrays.stream(numbers).forEach(number -> ByteUtils.writeVarlong(number, out));
  }

  /**
   * Parses a cursor from the base 64 text that {@link #encode} wrote.
   *
   * @throws InvalidArgumentException if the text is not a valid cursor
   */
  static ScanCursor decode(String text) {
    try {
      ByteBuffer in = ByteBuffer.wrap(Base64.getUrlDecoder().decode(text));
      Uuid topicId = new Uuid(in.getLong(), in.getLong());
      Scanned scanned =
          new Scanned(
              get(in), get(in), get(in), get(in), get(in), get(in), get(in), get(in), get(in));
      int nextPartition = Math.toIntExact(get(in));
      SortedMap<Integer, Range> ranges = new TreeMap<>();
      while (in.hasRemaining() && ranges.size() < MAX_PARTITIONS) {
        int partition = Math.toIntExact(get(in));
        long from = get(in);
        ranges.put(partition, new Range(from, Math.addExact(from, get(in)), get(in)));
      }
      return new ScanCursor(topicId, scanned, nextPartition, ranges);
    } catch (IllegalArgumentException | BufferUnderflowException | ArithmeticException e) {
      throw new InvalidArgumentException(
          "The cursor is malformed: pass the one of the last page, or none to start again.");
    }
  }

  private static long get(ByteBuffer in) {
    long number = ByteUtils.readVarlong(in);
    if (number < 0) {
      throw new IllegalArgumentException("a number is negative");
    }
    return number;
  }
}
