package io.barnabas.admin.client;

import io.barnabas.admin.AdminException;
import io.barnabas.admin.ErrorMessages;
import io.barnabas.admin.client.MissingNode.Reason;
import io.barnabas.admin.world.AdminWorld;
import io.barnabas.reports.OperationRequest;
import io.barnabas.reports.Query;
import io.barnabas.reports.json.InvalidJsonException;
import io.barnabas.reports.tags.OperationFields;
import io.barnabas.world.Printable;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Properties;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.AdminClientConfig;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.AuthenticationException;
import org.apache.kafka.common.errors.SaslAuthenticationException;
import org.apache.kafka.common.errors.UnsupportedVersionException;
import org.apache.kafka.common.message.DescribeClusterRequestData;
import org.apache.kafka.common.message.DescribeClusterResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.DescribeClusterRequest;
import org.apache.kafka.common.requests.DescribeClusterResponse;
import org.apache.kafka.common.requests.MetadataRequest;
import org.apache.kafka.common.requests.MetadataResponse;
import org.apache.kafka.common.utils.Utils;

/**
 * Sends Barnabas's diagnostic queries to brokers, and returns their reports together with the
 * brokers that gave none. A silent broker delays a query by one second, and no active controller is
 * needed. Connects at the first query, and keeps no background thread. Thread-safe.
 */
public final class Reports implements AutoCloseable {
  private static final int SILENCE_LIMIT_MS = 1_000;

  /**
   * How long to wait for a fenced broker's first reaction. The wait is short because such a broker
   * is most likely down, but it is still asked because it may be running with a hung disk.
   */
  private static final int FENCED_SILENCE_LIMIT_MS = 300;

  /**
   * How long to wait for a response without which the work cannot go on: that of the last bootstrap
   * server, or any that a {@link #patient} client needs.
   */
  private static final int LONG_SILENCE_LIMIT_MS = 5_000;

  private final Properties config;
  private final int silenceLimitMs;

  /** The connections to each node, by {@code host:port}. */
  private final Map<String, NodeLink> links;

  /** The brokers that the last response named. */
  private volatile List<Node> known = List.of();

  private final AtomicBoolean isClosed;

  /** Creates a client from the configuration of an admin client, without connecting yet. */
  public Reports(Properties config) {
    this.config = config;
    silenceLimitMs = SILENCE_LIMIT_MS;
    links = new ConcurrentHashMap<>();
    isClosed = new AtomicBoolean();
  }

  private Reports(Reports shared, int silenceLimitMs) {
    config = shared.config;
    this.silenceLimitMs = silenceLimitMs;
    links = shared.links;
    isClosed = shared.isClosed;
    known = shared.known;
  }

  /**
   * Returns a client that waits five seconds for a silent broker. A view can leave out a slow
   * broker, but a change would fail without its report. Both clients share their connections, so
   * closing one closes both.
   */
  public Reports patient() {
    return new Reports(this, LONG_SILENCE_LIMIT_MS);
  }

  public String clientId() {
    return config.getProperty("client.id", "");
  }

  /**
   * The registered brokers by id, with the fenced ones, as of the last response.
   *
   * @throws AdminException if no bootstrap server responds
   */
  public List<Node> brokers() {
    if (known.isEmpty()) {
      bootstrap();
    }
    return known;
  }

  /**
   * Returns the missing nodes without the fenced brokers, which neither lead nor coordinate
   * anything.
   */
  public List<MissingNode> withoutFencedBrokers(List<MissingNode> missing) {
    return missing.stream().filter(it -> find(it.node()).filter(Node::isFenced).isEmpty()).toList();
  }

  /**
   * Returns a sentence on each missing node that should have reported. Fenced brokers, older
   * releases and Apache Kafka are not expected to.
   */
  public List<String> unexpectedGaps(List<MissingNode> missing) {
    return withoutFencedBrokers(missing).stream()
        .filter(node -> node.reason() != Reason.TOO_OLD)
        .map(MissingNode::message)
        .distinct()
        .toList();
  }

