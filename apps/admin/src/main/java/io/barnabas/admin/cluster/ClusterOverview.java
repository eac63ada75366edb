package io.barnabas.admin.cluster;

import io.barnabas.admin.client.MissingNode;
import io.barnabas.admin.client.Reports;
import io.barnabas.admin.client.Responses;
import io.barnabas.reports.balancer.BalancerQuery;
import io.barnabas.reports.events.Event;
import io.barnabas.reports.events.EventKind;
import io.barnabas.reports.events.EventsQuery;
import io.barnabas.reports.events.EventsReport;
import io.barnabas.reports.node.DiskReport;
import io.barnabas.reports.node.NodeQuery;
import io.barnabas.reports.node.NodeReport;
import io.barnabas.reports.node.PartitionCounts;
import io.barnabas.reports.node.Rates;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.requests.DescribeQuorumResponse;

/**
 * The nodes of a cluster with their disks and traffic. It is made of the nodes' own sums, so its
 * cost hardly grows with the partitions, and it needs no active controller.
 *
 * @param rates of the nodes that have reported
 * @param balancer with its next moves; empty if the cluster has none
 */
public record ClusterOverview(
    long timeMs,
    String clusterId,
    OptionalInt activeController,
    Quorum quorum,
    int topics,
    PartitionCounts partitions,
    Rates rates,
    List<NodeView> nodes,
    List<MissingNode> missing,
    Optional<BalancerView> balancer) {
  private static final int MAX_MOVES = 50;
  private static final int QUORUM_LIMIT_MS = 3_000;

  /**
   * The timeout of DescribeQuorum when the active controller may be down. A quarter of it is used
   * if the overview has already waited for a missing node.
   */
  private static final int SHORT_QUORUM_LIMIT_MS = 1_000;

  private static final Set<EventKind> STATE_CHANGES =
      Set.of(
          EventKind.BROKER_REGISTERED,
          EventKind.BROKER_UNFENCED,
          EventKind.BROKER_FENCED,
          EventKind.BROKER_SHUTTING_DOWN);

  /**
   * The state of the controller quorum.
   *
   * @param voters empty if the state is unknown
   * @param message why there is no active controller; may be empty
   */
  public record Quorum(
      QuorumView.State state, OptionalInt epoch, List<Integer> voters, String message) {}

  /**
   * One broker or voter in the overview. Only a broker that has reported has a start time, rates
   * and disks.
   *
   * @param metadataLag how many entries of the metadata log the node lacks
   * @param lastHeardMs when a broker without a report last responded to this client
   * @param lastEvent when and why a fenced broker was fenced
   */
  public record NodeView(
      int node,
      Optional<String> address,
      Optional<String> rack,
      boolean isBroker,
      boolean isVoter,
      ClusterView.Member.State state,
      int leads,
      int replicas,
      OptionalLong metadataLag,
      Optional<Long> startedMs,
      Optional<String> version,
      OptionalLong lastHeardMs,
      Optional<Event> lastEvent,
      Optional<Rates> rates,
      List<NodeReport.TopicRates> busiest,
      List<DiskReport> disks) {}

  private record Sources(
      Responses<NodeReport> responses,
      NodeReport.Cluster cluster,
      QuorumView quorum,
      Map<Integer, Node> brokers,
      List<Event> events) {
    NodeView node(int id) {
      Optional<Node> broker = Optional.ofNullable(brokers.get(id));
      Optional<NodeReport> report = Optional.ofNullable(responses.byNode().get(id));
      Optional<MissingNode> absence =
          responses.missing().stream().filter(each -> each.node() == id).findFirst();
      NodeReport.Assignment assigned =
          cluster.assignments().stream()
              .filter(each -> each.node() == id)
              .findFirst()
              .orElseGet(() -> new NodeReport.Assignment(id, 0, 0));
      boolean isSilent =
          broker.isPresent()
              ? absence.filter(MissingNode::isSilent).isPresent()
              : quorum.isSilent(id);
      boolean isFenced = cluster.fencedBrokers().contains(id);
      return new NodeView(
          id,
          broker.map(it -> it.host() + ":" + it.port()),
          broker.map(Node::rack),
          broker.isPresent(),
          quorum.isVoter(id),
          isFenced
              ? ClusterView.Member.State.FENCED
              : isSilent ? ClusterView.Member.State.SILENT : ClusterView.Member.State.OK,
          assigned.leads(),
          assigned.replicas(),
          quorum.lag(id),
          report.map(NodeReport::startedMs),
          report.flatMap(NodeReport::version),
          absence.map(MissingNode::lastHeardMs).orElse(OptionalLong.empty()),
          events.stream()
              .filter(each -> isFenced && each.node().equals(OptionalInt.of(id)))
              .max(Comparator.comparingLong(Event::sequence)),
          report.map(NodeReport::rates),
          report.map(NodeReport::busiest).orElse(List.of()),
          report.map(NodeReport::disks).orElse(List.of()));
    }
  }

  /**
   * Builds the overview from the reports of all brokers.
   *
   * @throws RuntimeException if no broker reports; see {@link Responses#firstOrThrow}
   */
  public static ClusterOverview read(Reports reports) {
    Responses<NodeReport> responses = reports.askAll(new NodeQuery());
    // Among equal metadata versions, prefer a node with an active controller: it is not cut off
    // from the others.
    Map.Entry<Integer, NodeReport> newest =
        responses.highest(it ->
            2 * it.cluster().metadataVersion()
                + (it.cluster().activeController().isPresent() ? 1 : 0));
    NodeReport.Cluster cluster = newest.getValue().cluster();
    QuorumView quorum = quorum(reports, newest.getKey(), cluster.activeController(), responses);
    Map<Integer, Node> brokers =
        reports.brokers().stream().collect(Collectors.toMap(Node::id, each -> each));
    List<Event> events =
        cluster.fencedBrokers().isEmpty()
            ? List.of()
            : reports
                .ask(
                    newest.getKey(),
                    EventsQuery.latest(EventsQuery.MAX_LIMIT).ofKinds(STATE_CHANGES).current())
                .first()
                .map(EventsReport::events)
                .orElse(List.of());
    Sources sources = new Sources(responses, cluster, quorum, brokers, events);
    List<Integer> voters =
        quorum.voters().stream().map(QuorumView.Controller::id).sorted().toList();
    return new ClusterOverview(
        newest.getValue().timeMs(),
        cluster.id(),
        quorum.state() == QuorumView.State.UNKNOWN ? cluster.activeController() : quorum.leader(),
        new Quorum(
            quorum.state(),
            quorum.epoch() < 0 ? OptionalInt.empty() : OptionalInt.of(quorum.epoch()),
            voters,
            quorum.sentence()),
        cluster.topics(),
        cluster.partitions(),
        responses.byNode().values().stream().map(NodeReport::rates).reduce(Rates.NONE, Rates::plus),
        Stream.concat(brokers.keySet().stream(), voters.stream())
            .distinct()
            .sorted()
            .map(sources::node)
            .toList(),
        responses.missing(),
        BalancerView.of(
            reports.ask(responses.byNode().keySet(), BalancerQuery.page(0, MAX_MOVES)).byNode()));
  }

  private static QuorumView quorum(
      Reports reports, int node, OptionalInt active, Responses<NodeReport> responses) {
    int limitMs;
    if (active.isPresent() && responses.byNode().containsKey(active.getAsInt())) {
      limitMs = QUORUM_LIMIT_MS;
    } else {
      limitMs = SHORT_QUORUM_LIMIT_MS / (responses.missing().isEmpty() ? 1 : 4);
    }
    return reports
        .request(node, QuorumView.request(), limitMs)
        .map(response -> QuorumView.of(((DescribeQuorumResponse) response).data()))
        .orElseGet(() ->
            QuorumView.withoutData(
                active.isEmpty() ? QuorumView.State.LEADERLESS : QuorumView.State.UNKNOWN));
  }
}
