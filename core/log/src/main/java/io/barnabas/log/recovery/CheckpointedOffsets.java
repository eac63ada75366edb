package io.barnabas.log.recovery;

/**
 * What a data directory's checkpoints say of a log before it is loaded. An offset is 0 if it is
 * unknown.
 *
 * @param startOffset records below it are not wanted any more
 * @param hasStart whether a checkpoint has that offset, so that a log cannot begin above it
 * @param recoveryPoint all records below it were fsynced in their segments
 * @param highWatermark all records below it were durable, and a batch ended there. It is 0 for a
 *     topic that acknowledges records before they are durable
 * @param source how the recovery point is known
 */
public record CheckpointedOffsets(
    long startOffset, boolean hasStart, long recoveryPoint, long highWatermark, Source source) {

  public enum Source {
    /** This version has written it, or nothing is known of the log but that a crash may tear it. */
    CHECKPOINT,

    /** An earlier version has, which served a single replica even with gaps between segments. */
    EARLIER_CHECKPOINT,

    /** No checkpoint has it, but the last stop was clean: nothing can be torn, at any offset. */
    CLEAN_STOP
  }

  /** Leaves out the offsets that say nothing about the records from the log's start on. */
  public CheckpointedOffsets {
    recoveryPoint = recoveryPoint < startOffset ? 0 : recoveryPoint;
    highWatermark = highWatermark <= startOffset ? 0 : highWatermark;
  }

  /** The offset up to which the log is known to have had records. */
  public long endOffset() {
    return Math.max(startOffset, Math.max(recoveryPoint, highWatermark));
  }

  /** For a folder that Kafka wrote. Kafka has no fsync behind its high watermark. */
  public CheckpointedOffsets ofKafka() {
    return new CheckpointedOffsets(startOffset, false, recoveryPoint, 0, source);
  }

  /**
   * Whether records before a log's first segment are lost. A full truncation also lets a log begin
   * higher than its checkpointed start. But it first sets the recovery point to 0, and the log is
   * empty until the next checkpoint.
   */
  public boolean lacksRecordsBefore(long firstOffset, boolean isEmpty) {
    return hasStart
        && firstOffset > startOffset
        && (recoveryPoint > startOffset || (highWatermark >= firstOffset && !isEmpty));
  }
}
