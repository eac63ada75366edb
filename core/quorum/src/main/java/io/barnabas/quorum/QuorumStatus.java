package io.barnabas.quorum;

import java.util.List;
import java.util.OptionalInt;

/**
 * How far the members of the quorum have come, as the leader sees it.
 *
 * @param committedIndex the last entry known to be on a majority
 * @param voters those whose promises count, this node included
 * @param listeners those that only follow
 * @param own what this node knows of itself, also if it does not lead
 * @param conflicting the IDs of the nodes that do not follow, because they have committed entries
 *     that the leader lacks
 */
public record QuorumStatus(
    Leadership leadership,
    long committedIndex,
    List<Progress> voters,
    List<Progress> listeners,
    Own own,
    List<Integer> conflicting) {
  public QuorumStatus {
    voters = List.copyOf(voters);
    listeners = List.copyOf(listeners);
    conflicting = List.copyOf(conflicting);
  }

  /** A status without conflicts. */
  public QuorumStatus(
      Leadership leadership,
      long committedIndex,
      List<Progress> voters,
      List<Progress> listeners,
      Own own) {
    this(leadership, committedIndex, voters, listeners, own, List.of());
  }

  public QuorumStatus withConflicting(List<Integer> nodes) {
    return new QuorumStatus(leadership, committedIndex, voters, listeners, own, nodes);
  }

  /**
   * What is known of one member; only the leader knows it of others.
   *
   * @param lastIndex the last entry that it has, -1 if not known
   * @param lastContactMs when it last responded, in milliseconds since 1970-01-01 UTC, -1 if not
   *     known
   * @param lastCaughtUpMs when it last had all that the leader had, likewise
   */
  public record Progress(
      QuorumMember member, long lastIndex, long lastContactMs, long lastCaughtUpMs) {}

  /**
   * This node's part in the quorum.
   *
   * @param vote the node that it has voted for in its newest epoch, if it has voted
   * @param lagMs the time since it last heard a leader and had applied all that was committed; 0 if
   *     it leads. Counts from the quorum's opening if that has not happened yet
   */
  public record Own(OptionalInt vote, long lagMs) {
    /** The part of a node that leads by its own vote. */
    public static Own ofLeader(int nodeId) {
      return new Own(OptionalInt.of(nodeId), 0);
    }
  }
}
