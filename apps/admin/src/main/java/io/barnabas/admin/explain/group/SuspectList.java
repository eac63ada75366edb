package io.barnabas.admin.explain.group;

import io.barnabas.admin.client.Reports;
import io.barnabas.admin.client.Responses;
import io.barnabas.admin.clients.ClientView;
import io.barnabas.admin.clients.ClientsView;
import io.barnabas.reports.clients.ClientsQuery;
import io.barnabas.reports.groups.GroupQuery;
import io.barnabas.reports.groups.SuspectsReport;
import io.barnabas.reports.groups.SuspectsReport.Sign;
import io.barnabas.reports.groups.SuspectsReport.Suspect;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import org.apache.kafka.common.TopicPartition;

/**
 * Filters the groups that coordinators report as possibly unhealthy (suspects) with a few cheap
 * queries. Otherwise groups that never commit, or were just restarted, would use up the few full
 * examinations.
 */
final class SuspectList {
  /** The maximum number of clients whose fetches are read, which takes five queries. */
  private static final int MAX_CLIENT_IDS = 5 * GroupExplainer.MAX_CLIENT_IDS;

  private static final int MAX_HISTORIES = 100;

  private final Reports reports;
  private final Map<String, Map<TopicPartition, OwnerFetch>> fetchesByClient = new HashMap<>();
  private int histories;

  private SuspectList(Reports reports) {
    this.reports = reports;
  }

  private record Reported(int node, long nowMs, Suspect suspect) {}

  /** Returns the selected suspect groups that the cheap checks could not clear, the worst first. */
  static List<Suspect> of(
      Reports reports, Responses<SuspectsReport> responses, Predicate<Suspect> isWanted) {
    List<Reported> all = new ArrayList<>();
    responses
        .byNode()
        .forEach((node, report) ->
            report.suspects().stream()
                .filter(isWanted)
                .forEach(each -> all.add(new Reported(node, report.timeMs(), each))));
    SuspectList list = new SuspectList(reports);
    list.readFetches(all);
    return all.stream()
        .map(list::withoutRefutedSigns)
        .filter(each -> !each.signs().isEmpty())
        .sorted(Suspect.WORST_FIRST)
        .toList();
  }

  private void readFetches(List<Reported> all) {
    List<String> ids =
        all.stream()
            .map(Reported::suspect)
            .filter(each -> !each.marks().isEmpty())
            .flatMap(each -> each.clients().stream())
            .distinct()
            .limit(MAX_CLIENT_IDS)
            .toList();
    for (int from = 0; from < ids.size(); from += GroupExplainer.MAX_CLIENT_IDS) {
      List<String> some = ids.stream().skip(from).limit(GroupExplainer.MAX_CLIENT_IDS).toList();
      ClientsQuery query = ClientsQuery.all().ofClients(some).includingPartitions();
      for (ClientView client : ClientsView.read(reports, query).clients()) {
        var known = fetchesByClient.computeIfAbsent(client.key().clientId(), _ -> new HashMap<>());
        OwnerFetch.allOf(client).forEach((id, fetch) -> known.merge(id, fetch, OwnerFetch.NEWER));
      }
    }
  }

  private Suspect withoutRefutedSigns(Reported each) {
    List<Sign> signs = new ArrayList<>(each.suspect().signs());
    if (keepsUp(each.suspect(), each.nowMs())) {
      signs.remove(Sign.UNCOMMITTED);
    }
    if (signs.contains(Sign.REBALANCES)
        && histories < MAX_HISTORIES
        && hasNoRebalanceProblem(each)) {
      signs.remove(Sign.REBALANCES);
    }
    return each.suspect().with(signs);
  }

  private boolean keepsUp(Suspect suspect, long nowMs) {
    for (var topic : suspect.marks().entrySet()) {
      for (var mark : topic.getValue().entrySet()) {
        if (fetch(suspect, new TopicPartition(topic.getKey(), mark.getKey()))
            .filter(it -> it.keepsUp(mark.getValue(), nowMs))
            .filter(it -> it.provesPoll() || suspect.isAlive())
            .isEmpty()) {
          return false;
        }
      }
    }
    return !suspect.marks().isEmpty();
  }

  private Optional<OwnerFetch> fetch(Suspect suspect, TopicPartition id) {
    return suspect.clients().stream()
        .map(client -> fetchesByClient.getOrDefault(client, Map.of()))
        .flatMap(fetches -> Optional.ofNullable(fetches.get(id)).stream())
        .reduce(OwnerFetch.NEWER);
  }

  private boolean hasNoRebalanceProblem(Reported each) {
    histories++;
    String group = each.suspect().group();
    return reports
        .ask(each.node(), new GroupQuery(group))
        .first()
        .filter(report -> RebalanceFindings.ongoingRebalanceProblem(group, report).isEmpty())
        .isPresent();
  }
}
