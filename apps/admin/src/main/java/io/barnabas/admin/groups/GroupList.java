package io.barnabas.admin.groups;

import io.barnabas.admin.InvalidArgumentException;
import io.barnabas.admin.client.MissingNode;
import io.barnabas.admin.client.NodeClient;
import io.barnabas.admin.client.Reports;
import io.barnabas.admin.client.Responses;
import io.barnabas.reports.groups.GroupsQuery;
import io.barnabas.reports.groups.GroupsReport;
import io.barnabas.reports.groups.LagTrend;
import io.barnabas.reports.json.Json;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.GroupState;
import org.apache.kafka.common.GroupType;

/**
 * A page of groups with their lag. The coordinators summarize all groups; only those of the page
 * cost requests to the leaders of their partitions.
 *
 * @param total the number of matching groups on all pages
 * @param omitted the number of further groups that did not fit into a coordinator's report. A
 *     search finds them
 * @param missing the nodes whose groups are not listed
 */
public record GroupList(int total, List<Row> groups, int omitted, List<MissingNode> missing) {
  private static final int DEFAULT_LIMIT = 50;
  private static final int MAX_LIMIT = GroupLags.MAX_GROUPS;

  public enum Order {
    /** The most lag first, as of the last sample. */
    LAG,
    NAME,
    /** The worst finding first, then the most lag. */
    PROBLEMS
  }

  /**
   * Selects a page.
   *
   * @param search a part of the group id, in any case
   * @param topic only the groups of this topic, with their lag in it
   * @param offset how many groups are skipped
   */
  public record Page(
      Optional<String> search,
      Optional<String> topic,
      Optional<Order> sort,
      OptionalInt offset,
      OptionalInt limit) {}

  /**
   * One group in the list.
   *
   * @param topics the first few of its topics, by name
   * @param lag the total lag in records; empty without a committed offset in a partition with a
   *     leader
   * @param trend the trend of the lag in all topics
   * @param recentRebalances the number of rebalances in the last ten minutes
   */
  public record Row(
      String group,
      GroupType type,
      GroupState state,
      int coordinator,
      int members,
      List<String> topics,
      OptionalLong lag,
      Optional<LagTrend> trend,
      OptionalLong lastRebalanceMs,
      int recentRebalances,
      @Json.Inline GroupHealth health) {}

  private record Listed(int coordinator, GroupsReport.Summary summary) {
    String group() {
      return summary.group();
    }

    GroupType type() {
      return GroupType.parse(summary.type());
    }

    /**
     * Returns the group's sort rank by health, lowest for the worst. Groups without members rank
     * after active ones of the same severity, so that unused groups do not hide real problems.
     */
    int rank(GroupJudge judge) {
      GroupHealth health =
          judge.healthOf(group(), type(), coordinator, OptionalLong.of(summary.sampledLag()));
      return 2 * health.rank() + (health.finding().isPresent() && summary.members() == 0 ? 1 : 0);
    }
  }

  public static GroupList read(
      Admin admin, NodeClient client, Reports reports, Page page, GroupJudge.Source judges) {
    int offset = page.offset().orElse(0);
    int limit = page.limit().orElse(DEFAULT_LIMIT);
    if (offset < 0 || limit < 1 || limit > MAX_LIMIT) {
      throw new InvalidArgumentException(
          "A page begins at 0 or later, and has 1 to %s groups.".formatted(MAX_LIMIT));
    }
    Optional<String> topic = page.topic().filter(name -> !name.isEmpty());
    GroupsQuery query = new GroupsQuery(page.search(), topic);
    Responses<GroupsReport> responses = reports.askAll(query);
    // While a coordinator moves, two nodes may list a group.
    Map<String, Listed> byName = new TreeMap<>();
    responses
        .byNode()
        .forEach((node, report) ->
            report.groups().forEach(each -> byName.put(each.group(), new Listed(node, each))));
    List<Listed> all = new ArrayList<>(byName.values());
    Order order = page.sort().orElse(Order.LAG);
    if (order != Order.NAME) {
      all.sort(Comparator.comparingLong(each -> -each.summary().sampledLag()));
    }
    Stream<Listed> judged =
        order == Order.PROBLEMS ? all.stream() : all.stream().skip(offset).limit(limit);
    GroupJudge judge = judges.examine(query, judged.map(Listed::group).collect(Collectors.toSet()));
    if (order == Order.PROBLEMS) {
      Map<String, Integer> ranks = new HashMap<>();
      all.forEach(each -> ranks.put(each.group(), each.rank(judge)));
      all.sort(Comparator.comparingInt(each -> ranks.getOrDefault(each.group(), 0)));
    }
    List<Listed> shown = all.stream().skip(offset).limit(limit).toList();
    return new GroupList(
        all.size(),
        shown.isEmpty() ? List.of() : rows(admin, client, shown, topic, judge),
        responses.byNode().values().stream().mapToInt(GroupsReport::omitted).sum(),
        responses.missing());
  }

  private static List<Row> rows(
      Admin admin,
      NodeClient client,
      List<Listed> groups,
      Optional<String> topic,
      GroupJudge judge) {
    Map<String, GroupType> types = new HashMap<>();
    groups.forEach(each -> types.put(each.group(), each.type()));
    GroupLags lags = new GroupLags(admin, client, types, topic);
    return groups.stream().map(each -> row(each, lags.lagOf(each.group()), judge)).toList();
  }

  private static Row row(Listed listed, OptionalLong lag, GroupJudge judge) {
    GroupsReport.Summary summary = listed.summary();
    return new Row(
        summary.group(),
        listed.type(),
        GroupState.parse(summary.state()),
        listed.coordinator(),
        summary.members(),
        summary.topics(),
        lag,
        summary.trend(),
        summary.lastRebalanceMs(),
        summary.recentRebalances(),
        judge.healthOf(summary.group(), listed.type(), listed.coordinator(), lag));
  }
}
