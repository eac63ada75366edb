package io.barnabas.reports.clients;

import java.util.List;
import java.util.Map;

/**
 * The clients of one node. Rates cover the last 15 to 30 seconds.
 *
 * @param timeMs the node's clock, which all other times in the report are of
 * @param failedConnections the newest first. Those without a client id match any client id
 * @param advertised the address that this node advertises, by the name of the listener
 * @param ownOnly whether the caller may see only the clients of its own principal
 * @param omitted the matching clients that did not fit into the report
 * @param omittedFailures the same for failed connections
 */
public record ClientsReport(
    long timeMs,
    List<ClientReport> clients,
    List<FailedConnection> failedConnections,
    Map<String, String> advertised,
    boolean ownOnly,
    int omitted,
    int omittedFailures) {

  /** An address as the report has it. */
  public static String address(String host, int port) {
    return (host.contains(":") ? "[" + host + "]" : host) + ":" + port;
  }
}
