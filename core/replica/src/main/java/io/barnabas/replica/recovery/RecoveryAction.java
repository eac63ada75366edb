package io.barnabas.replica.recovery;

/** What a broker does next with one of its replicas. */
enum RecoveryAction {
  /**
   * Serves the log. If the metadata has the replica as damaged, the broker reports it as intact.
   */
  SERVE,
  /**
   * Removes the unreadable tail, and serves the log. A torn write is dropped, and anything else is
   * set aside.
   */
  TRUNCATE,
  /** Asks the other replicas for their logs, and then decides again. */
  COMPARE,
  /** Reports the replica as corrupt, and decides again when the metadata has that. */
  REPORT_CORRUPTION,
  /** Fills the holes with the batches that other replicas have supplied, and serves the log. */
  REPAIR,
  /** Sets the tail aside, and fetches it from the leader as a follower. */
  FETCH_TAIL,
  /** Sets the whole log aside, and fetches it from the leader as a follower. */
  COPY_AGAIN,
  /** Repairs what it can, skips the offsets that are still missing, and serves the log. */
  SALVAGE,
  /** Keeps the files as they are, and does not serve them. */
  STAY_OFFLINE
}
