package io.barnabas.metadata.recovery;

import java.util.List;

/**
 * How far an election may rely on a partition's ISR and ELR. By the protocol their members have all
 * acknowledged records, but a crash or a restore can take records away unnoticed.
 *
 * @param comparison whether the members' files may be older copies; {@link Comparison#NONE} while
 *     there is a leader
 * @param crashed the members that may have crashed and have not caught up with a leader since. A
 *     disk can lose fsynced data in a crash, so they lead only after their logs were compared with
 *     those of the other replicas
 * @param uncleanEpoch the leader epoch of the last unclean election; 0 if there was none. A leader
 *     may lack acknowledged records of earlier epochs without having lost anything itself
 */
public record IsrTrust(Comparison comparison, List<Integer> crashed, int uncleanEpoch) {
  /**
   * The normal state, in which any member of the ISR or the ELR may lead without a comparison of
   * the logs.
   */
  public static final IsrTrust FULL = new IsrTrust(Comparison.NONE, List.of(), 0);

  /** Which replicas must be compared because their files may be older. The ordinals are stored. */
  public enum Comparison {
    NONE,
    /**
     * The last members of the ISR returned with older files. The partition waits for their newest
     * files, for an unclean election, or until an operator marks the older files as restored.
     */
    OLDER_FILES,
    /**
     * The ISR says nothing about the records, because the metadata itself was restored or its last
     * members are permanently gone. The replica with the newest records leads once all replicas
     * have reported.
     */
    ALL_REPLICAS
  }

  public IsrTrust {
    crashed = List.copyOf(crashed);
  }

  /** Returns a copy with another requirement for which replicas must be compared. */
  public IsrTrust with(Comparison other) {
    return new IsrTrust(other, crashed, uncleanEpoch);
  }

  /** Whether the members of the ISR may have older files than those that made them members. */
  public boolean mayHaveOlderFiles() {
    return comparison != Comparison.NONE;
  }
}
