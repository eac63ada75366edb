package io.barnabas.log.batch;

/**
 * The source of appended batches, which determines how they are validated and whether they get new
 * offsets.
 */
public enum Origin {
  /**
   * The batches come from a producer. They are fully validated, and the log assigns their offsets.
   */
  CLIENT,
  /**
   * The batches were fetched from the partition's leader. They keep their offsets, epochs and
   * timestamps.
   */
  FOLLOWER,
  /**
   * The batches come from a coordinator on this node. The log assigns their offsets, and does not
   * check producer sequences.
   */
  COORDINATOR
}
