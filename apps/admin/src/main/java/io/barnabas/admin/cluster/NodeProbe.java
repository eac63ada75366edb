package io.barnabas.admin.cluster;

import static org.apache.kafka.clients.CommonClientConfigs.SECURITY_PROTOCOL_CONFIG;

import io.barnabas.admin.AdminException;
import io.barnabas.admin.Blocking;
import io.barnabas.admin.ErrorMessages;
import io.barnabas.admin.client.Deadline;
import io.barnabas.admin.client.NodeClient;
import io.barnabas.admin.client.PortProtocol;
import io.barnabas.admin.topics.TieringView;
import io.barnabas.admin.units.Times;
import io.barnabas.reports.Query;
import io.barnabas.reports.balancer.BalancerQuery;
import io.barnabas.reports.node.NodeQuery;
import io.barnabas.reports.node.TasksQuery;
import io.barnabas.reports.replicas.SetAsideQuery;
import io.barnabas.reports.replicas.WaitingLeadersQuery;
import io.barnabas.reports.schemas.UnsupportedCountQuery;
import io.barnabas.reports.tags.OperationFields;
import io.barnabas.reports.tiering.TieringReport;
import java.io.Closeable;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.SocketTimeoutException;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.config.TopicConfig;
import org.apache.kafka.common.errors.UnsupportedVersionException;
import org.apache.kafka.common.message.DescribeClusterRequestData;
import org.apache.kafka.common.message.DescribeClusterResponseData;
import org.apache.kafka.common.message.DescribeConfigsRequestData;
import org.apache.kafka.common.message.DescribeLogDirsRequestData;
import org.apache.kafka.common.message.ListPartitionReassignmentsRequestData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.DescribeClusterRequest;
import org.apache.kafka.common.requests.DescribeClusterResponse;
import org.apache.kafka.common.requests.DescribeConfigsRequest;
import org.apache.kafka.common.requests.DescribeConfigsResponse;
import org.apache.kafka.common.requests.DescribeLogDirsRequest;
import org.apache.kafka.common.requests.DescribeLogDirsResponse;
import org.apache.kafka.common.requests.DescribeQuorumResponse;
import org.apache.kafka.common.requests.ListPartitionReassignmentsRequest;
import org.apache.kafka.common.requests.ListPartitionReassignmentsResponse;
import org.apache.kafka.common.requests.MetadataRequest;
import org.apache.kafka.common.requests.MetadataResponse;

/**
 * Asks one node for its own view of the cluster. Kafka's admin client would instead switch to other
 * nodes, which may be down, and wait for them. Not thread-safe.
 */
public final class NodeProbe implements Closeable {
  /**
   * The node ID used for the probed address. It differs from the IDs of real nodes and of a
   * client's bootstrap nodes.
   */
  private static final int ID = Integer.MAX_VALUE;

  /**
   * The limit for requests that a running node serves from its memory. The deadline does not cut
   * these short: the command has nothing to show without them.
   */
  private static final int RESPONSE_LIMIT_MS = 5_000;

  /**
   * How long a leaderless quorum is polled again. Most elections end within this time, and so are
   * not reported as a lost majority.
   */
  private static final long ELECTION_LIMIT_NANOS = TimeUnit.MILLISECONDS.toNanos(400);

  private static final long PAUSE_MS = 100;
  private static final int MAX_MOVES = 10;

  private final Node node;
  private final Properties config;
  private final PortProtocol port;
  private final Deadline deadline;
  private final NodeClient client;
  private final Set<Integer> withoutReport = new HashSet<>();

  /** Prepares a client for the node. The first request connects. */
  public NodeProbe(
      InetSocketAddress address, PortProtocol port, Properties config, Deadline deadline) {
    this.config = config;
    this.deadline = deadline;
    node = new Node(ID, address.getHostString(), address.getPort());
    this.port = port;
    client = new NodeClient(config, true);
  }

  public String address() {
    return node.host() + ":" + node.port();
  }

