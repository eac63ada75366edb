package io.barnabas.api.pipeline;

import io.barnabas.api.Feature;
import io.barnabas.api.InternalTopic;
import io.barnabas.api.Operation;
import io.barnabas.api.Route;
import io.barnabas.api.Route.Scope;
import io.barnabas.api.SharedDeclarations;
import io.barnabas.api.audit.AuditLog;
import io.barnabas.api.audit.Auditor;
import io.barnabas.api.audit.Change;
import io.barnabas.api.forwarding.EnvelopeHandler;
import io.barnabas.api.forwarding.ForwardInterceptor;
import io.barnabas.api.forwarding.Forwarder;
import io.barnabas.api.quotas.Quotas;
import io.barnabas.control.Controller;
import io.barnabas.control.ControllerEndpoints;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.net.Access;
import io.barnabas.net.Admission;
import io.barnabas.net.ApiHandler;
import io.barnabas.net.Client;
import io.barnabas.net.ClientActivity;
import io.barnabas.net.server.EnclosedRequest;
import io.barnabas.reports.tags.TaggedField;
import io.barnabas.world.World;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import org.apache.kafka.common.message.ApiMessageType.ListenerType;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.jspecify.annotations.Nullable;

/**
 * Takes each request to its feature's handler, through one chain: authorize, quota, audit, forward.
 * The connection runs the first step, {@link Admission}, before it looks up a handler. Thread-safe.
 */
public final class RequestPipeline {
  /** The only APIs at a standalone node's controller listener. */
  private static final Set<ApiKeys> OF_STANDALONE_CONTROLLER =
      Set.of(ApiKeys.DESCRIBE_QUORUM, ApiKeys.SASL_HANDSHAKE, ApiKeys.SASL_AUTHENTICATE);

  private static final Set<ApiKeys> CARRIERS =
      Set.of(ApiKeys.DESCRIBE_CLUSTER, ApiKeys.ALTER_PARTITION_REASSIGNMENTS);

  private final World world;
  private final Controller controller;
  private final Admission admission;
  private final Quotas quotas;
  private final AuditLog audit;
  private final Optional<Forwarder> forwarder;
  private final AtomicReference<@Nullable OperationTable> operations = new AtomicReference<>();
  private volatile List<Feature> features = List.of();
  private volatile List<Route<?>> routes = List.of();
  private volatile Map<ApiKeys, Route<?>> routesByApi = Map.of();
  private volatile Map<String, InternalTopic> topics = Map.of();

  /**
   * Creates a pipeline without routes. They are added by {@link #install}, because features need
   * the pipeline for their construction.
   *
   * @param forwarder empty on a standalone node, which is always the active controller
   */
  public RequestPipeline(
      World world,
      Controller controller,
      Admission admission,
      Quotas quotas,
      AuditLog audit,
      Optional<Forwarder> forwarder) {
    this.world = world;
    this.controller = controller;
    this.admission = admission;
    this.quotas = quotas;
    this.audit = audit;
    this.forwarder = forwarder;
  }

  /**
   * Registers the routes and internal topics of all features. Called once, before they start.
   *
   * @throws IllegalArgumentException if two features serve the same API
   */
  public void install(List<Feature> features) {
    List<Route<?>> all = new ArrayList<>();
    Map<String, InternalTopic> byName = new HashMap<>();
    for (Feature feature : features) {
      all.addAll(feature.routes());
      feature.topics().forEach(topic -> byName.put(topic.name(), topic));
    }
    Map<ApiKeys, Route<?>> byApi = new EnumMap<>(ApiKeys.class);
    for (Route<?> route : all) {
      ApiKeys api = route.handler().api();
      if (route.scope() != Scope.CONTROLLER_LISTENER && byApi.put(api, route) != null) {
        throw new IllegalArgumentException("Two features serve " + api);
      }
    }
    this.features = features;
    routes = all;
    routesByApi = byApi;
    topics = byName;
  }

  /** The operations of all features. */
  public List<Operation> operations() {
    return table().all();
  }

