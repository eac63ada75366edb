package io.barnabas.reports.clients;

import java.util.List;
import java.util.Map;

/**
 * The clients of one node. Rates cover the last 15 to 30 seconds.
 *
 * @param timeMs the node's current time; all other times in the report are by the same clock
 * @param failedConnections the newest first. Those without a client ID match any client ID filter
 * @param advertised the addresses that this node advertises, by listener name
 * @param ownOnly whether the caller may see only the clients of its own principal
 * @param omitted the number of matching clients that did not fit into the report
 * @param omittedFailures the number of failed connections that did not fit
 */
public record ClientsReport(
    long timeMs,
    List<ClientReport> clients,
    List<FailedConnection> failedConnections,
    Map<String, String> advertised,
    boolean ownOnly,
    int omitted,
    int omittedFailures) {

  /**
   * Formats a host and port as the report does: {@code host:port}, with an IPv6 address in
   * brackets.
   */
  public static String address(String host, int port) {
    return (host.contains(":") ? "[" + host + "]" : host) + ":" + port;
  }
}
