package io.barnabas.admin.explain.balancer;

import io.barnabas.admin.cluster.BalancerText;
import io.barnabas.admin.cluster.BalancerView;
import io.barnabas.admin.explain.Finding;
import io.barnabas.admin.explain.ShellCommand;
import io.barnabas.admin.units.Amounts;
import io.barnabas.reports.balancer.BalancerReport.Maintenance;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.IntPredicate;

/** Builds the findings about the balancer's activity for the cluster, a node or a topic. */
public final class BalancerFindings {
  private static final int MAX_NAMED = 3;

  private BalancerFindings() {}

  public static List<Finding> ofCluster(BalancerView view) {
    List<Finding> findings = new ArrayList<>();
    BalancerText.progress(view).ifPresent(what -> findings.add(moves(what, view.moves())));
    findings.addAll(pauseAndStallFindings(view));
    waitFinding(view).ifPresent(findings::add);
    BalancerText.describeVoterReplacement(view)
        .ifPresent(what -> findings.add(Finding.of(BalancerCause.VOTER_REPLACEMENT, what)));
    findings.addAll(maintenance(view, _ -> true));
    return findings;
  }

  public static List<Finding> ofNode(BalancerView view, int node) {
    List<Finding> findings = new ArrayList<>(maintenance(view, id -> id == node));
    List<BalancerView.Move> moves =
        view.moves().stream()
            .filter(move -> move.from().contains(node) != move.to().contains(node))
            .toList();
    if (!moves.isEmpty()) {
      long incoming = moves.stream().filter(move -> move.to().contains(node)).count();
      String what =
          "Node %s gets %s and gives up %s%s."
              .formatted(
                  node,
                  Amounts.count(incoming, "replica"),
                  Amounts.count(moves.size() - incoming),
                  view.selected() > view.moves().size() ? " in the next moves" : "");
      findings.add(moves(what, moves));
    }
    if (!moves.isEmpty()
        || view.absent().stream().anyMatch(each -> each.node() == node)
        || view.stall().filter(it -> it.node().equals(OptionalInt.of(node))).isPresent()) {
      findings.addAll(pauseAndStallFindings(view));
    }
    if (view.filling().contains(node)) {
      waitFinding(view).ifPresent(findings::add);
    }
    if (view.voterReplacement()
        .filter(it -> it.lost() == node || it.chosen() == node)
        .isPresent()) {
      findings.add(
          Finding.of(
              BalancerCause.VOTER_REPLACEMENT,
              BalancerText.describeVoterReplacement(view).orElseThrow()));
    }
    return findings;
  }

  /**
   * Returns the balancer's findings about a topic or a partition.
   *
   * @param view the balancer's state, with only the moves of that topic or partition
   * @param nodes the nodes that have its replicas
   */
  public static List<Finding> ofPartitions(BalancerView view, Collection<Integer> nodes) {
    List<Finding> findings = new ArrayList<>();
    if (!view.moves().isEmpty()) {
      String what =
          "The balancer has moves for %s.".formatted(Amounts.count(view.selected(), "partition"));
      findings.add(moves(what, view.moves()));
    }
    if (!view.moves().isEmpty()
        || view.absent().stream().anyMatch(it -> nodes.contains(it.node()))) {
      findings.addAll(pauseAndStallFindings(view));
    }
    findings.addAll(maintenance(view, nodes::contains));
    return findings;
  }

  private static Finding moves(String what, List<BalancerView.Move> moves) {
    return Finding.of(BalancerCause.BALANCER_MOVES, what)
        .since(moves.stream().flatMapToLong(move -> move.startedMs().stream()).min())
        .details(moves.stream().limit(MAX_NAMED).map(BalancerText::describe).toList())
        .step("See all moves.", ShellCommand.of("cluster moves"))
        .step(
            "If they disturb clients, let no more begin.",
            ShellCommand.of("cluster balance pause"));
  }

  private static Optional<Finding> waitFinding(BalancerView view) {
    return view.waiting()
        .map(wait ->
            Finding.of(BalancerCause.BALANCER_WAITS, BalancerText.describeWait(view, wait))
                .steps(BalancerText.remedy(wait).stream().toList()));
  }

  private static List<Finding> pauseAndStallFindings(BalancerView view) {
    List<Finding> findings = new ArrayList<>();
    if (view.isPaused()) {
      findings.add(
          Finding.of(
                  BalancerCause.BALANCER_PAUSED,
                  "The balancer is paused: it begins no move, and replaces no lost replica.")
              .steps(List.of(BalancerText.resumeStep())));
    }
    BalancerText.stall(view)
        .map(stall ->
            Finding.of(BalancerCause.BALANCER_STALLED, BalancerText.describeStall(stall))
                .steps(List.of(BalancerText.remedy(stall))))
        .ifPresent(findings::add);
    return findings;
  }

  private static List<Finding> maintenance(BalancerView view, IntPredicate wanted) {
    List<Finding> findings = new ArrayList<>();
    for (Maintenance broker : view.maintenance()) {
      if (wanted.test(broker.node())) {
        findings.add(
            Finding.of(BalancerCause.MAINTENANCE, BalancerText.describeMaintenance(broker))
                .step(
                    "When the work is done, end the maintenance.",
                    ShellCommand.of("cluster maintenance", broker.node(), "off")));
      }
    }
    return findings;
  }
}