  /**
   * Returns the state of the controller quorum, as the probed node reports it.
   *
   * @throws AdminException if the node has sent nothing by the deadline
   */
  QuorumView quorum() {
    // On a listener with SASL, a starting node also looks like a broker.
    boolean mayBeStarting = port != PortProtocol.BROKER || usesSasl();
    // Older releases of Apache Kafka close the connection on the newest version of the request.
    return (mayBeStarting ? quorumOfStarting() : Optional.<QuorumView>empty())
        .or(() -> quorum(client))
        .orElse(QuorumView.withoutData(QuorumView.State.UNKNOWN));
  }

  private boolean usesSasl() {
    return config.getProperty(SECURITY_PROTOCOL_CONFIG, "").startsWith("SASL");
  }

  /**
   * Sends DescribeQuorum without ApiVersions first, because a starting node serves that request but
   * does not list its versions. Returns empty if the connection fails.
   */
  private Optional<QuorumView> quorumOfStarting() {
    try (NodeClient blunt = new NodeClient(config, false)) {
      return quorum(blunt);
    }
  }

  /**
   * Reads the quorum's state through the given client, and polls briefly while an election may be
   * in progress. Returns empty if the connection fails.
   */
  private Optional<QuorumView> quorum(NodeClient by) {
    try {
      connect(by);
      long began = Times.nanos();
      QuorumView view = askForQuorum(by);
      while (mayBeElecting(view)
          && Times.nanos() - began < ELECTION_LIMIT_NANOS
          && deadline.allowsPause(PAUSE_MS)) {
        Blocking.sleep(PAUSE_MS);
        view = askForQuorum(by);
      }
      return Optional.of(view);
    } catch (SocketTimeoutException e) {
      if (port != PortProtocol.BROKER && !by.hasReceivedBytesFrom(node)) {
        throw noResponseException();
      }
      // The node runs, and waits for an active controller that is gone.
      deadline.recordTimeout();
      return Optional.of(QuorumView.withoutData(QuorumView.State.UNKNOWN));
    } catch (IOException e) {
      return Optional.empty();
    }
  }

  private void connect(NodeClient by) {
    int limitMs = port == PortProtocol.BROKER ? RESPONSE_LIMIT_MS : deadline.beginWait();
    if (!by.connect(node, limitMs)) {
      throw noResponseException();
    }
  }

  private static boolean mayBeElecting(QuorumView view) {
    return view.state() == QuorumView.State.LEADERLESS && view.hasMajority();
  }

  private QuorumView askForQuorum(NodeClient by) throws IOException {
    try {
      return QuorumView.of(
          ((DescribeQuorumResponse) by.ask(node, QuorumView.request(), deadline.beginWait()))
              .data());
    } catch (UnsupportedVersionException e) {
      return QuorumView.withoutData(QuorumView.State.UNTOLD);
    }
  }

  /** The cluster's id and all its brokers, with the fenced ones. */
  DescribeClusterResponseData cluster() {
    DescribeClusterRequestData request =
        new DescribeClusterRequestData().setIncludeFencedBrokers(true);
    try {
      return ((DescribeClusterResponse)
              client.ask(node, new DescribeClusterRequest.Builder(request), RESPONSE_LIMIT_MS))
          .data();
    } catch (IOException e) {
      throw noResponseException();
    }
  }

  MetadataResponse topics() {
    try {
      var response =
          (MetadataResponse)
              client.ask(node, MetadataRequest.Builder.allTopics(), RESPONSE_LIMIT_MS);
      if (response.errorCounts().containsKey(Errors.MESSAGE_TOO_LARGE)) {
        throw Errors.MESSAGE_TOO_LARGE.exception("The partitions exceed the console's limit.");
      }
      return response;
    } catch (IOException e) {
      throw noResponseException();
    }
  }

