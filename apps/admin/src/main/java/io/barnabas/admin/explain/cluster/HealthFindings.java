package io.barnabas.admin.explain.cluster;

import io.barnabas.admin.ErrorMessages;
import io.barnabas.admin.cluster.BalancerText;
import io.barnabas.admin.cluster.ClusterAdvice;
import io.barnabas.admin.cluster.ClusterView;
import io.barnabas.admin.explain.ClusterCause;
import io.barnabas.admin.explain.Finding;
import io.barnabas.admin.explain.Severity;
import io.barnabas.admin.explain.ShellCommand;
import io.barnabas.admin.explain.Step;
import io.barnabas.admin.explain.TopicCause;
import io.barnabas.admin.explain.UncleanElectionAdvice;
import io.barnabas.admin.explain.topic.BrokerStates;
import io.barnabas.admin.units.Amounts;
import io.barnabas.reports.events.Event;
import io.barnabas.reports.node.DiskReport;
import io.barnabas.reports.node.DiskState;
import io.barnabas.reports.node.NodeReport;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.stream.Stream;

/**
 * Adds causes to the problems that {@code cluster status} reports. Findings about partitions are
 * merged into the finding about the node that causes them.
 *
 * @param nodes the reports of the brokers that gave one
 * @param replicas the findings about partitions
 */
record HealthFindings(
    ClusterView view,
    BrokerStates brokers,
    Map<Integer, NodeReport> nodes,
    List<Finding> replicas) {

  /**
   * Returns all findings about the cluster's health, with those about nodes and disks before those
   * about partitions.
   */
  List<Finding> all() {
    List<Finding> causes = new ArrayList<>(ClusterAdvice.findings(view, this::disk));
    causes.replaceAll(each ->
        each.is(TopicCause.BROKER_FENCED) ? fencedBrokerFinding(each.node().getAsInt()) : each);
    // Only a missing controller comes before a hung disk.
    causes.addAll(view.activeController().isPresent() ? 0 : 1, hungDisks());
    List<Finding> rest = new ArrayList<>(replicas);
    List<Finding> all = new ArrayList<>();
    for (Finding cause : causes) {
      List<Finding> effects = rest.stream().filter(each -> isEffect(each, cause)).toList();
      rest.removeAll(effects);
      all.add(withEffects(cause, effects));
    }
    all.addAll(rest);
    unexplainedPartitionsFinding(all).ifPresent(all::add);
    return all;
  }

  private static boolean isEffect(Finding effect, Finding cause) {
    boolean isSilence =
        (cause.is(ClusterCause.NODE_SILENT) || cause.is(ClusterCause.NODE_HANDSHAKE_FAILS))
            && effect.is(TopicCause.LEADER_SILENT);
    return effect.node().equals(cause.node())
        && (isSilence
            || cause.is(ClusterCause.METADATA_CONFLICT)
            || effect.cause().equals(cause.cause()));
  }

  private static Finding withEffects(Finding cause, List<Finding> effects) {

    return cause
        .withSeverity(
            Stream.concat(Stream.of(cause), effects.stream())
                .map(Finding::severity)
                .min(Comparator.naturalOrder())
                .orElseThrow())
        .details(effects.stream().map(Finding::what).toList())
        .steps(
            effects.stream()
                .flatMap(effect -> effect.steps().stream())
                .filter(UncleanElectionAdvice::isUncleanElection)
                .toList());
  }

  private Finding fencedBrokerFinding(int node) {
    return brokers
        .fencedBrokerFinding(node, view.hasSpareBrokersFor(node))
        .onNode(OptionalInt.of(node))
        .details(
            view
                .balancer()
                .flatMap(it -> BalancerText.describeReplicaReplacement(it, node))
                .stream()
                .toList());
  }

  private Finding disk(int node, String directory, TopicCause cause, String remedy) {
    Optional<DiskReport> report =
        Optional.ofNullable(nodes.get(node)).stream()
            .flatMap(its -> its.disks().stream())
            .filter(disk -> disk.directory().equals(directory))
            .findFirst();
    if (cause == TopicCause.DISK_FAILED) {
      Finding failed = diskFinding(node, directory, cause, "has failed").step(remedy);
      return report
          .flatMap(DiskReport::failure)
          .map(ErrorMessages::sentence)
          .map(failed::because)
          .orElse(failed);
    }
    boolean takesRecords = report.filter(it -> it.state() == DiskState.OK).isPresent();
    Finding full =
        diskFinding(node, directory, cause, takesRecords ? "is nearly full" : "is full")
            .withSeverity(takesRecords ? Severity.WARNING : Severity.ERROR)
            .step(remedy);
    return report.map(it -> UsageFindings.withUsage(full, it)).orElse(full);
  }

  private Finding diskFinding(int node, String directory, TopicCause cause, String state) {
    return Finding.of(cause, "The disk of %s on node %s %s.".formatted(directory, node, state))
        .withSeverity(Severity.ERROR)
        .onNode(OptionalInt.of(node))
        .since(
            brokers.diskProblem(node).filter(event -> event.cause().equals(cause.name())).stream()
                .mapToLong(Event::timeMs)
                .findFirst());
  }

  /**
   * Returns a finding for each hung disk. It reads the nodes' own reports, because the cluster view
   * has no disks of a fenced node.
   */
  private List<Finding> hungDisks() {
    List<Finding> hung = new ArrayList<>();
    nodes.forEach((node, report) ->
        report.disks().stream()
            .filter(disk -> disk.state() == DiskState.HUNG)
            .map(disk ->
                diskFinding(node, disk.directory(), TopicCause.DISK_HUNG, "does not respond"))
            .forEach(finding ->
                hung.add(finding.step("Check the kernel log of node %s.".formatted(node)))));
    return hung;
  }

  /**
   * Returns a finding with the number of offline or under-replicated partitions, unless another
   * finding of that severity already explains them.
   */
  private Optional<Finding> unexplainedPartitionsFinding(List<Finding> found) {
    List<Severity> severities =
        found.stream()
            .filter(finding -> !finding.is(ClusterCause.NODE_SILENT))
            .filter(finding -> !view.tasks().certificates().contains(finding))
            .map(Finding::severity)
            .toList();
    long offline = view.withoutLeader();
    long underReplicated = view.underReplicated();
    Step list = Step.of("See their topics.", ShellCommand.of("topics list").flag("--internal"));
    if (offline > 0 && !severities.contains(Severity.ERROR)) {
      String what = Amounts.countIs(offline, "partition") + " offline.";
      return Optional.of(Finding.of(ClusterCause.PARTITIONS_OFFLINE, what).steps(List.of(list)));
    }
    if (underReplicated > 0 && severities.stream().allMatch(Severity.NOTE::equals)) {
      String what = Amounts.countIs(underReplicated, "partition") + " under-replicated.";
      return Optional.of(
          Finding.of(ClusterCause.PARTITIONS_UNDER_REPLICATED, what).steps(List.of(list)));
    }
    return Optional.empty();
  }
}
