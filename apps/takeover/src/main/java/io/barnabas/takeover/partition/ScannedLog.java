package io.barnabas.takeover.partition;

import io.barnabas.log.segment.EpochCache;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * A replica's log as its folder has it.
 *
 * @param intact the segments that follow each other; the last may end in unreadable bytes
 * @param rest the segments behind unreadable bytes or lost records; the node's recovery judges them
 * @param indexOfLostRecords an offset index that describes records at the end of the intact
 *     segments, which no segment has
 * @param endOffset behind the last good batch
 * @param recoveryPoint above the end if records that were fsynced are missing
 * @param indexedBelow the index files of the segments below this offset are complete
 * @param epochs with an epoch for all batches, also for those of the old formats
 * @param lastLeaderEpoch the newest that the broker has led or followed in; -1 if none is known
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
   * One segment.
   *
   * @param goodBytes where unreadable bytes begin, or its size
   * @param lastTimestampMs of its last batch; -1 if that has none, or if there is no batch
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

  /** Whether every byte that was read belongs to the log. */
  public boolean isWhole() {
    return !hasLostRecords() && rest.isEmpty() && !endsBadly();
  }

  /** Whether the log ends in unreadable bytes. */
  public boolean endsBadly() {
    return !intact.isEmpty() && intact.getLast().hasBadEnd();
  }

  /** Whether offsets from this one on are missing between two segments, as after compaction. */
  public boolean hasGapFrom(long offset) {
    return IntStream.range(1, intact.size())
        .anyMatch(
            i -> intact.get(i).baseOffset() > Math.max(offset, intact.get(i - 1).endOffset()));
  }
}
