package io.barnabas.log.recovery;

import io.barnabas.log.disk.MalformedFileException;
import io.barnabas.log.segment.EpochCache;
import io.barnabas.log.segment.LeaderEpoch;
import io.barnabas.world.Disk;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What is known about a log's batches apart from their own bytes. A batch's checksum covers neither
 * its offsets nor its leader epoch, so a scan checks those against this record.
 *
 * @param evidence the log's checkpointed offsets
 * @param epochs the leader epochs, by start offset
 * @param epochsBelow the offset below which these epochs are certain
 * @param newestEpoch the highest leader epoch that a batch can have
 * @param isDense whether the log is neither compacted nor mirrored, so that it skips no offsets
 */
public record KnownBatches(
    CheckpointedOffsets evidence,
    NavigableMap<Long, Integer> epochs,
    long epochsBelow,
    int newestEpoch,
    boolean isDense) {
  private static final Logger LOG = LoggerFactory.getLogger(KnownBatches.class);

  /**
   * Reads the leader epoch checkpoint of a log that is not open, and combines it with the log's
   * checkpointed offsets.
   */
  public static KnownBatches read(
      Disk disk, Path folder, CheckpointedOffsets evidence, int leaderEpoch, boolean isCompacted)
      throws IOException {
    Optional<EpochCache> stored = Optional.empty();
    try {
      stored = EpochCache.load(disk, folder.resolve(EpochCache.FILE));
    } catch (MalformedFileException e) {
      LOG.warn("The leader epochs are read from the batches: {}", e.getMessage());
    }
    EpochCache epochs = stored.orElseGet(EpochCache::new);
    boolean isOwn = stored.isPresent() && !epochs.wasWrittenByKafka();
    return new KnownBatches(
        evidence,
        epochs.epochsByStartOffset(),
        isOwn ? evidence.recoveryPoint() : 0,
        Math.max(leaderEpoch, epochs.latest()),
        !epochs.wasWrittenByKafka() && !isCompacted && LeaderEpoch.eraOf(leaderEpoch) == 0);
  }

  /** Returns a copy with other leader epochs, such as those of the open log. */
  public KnownBatches withEpochs(NavigableMap<Long, Integer> other, long certainBelow) {
    return new KnownBatches(evidence, other, certainBelow, newestEpoch, isDense);
  }

  /** Returns the recorded leader epoch of an offset, or -1 if there is none. */
  int epochAt(long offset) {
    Map.Entry<Long, Integer> noted = epochs.floorEntry(offset);
    return noted == null ? -1 : noted.getValue();
  }

  /** Returns whether a batch is known to have ended directly before an offset. */
  boolean isBatchEnd(long offset) {
    return offset == epochsBelow
        || offset == evidence.recoveryPoint()
        || offset == evidence.highWatermark();
  }
}
