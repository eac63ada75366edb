package io.barnabas.replica.recovery;

/**
 * Whether other replicas have the records that a log cannot read. An ambiguous tail is compared
 * with the ISR and the ELR. A corrupt replica asks the leader, or all others if it has no leader to
 * expect.
 */
enum OtherLogs {
  /** They have not been asked yet, or the comparison is still running. */
  NOT_COMPARED,
  /** They have the records. */
  HAVE_THEM,
  /**
   * A replica that may have them has not responded, or has records that cannot be proved to be the
   * same. For a follower it means that no leader serves the partition.
   */
  MAY_HAVE_THEM,
  /** All have responded without supplying the records. For a follower, a leader is serving. */
  LACK_THEM
}
