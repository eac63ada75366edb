package io.barnabas.admin.explain.group;

import io.barnabas.admin.AdminException;
import io.barnabas.admin.client.MissingNode;
import io.barnabas.admin.client.NodeClient;
import io.barnabas.admin.client.Reports;
import io.barnabas.admin.client.Responses;
import io.barnabas.admin.clients.ClientsView;
import io.barnabas.admin.explain.Explanation;
import io.barnabas.admin.explain.Finding;
import io.barnabas.admin.explain.ShellCommand;
import io.barnabas.admin.explain.Unknown;
import io.barnabas.admin.groups.GroupView;
import io.barnabas.admin.groups.GroupWords;
import io.barnabas.admin.queues.QueueView;
import io.barnabas.admin.units.Times;
import io.barnabas.reports.clients.ClientsQuery;
import io.barnabas.reports.groups.GroupEvent;
import io.barnabas.reports.groups.GroupQuery;
import io.barnabas.reports.groups.GroupReport;
import io.barnabas.reports.groups.GroupsQuery;
import io.barnabas.reports.groups.GroupsReport;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.errors.CoordinatorNotAvailableException;
import org.apache.kafka.common.errors.GroupIdNotFoundException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.internals.Topic;

/** Asks the cluster about a group and its clients, and explains the group. */
public final class GroupExplainer {
  /**
   * The maximum number of client IDs in one query for clients, which keeps the query within its
   * size limit.
   */
  static final int MAX_CLIENT_IDS = 200;

  private static final int MAX_REBALANCING_GROUPS = 5;
  private static final int MAX_DETAILS = 3;

  private GroupExplainer() {}

  public static Explanation explain(Admin admin, NodeClient client, Reports reports, String name) {
    GroupView group;
    try {
      group = GroupView.read(admin, client, reports, name);
    } catch (AdminException e) {
      boolean isMissing = e.getCause() instanceof GroupIdNotFoundException;
      // The members of other groups, such as those of Kafka Connect, have no partitions.
      if (!isMissing && !(e.getCause() instanceof IllegalArgumentException)) {
        throw e;
      }
      return explainGroupWithoutConsumers(reports, name, isMissing);
    } catch (TimeoutException | CoordinatorNotAvailableException e) {
      return explainMissingCoordinator(reports, name).orElseThrow(() -> e);
    }
    long nowMs = group.report().map(GroupReport::timeMs).orElseGet(Times::nowMs);
    Explanation.Builder explanation = Explanation.of("Group " + name, nowMs);
    List<Finding> denials = groupDenials(reports, name, nowMs, explanation);
    group.queue().ifPresent(_ -> explanation.findings(QueueHeapFindings.refusals(reports, name)));
    List<String> ids =
        group.members().stream()
            .map(GroupEvidence::clientId)
            .distinct()
            .limit(MAX_CLIENT_IDS)
            .toList();
    ClientsView clients =
        ids.isEmpty()
            ? new ClientsView(List.of(), List.of(), false, false, List.of())
            : clients(
                reports, ClientsQuery.all().ofClients(ids).includingPartitions(), explanation);
    boolean hasAllFetches =
        !clients.isTruncated() && reports.withoutFencedBrokers(clients.missing()).isEmpty();
    return explainFromEvidence(
        new GroupEvidence(group, clients.clients(), hasAllFetches, nowMs),
        explanation.findings(denials));
  }

  static Explanation explainFromEvidence(GroupEvidence evidence, Explanation.Builder explanation) {
    GroupView group = evidence.group();
    List<Finding> findings = findings(evidence);
    explanation.findings(findings);
    if (group.report().isEmpty()) {
      explanation.addGapsThatPreventVerdict(
          Unknown.Reason.NO_HISTORY,
          "Without the coordinator's report, rebalances and a growing lag cannot be seen.");
    } else if (group.members().isEmpty()
        && group.partitions().stream().allMatch(it -> it.committed().isEmpty())) {
      explanation.addGapsThatPreventVerdict(
          Unknown.Reason.NO_HISTORY,
          "The group has neither members nor offsets, so nothing shows whether records wait for"
              + " it.");
    } else if (group.queue().isEmpty() && findings.stream().noneMatch(Finding::isProblem)) {
      explanation.addGapsThatPreventVerdict(
          CrashLoopFindings.unclearProgressGap(evidence).stream().toList());
      if (findings.stream().noneMatch(GroupExplainer::explainsLag)) {
        explanation.addGapsThatPreventVerdict(StuckFindings.unclearProgressGaps(evidence));
      }
    }
    addHistory(explanation, group.group(), evidence.events(), evidence.nowMs());
    addFacts(explanation, group, findings);
    return explanation.build();
  }

