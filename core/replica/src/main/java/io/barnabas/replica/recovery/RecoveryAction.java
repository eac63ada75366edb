package io.barnabas.replica.recovery;

/** What a broker does next with a replica that it is opening or has found damaged. */
enum RecoveryAction {
  /**
   * Serves the log. If the metadata lists the replica as damaged, the broker reports it as intact.
   */
  SERVE,
  /**
   * Removes the unreadable tail, and serves the log. A torn write is deleted, and any other tail is
   * set aside.
   */
  TRUNCATE,
  /** Asks the other replicas whether they have the unreadable records, and then decides again. */
  COMPARE,
  /**
   * Reports the replica as corrupt to the controller, and decides again when the metadata shows
   * that.
   */
  REPORT_CORRUPTION,
  /** Fills the holes with the batches that other replicas have supplied, and serves the log. */
  REPAIR,
  /** Sets the tail aside, and fetches it from the leader as a follower. */
  FETCH_TAIL,
  /** Sets the whole log aside, and fetches it from the leader as a follower. */
  COPY_AGAIN,
  /**
   * Repairs what other replicas can supply, skips the offsets that are still missing, and serves
   * the log.
   */
  SALVAGE,
  /** Keeps the files as they are, and does not serve them. */
  STAY_OFFLINE
}
