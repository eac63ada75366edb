package io.barnabas.reports.groups;

import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The groups of one node that may have a problem, the worst first.
 *
 * @param omitted the number of such groups that did not fit into the report
 * @param hidden the number of such groups that the caller may not describe. Counted only for a
 *     caller with Describe on the cluster
 * @param leaderless the number of partitions of {@code __consumer_offsets} without a leader
 */
public record SuspectsReport(
    long timeMs, List<Suspect> suspects, int omitted, int hidden, int leaderless) {

  /** Why a group is suspected, the strongest sign first. */
  public enum Sign {
    /**
     * A committed offset of the group {@linkplain GroupReport.Backlog#isStuck should have advanced
     * by now}, and has not.
     */
    OVERDUE,
    /** The lag grows, although the group commits. */
    FALLS_BEHIND,
    /** A rebalance, or a transaction with offsets of the group, takes long. */
    WAITS,
    MISSING_TOPIC,
    /**
     * The group has no members, and either they are overdue while the lag grows, the last member
     * hung, or retention will soon delete unread records.
     */
    ABANDONED,
    /** Members have left or rejoined several times. */
    REBALANCES,
    /** Records have waited long for a commit. */
    UNCOMMITTED,
    /** The coordinator has too few lag samples to assess the group, as after a failover. */
    UNSAMPLED,
    /** Replaces signs that may concern a topic that the caller may not describe. */
    HIDDEN,
    /** No consumer reads for the group, and its lag does not grow. */
    UNUSED,
    UNKNOWN
  }

  /**
   * A group that may have a problem.
   *
   * @param signs why it is suspected, the strongest sign first; never empty
   * @param sampledLag its lag at the last {@link LagSample}; 0 if there is none
   * @param clients the client IDs of its first members
   * @param marks offsets by topic and partition. Members that have fetched up to these offsets are
   *     keeping up, in spite of {@link Sign#UNCOMMITTED}. Empty if fetches cannot show that
   * @param isAlive whether the consumers of all those partitions are {@linkplain
   *     GroupReport.Backlog#isAlive known to be alive}
   */
  public record Suspect(
      String group,
      List<Sign> signs,
      long sampledLag,
      Set<String> clients,
      Map<String, Map<Integer, Long>> marks,
      boolean isAlive) {
    public static final Comparator<Suspect> WORST_FIRST =
        Comparator.comparing((Suspect each) -> each.signs().getFirst())
            .thenComparingLong(each -> -each.sampledLag())
            .thenComparing(Suspect::group);

    /**
     * Returns a copy without any information about topics, for a caller that may not describe all
     * topics of the group.
     */
    public Suspect hidingTopics() {
      Sign sign = signs.getFirst() == Sign.UNUSED ? Sign.UNUSED : Sign.HIDDEN;
      return new Suspect(group, List.of(sign), 0, clients, Map.of(), false);
    }

    public Suspect with(List<Sign> others) {
      return new Suspect(group, others, sampledLag, clients, marks, isAlive);
    }
  }
}