  private OperationTable table() {
    return Objects.requireNonNull(
        operations.updateAndGet(
            known -> known != null ? known : new OperationTable(world, quotas, features)));
  }

  /** The route of the operation in a request; empty if it carries none. */
  private Optional<Route<?>> findOperationRoute(Route<?> carrier, ApiMessage request) {
    return TaggedField.anyIn(request)
        ? table().route(carrier.handler(), request)
        : Optional.empty();
  }

  private Route<?> route(EnclosedRequest request) {
    Route<?> carrier = route(request.api());
    return findOperationRoute(carrier, request.message()).orElse(carrier);
  }

  /** The handler of a request that another node has forwarded; empty if that is not allowed. */
  private Optional<ApiHandler<?>> findForwardedHandler(EnclosedRequest request) {
    return Optional.ofNullable(routesByApi.get(request.api()))
        .<Route<?>>map(route -> findOperationRoute(route, request.message()).orElse(route))
        .filter(route -> route.scope() == Scope.FORWARDED)
        .map(Route::handler);
  }

  /**
   * Builds the handler chains, and returns a function from a listener's name to the handlers that
   * it serves.
   *
   * @param listenersForNodes the listeners that also serve the APIs between nodes
   */
  public Function<String, Map<ApiKeys, ? extends ApiHandler<?>>> handlersByListener(
      int nodeId, Set<String> listenersForNodes, String controllerListener) {
    List<ApiHandler<?>> forClients = chains(Scope.LOCAL);
    forClients.addAll(chains(Scope.FORWARDED));
    List<ApiHandler<?>> forNodes = new ArrayList<>(forClients);
    if (forwarder.isPresent()) {
      forNodes.addAll(handlers(Scope.BETWEEN_NODES));
      forNodes.add(new EnvelopeHandler(controller, admission, this::findForwardedHandler));
    }
    Map<String, Map<ApiKeys, ApiHandler<?>>> byName = new HashMap<>();
    Map<ApiKeys, ApiHandler<?>> ofNodes =
        byApi(forNodes, withRequestQuota(versions(forNodes, nodeId)));
    listenersForNodes.forEach(listener -> byName.put(listener, ofNodes));
    byName.put(ControllerEndpoints.REVERSE_LISTENER, ofNodes);
    List<ApiHandler<?>> ofController = controllerListenerHandlers(forNodes);
    byName.put(controllerListener, byApi(ofController, versions(ofController, nodeId)));
    Map<ApiKeys, ApiHandler<?>> others =
        byApi(forClients, withRequestQuota(versions(forClients, nodeId)));
    return listener -> byName.getOrDefault(listener, others);
  }

  private <Q extends ApiMessage> ApiHandler<Q> chain(Route<Q> route) {
    ApiHandler<Q> next = chainAfterQuota(route);
    if (CARRIERS.contains(next.api()) && route.scope() != Scope.CONTROLLER_LISTENER) {
      next =
          new OperationInterceptor<>(
              request -> findOperationRoute(route, request).map(this::chainAfterQuota), next);
    }
    return withRequestQuota(next);
  }

  /**
   * Builds the part of a route's chain that follows the quota check: audit, the console's size
   * limit, the arrival step, forwarding, and the handler.
   */
  private <Q extends ApiMessage> ApiHandler<Q> chainAfterQuota(Route<Q> route) {
    ApiHandler<Q> next = route.handler();
    if (route.scope() == Scope.FORWARDED && forwarder.isPresent()) {
      next = new ForwardInterceptor<>(forwarder.get(), next);
    }
    next = route.arrival().apply(next);
    if (ConsoleLimitInterceptor.appliesTo(next.api())) {
      next = new ConsoleLimitInterceptor<>(next, SharedDeclarations.CONSOLE.bytes());
    }
    if (route.auditor().isPresent()) {
      next = new AuditInterceptor<>(route.auditor().get(), audit, controller::image, next);
    }
    return next;
  }

  private <Q extends ApiMessage> ApiHandler<Q> withRequestQuota(ApiHandler<Q> next) {
    return new QuotaInterceptor<>(world.clock(), quotas, next);
  }

