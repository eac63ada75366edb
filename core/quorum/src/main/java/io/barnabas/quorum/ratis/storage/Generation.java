package io.barnabas.quorum.ratis.storage;

import java.util.UUID;

/**
 * Identifies one bootstrap of a cluster. A cluster is re-bootstrapped when most of its voters are
 * lost, or have only older copies of their disks. The later generation wins: nodes of an earlier
 * one set their files aside and join as new members.
 *
 * @param number 0 for the original bootstrap, and one more for each re-bootstrap
 * @param group the id of the Raft group, which keeps members of different generations from
 *     communicating
 */
public record Generation(int number, UUID group) {
  /**
   * Returns the generation of a cluster that was never re-bootstrapped. Releases up to 0.1 support
   * only this one.
   */
  public static Generation first(UUID clusterId) {
    return new Generation(0, clusterId);
  }

  public boolean isLaterThan(Generation other) {
    return number > other.number;
  }

  /**
   * Returns whether two generations have the same number but different Raft groups, because two
   * nodes re-bootstrapped the cluster independently.
   */
  public boolean contradicts(Generation other) {
    return number == other.number && !group.equals(other.group);
  }
}
