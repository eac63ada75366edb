package io.barnabas.log.segment;

/** What an inspection of a replica's files has found. The ordinals are sent to other nodes. */
public enum LogCondition {
  /** The log has all records that it is known to have had. */
  INTACT,
  /**
   * The log ends in bytes that only an interrupted write explains, above everything that a
   * checkpoint names. They were never acknowledged as durable.
   */
  TORN_TAIL,
  /**
   * Above everything that a checkpoint names, an unreadable batch was written to its end or has
   * valid batches behind it. Either the power failed before the fsync, or acknowledged records were
   * corrupted. The log alone does not tell which.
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
