package io.barnabas.log.recovery;

import io.barnabas.log.batch.BatchCursor;
import io.barnabas.log.segment.EpochCache;
import io.barnabas.log.segment.Segment;
import java.io.IOException;
import java.util.NavigableMap;

/**
 * Decides whether a batch validly continues a log that is being loaded. A batch's checksum does not
 * cover its offsets or its leader epoch, so those are compared with the checkpoints and with the
 * next batch.
 *
 * @param notedEpochs the checkpointed leader epochs below the recovery point, by start offset
 * @param newestEpoch the highest leader epoch that a batch is expected to have
 * @param isDense whether the log is neither compacted nor mirrored, so that it skips no offsets
 */
public record BatchJudge(
    CheckpointedOffsets evidence,
    NavigableMap<Long, Integer> notedEpochs,
    int newestEpoch,
    boolean isDense) {

  /**
   * The context in which a batch is expected in its log.
   *
   * @param offset the offset after the previous batch
   * @param epoch the leader epoch of the previous batch
   * @param nextBase the base offset of the next segment, or {@link Long#MAX_VALUE} if there is none
   */
  public record Place(long offset, int epoch, long nextBase) {}

  public boolean isValidNextBatch(Segment segment, BatchCursor batch, Place place)
      throws IOException {
    long recoveryPoint = evidence.recoveryPoint();
    if (!batch.isHeaderPlausible(place.offset) || batch.lastOffset() >= place.nextBase) {
      return false;
    }
    if (place.offset < recoveryPoint) {
      // A batch ended exactly at the recovery point when that was recorded, so no batch can span
      // it.
      return batch.lastOffset() < recoveryPoint
          && EpochCache.matchesRecordedEpoch(notedEpochs, batch)
          && batch.isChecksumValid();
    }
    return hasPlausibleOffsets(segment, batch, place)
        && hasPlausibleEpoch(segment, batch, place)
        && batch.isChecksumValid();
  }

  private boolean hasPlausibleOffsets(Segment segment, BatchCursor batch, Place place)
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
    BatchCursor next = cursorAfter(segment, batch);
    if (!next.advance()) {
      return !isDense;
    }
    boolean continuesWithoutTheGap = next.baseOffset() - place.offset == end - batch.baseOffset();
    return next.isHeaderPlausible(end) || (!isDense && !continuesWithoutTheGap);
  }

  /**
   * Returns whether a batch's leader epoch is plausible. Epochs never decrease, which reveals
   * truncated data that a power failure has restored even if its offsets fit. An epoch above that
   * in the metadata is accepted only if the next batch confirms it, which means that the metadata
   * is older than the log.
   */
  private boolean hasPlausibleEpoch(Segment segment, BatchCursor batch, Place place)
      throws IOException {
    int epoch = batch.leaderEpoch();
    if (epoch <= Math.max(place.epoch, newestEpoch)) {
      return epoch >= place.epoch;
    }
    BatchCursor next = cursorAfter(segment, batch);
    return next.advance() && next.leaderEpoch() >= epoch;
  }

  static BatchCursor cursorAfter(Segment segment, BatchCursor batch) {
    return segment.cursor(batch.position() + batch.size(), segment.size());
  }
}
