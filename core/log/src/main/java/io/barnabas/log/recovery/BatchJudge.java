package io.barnabas.log.recovery;

import io.barnabas.log.batch.BatchCursor;
import io.barnabas.log.segment.EpochCache;
import io.barnabas.log.segment.Segment;
import java.io.IOException;
import java.util.NavigableMap;

/**
 * Tells whether a batch continues a log that is being loaded. A batch's checksum leaves out its
 * offsets and its leader epoch. So these are compared with the checkpoints, and with the next
 * batch.
 *
 * @param notedEpochs the epochs below the recovery point, by where they begin
 * @param newestEpoch no batch is expected to have a later one
 * @param isDense whether the log is neither compacted nor mirrored, so that it skips no offsets
 */
public record BatchJudge(
    CheckpointedOffsets evidence,
    NavigableMap<Long, Integer> notedEpochs,
    int newestEpoch,
    boolean isDense) {

  /**
   * The place of a batch in its log.
   *
   * @param offset behind the batch before it
   * @param epoch of the batch before it
   * @param nextBase the base offset of the next segment; {@link Long#MAX_VALUE} if there is none
   */
  public record Place(long offset, int epoch, long nextBase) {}

  public boolean isGood(Segment segment, BatchCursor batch, Place place) throws IOException {
    long recoveryPoint = evidence.recoveryPoint();
    if (!batch.isPlausible(place.offset) || batch.lastOffset() >= place.nextBase) {
      return false;
    }
    if (place.offset < recoveryPoint) {
      // A batch ended at the recovery point when that was noted, and this boundary stays for ever.
      return batch.lastOffset() < recoveryPoint
          && EpochCache.isNoted(notedEpochs, batch)
          && batch.crcHolds();
    }
    return hasItsOffsets(segment, batch, place)
        && hasItsEpoch(segment, batch, place)
        && batch.crcHolds();
  }

  private boolean hasItsOffsets(Segment segment, BatchCursor batch, Place place)
      throws IOException {
    long end = batch.lastOffset() + 1;
    if (batch.baseOffset() == place.offset
        || end == place.nextBase
        || end == evidence.highWatermark()) {
      return true;
    }
    if (place.offset < evidence.highWatermark() && end > evidence.highWatermark()) {
      return false;
    }
    BatchCursor next = behind(segment, batch);
    if (!next.advance()) {
      return !isDense;
    }
    boolean continuesWithoutTheGap = next.baseOffset() - place.offset == end - batch.baseOffset();
    return next.isPlausible(end) || (!isDense && !continuesWithoutTheGap);
  }

  /**
   * Epochs do not go down. A file that was truncated and came back after a power loss can fit the
   * newer records by its offsets, but not by its epochs. An epoch that the metadata does not know
   * is believed only if two batches have it: then the metadata is older than the log.
   */
  private boolean hasItsEpoch(Segment segment, BatchCursor batch, Place place) throws IOException {
    int epoch = batch.leaderEpoch();
    if (epoch <= Math.max(place.epoch, newestEpoch)) {
      return epoch >= place.epoch;
    }
    BatchCursor next = behind(segment, batch);
    return next.advance() && next.leaderEpoch() >= epoch;
  }

  static BatchCursor behind(Segment segment, BatchCursor batch) {
    return segment.cursor(batch.position() + batch.size(), segment.size());
  }
}
