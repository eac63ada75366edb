package io.barnabas.cli.records;

import io.barnabas.admin.ErrorMessages;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.locks.ReentrantLock;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.RetriableException;
import org.jspecify.annotations.Nullable;

/**
 * Tracks which input lines of {@code barnabas produce} were acknowledged or failed, and their
 * offsets. The producer's thread records the outcomes, and another thread reads them.
 */
final class Acknowledgements {
  /** The offsets that the records got in one partition. */
  record Range(int partition, long firstOffset, long lastOffset) {}

  /**
   * A line that was not acknowledged.
   *
   * @param partition -1 if none was chosen for it
   */
  record Failure(long line, int partition, Exception reason) {
    String sentence() {
      return "Line %s was not %s: %s"
          .formatted(
              line, isRefusal(reason) ? "written" : "acknowledged", ErrorMessages.of(reason));
    }
  }

  private final String outcome;
  private final ReentrantLock lock = new ReentrantLock();
  private final Map<Integer, Range> ranges = new TreeMap<>();
  private final LineRanges written = new LineRanges();
  private final LineRanges inDoubt = new LineRanges();
  private volatile @Nullable Failure failure;

  /**
   * Creates an empty tracker.
   *
   * @param outcome the word that messages use for an acknowledged line, such as "written"
   */
  Acknowledgements(String outcome) {
    this.outcome = outcome;
  }

  /**
   * Notes that a line was written. The offset is -1 if the broker sent no response, as with acks=0.
   */
  void recordAcknowledged(long line, int partition, long offset) {
    lock.lock();
    try {
      written.add(line);
      ranges.merge(
          partition,
          new Range(partition, offset, offset),
          (a, b) ->
              new Range(
                  partition,
                  Math.min(a.firstOffset(), b.firstOffset()),
                  Math.max(a.lastOffset(), b.lastOffset())));
    } finally {
      lock.unlock();
    }
  }

  /** Notes that a line was not acknowledged. Only the first failure is reported. */
  void recordFailure(long line, int partition, Exception reason) {
    lock.lock();
    try {
      if (!isRefusal(reason)) {
        inDoubt.add(line);
      }
      if (failure == null) {
        failure = new Failure(line, partition, reason);
      }
    } finally {
      lock.unlock();
    }
  }

  /**
   * Returns whether the error proves that the record was not written. After other errors, the
   * record may have been written and only the response lost.
   */
  private static boolean isRefusal(Exception reason) {
    return reason instanceof ApiException && !(reason instanceof RetriableException);
  }

  /** The first line that was not acknowledged. */
  Optional<Failure> failure() {
    return Optional.ofNullable(failure);
  }

  /**
   * Returns a sentence that says which input lines were written and which may have been. Call it
   * only when no record is in flight.
   */
  String describeWrittenLines() {
    lock.lock();
    try {
      if (written.isEmpty() && !inDoubt.isEmpty()) {
        return "No line was acknowledged; %s may have been %s.".formatted(inDoubt, outcome);
      }
      String sure =
          written.isEmpty()
              ? "No line was " + outcome
              : "Of the input, %s %s %s"
                  .formatted(written, written.isSingleLine() ? "was" : "were", outcome);
      return inDoubt.isEmpty() ? sure + "." : "%s; %s may have been.".formatted(sure, inDoubt);
    } finally {
      lock.unlock();
    }
  }

  List<Range> ranges() {
    return List.copyOf(ranges.values());
  }

  /**
   * Returns a suffix for the summary line: the partition and offset range if only one partition was
   * written, otherwise the number of partitions.
   */
  @Override
  public String toString() {
    if (ranges.size() != 1) {
      return ranges.isEmpty() ? "" : ", %s partitions".formatted(ranges.size());
    }
    int partition = ranges.keySet().iterator().next();
    Range range = ranges.values().iterator().next();
    return range.lastOffset() < 0
        ? ", partition " + partition
        : ", partition %s, offsets %s to %s"
            .formatted(partition, range.firstOffset(), range.lastOffset());
  }
}
