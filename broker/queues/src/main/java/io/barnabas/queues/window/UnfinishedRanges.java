package io.barnabas.queues.window;

import io.barnabas.queues.window.RecordRange.Status;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * The disjoint ranges of a delivery window's unfinished records, indexed by offset, status and due
 * time so that no operation scans them all.
 */
final class UnfinishedRanges {
  private final TreeMap<Long, RecordRange> all = new TreeMap<>();
  private final TreeMap<Long, RecordRange> available = new TreeMap<>();
  private final TreeMap<Long, RecordRange> archiving = new TreeMap<>();
  private final TreeSet<RecordRange> timed =
      new TreeSet<>(
          Comparator.comparingLong(RecordRange::dueMs).thenComparingLong(RecordRange::first));
  private final Map<Status, Long> records = new EnumMap<>(Status.class);
  private long totalRecords;

  /** Sets the state of the range's offsets, merging it with an equal range directly before it. */
  void put(RecordRange range) {
    remove(range.first(), range.last());
    Map.Entry<Long, RecordRange> before = all.lowerEntry(range.first());
    if (before != null
        && before.getValue().equals(range.withOffsets(before.getKey(), range.first() - 1))) {
      unlink(before.getValue());
      link(range.withOffsets(before.getKey(), range.last()));
    } else {
      link(range);
    }
  }

  void remove(long first, long last) {
    for (RecordRange range : overlapping(first, last)) {
      unlink(range);
      if (range.first() < first) {
        link(range.withOffsets(range.first(), first - 1));
      }
      if (range.last() > last) {
        link(range.withOffsets(last + 1, range.last()));
      }
    }
  }

  /** The parts of ranges between two offsets, both included. */
  List<RecordRange> between(long first, long last) {
    List<RecordRange> found = overlapping(first, last);
    found.replaceAll(
        range -> range.withOffsets(Math.max(first, range.first()), Math.min(last, range.last())));
    return found;
  }

  /** The first available records at or above an offset. */
  Optional<RecordRange> availableFrom(long offset) {
    Map.Entry<Long, RecordRange> floor = available.floorEntry(offset);
    if (floor != null && floor.getValue().last() >= offset) {
      return Optional.of(floor.getValue().withOffsets(offset, floor.getValue().last()));
    }
    return Optional.ofNullable(available.higherEntry(offset)).map(Map.Entry::getValue);
  }

  /**
   * Returns the offset of the last of the first {@code count} unfinished records, or Long.MAX_VALUE
   * if there are no more than that many.
   */
  long endOfFirst(long count) {
    if (count < totalRecords) {
      long left = count;
      for (RecordRange range : all.values()) {
        if (left <= range.size()) {
          return range.first() + left - 1;
        }
        left -= range.size();
      }
    }
    return Long.MAX_VALUE;
  }

  Optional<RecordRange> first() {
    return Optional.ofNullable(all.firstEntry()).map(Map.Entry::getValue);
  }

  /** The range whose lock or back-off ends first. */
  Optional<RecordRange> firstDue() {
    return timed.isEmpty() ? Optional.empty() : Optional.of(timed.first());
  }

  List<RecordRange> heldBy(String member) {
    return timed.stream().filter(range -> range.holder().equals(member)).toList();
  }

  Stream<RecordRange> archiving() {
    return archiving.values().stream();
  }

  long records(Status status) {
    return records.getOrDefault(status, 0L);
  }

  long records() {
    return totalRecords;
  }

  private List<RecordRange> overlapping(long first, long last) {
    Map.Entry<Long, RecordRange> floor = all.floorEntry(first);
    long from = floor != null && floor.getValue().last() >= first ? floor.getKey() : first;
    return new ArrayList<>(all.subMap(from, true, last, true).values());
  }

  private void link(RecordRange range) {
    all.put(range.first(), range);
    switch (range.status()) {
      case AVAILABLE -> available.put(range.first(), range);
      case ARCHIVING -> archiving.put(range.first(), range);
      case ACQUIRED, BACKING_OFF -> timed.add(range);
    }
    count(range.status(), range.size());
  }

  private void unlink(RecordRange range) {
    all.remove(range.first());
    switch (range.status()) {
      case AVAILABLE -> available.remove(range.first());
      case ARCHIVING -> archiving.remove(range.first());
      case ACQUIRED, BACKING_OFF -> timed.remove(range);
    }
    count(range.status(), -range.size());
  }

  private void count(Status status, long more) {
    records.merge(status, more, Long::sum);
    totalRecords += more;
  }
}
