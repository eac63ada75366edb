package io.barnabas.log.segment;

/**
 * The condition of a replica's log, as loading or verifying its files has found it. The ordinals
 * are sent to other nodes.
 */
public enum LogCondition {
  /** The log has all records that it is known to have had. */
  INTACT,
  /**
   * The log ends in an interrupted write, above all checkpointed offsets. Those bytes were never
   * acknowledged as durable.
   */
  TORN_TAIL,
  /**
   * Above all checkpointed offsets, an unreadable batch is complete or is followed by valid
   * batches. Either the power failed before the fsync, or acknowledged records were corrupted, and
   * the log alone cannot show which.
   */
  AMBIGUOUS_TAIL,
  /**
   * The log is readable up to its recovery point, but not up to its checkpointed high watermark.
   */
  LOST_TAIL,
  /** The files look intact, but a follower has acknowledged records that they lack. */
  OUTDATED,
  /** Records that were fsynced in their segments are unreadable, or a segment is gone. */
  CORRUPT,
  /** The partition's folder is gone, or nothing shows that it belongs to this topic. */
  MISSING
}
