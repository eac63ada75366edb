package io.barnabas.admin.explain.cluster;

import io.barnabas.admin.AdminException;
import io.barnabas.admin.Blocking;
import io.barnabas.admin.client.MissingNode;
import io.barnabas.admin.client.Reports;
import io.barnabas.admin.client.Responses;
import io.barnabas.admin.cluster.BalancerView;
import io.barnabas.admin.cluster.ClusterAdvice;
import io.barnabas.admin.cluster.ClusterHealth;
import io.barnabas.admin.cluster.ClusterView;
import io.barnabas.admin.cluster.ClusterView.Member;
import io.barnabas.admin.cluster.NodeProbe;
import io.barnabas.admin.cluster.QuorumView;
import io.barnabas.admin.events.ClusterHistory;
import io.barnabas.admin.events.EventSubject;
import io.barnabas.admin.explain.ClusterCause;
import io.barnabas.admin.explain.Explanation;
import io.barnabas.admin.explain.Finding;
import io.barnabas.admin.explain.Severity;
import io.barnabas.admin.explain.ShellCommand;
import io.barnabas.admin.explain.TopicCause;
import io.barnabas.admin.explain.Unknown;
import io.barnabas.admin.explain.balancer.BalancerFindings;
import io.barnabas.admin.explain.group.GroupSurvey;
import io.barnabas.admin.explain.mirror.MirrorCause;
import io.barnabas.admin.explain.mirror.MirrorFindings;
import io.barnabas.admin.explain.topic.BrokerStates;
import io.barnabas.admin.explain.topic.ClientFindings;
import io.barnabas.admin.explain.topic.ReplicaFindings;
import io.barnabas.admin.explain.topic.SetAsideFindings;
import io.barnabas.admin.explain.topic.TieringFindings;
import io.barnabas.admin.schemas.UnsupportedRecords;
import io.barnabas.admin.topics.PartitionPage;
import io.barnabas.admin.units.Amounts;
import io.barnabas.admin.units.Times;
import io.barnabas.reports.balancer.BalancerQuery;
import io.barnabas.reports.clients.ClientsQuery;
import io.barnabas.reports.clients.ClientsReport;
import io.barnabas.reports.events.EventsQuery;
import io.barnabas.reports.node.DiskReport;
import io.barnabas.reports.node.DiskState;
import io.barnabas.reports.node.NodeQuery;
import io.barnabas.reports.node.NodeReport;
import io.barnabas.reports.replicas.PartitionsQuery;
import io.barnabas.reports.replicas.SetAsideQuery;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.IntPredicate;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListTransactionsOptions;
import org.apache.kafka.clients.admin.TransactionListing;
import org.apache.kafka.clients.admin.TransactionState;
import org.apache.kafka.common.errors.ApiException;

/**
 * Asks the nodes about the cluster or one node, and puts the findings together. The cluster's
 * problems are those of {@link ClusterHealth}, its nodes' history, its groups and its mirrors. The
 * problems of clients have a verdict of their own.
 */
public final class ClusterExplainer {
  private static final int TRANSACTIONS_LIMIT_MS = 2_000;

  private final Reports reports;
  private final ClusterHealth health;
  private final BrokerStates brokers;
  private final Responses<NodeReport> nodes;
  private final long nowMs;
  private final Explanation.Builder out;

  private ClusterExplainer(String subject, Reports reports, ClusterHealth health) {
    this.reports = reports;
    this.health = health;
    nodes = reports.askAll(new NodeQuery());
    brokers = BrokerStates.read(reports);
    nowMs = nodes.first().map(NodeReport::timeMs).orElseGet(Times::nowMs);
    out = Explanation.of(subject, nowMs);
  }

  public static Explanation cluster(NodeProbe probe, Admin admin, Reports reports) {
    return cluster(ClusterHealth.read(probe), admin, reports);
  }

