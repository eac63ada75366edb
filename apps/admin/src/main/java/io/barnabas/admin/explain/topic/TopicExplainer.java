package io.barnabas.admin.explain.topic;

import io.barnabas.admin.client.MissingNode;
import io.barnabas.admin.client.Reports;
import io.barnabas.admin.client.Responses;
import io.barnabas.admin.cluster.BalancerView;
import io.barnabas.admin.events.ClusterHistory;
import io.barnabas.admin.explain.Explanation;
import io.barnabas.admin.explain.Finding;
import io.barnabas.admin.explain.ShellCommand;
import io.barnabas.admin.explain.TopicCause;
import io.barnabas.admin.explain.Unknown;
import io.barnabas.admin.explain.balancer.BalancerFindings;
import io.barnabas.admin.explain.group.GroupExplainer;
import io.barnabas.admin.explain.mirror.MirrorCause;
import io.barnabas.admin.explain.mirror.MirrorFindings;
import io.barnabas.admin.topics.LedPartitions;
import io.barnabas.admin.topics.PartitionPage;
import io.barnabas.admin.topics.PartitionView;
import io.barnabas.admin.topics.PartitionView.ReplicaPosition;
import io.barnabas.admin.topics.TopicConfigs;
import io.barnabas.admin.transactions.TransactionSummary;
import io.barnabas.admin.units.Amounts;
import io.barnabas.reports.balancer.BalancerQuery;
import io.barnabas.reports.clients.ClientsQuery;
import io.barnabas.reports.clients.ClientsReport;
import io.barnabas.reports.events.EventsQuery;
import io.barnabas.reports.node.NodeQuery;
import io.barnabas.reports.node.NodeReport;
import io.barnabas.reports.replicas.PartitionsQuery;
import io.barnabas.reports.replicas.RetentionQuery;
import io.barnabas.reports.replicas.RetentionReport;
import io.barnabas.reports.replicas.SetAsideQuery;
import io.barnabas.reports.replicas.TopicReport;
import io.barnabas.reports.tiering.TieredPartition;
import io.barnabas.reports.tiering.TieringQuery;
import io.barnabas.reports.tiering.TieringReport;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.ApiException;

/** Asks the nodes about a topic or one of its partitions, and puts the findings together. */
public final class TopicExplainer {
  private final Admin admin;
  private final Reports reports;
  private final String topic;
  private final OptionalInt partition;

  private TopicExplainer(Admin admin, Reports reports, String topic, OptionalInt partition) {
    this.admin = admin;
    this.reports = reports;
    this.topic = topic;
    this.partition = partition;
  }

  public static Explanation partition(Admin admin, Reports reports, String topic, int partition) {
    return new TopicExplainer(admin, reports, topic, OptionalInt.of(partition)).explain();
  }

  public static Explanation topic(Admin admin, Reports reports, String topic) {
    return new TopicExplainer(admin, reports, topic, OptionalInt.empty()).explain();
  }

  /**
   * Builds the explanation, and builds it once more if a broker was fenced or unfenced meanwhile,
   * because the reports could then contradict each other.
   */
  private Explanation explain() {
    BrokerStates brokers = BrokerStates.read(reports);
    Explanation explanation = explain(brokers);
    return brokers.brokers().equals(reports.brokers())
        ? explanation
        : explain(BrokerStates.read(reports));
  }

  private Explanation explain(BrokerStates brokers) {
    return partition.isPresent() ? explainPartition(brokers) : explainTopic(brokers);
  }

  private Explanation explainPartition(BrokerStates brokers) {
    PartitionPage page = PartitionPage.read(reports, topic, partition.getAsInt());
    Explanation.Builder out =
        Explanation.of(
            "Partition " + new TopicPartition(topic, partition.getAsInt()), page.timeMs());
    facts(page.partitions().getFirst()).forEach(out::fact);
    streamFact(page.partitions().getFirst()).ifPresent(out::fact);
    return complete(out, page, page, brokers);
  }

  private Explanation explainTopic(BrokerStates brokers) {
    PartitionPage page = page(false);
    Explanation.Builder out = Explanation.of("Topic " + topic, page.timeMs());
    page.topic().ifPresent(sums -> facts(sums).forEach(out::fact));
    PartitionPage problems = page;
    if (page.total() > page.partitions().size()) {
      PartitionPage unhealthy = page(true);
      problems = unhealthy.total() > 0 ? unhealthy : page;
      out.unknown(
          Unknown.Reason.TRUNCATED,
          "At most %s of the %s partitions were examined for each question."
              .formatted(PartitionsQuery.MAX_LIMIT, Amounts.count(page.total())));
    }
    return complete(out, page, problems, brokers);
  }

  private PartitionPage page(boolean problemsOnly) {
    return PartitionPage.read(
        reports,
        new PartitionsQuery(Optional.of(topic), problemsOnly, 0, PartitionsQuery.MAX_LIMIT));
  }