  private AdminException noResponseException() {
    String how = port == PortProtocol.UNASKED ? " over TLS" : "";
    return new AdminException(
        "%s accepts connections, but does not respond%s.".formatted(address(), how)
            + " If it is a node's port, the node is starting or hangs: see its log output.");
  }

  /**
   * Returns the replicas that are being added to each partition under reassignment, or empty if the
   * request gets no response in time.
   */
  Optional<Map<TopicPartition, List<Integer>>> addingReplicas() {
    var all = new ListPartitionReassignmentsRequestData().setTopics(null);
    try {
      var response =
          (ListPartitionReassignmentsResponse)
              client.ask(
                  node, new ListPartitionReassignmentsRequest.Builder(all), deadline.beginWait());
      Map<TopicPartition, List<Integer>> adding = new HashMap<>();
      for (var topic : response.data().topics()) {
        for (var each : topic.partitions()) {
          adding.put(
              new TopicPartition(topic.name(), each.partitionIndex()), each.addingReplicas());
        }
      }
      return Optional.of(adding);
    } catch (IOException e) {
      // Only the active controller has the reassignments, and it does not respond.
      deadline.recordTimeout();
      return Optional.empty();
    }
  }

  /**
   * Returns the balancer's state and next moves, or empty if the cluster has no balancer or the
   * node does not report it.
   *
   * @param brokers the brokers that are asked for the progress of running moves
   */
  Optional<BalancerView> balancer(Collection<Node> brokers) {
    Optional<BalancerView> view = askForBalancer(List.of(node));
    return view.filter(it -> it.running() > 0).flatMap(_ -> askForBalancer(brokers)).or(() -> view);
  }

  private Optional<BalancerView> askForBalancer(Collection<Node> nodes) {
    return BalancerView.of(reports(nodes, BalancerQuery.page(0, MAX_MOVES)));
  }

  /**
   * Returns the state of tiered storage on these brokers, or empty if no partition is tiered. The
   * brokers are not asked if the probed node has no object store.
   */
  Optional<TieringView> tiering(Collection<Node> brokers) {
    Map<Integer, Optional<TieringReport>> own = responses(List.of(node), TieringView.ALL);
    if (!own.isEmpty() && present(own).values().stream().noneMatch(TieringReport::enabled)) {
      return Optional.empty();
    }
    return Optional.of(TieringView.of(reports(brokers, TieringView.ALL).values()))
        .filter(it -> it.partitions() > 0);
  }

  ClusterTasks tasks(Collection<Node> brokers, QuorumView quorum) {
    return ClusterTasks.of(reports(brokers, new TasksQuery()), quorum);
  }

  RecordLosses losses(Collection<Node> brokers) {
    return RecordLosses.fromReports(reports(brokers, SetAsideQuery.ALL));
  }

  /** How many records of {@code _schemas} the registry does not serve in full. */
  long unsupportedSchemaRecords(Collection<Node> brokers) {
    return reports(brokers, new UnsupportedCountQuery()).values().stream()
        .mapToLong(UnsupportedCountQuery.Report::count)
        .max()
        .orElse(0);
  }

  /** The partitions that these brokers lead, but do not serve. */
  Set<TopicPartition> unservedPartitions(Collection<Node> brokers) {
    Set<TopicPartition> all = new HashSet<>();
    reports(brokers, new WaitingLeadersQuery()).values().forEach(it -> all.addAll(it.partitions()));
    return all;
  }

  /**
   * Returns the IDs of the brokers that timed out, or whose connection failed before they sent a
   * report.
   */
  List<Integer> lateBrokers(Collection<Node> brokers) {
    return brokers.stream()
        .filter(it -> client.hasTimedOut(it) || withoutReport.contains(it.id()))
        .map(Node::id)
        .sorted()
        .toList();
  }

  /** By broker, a sentence on why the TLS handshake or the authentication with it failed. */
  Map<Integer, String> failedHandshakes(Collection<Node> brokers) {
    Map<Integer, String> reasons = new HashMap<>();
    for (Node each : brokers) {
      client.failedHandshake(each).ifPresent(it -> reasons.put(each.id(), ErrorMessages.of(it)));
    }
    return reasons;
  }