  /**
   * Returns false if an unfenced broker failed to respond to its last query. Callers check this
   * before they use Kafka's admin client, which may choose that broker and then block or fail.
   */
  public boolean allUnfencedBrokersResponded() {
    return known.stream().noneMatch(it -> !it.isFenced() && link(it).wasSilent());
  }

  /**
   * Creates a {@link NodeClient} with the same configuration, for Kafka's own requests. The caller
   * closes it.
   */
  public NodeClient nodeClient() {
    return new NodeClient(config, true);
  }

  /** Creates such a client with another {@code client.id}. The caller closes it. */
  public NodeClient nodeClient(String clientId) {
    Properties own = new Properties();
    own.putAll(config);
    own.put("client.id", clientId);
    return new NodeClient(own, true);
  }

  /** Sends a query to all registered brokers in parallel, and returns their reports. */
  public <R> Responses<R> askAll(Query<R> query) {
    List<Integer> asked = brokers().stream().map(Node::id).toList();
    Responses<R> responses = ask(asked, query);
    List<Integer> joined = known.stream().map(Node::id).filter(id -> !asked.contains(id)).toList();
    return Responses.merge(List.of(responses, ask(joined, query)));
  }

  public <R> Responses<R> ask(int node, Query<R> query) {
    return ask(List.of(node), query);
  }

  /** Sends a query, or an idempotent change, to these brokers in parallel. */
  public <R> Responses<R> ask(Collection<Integer> nodes, OperationRequest<R> query) {
    if (nodes.isEmpty()) {
      return Responses.merge(List.of());
    }
    if (!nodes.stream().allMatch(id -> find(id).isPresent())) {
      refresh();
    }
    List<Node> before = known;
    Responses<R> responses = askAtOnce(nodes, query);
    if (before.equals(known)
        && responses.missing().stream().anyMatch(MissingNode::isSilent)
        && responses.missing().size() == nodes.size()) {
      refresh();
    }
    // A broker may have come back at another address.
    List<Integer> moved =
        responses.missing().stream()
            .filter(MissingNode::isSilent)
            .map(MissingNode::node)
            .filter(id -> find(id).filter(now -> !before.contains(now)).isPresent())
            .toList();
    List<MissingNode> others =
        responses.missing().stream().filter(each -> !moved.contains(each.node())).toList();
    return Responses.merge(
        List.of(new Responses<>(responses.byNode(), others), askAtOnce(moved, query)));
  }

  /**
   * Sends a query to one broker after the other, until one reports or refuses. Unfenced brokers
   * that responded last time are tried first.
   */
  public <R> Responses<R> askAny(Query<R> query) {
    List<Responses<R>> tried = new ArrayList<>();
    for (Node node : sortByLikelyToRespond(brokers())) {
      Responses<R> attempt = askOne(node.id(), query);
      tried.add(attempt);
      if (attempt.missing().stream().allMatch(each -> each.reason() == Reason.REFUSED)) {
        break;
      }
    }
    return Responses.merge(tried);
  }

  /**
   * Sends an idempotent request of Kafka's own protocol to a broker that has just responded to a
   * query.
   *
   * @return empty if the response takes longer than the limit
   */
  public Optional<AbstractResponse> request(
      int node, AbstractRequest.Builder<?> request, int limitMs) {
    return find(node).flatMap(broker -> link(broker).send(request, silenceLimitMs, limitMs));
  }

  private <R> Responses<R> askAtOnce(Collection<Integer> nodes, OperationRequest<R> query) {
    Executor threads = task -> AdminWorld.current().start("barnabas-query", task);
    List<CompletableFuture<Responses<R>>> responses =
        nodes.stream()
            .distinct()
            .map(id ->
                CompletableFuture.completedFuture(id)
                    .thenApplyAsync(_ -> askOne(id, query), threads))
            .toList();
    try {
      return Responses.merge(responses.stream().map(CompletableFuture::join).toList());
    } catch (CompletionException e) {
      throw e.getCause() instanceof RuntimeException cause ? cause : e;
    }
  }

