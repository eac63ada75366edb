package io.barnabas.admin.explain.cluster;

import io.barnabas.admin.ErrorMessages;
import io.barnabas.admin.cluster.Advice;
import io.barnabas.admin.cluster.Advice.Problem;
import io.barnabas.admin.cluster.BalancerText;
import io.barnabas.admin.cluster.ClusterHealth;
import io.barnabas.admin.cluster.ClusterView;
import io.barnabas.admin.explain.Cause;
import io.barnabas.admin.explain.Finding;
import io.barnabas.admin.explain.Severity;
import io.barnabas.admin.explain.ShellCommand;
import io.barnabas.admin.explain.Step;
import io.barnabas.admin.explain.topic.BrokerStates;
import io.barnabas.admin.explain.topic.ReplicaFindings.AtNode;
import io.barnabas.admin.explain.topic.TopicCause;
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
 * The problems of {@code cluster status} with their causes. A problem of a node takes in the
 * findings about the partitions that suffer from it.
 *
 * @param nodes the reports of the brokers that gave one
 * @param replicas the findings about partitions
 */
record HealthFindings(
    ClusterHealth health,
    BrokerStates brokers,
    Map<Integer, NodeReport> nodes,
    List<AtNode> replicas) {

  /** Causes first. */
  List<AtNode> all() {
    List<AtNode> causes = new ArrayList<>();
    controller().ifPresent(finding -> causes.add(new AtNode(OptionalInt.empty(), finding)));
    nodes.forEach((id, report) -> causes.addAll(hungDisks(id, report)));
    Advice.on(health).forEach(advice -> causes.addAll(findings(advice)));
    List<AtNode> rest = new ArrayList<>(replicas);
    List<AtNode> all = new ArrayList<>();
    for (AtNode cause : causes) {
      List<AtNode> effects = rest.stream().filter(each -> isEffect(each, cause)).toList();
      rest.removeAll(effects);
      all.add(new AtNode(cause.node(), withEffects(cause.finding(), effects)));
    }
    all.addAll(rest);
    unexplained(all).ifPresent(finding -> all.add(new AtNode(OptionalInt.empty(), finding)));
    return all;
  }

  private static boolean isEffect(AtNode effect, AtNode cause) {
    boolean isSilence =
        cause.finding().is(ClusterCause.NODE_SILENT)
            && effect.finding().is(TopicCause.LEADER_SILENT);
    return effect.node().equals(cause.node())
        && (isSilence || effect.finding().cause().equals(cause.finding().cause()));
  }

  private static Finding withEffects(Finding cause, List<AtNode> effects) {
    List<Finding> findings = effects.stream().map(AtNode::finding).toList();
    return cause
        .as(
            Stream.concat(Stream.of(cause), findings.stream())
                .map(Finding::severity)
                .min(Comparator.naturalOrder())
                .orElseThrow())
        .details(findings.stream().map(Finding::what).toList());
  }

  private Optional<Finding> controller() {
    if (health.activeController().isPresent()) {
      return Optional.empty();
    }
    String sentence = health.quorumView().sentence();
    Finding finding =
        sentence.isEmpty()
            ? Finding.of(
                ClusterCause.NO_ACTIVE_CONTROLLER,
                "The node did not report in time which controller is active.")
            : Finding.of(
                    ClusterCause.NO_ACTIVE_CONTROLLER,
                    "Without an active controller, no leader is elected and nothing can be"
                        + " changed.")
                .because(sentence);
    List<Integer> silent = health.view().map(ClusterView::silentVoters).orElse(List.of());
    return Optional.of(
        finding
            .details(
                silent.isEmpty()
                    ? List.of()
                    : List.of("Voters without a response: %s.".formatted(Amounts.nodes(silent))))
            .steps(
                Advice.on(health).stream()
                    .filter(advice -> advice.problem() == Problem.NO_ACTIVE_CONTROLLER)
                    .map(advice -> Step.of(advice.sentence()))
                    .toList()));
  }

  private List<AtNode> findings(Advice advice) {
    return switch (advice.problem()) {
      case NO_ACTIVE_CONTROLLER, PARTITIONS -> List.of();
      case BROKER_FENCED -> advice.nodes().stream().map(id -> at(id, fenced(id))).toList();
      case VOTER_SILENT ->
          each(
              advice,
              ClusterCause.VOTER_SILENT,
              "The voter %s does not respond to the active controller.");
      case NOT_A_VOTER ->
          each(advice, ClusterCause.NOT_A_VOTER, "Node %s is missing from the controller quorum.");
      case NODE_SILENT ->
          each(advice, ClusterCause.NODE_SILENT, "Node %s does not respond, and is not fenced.");
      case BROKER_UNREGISTERED ->
          each(
              advice,
              TopicCause.BROKER_UNREGISTERED,
              "Node %s has replicas, but is not registered.");
      case DISK_FAILED -> List.of(failedDisk(advice));
      case DISK_FULL -> List.of(fullDisk(advice));
      case TOO_FEW_VOTERS ->
          general(
              advice,
              ClusterCause.TOO_FEW_VOTERS,
              "The quorum has fewer voters than its settings name.");
      case SINGLE_REPLICA ->
          general(advice, ClusterCause.SINGLE_REPLICA, "Some topics have only one replica.");
    };
  }

  private Finding fenced(int node) {
    return brokers
        .fenced(node)
        .details(health.balancer().flatMap(it -> BalancerText.healing(it, node)).stream().toList());
  }

  private static List<AtNode> each(Advice advice, Cause cause, String what) {
    return advice.nodes().stream()
        .map(id -> at(id, Finding.of(cause, what.formatted(id)).step(advice.sentence())))
        .toList();
  }

  private static List<AtNode> general(Advice advice, ClusterCause cause, String what) {
    return List.of(
        new AtNode(OptionalInt.empty(), Finding.of(cause, what).step(advice.sentence())));
  }

  private AtNode failedDisk(Advice advice) {
    Finding finding = disk(advice, TopicCause.DISK_FAILED, "has failed");
    return at(
        advice.nodes().getFirst(),
        report(advice)
            .flatMap(DiskReport::failure)
            .map(ErrorMessages::sentence)
            .map(finding::because)
            .orElse(finding));
  }

  private AtNode fullDisk(Advice advice) {
    Optional<DiskReport> disk = report(advice);
    boolean takesRecords = disk.filter(it -> it.state() == DiskState.OK).isPresent();
    Finding finding =
        disk(advice, TopicCause.DISK_FULL, takesRecords ? "is nearly full" : "is full")
            .as(takesRecords ? Severity.WARNING : Severity.ERROR);
    return at(
        advice.nodes().getFirst(),
        disk.map(it -> UsageFindings.withUsage(finding, it)).orElse(finding));
  }

  private Finding disk(Advice advice, TopicCause cause, String state) {
    return disk(advice.nodes().getFirst(), advice.directory().orElseThrow(), cause, state)
        .step(advice.sentence());
  }

  private Finding disk(int node, String directory, TopicCause cause, String state) {
    return Finding.of(cause, "The disk of %s on node %s %s.".formatted(directory, node, state))
        .as(Severity.ERROR)
        .since(
            brokers.diskProblem(node).filter(event -> event.cause().equals(cause.name())).stream()
                .mapToLong(Event::timeMs)
                .findFirst());
  }

  private Optional<DiskReport> report(Advice advice) {
    return Optional.ofNullable(nodes.get(advice.nodes().getFirst())).stream()
        .flatMap(node -> node.disks().stream())
        .filter(disk -> advice.directory().equals(Optional.of(disk.directory())))
        .findFirst();
  }

  /** Kafka's protocol has no word for a hung disk, so only the node's report shows it. */
  private List<AtNode> hungDisks(int node, NodeReport report) {
    return report.disks().stream()
        .filter(disk -> disk.state() == DiskState.HUNG)
        .map(disk -> disk(node, disk.directory(), TopicCause.DISK_HUNG, "does not respond"))
        .map(finding -> at(node, finding.step("Check the kernel log of node %s.".formatted(node))))
        .toList();
  }

  /** The counts of {@code cluster status}, if no other finding is as bad. */
  private Optional<Finding> unexplained(List<AtNode> found) {
    List<Severity> severities =
        found.stream()
            .map(AtNode::finding)
            .filter(finding -> !finding.is(ClusterCause.NODE_SILENT))
            .map(Finding::severity)
            .toList();
    long offline = health.withoutLeader().orElse(0L);
    long underReplicated = health.underReplicated().orElse(0L);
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

  private static AtNode at(int node, Finding finding) {
    return new AtNode(OptionalInt.of(node), finding);
  }
}
