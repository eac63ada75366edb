package io.barnabas.metadata.recovery;

/** What the controller knows about a replica's log. The ordinals are stored. */
public enum ReplicaHealth {
  /** No damage has been reported, or the broker has repaired it. */
  INTACT,
  /**
   * The broker has reported that the log has lost records. The replica does not lead, and it leaves
   * the ISR and the ELR unless no other replica is in them.
   */
  CORRUPT,
  /**
   * An operator has accepted the loss of records on another replica, so this one must be copied
   * again. Leader epochs reveal only a divergent end, and a follower that kept its log would keep
   * records in the leader's gaps.
   */
  SUPERSEDED,
  /**
   * An operator has elected this replica although it was corrupt or its directory was gone. Its
   * broker salvages the readable records before it serves the partition. The state lasts until the
   * broker reports that it has finished, so a crash in between needs no second command.
   */
  LOSS_ACCEPTED;

  /** Whether the replica must be repaired or copied again before it may lead or join the ISR. */
  public boolean needsRepair() {
    return this == CORRUPT || this == SUPERSEDED;
  }
}
