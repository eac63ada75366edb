package io.barnabas.quorum.ratis.storage;

import java.util.UUID;

/**
 * Which bootstrap of a cluster a group of Raft's comes from. A cluster is re-bootstrapped when most
 * of its voters are lost, or have only older copies of their disks. Of two bootstraps the later one
 * counts: nodes of the earlier one set their files aside and join as new members.
 *
 * @param number 0 at the cluster's beginning, and one more each time
 * @param group the id of Raft's group, so that the members of two bootstraps never talk
 */
public record Generation(int number, UUID group) {
  /** The cluster's beginning, the only one that releases up to 0.1 know. */
  public static Generation first(UUID clusterId) {
    return new Generation(0, clusterId);
  }

  public boolean isLaterThan(Generation other) {
    return number > other.number;
  }

  /** Whether the cluster was re-bootstrapped twice, on two nodes unaware of each other. */
  public boolean contradicts(Generation other) {
    return number == other.number && !group.equals(other.group);
  }
}
