package io.barnabas.reports.replicas;

/** Why a replica on a running node cannot lead, although no corruption was found in it. */
public enum RecoveryWait {
  /** The replica's data directory has failed, or was removed or replaced. */
  DIRECTORY_GONE,
  /**
   * The replica's log has an unreadable end, and only the other eligible replicas can tell whether
   * those records were acknowledged.
   */
  AMBIGUOUS_TAIL,
  /** The replica's node has crashed, and the controller has not compared the replicas' logs yet. */
  COMPARISON
}
