package io.barnabas.admin.records;

import io.barnabas.admin.records.RangeReader.Match;
import io.barnabas.admin.records.ScanCursor.Range;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;
import org.apache.kafka.common.TopicPartition;

/**
 * The scan of one partition for one page of records. It advances in small steps, so that partitions
 * take turns. Not thread-safe.
 */
final class PartitionScan {
  static final int MAX_FETCH_BYTES = 1 << 20;

  /**
   * The size of a partition's first fetch. It is small, because a page may need only a few records
   * of each partition.
   */
  private static final int FIRST_FETCH_BYTES = 32 << 10;

  private static final int GROWTH = 4;

  /**
   * The target size of the range that one backward step reads. A step is abandoned once it has read
   * {@link #GROWTH} times as much.
   */
  private static final long WINDOW_BYTES = 4 << 20;

  private static final long MAX_WINDOW_OFFSETS = 1L << 40;

  /**
   * The range of offsets that remain to be scanned in the partition, and the counts of what was
   * scanned for this page.
   */
  record Position(long from, long to, Scanned scanned) {}

  private final RangeReader.Context context;
  private final TopicPartition partition;
  private final PageBuffer page;
  private Position position;
  private long window;
  private int fetchBytes = FIRST_FETCH_BYTES;
  private boolean isPaused;
  private Optional<String> unavailable = Optional.empty();

  PartitionScan(
      RangeReader.Context context, TopicPartition partition, Range range, PageBuffer page) {
    this.context = context;
    this.partition = partition;
    this.page = page;
    position = new Position(range.from(), range.to(), Scanned.NOTHING);
    window = Math.min(range.window(), MAX_WINDOW_OFFSETS);
  }

  int partition() {
    return partition.partition();
  }

  Range range() {
    return new Range(position.from(), position.to(), window);
  }

  Scanned scanned() {
    return position.scanned();
  }

  /** Why the partition cannot be read now; empty if it can. */
  Optional<String> unavailable() {
    return unavailable;
  }

  boolean canStep() {
    return !isPaused && unavailable.isEmpty() && position.from() < position.to();
  }

  /**
   * Returns whether the partition has offsets left, but has not been fetched at all for this page.
   */
  boolean isUnvisited() {
    return canStep() && fetchBytes == FIRST_FETCH_BYTES;
  }

  /**
   * Rewinds the scan to a record that did not fit on the page, and stops scanning this partition
   * until the next page.
   */
  private void pauseAt(Position before) {
    position = before;
    isPaused = true;
  }

  private void addToPage(Match match, Position before) {
    page.add(match.record(), () -> pauseAt(before));
  }

  private int nextFetchBytes() {
    int bytes = fetchBytes;
    fetchBytes = Math.min(MAX_FETCH_BYTES, GROWTH * bytes);
    return bytes;
  }

  void stepForward() {
    Position start = position;
    RangeReader reader = new RangeReader(context, partition, start.from(), start.to());
    unavailable =
        reader.read(
            nextFetchBytes(),
            match -> {
              Scanned before = start.scanned().plus(match.before());
              addToPage(match, new Position(match.offset(), start.to(), before));
              return !isPaused;
            });
    if (!isPaused) {
      position = new Position(reader.next(), start.to(), start.scanned().plus(reader.scanned()));
    }
  }

  /**
   * Scans one window of offsets toward the start of the log. Logs can only be read forward, so the
   * window is read to its end, and its matches are then added to the page in reverse. The window
   * grows across gaps, and shrinks for large records.
   */
  void stepBackward() {
    Position start = position;
    long offsets = Math.min(window == 0 ? page.maxRecords() + 1 : window, range().offsets());
    RangeReader reader = new RangeReader(context, partition, start.to() - offsets, start.to());
    LastMatches last = new LastMatches();
    while (!reader.isDone()) {
      unavailable = reader.read(nextFetchBytes(), last::add);
      boolean isTooLong =
          context.budget().isOverdue() || reader.scanned().bytes() > GROWTH * WINDOW_BYTES;
      if (unavailable.isPresent() || (isTooLong && !reader.isDone())) {
        window = Math.max(1, offsets / GROWTH);
        return;
      }
    }
    Scanned all = start.scanned().plus(reader.scanned());
    boolean isSmall = reader.scanned().bytes() < WINDOW_BYTES && last.dropped.isEmpty();
    window = isSmall ? Math.min(MAX_WINDOW_OFFSETS, GROWTH * offsets) : Math.max(1, offsets / 2);
    position =
        last.dropped
            .map(match -> positionAtMatch(match, start, all))
            .orElse(new Position(start.from(), start.to() - offsets, all));
    while (!isPaused && !last.matches.isEmpty()) {
      Match match = last.matches.removeLast();
      addToPage(match, positionAtMatch(match, start, all));
    }
  }

  /** The position of a backward scan whose next record is this match. */
  private static Position positionAtMatch(Match match, Position start, Scanned withWindow) {
    return new Position(start.from(), match.offset() + 1, withWindow.minus(match.after()));
  }

  /** Keeps the newest matches of a backward scan's window, at most one more than fit on a page. */
  private final class LastMatches {
    private final Deque<Match> matches = new ArrayDeque<>();
    private Optional<Match> dropped = Optional.empty();
    private long bytes;

    boolean add(Match match) {
      ScannedRecord record = page.truncate(match.record());
      matches.add(new Match(record, match.before(), match.after()));
      bytes += record.heapBytes();
      while (!page.fitsOnPage(matches.size() - 1, bytes - record.heapBytes())) {
        dropped = Optional.of(matches.removeFirst());
        bytes -= dropped.get().record().heapBytes();
      }
      return true;
    }
  }
}