  public static Explanation cluster(ClusterHealth health, Admin admin, Reports reports) {
    return health
        .view()
        .map(view -> new ClusterExplainer("The cluster", reports, health).cluster(admin, view))
        .orElseGet(() -> explainStartingNode("The cluster", health));
  }

  /**
   * Explains a broker or a voter.
   *
   * @throws AdminException if the cluster has no such node
   */
  public static Explanation node(NodeProbe probe, Reports reports, int id) {
    ClusterHealth health = ClusterHealth.read(probe);
    return health
        .view()
        .map(view ->
            new ClusterExplainer("Node " + id, reports, health).node(view, member(view, id)))
        .orElseGet(() -> explainStartingNode("Node " + id, health));
  }

  private static Member member(ClusterView view, int id) {
    return view.members().stream()
        .filter(member -> member.id() == id)
        .findFirst()
        .orElseThrow(
            () -> new AdminException("The cluster has no broker or voter %s.".formatted(id)));
  }

  /**
   * Returns the explanation for when the queried node is still starting, and can report only the
   * state of its quorum.
   */
  private static Explanation explainStartingNode(String subject, ClusterHealth health) {
    return Explanation.of(subject, Times.nowMs())
        .findings(List.of(ClusterAdvice.startingNodeFinding(health.quorumView())))
        .build();
  }

  private Explanation cluster(Admin admin, ClusterView view) {
    out.separatingClients();
    for (Finding finding : problems(view)) {
      // Perhaps only this machine cannot reach the node. Its gap makes the verdict "cannot tell".
      boolean isOnlySilent = finding.is(ClusterCause.NODE_SILENT) && view.showsNoProblem();
      if (finding.is(ClusterCause.NO_ACTIVE_CONTROLLER) && isQuorumMerelySlow(view)) {
        out.addGapsThatPreventVerdict(
            Unknown.Reason.NO_RESPONSE, "The quorum was not described in time.");
      } else {
        out.finding(isOnlySilent ? finding.withSeverity(Severity.NOTE) : finding);
      }
    }
    view.tiering()
        .flatMap(it -> TieringFindings.failure(it, Times.nowMs()))
        .ifPresent(out::finding);
    out.findings(view.losses().findings());
    UnsupportedRecords.finding(view.unsupportedSchemaRecords()).ifPresent(out::finding);
    out.findings(findingsAboutRunningNodes(view));
    // Failing steps of mirrors are already reported as failing background tasks.
    MirrorFindings.read(admin, reports, nodes.byNode().keySet(), Optional.empty()).stream()
        .filter(finding -> !finding.is(MirrorCause.MIRROR_STEP_FAILS))
        .forEach(out::finding);
    List<Finding> notes = new ArrayList<>();
    health.balancer().map(BalancerFindings::ofCluster).ifPresent(notes::addAll);
    notes.addAll(SettingFindings.of(nodes.byNode()));
    nodes
        .byNode()
        .forEach((id, report) ->
            report.disks().stream()
                .filter(UsageFindings::fillsSoon)
                .forEach(disk -> notes.add(UsageFindings.disk(id, disk))));
    if (!nodes.byNode().isEmpty()) {
      out.findings(
          ClientFindings.refusedWritesOfCluster(reports.askAll(ClientsQuery.all().refused())));
      GroupSurvey.ofCluster(admin, reports).addTo(out);
      SetAsideFindings.note(reports.ask(nodes.byNode().keySet(), SetAsideQuery.ALL))
          .ifPresent(notes::add);
    }
    // Kafka's admin client would wait for a silent broker.
    if (view.members().stream().noneMatch(member -> member.state() == Member.State.SILENT)) {
      notes.addAll(longTransactions(admin));
      AclFindings.addTo(out, admin);
    }
    notes.forEach(note -> out.finding(note.withSeverity(Severity.NOTE)));
    out.fact(
        "%s %s, %s and %s: %s offline, %s under-replicated."
            .formatted(
                view.activeController().isPresent()
                    ? "The cluster has"
                    : "As last known, the cluster had",
                Amounts.count(view.members().size(), "node"),
                Amounts.count(health.topics().orElseThrow(), "topic"),
                Amounts.count(health.partitions().orElseThrow(), "partition"),
                Amounts.count(view.withoutLeader()),
                Amounts.count(view.underReplicated())));
    view.activeController()
        .ifPresent(id -> out.fact("Node %s is the active controller.".formatted(id)));
    view.tasks().backupSentence().ifPresent(out::fact);
    addGaps(view, _ -> true);
    return buildWithEvents(EventsQuery.latest(Explanation.MAX_EVENTS));
  }

