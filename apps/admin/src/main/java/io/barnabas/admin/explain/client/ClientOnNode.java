package io.barnabas.admin.explain.client;

import io.barnabas.admin.client.Responses;
import io.barnabas.admin.units.Amounts;
import io.barnabas.reports.clients.ClientKey;
import io.barnabas.reports.clients.ClientReport;
import io.barnabas.reports.clients.ClientsReport;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * What one node reports of a client.
 *
 * @param nowMs that node's clock
 */
record ClientOnNode(int node, long nowMs, ClientReport report) {
  /** Something that last happened longer ago than this no longer counts as a current problem. */
  static final long RECENT_MS = TimeUnit.MINUTES.toMillis(5);

  static List<ClientOnNode> allOf(Responses<ClientsReport> responses) {
    List<ClientOnNode> all = new ArrayList<>();
    responses
        .byNode()
        .forEach((node, report) ->
            report
                .clients()
                .forEach(client -> all.add(new ClientOnNode(node, report.timeMs(), client))));
    return all;
  }

  ClientKey key() {
    return report.key();
  }

  boolean isRecent(long timeMs) {
    return nowMs - timeMs <= RECENT_MS;
  }

  /** Formats a number of occurrences, such as {@code once} or {@code 3 times}. */
  static String formatOccurrences(long count) {
    return count == 1 ? "once" : Amounts.count(count, "time");
  }

  /** Formats the age of a timestamp by the node's clock, such as {@code 3 min 20 s ago}. */
  String ago(long timeMs) {
    return Amounts.duration(nowMs - timeMs) + " ago";
  }

  /** Formats the node and the client's host, such as {@code Node 2, from 10.0.0.5}. */
  String describeNodeAndHost() {
    return "Node %s, from %s".formatted(node, key().host());
  }
}