  private List<ApiHandler<?>> chains(Scope scope) {
    List<ApiHandler<?>> chains = new ArrayList<>();
    routes.stream()
        .filter(route -> route.scope() == scope)
        .forEach(route -> chains.add(chain(route)));
    return chains;
  }

  private List<ApiHandler<?>> handlers(Scope scope) {
    return routes.stream()
        .filter(route -> route.scope() == scope)
        .<ApiHandler<?>>map(Route::handler)
        .toList();
  }

  /**
   * Selects the handlers for the controller listener: the APIs that Kafka serves there, except the
   * Fetch of its quorum. The absence of Metadata tells clients that this is not a broker.
   */
  private List<ApiHandler<?>> controllerListenerHandlers(List<ApiHandler<?>> all) {
    Map<ApiKeys, ApiHandler<?>> served = new EnumMap<>(ApiKeys.class);
    all.stream()
        .filter(each -> each.api().inScope(ListenerType.CONTROLLER) && each.api() != ApiKeys.FETCH)
        .filter(each -> forwarder.isPresent() || OF_STANDALONE_CONTROLLER.contains(each.api()))
        .forEach(each -> served.put(each.api(), each));
    chains(Scope.CONTROLLER_LISTENER).forEach(each -> served.put(each.api(), each));
    return List.copyOf(served.values());
  }

  private ApiVersionsHandler versions(List<ApiHandler<?>> handlers, int nodeId) {
    return ApiVersionsHandler.of(handlers, controller::image, nodeId);
  }

  private static Map<ApiKeys, ApiHandler<?>> byApi(
      List<ApiHandler<?>> handlers, ApiHandler<?> versions) {
    Map<ApiKeys, ApiHandler<?>> byApi = new EnumMap<>(ApiKeys.class);
    handlers.forEach(handler -> byApi.put(handler.api(), handler));
    byApi.put(versions.api(), versions);
    return byApi;
  }

  /** The route of an API that a feature of this node must serve. */
  Route<?> route(ApiKeys api) {
    return Objects.requireNonNull(routesByApi.get(api), () -> "No feature serves " + api);
  }

  /**
   * Returns the declaration of the internal topic with this name, or empty if no feature declares
   * it.
   */
  public Optional<InternalTopic> topic(String name) {
    return Optional.ofNullable(topics.get(name));
  }

  ClusterImage image() {
    return controller.image();
  }

  boolean isStandalone() {
    return forwarder.isEmpty();
  }

  /** Has the active controller carry out a request with the ACLs and quotas of a client. */
  CompletableFuture<ApiMessage> forward(EnclosedRequest request, Client client) {
    ApiHandler<?> handler = route(request).handler();
    return forwarder
        .map(present -> present.forward(handler, request, client))
        .orElseGet(() ->
            Forwarder.executeLocally(
                handler,
                request,
                client,
                admission.accessFor(client, request, ClientActivity.NONE)));
  }

  /** Has the active controller carry out a request of this node itself. */
  CompletableFuture<ApiMessage> forwardOwn(EnclosedRequest request, Client self) {
    ApiHandler<?> handler = route(request).handler();
    return forwarder
        .map(present -> present.forwardOwnRequest(handler, request, self))
        .orElseGet(() -> Forwarder.executeLocally(handler, request, self, Access.UNLIMITED));
  }

  /**
   * Audits the changes of a request that the node has sent through its internal client. Refusals
   * are left out, because clients retry constantly and several nodes may send the same request.
   */
  CompletableFuture<ApiMessage> audit(
      EnclosedRequest request, Client client, CompletableFuture<ApiMessage> response) {
    Optional<Auditor> auditor = route(request).auditor();
    if (auditor.isEmpty()) {
      return response;
    }
    ClusterImage before = image();
    return response.thenApply(message -> {
      List<Change> changes = auditor.get().changesWithinLimits(request.message(), message, before);
      audit.logChanges(
          client, request.api(), changes.stream().filter(change -> !change.isRefused()).toList());
      return message;
    });
  }
}
