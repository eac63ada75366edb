package io.barnabas.log.recovery;

/**
 * The offsets that a data directory's checkpoints have for a log before it is loaded. An unknown
 * offset is 0.
 *
 * @param startOffset the log start offset, below which records are deleted
 * @param hasStart whether a checkpoint has that offset, so that the log cannot begin above it
 * @param recoveryPoint the offset below which all records were fsynced in their segments
 * @param highWatermark the offset below which all records were durable, and at which a batch ended.
 *     It is 0 for a topic that acknowledges records before they are durable
 * @param source where the recovery point comes from
 */
public record CheckpointedOffsets(
    long startOffset, boolean hasStart, long recoveryPoint, long highWatermark, Source source) {

  public enum Source {
    /**
     * This release wrote the recovery point, or there is none and a crash may have torn the log.
     */
    CHECKPOINT,

    /**
     * An earlier release wrote the recovery point. That release served a single replica even if it
     * had gaps between segments.
     */
    EARLIER_CHECKPOINT,

    /**
     * No checkpoint has a recovery point, but the last shutdown was clean, so no part of the log
     * can be torn.
     */
    CLEAN_STOP
  }

  /**
   * Resets the recovery point and the high watermark to 0 if they say nothing about the records
   * from the log start offset on.
   */
  public CheckpointedOffsets {
    recoveryPoint = recoveryPoint < startOffset ? 0 : recoveryPoint;
    highWatermark = highWatermark <= startOffset ? 0 : highWatermark;
  }

  /** Returns the offset up to which the log is known to have had records. */
  public long endOffset() {
    return Math.max(startOffset, Math.max(recoveryPoint, highWatermark));
  }

  /**
   * Returns these offsets as they apply to a folder that Apache Kafka wrote. The high watermark is
   * dropped, because Kafka does not fsync up to it.
   */
  public CheckpointedOffsets forFolderWrittenByKafka() {
    return new CheckpointedOffsets(startOffset, false, recoveryPoint, 0, source);
  }

  /**
   * Returns whether records before a log's first segment have been lost. A full truncation also
   * lets a log begin above its checkpointed start offset, but it first sets the recovery point to
   * 0, and the log stays empty until the next checkpoint.
   */
  public boolean lacksRecordsBefore(long firstOffset, boolean isEmpty) {
    return hasStart
        && firstOffset > startOffset
        && (recoveryPoint > startOffset || (highWatermark >= firstOffset && !isEmpty));
  }
}