  /** Whether the active controller responds, although the quorum's description came too late. */
  private boolean isQuorumMerelySlow(ClusterView view) {
    return view.quorum().state() == QuorumView.State.UNKNOWN
        && nodes.byNode().entrySet().stream()
            .anyMatch(it ->
                it.getValue().cluster().activeController().equals(OptionalInt.of(it.getKey())));
  }

  /**
   * Returns the findings that do not make a partition unavailable: failing tasks, flapping nodes,
   * stray folders and exhausted heap shares.
   */
  private List<Finding> findingsAboutRunningNodes(ClusterView view) {
    List<Finding> findings = new ArrayList<>(TaskFindings.of(view.tasks(), nowMs));
    ClusterHistory recent = ClusterHistory.read(reports, StabilityFindings.query(nowMs));
    findings.addAll(new StabilityFindings(view.members(), recent.events()).all());
    nodes
        .byNode()
        .forEach((id, report) ->
            report.disks().forEach(it -> UsageFindings.strays(id, it).ifPresent(findings::add)));
    nodes
        .byNode()
        .forEach((id, it) -> findings.addAll(HeapFindings.of(id, it.heap(), it.timeMs())));
    return findings;
  }

  /**
   * Records the nodes that gave no report, or gave it too late, as missing information, since they
   * may have any problem.
   */
  private void addGaps(ClusterView view, IntPredicate concerns) {
    List<MissingNode> missing =
        nodes.missing().stream().filter(it -> concerns.test(it.node())).toList();
    out.addGaps(brokers.gaps(missing));
    for (int id : view.late()) {
      if (concerns.test(id) && missing.stream().noneMatch(it -> it.node() == id && it.isSilent())) {
        out.addGapsThatPreventVerdict(
            Unknown.Reason.NO_RESPONSE, "Node %s did not report its state in time.".formatted(id));
      }
    }
  }

  private List<Finding> longTransactions(Admin admin) {
    ListTransactionsOptions options =
        new ListTransactionsOptions()
            .filterStates(List.of(TransactionState.ONGOING))
            .filterOnDuration(ClientFindings.LONG_TRANSACTION_MS)
            .timeoutMs(TRANSACTIONS_LIMIT_MS);
    try {
      List<String> ids =
          Blocking.await(admin.listTransactions(options).all()).stream()
              .map(TransactionListing::transactionalId)
              .sorted()
              .toList();
      if (ids.isEmpty()) {
        return List.of();
      }
      String what =
          ("%s open for more than %s, such as '%s'. Consumers with read_committed wait"
                  + " for open transactions.")
              .formatted(
                  Amounts.countIs(ids.size(), "transaction"),
                  Amounts.duration(ClientFindings.LONG_TRANSACTION_MS),
                  ids.getFirst());
      return List.of(
          Finding.of(TopicCause.OPEN_TRANSACTION, what)
              .step("See which partitions wait.", ShellCommand.of("transactions list")));
    } catch (ApiException e) {
      out.unknowns(List.of(Unknown.of("Transactions cannot be listed.", e)));
      return List.of();
    }
  }

