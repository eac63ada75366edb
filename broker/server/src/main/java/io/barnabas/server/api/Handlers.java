package io.barnabas.server.api;

import io.barnabas.control.ControllerEndpoints;
import io.barnabas.control.membership.MembershipRequests;
import io.barnabas.coordinator.group.GroupCommand;
import io.barnabas.coordinator.group.GroupsState;
import io.barnabas.coordinator.runtime.Coordinator;
import io.barnabas.net.ApiHandler;
import io.barnabas.net.peers.Peers;
import io.barnabas.server.forwarding.EnvelopeHandler;
import io.barnabas.server.forwarding.ForwardingHandler;
import io.barnabas.server.telemetry.ClientMetricsReceiver;
import io.barnabas.server.telemetry.ClientTelemetry;
import io.barnabas.server.verification.TransactionVerifier;
import io.barnabas.settings.DelegationTokenSettings;
import io.barnabas.settings.NodeSettings;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.message.ApiMessageType.ListenerType;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;

/**
 * All APIs that a node serves, one handler for each.
 *
 * @param forClients the APIs that clients use
 * @param forNodes these and the APIs between nodes. The handlers trust their callers to be nodes,
 *     so access rules or the network must protect them
 */
public record Handlers(
    Map<ApiKeys, ApiHandler<?>> forClients, Map<ApiKeys, ApiHandler<?>> forNodes) {

  /** Copies the maps. */
  public Handlers {
    forClients = Map.copyOf(forClients);
    forNodes = Map.copyOf(forNodes);
  }

  /**
   * The parts that some handlers need beside the context.
   *
   * @param members answers the registrations and heartbeats of nodes; empty on a lone node
   * @param groups the coordinator of this node's groups
   * @param transactions the coordinator of this node's transactions
   * @param coordinators the connections to other nodes that coordinate transactions; empty on a
   *     lone node
   * @param clientMetrics takes the metrics of clients; if it is empty, clients are not asked
   */
  public record Parts(
      Optional<MembershipRequests> members,
      Coordinator<GroupsState, GroupCommand> groups,
      TransactionCoordination transactions,
      Optional<Peers> coordinators,
      Optional<ClientMetricsReceiver> clientMetrics) {}

  /** Builds the handlers of a node. */
  public static Handlers of(ControlContext context, Parts parts) {
    NodeSettings settings = context.atStart();
    List<ApiHandler<?>> handlers = new ArrayList<>();
    TransactionVerifier verifier =
        new TransactionVerifier(
            context.world(),
            new TransactionCoordinators(context, parts.coordinators(), api -> find(handlers, api)));
    handlers.addAll(
        DataApis.handlers(
            context.world(),
            context.replicas(),
            context.quotas(),
            new DataApis.Others(context::image, verifier),
            new DataApis.Limits(
                settings.fetchMaxBytes(),
                settings.fetchSessionSlots(),
                context.forwarder().map(_ -> settings.listenersForNodes()).orElse(Set.of())
                    ::contains,
                settings.readsByRack())));
    handlers.add(new MetadataHandler(context));
    handlers.add(new DescribeTopicPartitionsHandler(context));
    handlers.add(new SaslHandshakeHandler());
    handlers.add(new SaslAuthenticateHandler());
    handlers.add(new DescribeClusterHandler(context));
    handlers.add(new DescribeConfigsHandler(context));
    handlers.add(new ListConfigResourcesHandler(context));
    handlers.add(new DescribeClientQuotasHandler(context));
    handlers.add(new DescribeAclsHandler(context));
    handlers.add(new DescribeUserScramCredentialsHandler(context));
    handlers.add(new DescribeLogDirsHandler(context));
    handlers.add(new AlterReplicaLogDirsHandler(context));
    handlers.add(new ListPartitionReassignmentsHandler(context));
    handlers.addAll(GroupApis.handlers(context, new Groups(parts.groups()), verifier));
    handlers.addAll(
        TransactionApis.handlers(
            context,
            new Transactions(
                context::image,
                parts.transactions().coordinator(),
                new ProducerIds(context::newProducerIds))));
    parts.clientMetrics().ifPresent(each -> handlers.addAll(telemetry(context, each)));
    List<ApiHandler<?>> decided =
        new ArrayList<>(ControllerApis.ofClients(context, parts.members()));
    handlers.replaceAll(
        each -> DataChanges.APIS.contains(each.api()) ? new AuditedHandler<>(each, context) : each);
    for (ApiHandler<?> handler : decided) {
      handlers.add(new AuditedHandler<>(forwarding(context, handler), context));
    }
    addDelegationTokens(context, handlers, decided);
    // The levels of loggers are each node's own.
    IncrementalAlterConfigsHandler configs = new IncrementalAlterConfigsHandler(context);
    decided.add(configs);
    handlers.add(
        new AuditedHandler<>(
            new LoggerLevelsHandler(
                new KeyStoreReloadHandler(alwaysForwarding(context, configs), settings),
                context.nodeId(),
                LoggerLevels.ofProgram()),
            context));
    List<ApiHandler<?>> all = new ArrayList<>(handlers);
    all.addAll(ofNodes(context, parts.members(), decided));
    return new Handlers(byApi(context, handlers), byApi(context, all));
  }

  /**
   * Adds the handlers for delegation tokens.
   *
   * @param decided gets those that the active controller runs for other nodes
   */
  private static void addDelegationTokens(
      ControlContext context, List<ApiHandler<?>> handlers, List<ApiHandler<?>> decided) {
    // A reference to the constructor would load its class also on a node without the key.
    Optional<DelegationTokenSettings> settings = context.atStart().delegationTokens();
    Optional<DelegationTokens> tokens =
        settings.isPresent() ? Optional.of(new DelegationTokens(settings.get())) : Optional.empty();
    DescribeDelegationTokenHandler describe = new DescribeDelegationTokenHandler(context, tokens);
    handlers.add(new DelegationTokenGate<>(context, describe, describe, context.audit()));
    for (DelegationTokenHandler<?> handler :
        List.<DelegationTokenHandler<?>>of(
            new CreateDelegationTokenHandler(context, tokens),
            new RenewDelegationTokenHandler(context, tokens),
            new ExpireDelegationTokenHandler(context, tokens))) {
      decided.add(handler);
      handlers.add(gate(context, handler));
    }
  }

  private static <Q extends ApiMessage> ApiHandler<Q> gate(
      ControlContext context, DelegationTokenHandler<Q> handler) {
    return new DelegationTokenGate<>(
        context, handler, alwaysForwarding(context, handler), context.audit());
  }

  private static List<ApiHandler<?>> telemetry(
      ControlContext context, ClientMetricsReceiver receiver) {
    ClientTelemetry telemetry = new ClientTelemetry(context.world().clock(), context::image);
    return List.of(
        new GetTelemetrySubscriptionsHandler(context, telemetry),
        new PushTelemetryHandler(
            context.world().clock(), context.atStart().telemetryMaxBytes(), telemetry, receiver));
  }

  /** The handlers at the listeners of a node, which slow down clients that take too much time. */
  public record AtListeners(
      Map<String, Map<ApiKeys, ApiHandler<?>>> byName, Map<ApiKeys, ApiHandler<?>> others) {
    /** The handlers at one listener. */
    public Map<ApiKeys, ApiHandler<?>> of(String listener) {
      return byName.getOrDefault(listener, others);
    }
  }

  /**
   * Adds request quotas to the handlers for clients. The APIs between nodes have no quota. Neither
   * have this node's own requests, which use the unmetered handlers.
   */
  public AtListeners metered(ControlContext context) {
    Map<ApiKeys, ApiHandler<?>> all = new EnumMap<>(forNodes);
    Map<ApiKeys, ApiHandler<?>> metered = new EnumMap<>(forClients);
    metered.replaceAll((api, handler) -> metered(context, handler));
    forClients
        .keySet()
        .forEach(api -> all.computeIfPresent(api, (_, each) -> metered(context, each)));
    Map<String, Map<ApiKeys, ApiHandler<?>>> byName = new HashMap<>();
    context.atStart().listenersForNodes().forEach(listener -> byName.put(listener, all));
    byName.put(ControllerEndpoints.REVERSE_LISTENER, all);
    byName.put(context.atStart().cluster().security().listener(), ofController(context, all));
    return new AtListeners(byName, metered);
  }

  /**
   * The APIs that Kafka serves at a controller listener, without the Fetch of its quorum. Clients
   * see from the lack of Metadata that this is no broker. A lone node only describes itself there:
   * earlier releases left that port closed.
   */
  private static Map<ApiKeys, ApiHandler<?>> ofController(
      ControlContext context, Map<ApiKeys, ApiHandler<?>> all) {
    Set<ApiKeys> own = Set.of(ApiKeys.API_VERSIONS, ApiKeys.DESCRIBE_CLUSTER, ApiKeys.FETCH);
    Set<ApiKeys> ofLoneNode =
        Set.of(ApiKeys.DESCRIBE_QUORUM, ApiKeys.SASL_HANDSHAKE, ApiKeys.SASL_AUTHENTICATE);
    List<ApiHandler<?>> handlers = new ArrayList<>();
    handlers.add(metered(context, new DescribeControllersHandler(context)));
    all.values().stream()
        .filter(each -> each.api().inScope(ListenerType.CONTROLLER) && !own.contains(each.api()))
        .filter(each -> context.forwarder().isPresent() || ofLoneNode.contains(each.api()))
        .forEach(handlers::add);
    return byApi(context, handlers);
  }

  private static <Q extends ApiMessage> ApiHandler<Q> metered(
      ControlContext context, ApiHandler<Q> handler) {
    return new MeteredRequests<>(context.world().clock(), context.quotas(), handler);
  }

  private static Optional<ApiHandler<?>> find(List<ApiHandler<?>> handlers, ApiKeys api) {
    return handlers.stream()
        .filter(handler -> handler.api() == api)
        .<ApiHandler<?>>map(handler -> handler)
        .findFirst();
  }

  /**
   * The handlers of the APIs between nodes; none on a lone node.
   *
   * @param decided the handlers of the requests that other nodes forward for clients
   */
  private static List<ApiHandler<?>> ofNodes(
      ControlContext context, Optional<MembershipRequests> members, List<ApiHandler<?>> decided) {
    if (context.forwarder().isEmpty()) {
      return List.of();
    }
    List<ApiHandler<?>> handlers = new ArrayList<>(ControllerApis.ofNodes(context));
    handlers.add(new EnvelopeHandler(context.controller(), context.admission(), decided));
    members.ifPresent(
        some -> {
          handlers.add(new BrokerRegistrationHandler(some));
          handlers.add(new BrokerHeartbeatHandler(some));
          handlers.add(new ControllerRegistrationHandler(some));
        });
    return handlers;
  }

  private static Map<ApiKeys, ApiHandler<?>> byApi(
      ControlContext context, List<ApiHandler<?>> handlers) {
    Map<ApiKeys, ApiHandler<?>> byApi = new EnumMap<>(ApiKeys.class);
    for (ApiHandler<?> handler : handlers) {
      byApi.put(handler.api(), handler);
    }
    byApi.put(
        ApiKeys.API_VERSIONS, ApiVersionsHandler.of(handlers, context::image, context.nodeId()));
    return byApi;
  }

  private static ApiHandler<?> forwarding(ControlContext context, ApiHandler<?> handler) {
    return context.forwarder().isPresent() && handler instanceof DescribeQuorumHandler quorum
        ? new QuorumFromAnyNodeHandler(context, context.forwarder().get(), quorum)
        : alwaysForwarding(context, handler);
  }

  private static <Q extends ApiMessage> ApiHandler<Q> alwaysForwarding(
      ControlContext context, ApiHandler<Q> handler) {
    return context
        .forwarder()
        .<ApiHandler<Q>>map(forwarder -> new ForwardingHandler<>(forwarder, handler))
        .orElse(handler);
  }
}