  /**
   * Returns {@code min.insync.replicas} of each topic, by name. Topics that were deleted meanwhile
   * are left out.
   */
  Map<String, Integer> minInsyncReplicas(List<String> topics) {
    var request = new DescribeConfigsRequestData();
    for (String topic : topics) {
      request
          .resources()
          .add(
              new DescribeConfigsRequestData.DescribeConfigsResource()
                  .setResourceType(ConfigResource.Type.TOPIC.id())
                  .setResourceName(topic)
                  .setConfigurationKeys(List.of(TopicConfig.MIN_IN_SYNC_REPLICAS_CONFIG)));
    }
    Map<String, Integer> settings = new HashMap<>();
    try {
      var response =
          (DescribeConfigsResponse)
              client.ask(node, new DescribeConfigsRequest.Builder(request), RESPONSE_LIMIT_MS);
      for (var each : response.data().results()) {
        Errors error = Errors.forCode(each.errorCode());
        if (error == Errors.NONE) {
          settings.put(each.resourceName(), Integer.parseInt(each.configs().getFirst().value()));
        } else if (error != Errors.UNKNOWN_TOPIC_OR_PARTITION) {
          throw error.exception(each.errorMessage());
        }
      }
    } catch (IOException e) {
      throw noResponseException();
    }
    return settings;
  }

  /**
   * Connects to the probed node, and returns whether the handshake succeeds. The node's first byte
   * must arrive within the limit.
   */
  public boolean tryConnect(int silenceLimitMs) {
    return !client.connect(List.of(node), silenceLimitMs).isEmpty();
  }

  private <R> Map<Integer, R> reports(Collection<Node> nodes, Query<R> query) {
    return present(responses(nodes, query));
  }

  private static <R> Map<Integer, R> present(Map<Integer, Optional<R>> responses) {
    Map<Integer, R> reports = new HashMap<>();
    responses.forEach((id, report) -> report.ifPresent(it -> reports.put(id, it)));
    return reports;
  }

  /**
   * Sends a query to the nodes, and returns each response by node ID, empty if it carries no
   * report. Nodes that do not respond by the deadline are left out.
   */
  private <R> Map<Integer, Optional<R>> responses(Collection<Node> nodes, Query<R> query) {
    var request = OperationFields.toDescribeClusterRequest(query);
    Map<Integer, Optional<R>> responses = new HashMap<>();
    client
        .askAll(nodes, () -> new DescribeClusterRequest.Builder(request), deadline.beginWait())
        .forEach((id, response) ->
            responses.put(
                id, OperationFields.response(((DescribeClusterResponse) response).data(), query)));
    nodes.stream()
        .map(Node::id)
        .filter(id -> !responses.containsKey(id))
        .forEach(withoutReport::add);
    return responses;
  }

  /** The disks of each broker; leaves out brokers that are silent until the deadline. */
  Map<Integer, BrokerDisks> disks(Collection<Node> brokers) {
    DescribeLogDirsRequestData everything = new DescribeLogDirsRequestData().setTopics(null);
    Map<Integer, BrokerDisks> disks = new HashMap<>();
    List<Node> connected = client.connect(brokers, deadline.beginWait());
    if (connected.size() + failedHandshakes(brokers).size() < brokers.size()) {
      deadline.recordTimeout();
    }
    client
        .askAll(
            connected, () -> new DescribeLogDirsRequest.Builder(everything), deadline.beginWait())
        .forEach((id, body) -> disks.put(id, BrokerDisks.of((DescribeLogDirsResponse) body)));
    reports(connected.stream().filter(it -> disks.containsKey(it.id())).toList(), new NodeQuery())
        .forEach((id, report) ->
            disks.computeIfPresent(id, (_, its) -> its.withReports(report.disks())));
    return disks;
  }

  @Override
  public void close() {
    client.close();
  }
}
