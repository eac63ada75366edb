package io.barnabas.admin.records;

import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.ConsumerRecord;

/**
 * Collects one page of matching records from several partitions, merged by time, in bounded memory.
 * When it exceeds its limits, it evicts the record that would come last, and that record's
 * partition continues there on the next page. Within a partition the order of offsets always holds.
 * Not thread-safe.
 */
final class PageBuffer {
  /**
   * A record on the page.
   *
   * @param rank its sort key, derived from its timestamp. It never decreases within a partition,
   *     even if timestamps do
   */
  private record Entry(ScannedRecord record, long rank, Runnable giveBack) {}

  private static final Comparator<Entry> ORDER =
      Comparator.comparingLong(Entry::rank)
          .thenComparingInt(entry -> entry.record().kept().partition());

  private final PageLimits limits;
  private final boolean isNewestFirst;
  private final Map<Integer, Deque<Entry>> byPartition = new HashMap<>();
  private int records;
  private long bytes;
  private boolean hasOverflowed;

  PageBuffer(PageLimits limits, boolean isNewestFirst) {
    this.limits = limits;
    this.isNewestFirst = isNewestFirst;
  }

  int maxRecords() {
    return limits.records();
  }

  boolean hasOverflowed() {
    return hasOverflowed;
  }

  /**
   * Returns whether this number of records with this total size fits on one page. A single record
   * always fits.
   */
  boolean fitsOnPage(int someRecords, long theirBytes) {
    return someRecords <= 1
        || (someRecords <= limits.records() && theirBytes <= PageLimits.MAX_PAGE_BYTES);
  }

  ScannedRecord truncate(ScannedRecord record) {
    return record.truncatedTo(limits.fieldBytes());
  }

  /**
   * Adds the next matching record of a partition, and evicts the last records while the page is
   * over its limits.
   *
   * @param giveBack runs if the record is evicted, now or later. The partition must then add no
   *     more
   */
  void add(ScannedRecord match, Runnable giveBack) {
    ScannedRecord record = truncate(match);
    ConsumerRecord<byte[], byte[]> kept = record.kept();
    Deque<Entry> own = byPartition.computeIfAbsent(kept.partition(), _ -> new ArrayDeque<>());
    long rank = isNewestFirst ? -kept.timestamp() : kept.timestamp();
    own.add(
        new Entry(record, own.isEmpty() ? rank : Math.max(rank, own.getLast().rank()), giveBack));
    records++;
    bytes += record.heapBytes();
    while (!fitsOnPage(records, bytes)) {
      removeLast();
    }
  }

  private void removeLast() {
    Deque<Entry> own =
        Collections.max(byPartition.values(), Comparator.comparing(Deque::getLast, ORDER));
    Entry last = own.removeLast();
    if (own.isEmpty()) {
      byPartition.remove(last.record().kept().partition());
    }
    records--;
    bytes -= last.record().heapBytes();
    hasOverflowed = true;
    last.giveBack().run();
  }

  List<ShownRecord> records() {
    return byPartition.values().stream()
        .flatMap(Deque::stream)
        .sorted(ORDER)
        .map(entry -> ShownRecord.of(entry.record()))
        .toList();
  }
}
