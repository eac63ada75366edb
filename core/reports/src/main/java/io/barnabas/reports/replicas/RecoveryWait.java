package io.barnabas.reports.replicas;

/** Why a replica on a running node cannot lead, although no corruption was found in it. */
public enum RecoveryWait {
  /** Its data directory has failed, or was removed or replaced. */
  DIRECTORY_GONE,
  /** Only the other eligible replicas can tell whether its unreadable end was acknowledged. */
  AMBIGUOUS_TAIL,
  /** Its node has crashed, and the controller has not compared the replicas' logs yet. */
  COMPARISON
}