  /** Sends a query, or an idempotent change, to one known broker on the calling thread. */
  public <R> Responses<R> askOne(int id, OperationRequest<R> query) {
    Optional<Node> node = find(id);
    if (node.isEmpty()) {
      String message = "Node %s is not a broker of this cluster.".formatted(id);
      return Responses.of(new MissingNode(id, Reason.SILENT, "", message, OptionalLong.empty()));
    }
    NodeLink link = link(node.get());
    try {
      Optional<DescribeClusterResponseData> response =
          send(link, Optional.of(query), silenceLimitMs(node.get()));
      if (response.isEmpty()) {
        return missing(id, link, Reason.SILENT, "", "Node %s does not respond.".formatted(id));
      }
      Errors error = Errors.forCode(response.get().errorCode());
      if (error != Errors.NONE) {
        throw error.exception(response.get().errorMessage());
      }
      return OperationFields.response(response.get(), query)
          .map(report -> Responses.of(id, report))
          .orElseGet(() -> tooOld(id, link));
    } catch (UnsupportedVersionException e) {
      return tooOld(id, link);
    } catch (AuthenticationException e) {
      String message = "Node %s cannot be asked. %s".formatted(id, ErrorMessages.of(e));
      String error = e instanceof SaslAuthenticationException ? Errors.forException(e).name() : "";
      return missing(id, link, Reason.SILENT, error, message);
    } catch (ApiException e) {
      String message = ErrorMessages.sentence("Node %s refused: %s".formatted(id, e.getMessage()));
      Errors error = Errors.forException(e);
      return missing(id, link, Reason.REFUSED, error.name(), Printable.line(message));
    } catch (InvalidJsonException e) {
      String message = "The report of node %s cannot be read. %s".formatted(id, e.getMessage());
      return missing(id, link, Reason.TOO_OLD, "", Printable.line(message));
    }
  }

  private static <R> Responses<R> tooOld(int id, NodeLink link) {
    String message =
        "Node %s cannot report this: it runs an older release, or Apache Kafka.".formatted(id);
    return missing(id, link, Reason.TOO_OLD, "", message);
  }

  private static <R> Responses<R> missing(
      int id, NodeLink link, Reason reason, String error, String message) {
    return Responses.of(new MissingNode(id, reason, error, message, link.lastHeardMs()));
  }

  private Optional<Node> find(int id) {
    return known.stream().filter(each -> each.id() == id).findFirst();
  }

  private List<Node> sortByLikelyToRespond(List<Node> nodes) {
    // The ranks are computed before sorting, because other threads change the links.
    Map<Node, Integer> ranks = new HashMap<>();
    nodes.forEach(
        each -> ranks.put(each, (each.isFenced() ? 2 : 0) + (link(each).wasSilent() ? 1 : 0)));
    return nodes.stream()
        .sorted(Comparator.comparingInt(each -> ranks.getOrDefault(each, 0)))
        .toList();
  }

  private int silenceLimitMs(Node node) {
    return node.isFenced() ? FENCED_SILENCE_LIMIT_MS : silenceLimitMs;
  }

  /** Refreshes the list of brokers from the first node that responds. */
  private void refresh() {
    if (known.isEmpty()) {
      bootstrap();
      return;
    }
    for (Node node : sortByLikelyToRespond(known)) {
      try {
        if (refreshBrokersFrom(link(node), silenceLimitMs(node))) {
          return;
        }
      } catch (AuthenticationException _) {
        // Another node may respond. A query to this one reports the failure.
      }
    }
  }