  private Explanation complete(
      Explanation.Builder out, PartitionPage page, PartitionPage problems, BrokerStates brokers) {
    ReplicaFindings.of(problems, brokers)
        .forEach(each -> out.finding(each.onNode(OptionalInt.empty())));
    addSilentNodes(out, page, brokers);
    addMoves(out, page);
    addRefusedWrites(out, brokers);
    addTransactions(out, page, brokers);
    out.findings(GroupExplainer.rebalancingFindings(reports, Optional.of(topic)));
    out.findings(LeaderFindings.of(page.partitions()));
    out.findings(
        SetAsideFindings.of(reports.askAll(new SetAsideQuery(Optional.of(topic), partition))));
    Responses<TieringReport> tiering = reports.askAll(new TieringQuery(Optional.of(topic)));
    List<Finding> mirrored =
        MirrorFindings.read(admin, reports, tiering.byNode().keySet(), Optional.of(topic));
    List<Finding> tiered = tieringFindings(tiering, page.timeMs());
    out.findings(mirrored).findings(tiered);
    RetentionFindings retention = retention(out, brokers);
    // In a mirrored or a tiered topic, the segments on disk do not decide the log start.
    if (mirrored.stream().anyMatch(it -> it.is(MirrorCause.MIRROR_COPYING))) {
      out.findings(retention.compactions());
    } else if (!tiered.isEmpty()) {
      retention.policy().forEach(out::fact);
    } else {
      out.findings(retention.findings());
      retention.facts().forEach(out::fact);
    }
    ClusterHistory history =
        ClusterHistory.read(
            reports, EventsQuery.latest(Explanation.MAX_EVENTS).ofTopic(topic, partition));
    return out.events(history.events()).unknowns(history.unknowns()).build();
  }

  /**
   * Records the nodes that gave no report; they affect the verdict only if they have a replica.
   * Adds a finding if a silent node is in the ISR while no controller is active.
   */
  private void addSilentNodes(Explanation.Builder out, PartitionPage page, BrokerStates brokers) {
    out.unknowns(brokers.gaps(page.missing()))
        .addGaps(
            brokers.gaps(
                page.missing().stream()
                    .filter(it -> hasMatchingReplica(page, it.node(), _ -> true))
                    .toList()));
    List<Integer> inSync =
        page.missing().stream()
            .filter(it ->
                it.isSilent() && hasMatchingReplica(page, it.node(), ReplicaPosition::isInSync))
            .map(MissingNode::node)
            .toList();
    if (!inSync.isEmpty() && lacksActiveController()) {
      out.finding(
          Finding.of(
                  TopicCause.NO_ACTIVE_CONTROLLER,
                  "Writes with acks=all fail: the ISR has %s, from which there is no response."
                      .formatted(Amounts.nodes(inSync)))
              .because("Without an active controller, no leader is elected and no ISR shrinks.")
              .step("See which controllers must be started.", ShellCommand.of("explain cluster")));
    }
  }

  private static boolean hasMatchingReplica(
      PartitionPage page, int node, Predicate<ReplicaPosition> condition) {
    return page.partitions().stream()
        .flatMap(each -> each.replicas().stream())
        .anyMatch(replica -> replica.node() == node && condition.test(replica));
  }

  /**
   * Returns whether all responding nodes report that no controller is active. Returns false if the
   * user lacks Describe on the cluster.
   */
  private boolean lacksActiveController() {
    Collection<NodeReport> nodes = reports.askAll(new NodeQuery()).byNode().values();
    return !nodes.isEmpty()
        && nodes.stream().allMatch(it -> it.cluster().activeController().isEmpty());
  }

  /**
   * Adds the balancer's findings about the topic. Without Describe on the cluster there are none,
   * and only reassignments that have begun are shown.
   */
  private void addMoves(Explanation.Builder out, PartitionPage page) {
    Set<Integer> nodes =
        page.partitions().stream()
            .flatMap(each -> each.replicas().stream())
            .map(ReplicaPosition::node)
            .collect(Collectors.toSet());
    BalancerQuery query =
        new BalancerQuery(Optional.of(topic), partition, 0, PartitionsQuery.MAX_LIMIT, List.of());
    BalancerView.of(reports.askAll(query).byNode())
        .ifPresent(view -> out.findings(BalancerFindings.ofPartitions(view, nodes)));
  }

  private void addRefusedWrites(Explanation.Builder out, BrokerStates brokers) {
    Responses<ClientsReport> clients =
        reports.askAll(ClientsQuery.all().ofTopics(List.of(topic)).refused());
    out.findings(
            ClientFindings.refusedWrites(
                clients,
                refusal ->
                    refusal.topic().equals(Optional.of(topic))
                        && (partition.isEmpty() || refusal.partition().equals(partition))))
        .unknowns(brokers.gaps(clients.missing()));
    if (clients.byNode().values().stream().anyMatch(ClientsReport::ownOnly)) {
      out.unknown(
          Unknown.Reason.NOT_AUTHORIZED,
          "The clients of other users are left out: they need Describe on the cluster.");
    }
  }