  private Explanation node(ClusterView view, Member member) {
    int id = member.id();
    List<Finding> problems =
        problems(view).stream()
            .filter(each ->
                each.node().equals(OptionalInt.of(id))
                    || each.is(ClusterCause.NO_ACTIVE_CONTROLLER))
            .map(each -> each.onNode(OptionalInt.empty()))
            .toList();
    out.findings(problems);
    findingsAboutRunningNodes(view).stream()
        .filter(it -> it.node().equals(OptionalInt.of(id)))
        .forEach(out::finding);
    // Without an active controller, the advice is about the quorum alone.
    if (member.state() != Member.State.OK
        && problems.stream().allMatch(it -> it.is(ClusterCause.NO_ACTIVE_CONTROLLER))) {
      out.finding(
          member.state() == Member.State.FENCED
              ? brokers.fencedBrokerFinding(id, view.hasSpareBrokersFor(id))
              : Finding.of(ClusterCause.NODE_SILENT, "Node %s does not respond.".formatted(id))
                  .step(ClusterAdvice.restartAdvice(List.of(id))));
    }
    BalancerQuery moves = BalancerQuery.page(0, BalancerQuery.MAX_LIMIT);
    BalancerView.of(reports.ask(nodes.byNode().keySet(), moves).byNode())
        .ifPresent(it -> out.findings(BalancerFindings.ofNode(it, id)));
    Optional<NodeReport> report = Optional.ofNullable(nodes.byNode().get(id));
    report.ifPresent(it -> addUsage(id, it));
    report.ifPresent(it -> out.findings(SettingFindings.of(Map.of(id, it))));
    out.fact(
        "The node is a %s%s."
            .formatted(
                Amounts.list(member.roles()),
                member.isActiveController() ? ". It is the active controller" : ""));
    if (member.isBroker()) {
      out.fact(
          "It has %s, and leads %s."
              .formatted(
                  Amounts.count(member.replicas(), "replica"),
                  Amounts.count(member.leads(), "partition")));
    }
    report.ifPresent(it ->
        out.fact("It has run for %s.".formatted(Amounts.duration(it.timeMs() - it.startedMs()))));
    addGaps(view, node -> node == id);
    return buildWithEvents(EventsQuery.latest(Explanation.MAX_EVENTS).ofNode(id));
  }

  private void addUsage(int id, NodeReport report) {
    for (DiskReport disk : report.disks()) {
      if (disk.state() == DiskState.OK) {
        out.finding(UsageFindings.disk(id, disk));
      }
    }
    out.findings(SetAsideFindings.of(reports.ask(id, SetAsideQuery.ALL)));
    Responses<ClientsReport> clients = reports.ask(id, ClientsQuery.top(UsageFindings.MAX_NAMED));
    UsageFindings.nodeLoadFinding(
            id, report, clients.first().map(ClientsReport::clients).orElse(List.of()))
        .ifPresent(out::finding);
    out.unknowns(brokers.gaps(clients.missing()));
  }

  private List<Finding> problems(ClusterView view) {
    List<Finding> replicas = List.of();
    boolean areWell = health.withoutLeader().orElse(0L) + health.underReplicated().orElse(0L) == 0;
    if (!areWell && !nodes.byNode().isEmpty()) {
      PartitionPage page =
          PartitionPage.read(
              reports, new PartitionsQuery(Optional.empty(), true, 0, PartitionsQuery.MAX_LIMIT));
      replicas = ReplicaFindings.of(page, brokers);
      if (page.total() > page.partitions().size()) {
        out.unknown(
            Unknown.Reason.TRUNCATED,
            "Only %s of the %s unhealthy partitions were examined."
                .formatted(page.partitions().size(), Amounts.count(page.total())));
      }
    }
    return new HealthFindings(view, brokers, nodes.byNode(), replicas).all();
  }

  /**
   * Adds the latest events about nodes, and builds the explanation. Events of partitions are left
   * out, because they would crowd out the others.
   */
  private Explanation buildWithEvents(EventsQuery query) {
    ClusterHistory history =
        ClusterHistory.read(reports, query.ofKinds(EventSubject.NODES.kinds()));
    return out.events(history.events()).unknowns(history.unknowns()).build();
  }
}
