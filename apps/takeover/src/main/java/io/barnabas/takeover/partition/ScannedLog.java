package io.barnabas.takeover.partition;

import io.barnabas.log.segment.EpochCache;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The result of scanning a replica's folder of Kafka.
 *
 * @param intact the consecutive readable segments; the last may end in unreadable bytes
 * @param rest the segments after unreadable bytes or lost records, which are left to Barnabas's
 *     recovery
 * @param indexOfLostRecords an offset index that describes records after the intact segments, which
 *     no segment has
 * @param endOffset the offset after the last valid batch
 * @param recoveryPoint above the end offset if fsynced records are missing
 * @param indexedBelow the index files of the segments below this offset are complete
 * @param epochs the leader epochs of all batches, including those of the old formats
 * @param lastLeaderEpoch the newest epoch in which the broker has led or followed; -1 if none is
 *     known
 */
public record ScannedLog(
    List<Part> intact,
    List<Part> rest,
    Optional<Path> indexOfLostRecords,
    long startOffset,
    long endOffset,
    long recoveryPoint,
    long indexedBelow,
    EpochCache epochs,
    int lastLeaderEpoch) {
  /**
   * The result of scanning one segment.
   *
   * @param goodBytes the position at which unreadable bytes begin, or the segment's size
   * @param lastTimestampMs the timestamp of its last batch; -1 if that has none, or if there is no
   *     batch
   * @param convertedBytes its size in format v2; 0 if it has no older batches
   * @param readBytes how much of it had to be read
   */
  public record Part(
      long baseOffset,
      long endOffset,
      long bytes,
      long goodBytes,
      long lastTimestampMs,
      long convertedBytes,
      long readBytes) {
    boolean isConverted() {
      return convertedBytes > 0;
    }

    boolean hasBadEnd() {
      return goodBytes < bytes;
    }
  }

  public Stream<Part> segments() {
    return Stream.concat(intact.stream(), rest.stream());
  }

  public boolean hasLostRecords() {
    return recoveryPoint > endOffset || indexOfLostRecords.isPresent();
  }

  /** Returns whether the scan found neither lost records nor unreadable bytes. */
  public boolean isWhole() {
    return !hasLostRecords() && rest.isEmpty() && !endsInUnreadableBytes();
  }

  /** Whether the log ends in unreadable bytes. */
  public boolean endsInUnreadableBytes() {
    return !intact.isEmpty() && intact.getLast().hasBadEnd();
  }

  /** Whether offsets from this one on are missing between two segments, as after compaction. */
  public boolean hasGapFrom(long offset) {
    return IntStream.range(1, intact.size())
        .anyMatch(
            i -> intact.get(i).baseOffset() > Math.max(offset, intact.get(i - 1).endOffset()));
  }
}
