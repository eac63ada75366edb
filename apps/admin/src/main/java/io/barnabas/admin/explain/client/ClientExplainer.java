package io.barnabas.admin.explain.client;

import io.barnabas.admin.client.MissingNode;
import io.barnabas.admin.client.Reports;
import io.barnabas.admin.client.Responses;
import io.barnabas.admin.clients.ClientView;
import io.barnabas.admin.clients.ClientsView;
import io.barnabas.admin.explain.Explanation;
import io.barnabas.admin.explain.Finding;
import io.barnabas.admin.explain.Severity;
import io.barnabas.admin.explain.Unknown;
import io.barnabas.admin.explain.group.GroupSurvey;
import io.barnabas.admin.units.Amounts;
import io.barnabas.reports.clients.ClientsQuery;
import io.barnabas.reports.clients.ClientsReport;
import io.barnabas.reports.clients.TopicTraffic;
import java.util.Comparator;
import java.util.List;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;

/** Explains the clients with one client id, or those at one address. */
public final class ClientExplainer {
  /**
   * The maximum number of clients that are described one by one. Many instances of a program may
   * share a client ID.
   */
  private static final int MAX_INSTANCES = 5;

  private ClientExplainer() {}

  /**
   * Explains the problems of a client from the reports of all brokers.
   *
   * @param name a client id, or an IP address if no client has that id
   */
  public static Explanation explain(Admin admin, Reports reports, String name) {
    return explain(reports::askAll, () -> GroupSurvey.ofClient(admin, reports, name), name);
  }

  static Explanation explain(
      Function<ClientsQuery, Responses<ClientsReport>> ask,
      Supplier<GroupSurvey.Result> groups,
      String name) {
    Responses<ClientsReport> responses = ask.apply(ClientsQuery.all().ofClients(List.of(name)));
    boolean isAddress = !isNamedIn(responses) && Addresses.parse(name).isPresent();
    if (isAddress) {
      String host = Addresses.parse(name).orElseThrow().getHostAddress();
      responses = ask.apply(ClientsQuery.all().ofHosts(List.of(host)));
    }
    long nowMs = responses.firstOrThrow().timeMs();
    ClientsView view = ClientsView.of(responses, MAX_INSTANCES);
    List<ClientOnNode> seen = ClientOnNode.allOf(responses);
    List<Finding> failures = ConnectionFindings.of(responses, seen, isAddress);
    List<Finding> refusals = RefusalFindings.of(seen);
    Explanation.Builder explanation =
        Explanation.of((isAddress ? "Clients at " : "Client ") + name, nowMs);
    explanation.findings(failures).findings(refusals).findings(SpeedFindings.of(seen));
    if (!isNamedIn(responses) && (!isAddress || failures.isEmpty())) {
      Finding notSeen = notSeen(view.ownOnly(), isAddress);
      explanation.finding(
          failures.isEmpty() && !lacksTooManyReports(responses)
              ? notSeen
              : notSeen.withSeverity(Severity.NOTE));
    }
    if (refusals.stream().noneMatch(Finding::isProblem)) {
      AddressFinding.of(seen, ask).ifPresent(explanation::finding);
    }
    if (!isAddress && seen.stream().anyMatch(each -> each.report().connections() > 0)) {
      groups.get().addTo(explanation);
    }
    view.clients().forEach(client -> explanation.fact(describe(client, nowMs)));
    SpeedFindings.facts(seen).forEach(explanation::fact);
    return withUnknowns(explanation, responses, view).build();
  }

  /**
   * Returns whether too many reports are missing to judge a client: half of the nodes or more gave
   * none, or a running node gave none. A few silent nodes do not matter, because their partitions
   * and clients move to the others.
   */
  private static boolean lacksTooManyReports(Responses<ClientsReport> responses) {
    return responses.missing().size() >= responses.byNode().size()
        || !responses.missing().stream().allMatch(MissingNode::isSilent);
  }

  private static boolean isNamedIn(Responses<ClientsReport> responses) {
    return responses.byNode().values().stream()
        .anyMatch(report ->
            !report.clients().isEmpty()
                || report.failedConnections().stream()
                    .anyMatch(each -> each.clientId().isPresent()));
  }

  private static Finding notSeen(boolean ownOnly, boolean isAddress) {
    return Finding.of(
            ClientCause.CLIENT_NOT_SEEN,
            "No node reports a request %s%s in the last hour."
                .formatted(
                    ownOnly ? "of your principal " : "",
                    isAddress ? "from this address" : "with this client id"))
        .because(
            "The client does not run, has another name, or does not get as far as a request. A node"
                + " also forgets its clients when it restarts.")
        .step(
            "Check the client's client.id, and its bootstrap.servers against the nodes' listeners"
                + " and any firewall between them.");
  }

  private static Explanation.Builder withUnknowns(
      Explanation.Builder explanation, Responses<ClientsReport> responses, ClientsView view) {
    explanation.unknowns(Unknown.of(responses.missing()));
    if (lacksTooManyReports(responses)) {
      explanation.addGapsThatPreventVerdict(Unknown.of(responses.missing()));
    }
    if (view.ownOnly()) {
      explanation.unknown(
          Unknown.Reason.NOT_AUTHORIZED,
          "Other principals' clients, failed connections and the deciding ACLs need Describe on the"
              + " cluster.");
    }
    if (responses.byNode().values().stream()
        .anyMatch(report -> report.omitted() + report.omittedFailures() > 0)) {
      explanation.unknown(
          Unknown.Reason.TRUNCATED,
          "More clients or failed connections match than a node can report.");
    }
    long instances =
        ClientOnNode.allOf(responses).stream().map(ClientOnNode::key).distinct().count();
    if (instances > view.clients().size()) {
      explanation.fact(Amounts.count(instances, "client") + " match in all.");
    }
    return explanation;
  }

  private static String describe(ClientView client, long nowMs) {
    return "%s is %s at %s%s, on the listener %s of node%s %s: %s, last request %s ago.%s%s"
        .formatted(
            client.key().clientId().isEmpty() ? "A client without an id" : client.key().clientId(),
            client.key().principal(),
            client.key().host(),
            client.software().map(name -> " with " + name).orElse(""),
            client.key().listener(),
            client.nodes().size() == 1 ? "" : "s",
            client.nodes().stream().map(String::valueOf).collect(Collectors.joining(", ")),
            Amounts.count(client.connections(), "open connection"),
            Amounts.duration(nowMs - client.lastRequestMs()),
            topics(" It produces to ", client.produced()),
            topics(" It fetches from ", client.fetched()));
  }

  private static String topics(String beginning, List<TopicTraffic> topics) {
    List<String> busiestFirst =
        topics.stream()
            .sorted(Comparator.comparingDouble(TopicTraffic::bytesPerSecond).reversed())
            .map(each -> "%s (%s)".formatted(each.topic(), Amounts.rate(each.bytesPerSecond())))
            .toList();
    return topics.isEmpty() ? "" : beginning + Amounts.abbreviatedList(busiestFirst) + ".";
  }
}