  private void addTransactions(Explanation.Builder out, PartitionPage page, BrokerStates brokers) {
    Set<TopicPartition> held =
        page.partitions().stream()
            .filter(each -> each.replicas().stream().anyMatch(TopicExplainer::hasOpenTransaction))
            .map(each -> new TopicPartition(topic, each.partition()))
            .collect(Collectors.toSet());
    // Kafka's admin client would wait for a silent broker.
    if (held.isEmpty()
        || brokers.gaps(page.missing()).stream()
            .anyMatch(it -> it.reason() == Unknown.Reason.NO_RESPONSE)) {
      return;
    }
    try {
      out.findings(
          ClientFindings.openTransactions(
              TransactionSummary.holdingUp(admin, LedPartitions.find(admin, held))));
    } catch (ApiException e) {
      out.unknowns(List.of(Unknown.of("Transactions cannot be listed.", e)));
    }
  }

  private static boolean hasOpenTransaction(ReplicaPosition replica) {
    return replica.isLeader()
        && replica.lastStableOffset().orElse(0L) < replica.highWatermark().orElse(0L);
  }

  private List<Finding> tieringFindings(Responses<TieringReport> responses, long nowMs) {
    List<TieredPartition> partitions =
        responses.byNode().values().stream()
            .flatMap(report -> report.partitions().stream())
            .filter(it -> partition.isEmpty() || partition.getAsInt() == it.partition())
            .toList();
    return partitions.isEmpty()
        ? List.of()
        : TieringFindings.of(
            partitions,
            TopicConfigs.read(
                admin, reports.allUnfencedBrokersResponded() ? List.of(topic) : List.of()),
            nowMs);
  }

  private RetentionFindings retention(Explanation.Builder out, BrokerStates brokers) {
    Responses<RetentionReport> responses = reports.askAll(new RetentionQuery(topic, partition));
    List<RetentionReport> all = List.copyOf(responses.byNode().values());
    RetentionFindings retention =
        new RetentionFindings(
            topic,
            partition,
            all.stream().flatMap(each -> each.partitions().stream()).toList(),
            all.stream().mapToLong(RetentionReport::timeMs).max().orElse(0));
    for (Unknown gap : brokers.gaps(responses.missing())) {
      boolean isRefused = gap.reason() == Unknown.Reason.NOT_AUTHORIZED;
      out.unknown(
          gap.reason(),
          isRefused ? "Retention is left out: it needs DescribeConfigs on the topic." : gap.text());
    }
    return retention;
  }

  private static List<String> facts(TopicReport topic) {
    return List.of(
        "The topic has %s with %s. All replicas together take %s on disk."
            .formatted(
                Amounts.count(topic.partitions().total(), "partition"),
                Amounts.count(topic.replicationFactor(), "replica"),
                Amounts.bytes(topic.bytes())),
        "Clients write %s and read %s."
            .formatted(
                Amounts.rate(topic.rates().bytesInPerSecond()),
                Amounts.rate(topic.rates().bytesOutPerSecond())));
  }

  /** Says which followers are streamed. It is empty unless a leader has reported on a follower. */
  private static Optional<String> streamFact(PartitionView partition) {
    if (partition.replicas().stream().allMatch(it -> it.sinceCaughtUpMs().isEmpty())) {
      return Optional.empty();
    }
    List<Integer> streamed =
        partition.replicas().stream()
            .filter(ReplicaPosition::isStreamed)
            .map(ReplicaPosition::node)
            .toList();
    return Optional.of(
        streamed.isEmpty()
            ? "No follower is streamed; replication uses Fetch."
            : "The leader streams its records to %s.".formatted(Amounts.nodes(streamed)));
  }

  private static List<String> facts(PartitionView partition) {
    String replicas =
        "The replicas are on %s. %s"
            .formatted(
                Amounts.nodes(partition.replicas().stream().map(ReplicaPosition::node).toList()),
                partition.isr().isEmpty()
                    ? "The ISR is empty."
                    : "The ISR has %s; acks=all needs %s."
                        .formatted(Amounts.nodes(partition.isr()), partition.minIsr()));
    return partition.replicas().stream()
        .filter(each -> each.isLeader() && each.highWatermark().isPresent())
        .findFirst()
        .map(leader ->
            List.of(
                replicas,
                ("Node %s leads in epoch %s: log start offset %s, high watermark %s,"
                        + " log end offset %s.")
                    .formatted(
                        leader.node(),
                        partition.leaderEpoch(),
                        leader.logStartOffset().orElseThrow(),
                        leader.highWatermark().orElseThrow(),
                        leader.logEndOffset().orElseThrow())))
        .orElse(List.of(replicas));
  }
}
