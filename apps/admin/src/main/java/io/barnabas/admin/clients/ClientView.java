package io.barnabas.admin.clients;

import io.barnabas.reports.clients.ClientKey;
import io.barnabas.reports.clients.ClientReport;
import io.barnabas.reports.clients.Rates;
import io.barnabas.reports.clients.Refusal;
import io.barnabas.reports.clients.RequestTimes;
import io.barnabas.reports.clients.Throttling;
import io.barnabas.reports.clients.TopicTraffic;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * The activity of one client, merged from the reports of all nodes. {@link ClientReport} describes
 * the components.
 *
 * @param nodes the nodes that have seen the client
 * @param produced by topic
 * @param fetched by topic. A partition appears once for each node that it was fetched from
 * @param refusals the newest first
 * @param isOwn whether it is a node, a console or a command; see {@link OwnClients}
 */
public record ClientView(
    ClientKey key,
    Optional<String> software,
    List<Integer> nodes,
    int connections,
    long firstSeenMs,
    long lastRequestMs,
    Rates rates,
    List<TopicTraffic> produced,
    List<TopicTraffic> fetched,
    List<Refusal> refusals,
    List<Throttling> throttling,
    List<NodeTimes> times,
    boolean isIncomplete,
    boolean isOwn) {

  /**
   * The latencies of a client's requests of one API on one node.
   *
   * @param api Produce or Fetch
   */
  public record NodeTimes(int node, String api, RequestTimes times) {}

  static ClientView of(ClientKey key, SortedMap<Integer, ClientReport> byNode) {
    Collection<ClientReport> all = byNode.values();
    List<NodeTimes> times = new ArrayList<>();
    byNode.forEach((node, report) -> {
      report.produceTimes().ifPresent(each -> times.add(new NodeTimes(node, "Produce", each)));
      report.fetchTimes().ifPresent(each -> times.add(new NodeTimes(node, "Fetch", each)));
    });
    return new ClientView(
        key,
        all.stream().flatMap(each -> each.software().stream()).findFirst(),
        List.copyOf(byNode.keySet()),
        all.stream().mapToInt(ClientReport::connections).sum(),
        all.stream().mapToLong(ClientReport::firstSeenMs).min().orElseThrow(),
        all.stream().mapToLong(ClientReport::lastRequestMs).max().orElseThrow(),
        all.stream().map(ClientReport::rates).reduce(Rates.NONE, Rates::plus),
        merged(all, ClientReport::produced),
        merged(all, ClientReport::fetched),
        all.stream()
            .flatMap(each -> each.refusals().stream())
            .sorted(Comparator.comparingLong(Refusal::lastMs).reversed())
            .toList(),
        all.stream().flatMap(each -> each.throttling().stream()).toList(),
        times,
        all.stream().anyMatch(ClientReport::isIncomplete),
        all.stream().allMatch(OwnClients::includes));
  }

  private static List<TopicTraffic> merged(
      Collection<ClientReport> all, Function<ClientReport, List<TopicTraffic>> topics) {
    Map<String, TopicTraffic> byName = new TreeMap<>();
    all.stream()
        .map(topics)
        .flatMap(List::stream)
        .forEach(each -> byName.merge(each.topic(), each, ClientView::sum));
    return List.copyOf(byName.values());
  }

  private static TopicTraffic sum(TopicTraffic one, TopicTraffic other) {
    return new TopicTraffic(
        one.topic(),
        one.bytesPerSecond() + other.bytesPerSecond(),
        Math.max(one.lastMs(), other.lastMs()),
        Stream.concat(one.partitions().stream(), other.partitions().stream()).toList());
  }
}
