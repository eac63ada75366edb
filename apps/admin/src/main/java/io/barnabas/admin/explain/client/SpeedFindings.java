package io.barnabas.admin.explain.client;

import io.barnabas.admin.explain.Finding;
import io.barnabas.admin.explain.Severity;
import io.barnabas.admin.explain.ShellCommand;
import io.barnabas.admin.units.Amounts;
import io.barnabas.reports.clients.RequestTimes;
import io.barnabas.reports.clients.Throttling;
import io.barnabas.reports.clients.TopicTraffic;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** Builds the findings about the latency and the throttling of a client's requests. */
final class SpeedFindings {
  /** Requests that take longer on average are slow. */
  private static final double SLOW_MS = 100;

  /**
   * The number of requests from which their average latency counts in full. Fewer requests must be
   * proportionally slower, because the first requests to a partition are always slow.
   */
  private static final int ENOUGH_REQUESTS = 10;

  /**
   * A client that has sent requests for this long after its last throttling counts as within its
   * quota again.
   */
  private static final long UNTHROTTLED_MS = 15_000;

  private static final int MAX_FACTS = 6;

  private SpeedFindings() {}

  private record Timed(ClientOnNode client, boolean isWrite, RequestTimes times) {
    double unthrottledMs() {
      return times.delayMs() - times.throttleMs();
    }

    boolean isSlow() {
      return unthrottledMs() * (double) Math.min(times.requests(), ENOUGH_REQUESTS)
          >= SLOW_MS * ENOUGH_REQUESTS;
    }

    String describeLatencyPhases() {
      String waits =
          isWrite
              ? "%s to append, %s for the disk, %s for followers"
                  .formatted(
                      formatMillis(times.localMs()),
                      formatMillis(times.diskMs()),
                      formatMillis(times.replicasMs()))
              : "%s to read, %s waiting for new records"
                  .formatted(formatMillis(times.localMs()), formatMillis(times.recordsMs()));
      return "%s: a %s takes %s, %s to send and %s throttled (average of %s, last %s)."
          .formatted(
              client.describeNodeAndHost(),
              isWrite ? "write" : "fetch",
              waits,
              formatMillis(times.sendMs()),
              formatMillis(times.throttleMs()),
              Amounts.count(times.requests()),
              client.ago(times.lastMs()));
    }
  }

  private static List<Timed> slowestFirst(List<ClientOnNode> seen) {
    List<Timed> all = new ArrayList<>();
    for (ClientOnNode client : seen) {
      client.report().produceTimes().ifPresent(times -> all.add(new Timed(client, true, times)));
      client.report().fetchTimes().ifPresent(times -> all.add(new Timed(client, false, times)));
    }
    all.sort(Comparator.comparingDouble((Timed each) -> each.times().delayMs()).reversed());
    return all;
  }

  /**
   * Returns sentences that break the client's request latencies down into their phases, even if
   * nothing is slow.
   */
  static List<String> facts(List<ClientOnNode> seen) {
    return slowestFirst(seen).stream().limit(MAX_FACTS).map(Timed::describeLatencyPhases).toList();
  }

  /**
   * Returns the findings about a client's throttled or slow requests, only the worst for each
   * cause.
   */
  static List<Finding> of(List<ClientOnNode> seen) {
    Stream<Finding> throttled =
        seen.stream()
            .flatMap(client ->
                client.report().throttling().stream().map(each -> throttlingFinding(client, each)));
    Stream<Finding> slow =
        slowestFirst(seen).stream()
            .filter(each -> each.isSlow() && each.client().isRecent(each.times().lastMs()))
            .map(SpeedFindings::slowRequestsFinding);
    Set<String> causes = new HashSet<>();
    return Stream.concat(throttled, slow)
        .sorted(Comparator.comparing(Finding::severity))
        .filter(finding -> causes.add(finding.cause()))
        .toList();
  }

  private static Finding throttlingFinding(ClientOnNode client, Throttling pauses) {
    String limit =
        pauses.quota().endsWith("_byte_rate")
            ? Amounts.rate(pauses.limit())
            : String.valueOf(pauses.limit());
    boolean isOver =
        !client.isRecent(pauses.lastMs())
            || client.report().lastRequestMs() - pauses.lastMs()
                > UNTHROTTLED_MS + pauses.pausedMs() / pauses.count();
    return Finding.of(
            ClientCause.THROTTLED,
            "Node %s %s the client at %s."
                .formatted(
                    client.node(), isOver ? "has throttled" : "throttles", client.key().host()))
        .withSeverity(isOver ? Severity.NOTE : Severity.WARNING)
        .since(pauses.firstMs())
        .because(
            "The quota %s allows %s on each node, for all clients that share it."
                .formatted(pauses.quota(), limit))
        .details(
            List.of(
                "%s, %s in all, last %s."
                    .formatted(
                        Amounts.count(pauses.count(), "pause"),
                        formatMillis((double) pauses.pausedMs()),
                        client.ago(pauses.lastMs()))))
        .step(
            "Find the quota, and raise it with 'barnabas quotas set' if the client needs more:",
            ShellCommand.of("quotas list"));
  }

  private static Finding slowRequestsFinding(Timed timed) {
    RequestTimes times = timed.times();
    int node = timed.client().node();
    String what =
        "%s node %s take %s on average."
            .formatted(
                timed.isWrite() ? "Writes to" : "Fetches from",
                node,
                formatMillis(timed.unthrottledMs()));
    double mostMs =
        Math.max(
            Math.max(times.localMs(), times.sendMs()),
            Math.max(times.diskMs(), times.replicasMs()));
    ShellCommand explainNode = ShellCommand.of("explain node", node);
    if (times.replicasMs() >= mostMs) {
      return Finding.of(ClientCause.SLOW_REPLICAS, what)
          .because(
              "With acks=all, they wait %s for the slowest follower in the ISR."
                  .formatted(formatMillis(mostMs)))
          .step(
              "See which follower is behind:",
              busiestTopic(timed.client())
                  .map(topic -> ShellCommand.of("topics describe", topic).flag("--replicas"))
                  .orElse(ShellCommand.of("explain cluster")));
    }
    if (times.diskMs() >= mostMs) {
      return Finding.of(ClientCause.SLOW_DISK, what)
          .because("They wait %s for the leader's fsync.".formatted(formatMillis(mostMs)))
          .step("See what loads the node's disks:", explainNode);
    }
    if (times.sendMs() >= mostMs) {
      return Finding.of(ClientCause.SLOW_SENDING, what)
          .because(
              ("Sending a response takes %s: the client reads slowly, the network is slow, or the"
                      + " records are not in the page cache.")
                  .formatted(formatMillis(mostMs)))
          .step("Check the client's CPU and its network, or lower its fetch.max.bytes.");
    }
    return Finding.of(ClientCause.SLOW_PROCESSING, what)
        .because(
            "The node needs %s to %s: it lacks CPU, or its disk is slow."
                .formatted(
                    formatMillis(mostMs),
                    timed.isWrite() ? "validate and append" : "find the records"))
        .step("See what loads the node:", explainNode);
  }

  private static Optional<String> busiestTopic(ClientOnNode client) {
    return client.report().produced().stream()
        .max(Comparator.comparingDouble(TopicTraffic::bytesPerSecond))
        .map(TopicTraffic::topic);
  }

  private static String formatMillis(double millis) {
    return String.format(Locale.ROOT, millis < 10 ? "%.1f ms" : "%,.0f ms", millis);
  }
}
