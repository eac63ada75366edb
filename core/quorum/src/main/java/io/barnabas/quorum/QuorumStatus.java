package io.barnabas.quorum;

import java.util.List;
import java.util.OptionalInt;

/**
 * The quorum's members and their replication progress, which only the leader knows in full.
 *
 * @param committedIndex the last entry known to be on a majority
 * @param voters the members that take part in elections and commits
 * @param listeners the observers, which only receive the log
 * @param own this node's vote and lag, which are known even if it does not lead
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
   * The replication progress of one member. Only the leader knows it for other members.
   *
   * @param lastIndex the index of the member's last entry, or -1 if unknown
   * @param lastContactMs when the member last responded, in milliseconds since 1970-01-01 UTC, or
   *     -1 if unknown
   * @param lastCaughtUpMs when the member was last caught up with the leader, in the same unit, or
   *     -1 if unknown
   */
  public record Progress(
      QuorumMember member, long lastIndex, long lastContactMs, long lastCaughtUpMs) {}

  /**
   * This node's own vote and lag in the quorum.
   *
   * @param vote the node that it has voted for in its newest epoch, if it has voted
   * @param lagMs the time since it was last in contact with a leader and had applied all committed
   *     entries; 0 if it leads. Counts from the quorum's opening if that has not happened yet
   */
  public record Own(OptionalInt vote, long lagMs) {
    /** Returns the status of a leader: it has voted for itself and has no lag. */
    public static Own ofLeader(int nodeId) {
      return new Own(OptionalInt.of(nodeId), 0);
    }
  }
}
