package io.barnabas.replica;

/** The condition under which a producer's request is acknowledged. */
public enum Acks {
  /** The producer expects no response (acks=0). */
  NONE,
  /** The records are on the leader's disk (acks=1). */
  LEADER,
  /**
   * The records are on the disks of all in-sync replicas, and enough replicas are in sync
   * (acks=-1).
   */
  ALL
}
