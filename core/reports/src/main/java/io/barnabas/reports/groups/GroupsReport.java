package io.barnabas.reports.groups;

import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * The groups of one node, those with the most lag first.
 *
 * @param omitted the matching groups that did not fit into the report
 */
public record GroupsReport(List<Summary> groups, int omitted) {
  /** The time window in which a group's rebalances count as recent. */
  public static final long RECENT_MS = 600_000;

  /**
   * The summary of one group in a list of groups.
   *
   * @param topics the first few of its topics, by name
   * @param sampledLag its lag at the last {@link LagSample}; 0 if there is none
   */
  public record Summary(
      String group,
      String type,
      String state,
      int members,
      List<String> topics,
      long sampledLag,
      Optional<LagTrend> trend,
      OptionalLong lastRebalanceMs,
      int recentRebalances) {}
}