  private void bootstrap() {
    List<String> servers =
        new AdminClientConfig(config).getList(AdminClientConfig.BOOTSTRAP_SERVERS_CONFIG);
    List<AuthenticationException> failedHandshakes = new ArrayList<>();
    for (int i = 0; i < servers.size(); i++) {
      String server = servers.get(i);
      NodeLink link = link(new Node(0, Utils.getHost(server), Utils.getPort(server)));
      int limitMs = i == servers.size() - 1 ? LONG_SILENCE_LIMIT_MS : silenceLimitMs;
      try {
        if (refreshBrokersFrom(link, limitMs)) {
          return;
        }
      } catch (AuthenticationException e) {
        failedHandshakes.add(e);
      }
    }
    if (!failedHandshakes.isEmpty()) {
      throw failedHandshakes.getFirst();
    }
    throw new AdminException("No broker responds at %s.".formatted(String.join(", ", servers)));
  }

  /** Updates the list of brokers from one node. Returns whether the node responded. */
  private boolean refreshBrokersFrom(NodeLink link, int silenceLimitMs) {
    try {
      return send(link, Optional.empty(), silenceLimitMs).isPresent();
    } catch (UnsupportedVersionException e) {
      // Kafka before 2.8 has no DescribeCluster.
      Optional<AbstractResponse> response =
          link.send(new MetadataRequest.Builder(List.of(), true), silenceLimitMs);
      response.ifPresent(each -> updateKnownBrokers(((MetadataResponse) each).brokers().stream()));
      return response.isPresent();
    }
  }

  private Optional<DescribeClusterResponseData> send(
      NodeLink link, Optional<OperationRequest<?>> query, int silenceLimitMs) {
    Optional<DescribeClusterResponseData> response =
        link.send(new Request(query), silenceLimitMs)
            .map(each -> ((DescribeClusterResponse) each).data());
    response.filter(each -> !each.brokers().isEmpty()).ifPresent(this::updateKnownBrokers);
    return response;
  }

  private void updateKnownBrokers(DescribeClusterResponseData response) {
    updateKnownBrokers(
        response.brokers().stream()
            .map(it -> new Node(it.brokerId(), it.host(), it.port(), it.rack(), it.isFenced())));
  }

  private void updateKnownBrokers(Stream<Node> brokers) {
    known = brokers.sorted(Comparator.comparingInt(Node::id)).toList();
    Set<String> addresses = known.stream().map(Reports::address).collect(Collectors.toSet());
    links.forEach((address, link) -> {
      if (!addresses.contains(address) && links.remove(address, link)) {
        link.close();
      }
    });
  }

  private static String address(Node node) {
    return node.host() + ":" + node.port();
  }

  private NodeLink link(Node node) {
    NodeLink link =
        links.computeIfAbsent(address(node), _ -> new NodeLink(config, node.host(), node.port()));
    if (isClosed.get()) {
      link.close();
    }
    return link;
  }

  @Override
  public void close() {
    isClosed.set(true);
    links.values().forEach(NodeLink::close);
  }

  /**
   * Builds a DescribeCluster request, which may carry a query. It includes the fenced brokers if
   * the negotiated version allows that.
   */
  private static final class Request extends AbstractRequest.Builder<DescribeClusterRequest> {
    private static final int FIRST_VERSION_WITH_FENCED = 2;

    private final Optional<OperationRequest<?>> query;

    Request(Optional<OperationRequest<?>> query) {
      super(ApiKeys.DESCRIBE_CLUSTER);
      this.query = query;
    }

    @Override
    public DescribeClusterRequest build(short version) {
      DescribeClusterRequestData request =
          query
              .map(OperationFields::toDescribeClusterRequest)
              .orElseGet(DescribeClusterRequestData::new);
      request.setIncludeFencedBrokers(version >= FIRST_VERSION_WITH_FENCED);
      return new DescribeClusterRequest(request, version);
    }
  }
}
