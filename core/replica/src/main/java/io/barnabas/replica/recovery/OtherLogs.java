package io.barnabas.replica.recovery;

/**
 * The result of asking other replicas whether they have the records that this log cannot read. A
 * log with an ambiguous tail asks the ISR and the ELR. A corrupt replica asks the leader, or all
 * other replicas if none of them can lead.
 */
enum OtherLogs {
  /** The other replicas have not been asked yet, or the comparison is still running. */
  NOT_COMPARED,
  /** Other replicas have the records that this log cannot read. */
  HAVE_THEM,
  /**
   * A replica that may have the records has not responded, or has records there that cannot be
   * proved to be the same. For a follower it means that no leader is serving the partition.
   */
  MAY_HAVE_THEM,
  /**
   * All replicas that were asked have responded without supplying the records. For a follower it
   * means that a leader is serving, from which the log can be fetched again.
   */
  LACK_THEM
}
