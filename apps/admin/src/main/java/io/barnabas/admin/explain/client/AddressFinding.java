package io.barnabas.admin.explain.client;

import io.barnabas.admin.client.Responses;
import io.barnabas.admin.explain.Finding;
import io.barnabas.admin.explain.Severity;
import io.barnabas.reports.clients.ClientKey;
import io.barnabas.reports.clients.ClientsQuery;
import io.barnabas.reports.clients.ClientsReport;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * Detects a client that fetched metadata but never connected to the advertised addresses. An idle
 * client behaves the same, so the finding is a warning only if the addresses appear wrong and the
 * client is still trying.
 */
final class AddressFinding {
  /**
   * How long a client may take from its first request to its first request for records before it is
   * reported.
   */
  private static final long GRACE_MS = 3_000;

  private AddressFinding() {}

  static Optional<Finding> of(
      List<ClientOnNode> seen, Function<ClientsQuery, Responses<ClientsReport>> ask) {
    Set<ClientKey> arrived =
        seen.stream()
            .filter(each -> !each.report().onlyBootstrapped())
            .map(ClientOnNode::key)
            .collect(Collectors.toSet());
    return seen.stream()
        .filter(each -> !arrived.contains(each.key()))
        .filter(each -> each.nowMs() - each.report().firstSeenMs() >= GRACE_MS)
        .max(Comparator.comparingLong(each -> each.report().lastRequestMs()))
        .flatMap(client ->
            of(client, ask.apply(ClientsQuery.all().ofHosts(List.of(client.key().host())))));
  }

  private static Optional<Finding> of(ClientOnNode client, Responses<ClientsReport> ofHost) {
    SortedMap<Integer, String> unproven = unreachedAddresses(client, ofHost);
    if (unproven.isEmpty()) {
      return Optional.empty();
    }
    Optional<String> doubt = describeSuspiciousAddress(client, unproven);
    boolean isGone =
        client.report().connections() == 0 && !client.isRecent(client.report().lastRequestMs());
    return Optional.of(
        Finding.of(
                ClientCause.ADVERTISED_ADDRESS,
                ("The client at %s got metadata from node %s, but has sent no request to a leader"
                        + " or a coordinator.")
                    .formatted(client.key().host(), client.node()))
            .withSeverity(doubt.isPresent() && !isGone ? Severity.WARNING : Severity.NOTE)
            .since(client.report().firstSeenMs())
            .because(
                doubt.map(sentence -> sentence + " ").orElse("")
                    + (isGone
                        ? "Unless the client was idle, it gave up on the advertised addresses."
                        : "Unless the client is idle, it cannot reach the advertised addresses."))
            .details(
                unproven.entrySet().stream()
                    .map(each -> "Node %s advertises %s.".formatted(each.getKey(), each.getValue()))
                    .toList())
            .step(
                ("In each node's advertised.listeners, give %s an address that the client can"
                        + " resolve and reach, and restart the node.")
                    .formatted(client.key().listener())));
  }

  /**
   * Returns, by node, the advertised addresses that neither this client nor another one on its host
   * is known to reach.
   */
  private static SortedMap<Integer, String> unreachedAddresses(
      ClientOnNode client, Responses<ClientsReport> ofHost) {
    String listener = client.key().listener();
    SortedMap<Integer, String> addresses = new TreeMap<>();
    ofHost
        .byNode()
        .forEach((node, report) ->
            Optional.ofNullable(report.advertised().get(listener))
                .ifPresent(address -> addresses.put(node, address)));
    addresses.remove(client.node(), client.report().localAddress());
    ClientOnNode.allOf(ofHost).stream()
        .filter(other -> other.key().listener().equals(listener))
        .filter(
            other -> !other.report().produced().isEmpty() || !other.report().fetched().isEmpty())
        .filter(other -> other.isRecent(other.report().lastRequestMs()))
        .forEach(other -> addresses.remove(other.node()));
    return addresses;
  }

  private static Optional<String> describeSuspiciousAddress(
      ClientOnNode client, SortedMap<Integer, String> unproven) {
    if (!Addresses.isLoopback(client.key().host())
        && unproven.values().stream().map(Addresses::host).anyMatch(Addresses::isLoopback)) {
      return Optional.of(
          "A node advertises a loopback address, but the client is on another host or in another"
              + " container.");
    }
    String reached = client.report().localAddress();
    return Optional.ofNullable(unproven.get(client.node()))
        .filter(advertised -> Addresses.differ(advertised, reached))
        .map(advertised ->
            "It reached node %s at %s, but the node advertises %s."
                .formatted(client.node(), reached, advertised));
  }
}
