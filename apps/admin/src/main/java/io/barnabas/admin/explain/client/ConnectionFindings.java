package io.barnabas.admin.explain.client;

import io.barnabas.admin.client.Responses;
import io.barnabas.admin.explain.Finding;
import io.barnabas.admin.explain.Severity;
import io.barnabas.admin.explain.ShellCommand;
import io.barnabas.admin.units.Amounts;
import io.barnabas.reports.clients.ClientsReport;
import io.barnabas.reports.clients.FailedConnection;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.stream.Collectors;

/** Explains the connections that nodes closed. */
final class ConnectionFindings {
  private static final int MAX_FINDINGS = 5;
  private static final int MAX_DETAILS = 5;

  private ConnectionFindings() {}

  private record OnNode(int node, long nowMs, FailedConnection failure) {
    long ageMs() {
      return nowMs - failure.lastMs();
    }

    String detail() {
      return "Node %s, from %s: %s, last %s ago: %s"
          .formatted(
              node,
              failure.host(),
              ClientOnNode.formatOccurrences(failure.count()),
              Amounts.duration(ageMs()),
              failure.message().replaceFirst("(?<![.?])$", "."));
    }
  }

  /**
   * Returns one finding about failed connections for each cause and listener.
   *
   * @param isAddress whether the subject is a host, which all these failures belong to
   */
  static List<Finding> of(
      Responses<ClientsReport> responses, List<ClientOnNode> seen, boolean isAddress) {
    List<OnNode> all = new ArrayList<>();
    responses
        .byNode()
        .forEach((node, report) ->
            report
                .failedConnections()
                .forEach(each -> all.add(new OnNode(node, report.timeMs(), each))));
    boolean isNamed = all.stream().anyMatch(each -> each.failure().clientId().isPresent());
    return all.stream()
        .filter(each ->
            isAddress
                || each.failure().clientId().isPresent()
                || (!isNamed && mayBelongToClient(each, seen)))
        .sorted(Comparator.comparingLong(OnNode::ageMs))
        .collect(
            Collectors.groupingBy(
                each -> List.of(each.failure().cause(), each.failure().listener()),
                LinkedHashMap::new,
                Collectors.toList()))
        .values()
        .stream()
        .limit(MAX_FINDINGS)
        .map(same -> finding(same, seen, isAddress))
        .toList();
  }

  /**
   * Returns whether a recent failed connection without a client ID could belong to the explained
   * client. That is so if the client was never seen, or was seen at that host and has been
   * disconnected since before the failure.
   */
  private static boolean mayBelongToClient(OnNode each, List<ClientOnNode> seen) {
    FailedConnection failure = each.failure();
    List<ClientOnNode> atHost =
        seen.stream().filter(client -> client.key().host().equals(failure.host())).toList();
    return each.ageMs() <= ClientOnNode.RECENT_MS
        && (seen.isEmpty() || !atHost.isEmpty())
        && atHost.stream()
            .map(ClientOnNode::report)
            .allMatch(
                client -> client.connections() == 0 && client.lastRequestMs() < failure.lastMs());
  }

  private static Finding finding(List<OnNode> same, List<ClientOnNode> seen, boolean isAddress) {
    FailedConnection newest = same.getFirst().failure();
    Finding finding =
        describe(newest)
            .since(same.stream().mapToLong(each -> each.failure().firstMs()).min())
            .details(same.stream().limit(MAX_DETAILS).map(OnNode::detail).toList());
    if (same.stream().allMatch(each -> isResolved(each, seen))) {
      return finding.withSeverity(Severity.NOTE);
    }
    return isAddress || newest.clientId().isPresent()
        ? finding
        : finding
            .withSeverity(Severity.WARNING)
            .details(
                List.of(
                    "No client id could be read from these connections. Compare their address"
                        + " with the client's."));
  }

  /**
   * Returns whether a connection failure is resolved: it is old, or the same client has connected
   * successfully since.
   */
  private static boolean isResolved(OnNode each, List<ClientOnNode> seen) {
    FailedConnection failure = each.failure();
    return each.ageMs() > ClientOnNode.RECENT_MS
        || seen.stream()
            .anyMatch(client ->
                client.node() == each.node()
                    && client.key().host().equals(failure.host())
                    && failure.clientId().filter(client.key().clientId()::equals).isPresent()
                    && !client.report().onlyBootstrapped()
                    && client.report().connections() > 0
                    && client.report().lastRequestMs() > failure.lastMs());
  }

  private static Finding describe(FailedConnection failure) {
    String what = "Connections to the listener %s fail.".formatted(failure.listener());
    return switch (failure.cause()) {
      case TLS_ON_PLAINTEXT_LISTENER ->
          Finding.of(ClientCause.TLS_ON_PLAINTEXT_LISTENER, what)
              .because("The client begins a TLS handshake, but this listener has no TLS.")
              .step(
                  "Use the port of a TLS listener, or set the client's security.protocol to"
                      + " PLAINTEXT or SASL_PLAINTEXT.");
      case PLAINTEXT_ON_TLS_LISTENER ->
          Finding.of(ClientCause.PLAINTEXT_ON_TLS_LISTENER, what)
              .because("The client sends plaintext, but this listener requires TLS.")
              .step("Set the client's security.protocol to SSL or SASL_SSL.");
      case TLS_FAILED ->
          Finding.of(ClientCause.TLS_FAILED, what)
              .because("The TLS handshake fails, or a TLS record is invalid.")
              .step(
                  "Check that the client trusts the node's certificate, that the certificate has"
                      + " the host name that the client uses, and that the client sends a trusted"
                      + " certificate if ssl.client.auth requires one.");
      case NOT_AUTHENTICATED ->
          Finding.of(ClientCause.SASL_REQUIRED, what)
              .because("This listener requires SASL, but the client does not authenticate.")
              .step(
                  "Set the client's security.protocol to SASL_SSL or SASL_PLAINTEXT, and give it a"
                      + " sasl.mechanism and credentials.");
      case AUTHENTICATION_FAILED ->
          Finding.of(ClientCause.AUTHENTICATION_FAILED, what)
              .because("The node does not accept the client's authentication.")
              .step(
                  "Check the client's sasl.mechanism and credentials. List the SCRAM users:",
                  ShellCommand.of("users list"));
      case CONNECTION_LIMIT ->
          Finding.of(ClientCause.CONNECTION_LIMIT, what)
              .because("A limit on connections is reached.")
              .step(
                  "Look for a program that leaks connections, or raise the limit that is named"
                      + " above.");
      case INVALID_REQUEST, UNKNOWN ->
          Finding.of(ClientCause.CONNECTION_CLOSED, what)
              .because("The node closes them, because it cannot serve what the client sends.")
              .step(
                  "Check that the client speaks Kafka's protocol at this port, and that its"
                      + " requests are within socket.request.max.bytes.");
    };
  }
}