  /**
   * Returns an explanation that the group has no coordinator. Returns empty if a coordinator
   * responds after all, or if silent or older nodes leave that open.
   */
  private static Optional<Explanation> explainMissingCoordinator(Reports reports, String name) {
    Responses<GroupReport> responses = reports.askAll(new GroupQuery(name));
    if (responses.first().isPresent()
        || responses.missing().stream().allMatch(MissingNode::isSilent)
        || responses.missing().stream().anyMatch(it -> it.reason() == MissingNode.Reason.TOO_OLD)) {
      return Optional.empty();
    }
    Finding finding =
        Finding.of(
                GroupProblem.COORDINATOR_UNAVAILABLE,
                "No node coordinates the group, so its consumers can neither join nor commit.")
            .details(
                responses.missing().stream().map(MissingNode::message).limit(MAX_DETAILS).toList())
            .step(
                "Check the topic that stores the groups.",
                ShellCommand.of("explain topic", Topic.GROUP_METADATA_TOPIC_NAME));
    return Optional.of(Explanation.of("Group " + name, Times.nowMs()).finding(finding).build());
  }

  /**
   * Collects the findings about a group's current state. Lag gets a finding of its own only if no
   * other problem explains it.
   */
  private static List<Finding> findings(GroupEvidence evidence) {
    List<Finding> findings = new ArrayList<>(DeliveryFindings.obstacles(evidence));
    CrashLoopFindings.stuck(evidence)
        .filter(_ -> findings.stream().noneMatch(Finding::isProblem))
        .or(() -> AbsenceFindings.noMembers(evidence))
        .ifPresent(findings::add);
    Optional<QueueView> queue = evidence.group().queue();
    if (queue.isPresent()) {
      findings.addAll(QueueHeapFindings.of(queue.get()));
      findings.addAll(QueueFindings.of(evidence, queue.get()));
    } else {
      RebalanceFindings.waitingForMemberFinding(evidence).ifPresent(findings::add);
      if (findings.stream().noneMatch(GroupExplainer::explainsLag)) {
        StuckFindings.stuck(evidence)
            .or(() -> LagFindings.growingLagFinding(evidence))
            .or(() -> StuckFindings.rareCommits(evidence))
            .ifPresent(findings::add);
      }
      OffsetFindings.outOfRange(evidence).ifPresent(findings::add);
    }
    findings.addAll(DeliveryFindings.nothingToRead(evidence));
    return findings;
  }

  private static boolean explainsLag(Finding finding) {
    return finding.isProblem() || finding.is(GroupProblem.NO_MEMBERS);
  }

  private static Explanation explainGroupWithoutConsumers(
      Reports reports, String name, boolean isMissing) {
    Responses<GroupReport> responses = reports.askAll(new GroupQuery(name));
    long nowMs = responses.first().map(GroupReport::timeMs).orElseGet(Times::nowMs);
    Explanation.Builder explanation = Explanation.of("Group " + name, nowMs);
    explanation.findings(groupDenials(reports, name, nowMs, explanation));
    if (isMissing) {
      explanation.finding(
          Finding.of(GroupProblem.NO_SUCH_GROUP, "There is no such group.")
              .because(
                  "No consumer has joined it or committed for it, or it has expired or was"
                      + " deleted.")
              .step("Check the consumer's group.id.", ShellCommand.of("groups list")));
    } else {
      explanation.fact("Its members are not consumers, so it has no lag.");
    }
    responses
        .first()
        .ifPresentOrElse(
            report -> addHistory(explanation, name, report.events(), nowMs),
            () ->
                explanation.addGapsThatPreventVerdict(
                    Unknown.Reason.NO_HISTORY, "No coordinator reported the group's history."));
    return explanation.build();
  }

