package io.barnabas.cli.takeover;

import io.barnabas.admin.units.Amounts;
import io.barnabas.cli.text.Output;
import io.barnabas.takeover.Outcome;
import java.util.ArrayList;
import java.util.List;

/** Formats the outcome of a takeover step as human-readable text. */
final class OutcomeText {
  private static final int MAX_LISTED = 30;

  private OutcomeText() {}

  static List<String> lines(Outcome outcome) {
    List<String> lines = new ArrayList<>();
    outcome.cluster().map(OutcomeText::cluster).ifPresent(lines::add);
    outcome.node().map(OutcomeText::node).ifPresent(lines::add);
    lines.addAll(limitedLines("Note: ", outcome.notes()));
    lines.addAll(limitedLines("Obstacle: ", outcome.obstacles()));
    return lines;
  }

  static void show(Output out, Outcome outcome, String ifDone) {
    out.show(
        outcome,
        () -> {
          lines(outcome).forEach(out::line);
          out.line(outcome.obstacles().isEmpty() ? ifDone : "Nothing was changed.");
        });
  }

  /**
   * Returns one prefixed line for each of the first 30 items, and a final line that counts the
   * rest.
   */
  static List<String> limitedLines(String prefix, List<?> all) {
    List<String> lines = new ArrayList<>();
    all.stream().limit(MAX_LISTED).forEach(each -> lines.add(prefix + each));
    if (all.size() > MAX_LISTED) {
      lines.add(
          "%s%s more, which --json lists."
              .formatted(prefix, Amounts.count(all.size() - MAX_LISTED)));
    }
    return lines;
  }

  private static String cluster(Outcome.Cluster cluster) {
    return "Cluster %s, up to %s: %s, %s, %s, %s, %s, %s and %s."
        .formatted(
            cluster.clusterId(),
            cluster.position(),
            Amounts.count(cluster.brokers().size(), "broker"),
            Amounts.count(cluster.topics(), "topic"),
            Amounts.count(cluster.partitions(), "partition"),
            Amounts.count(cluster.acls(), "ACL"),
            Amounts.count(cluster.scramCredentials(), "SCRAM credential"),
            Amounts.count(cluster.quotas(), "quota"),
            Amounts.count(cluster.tokens(), "token"));
  }

  private static String node(Outcome.Work work) {
    return "Node %s has %s: %s to link, %s to rewrite."
        .formatted(
            work.nodeId(),
            Amounts.count(work.replicas(), "replica"),
            Amounts.bytes(work.linkedBytes()),
            Amounts.bytes(work.rewrittenBytes()));
  }
}
