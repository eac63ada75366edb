package io.barnabas.reports.groups;

import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The groups of one node that may have a problem, the worst first.
 *
 * @param omitted those that did not fit into the report
 * @param hidden those that the caller may not describe. Counted only for a caller with Describe on
 *     the cluster
 * @param leaderless the partitions of {@code __consumer_offsets} without a leader
 */
public record SuspectsReport(
    long timeMs, List<Suspect> suspects, int omitted, int hidden, int leaderless) {

  /** Why a group is suspected, the strongest sign first. */
  public enum Sign {
    /** An offset {@linkplain GroupReport.Backlog#isStuck is stuck}. */
    OVERDUE,
    /** The lag grows, although the group commits. */
    FALLS_BEHIND,
    /** A rebalance, or a transaction with offsets of the group, takes long. */
    WAITS,
    MISSING_TOPIC,
    /** The members are overdue and the lag grows, the last one hung, or retention is near. */
    ABANDONED,
    /** Members have left or rejoined several times. */
    REBALANCES,
    /** Records have waited long for a commit. */
    UNCOMMITTED,
    /** The coordinator has too few samples, as after a failover. */
    UNSAMPLED,
    /** In place of signs that may concern a topic that the caller may not describe. */
    HIDDEN,
    /** Nothing reads for the group, and its lag does not grow. */
    UNUSED,
    UNKNOWN
  }

  /**
   * A group.
   *
   * @param signs the strongest first, and at least one
   * @param sampledLag as of the last {@link LagSample}; 0 if there is none
   * @param clients the client ids of the first members
   * @param marks by topic and partition. Members that have fetched up to these offsets keep up, in
   *     spite of {@link Sign#UNCOMMITTED}. Empty if fetches cannot show that
   * @param isAlive whether {@link GroupReport.Backlog#isAlive} holds in all these partitions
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

    /** The same for a caller that may not describe all topics of the group. */
    public Suspect hidingTopics() {
      Sign sign = signs.getFirst() == Sign.UNUSED ? Sign.UNUSED : Sign.HIDDEN;
      return new Suspect(group, List.of(sign), 0, clients, Map.of(), false);
    }

    public Suspect with(List<Sign> others) {
      return new Suspect(group, others, sampledLag, clients, marks, isAlive);
    }
  }
}