  private static List<Finding> groupDenials(
      Reports reports, String name, long nowMs, Explanation.Builder explanation) {
    return DeliveryFindings.groupDenials(
        name, clients(reports, ClientsQuery.all().refused(), explanation).clients(), nowMs);
  }

  private static ClientsView clients(
      Reports reports, ClientsQuery query, Explanation.Builder explanation) {
    ClientsView view = ClientsView.read(reports, query);
    explanation.unknowns(Unknown.of(view.missing()));
    if (view.ownOnly()) {
      explanation.unknown(
          Unknown.Reason.NOT_AUTHORIZED,
          "The fetches and refusals of other users' clients need Describe on the cluster.");
    }
    if (view.isTruncated()) {
      explanation.unknown(Unknown.Reason.TRUNCATED, "Only the busiest clients were looked at.");
    }
    return view;
  }

  private static void addHistory(
      Explanation.Builder explanation, String name, List<GroupEvent> events, long nowMs) {
    RebalanceFindings.history(name, events, nowMs).ifPresent(explanation::finding);
    explanation
        .findings(OffsetFindings.history(name, events))
        .events(events.stream().map(event -> event.asEvent(name)).toList());
  }

  private static void addFacts(
      Explanation.Builder explanation, GroupView group, List<Finding> findings) {
    explanation.fact(GroupWords.summary(group) + ".").unknowns(Unknown.of(group.missing()));
    group.queue().map(GroupWords::describeUnfinishedRecords).ifPresent(explanation::fact);
    if (group.queue().filter(queue -> !queue.isComplete()).isPresent()) {
      explanation.addGapsThatPreventVerdict(
          Unknown.Reason.NO_RESPONSE, GroupWords.INCOMPLETE_QUEUE);
    }
    GroupWords.describeRecordsWithoutCommit(group).ifPresent(explanation::fact);
    if (group.lagMs().orElse(0) > 0) {
      explanation.fact(GroupWords.oldestUnread(group.lagMs().getAsLong()));
    }
    Optional<String> trend = group.trend().map(GroupWords::trend);
    if (group.lag() > 0
        && findings.stream().noneMatch(it -> it.is(GroupProblem.RARE_COMMITS))
        && findings.stream().noneMatch(it -> trend.equals(Optional.of(it.what())))) {
      trend.ifPresentOrElse(
          explanation::fact,
          () ->
              explanation.unknown(
                  Unknown.Reason.NO_HISTORY,
                  "The coordinator has too few samples of the lag for a trend. Ask again in"
                      + " half a minute."));
    }
    group.rebalances().stream()
        .findFirst()
        .ifPresent(it -> explanation.fact(GroupWords.lastRebalance(it)));
    if (group.report().filter(report -> report.omitted() > 0).isPresent()) {
      explanation.unknown(
          Unknown.Reason.TRUNCATED,
          "The coordinator's report had no room for all members and partitions.");
    }
  }

  /**
   * Returns findings about the few groups that rebalance most often, among those of a topic or of
   * the whole cluster.
   */
  public static List<Finding> rebalancingFindings(Reports reports, Optional<String> topic) {
    record Suspect(int node, GroupsReport.Summary summary) {}
    return reports.askAll(new GroupsQuery(Optional.empty(), topic, 2)).byNode().entrySet().stream()
        .flatMap(
            node -> node.getValue().groups().stream().map(it -> new Suspect(node.getKey(), it)))
        .sorted(Comparator.comparingInt(it -> -it.summary().recentRebalances()))
        .limit(4 * MAX_REBALANCING_GROUPS)
        .flatMap(it -> rebalancingFindings(reports, it.node(), it.summary().group()).stream())
        .limit(MAX_REBALANCING_GROUPS)
        .toList();
  }

  private static Optional<Finding> rebalancingFindings(Reports reports, int node, String name) {
    return reports
        .ask(node, new GroupQuery(name))
        .first()
        .flatMap(report -> RebalanceFindings.ongoingRebalanceProblem(name, report));
  }
}
