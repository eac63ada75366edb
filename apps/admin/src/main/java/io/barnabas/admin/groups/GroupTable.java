package io.barnabas.admin.groups;

import io.barnabas.admin.ErrorMessages;
import io.barnabas.admin.client.MissingNode;
import io.barnabas.admin.client.NodeClient;
import io.barnabas.admin.client.Reports;
import io.barnabas.admin.client.Responses;
import io.barnabas.admin.explain.ShellCommand;
import io.barnabas.admin.units.Amounts;
import io.barnabas.reports.groups.GroupsQuery;
import io.barnabas.reports.groups.GroupsReport;
import io.barnabas.reports.json.Json;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.GroupType;
import org.apache.kafka.common.errors.ApiException;

/**
 * Kafka's list of groups with their lag and health, as far as the nodes report them.
 *
 * @param gaps sentences on why some rows lack their lag or their health
 */
public record GroupTable(List<Row> rows, List<String> gaps) {
  /**
   * One group in the table.
   *
   * @param lag the total lag in records; empty without a committed offset in a partition with a
   *     leader
   */
  public record Row(
      @Json.Inline Groups.Summary summary, OptionalLong lag, @Json.Inline GroupHealth health) {}

  public static GroupTable of(
      Admin admin, Reports reports, List<Groups.Summary> groups, GroupJudge.Source judges) {
    if (groups.isEmpty()) {
      return new GroupTable(List.of(), List.of());
    }
    GroupsQuery all = new GroupsQuery(Optional.empty(), Optional.empty());
    Responses<GroupsReport> responses = reports.askAll(all);
    Map<String, Integer> coordinators = new HashMap<>();
    responses
        .byNode()
        .forEach(
            (node, report) -> report.groups().forEach(it -> coordinators.put(it.group(), node)));
    Set<String> gaps = new LinkedHashSet<>(reports.unexpectedGaps(responses.missing()));
    int omitted = responses.byNode().values().stream().mapToInt(GroupsReport::omitted).sum();
    if (omitted > 0) {
      gaps.add(
          "The coordinators had no room to report %s. '%s' examines a single group."
              .formatted(Amounts.count(omitted, "group"), ShellCommand.of("explain group")));
    }
    // Kafka lists groups that the caller may not describe. A request for their offsets would be
    // refused, and audited as a refusal.
    boolean reportsAll =
        responses.missing().stream().noneMatch(it -> it.reason() == MissingNode.Reason.TOO_OLD)
            && omitted == 0;
    Map<String, OptionalLong> lags =
        lags(
            admin,
            reports,
            groups.stream()
                .filter(each -> !reportsAll || coordinators.containsKey(each.group()))
                .toList(),
            gaps::add);
    GroupJudge judge =
        judges.examine(all, groups.stream().map(Groups.Summary::group).collect(Collectors.toSet()));
    List<Row> rows = new ArrayList<>();
    for (Groups.Summary each : groups) {
      OptionalLong lag = lags.getOrDefault(each.group(), OptionalLong.empty());
      Integer node = coordinators.get(each.group());
      rows.add(
          new Row(
              each,
              lag,
              node == null
                  ? GroupHealth.UNKNOWN
                  : judge.healthOf(each.group(), each.type(), node, lag)));
    }
    gaps.addAll(judge.coordinatorGaps());
    return new GroupTable(List.copyOf(rows), List.copyOf(gaps));
  }

  private static Map<String, OptionalLong> lags(
      Admin admin, Reports reports, List<Groups.Summary> groups, Consumer<String> gaps) {
    Map<String, OptionalLong> lags = new HashMap<>();
    try (NodeClient client = reports.nodeClient()) {
      for (int from = 0; from < groups.size(); from += GroupLags.MAX_GROUPS) {
        Map<String, GroupType> some = new HashMap<>();
        groups
            .subList(from, Math.min(groups.size(), from + GroupLags.MAX_GROUPS))
            .forEach(each -> some.put(each.group(), each.type()));
        GroupLags read = new GroupLags(admin, client, some, Optional.empty());
        some.keySet().forEach(group -> lags.put(group, read.lagOf(group)));
      }
    } catch (ApiException e) {
      // The names are worth showing without the lag, of which the remaining rows show a dash.
      gaps.accept("The lag cannot be read. " + ErrorMessages.of(e));
    }
    return lags;
  }
}
