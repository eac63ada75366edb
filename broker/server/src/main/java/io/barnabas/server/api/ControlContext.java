package io.barnabas.server.api;

import io.barnabas.control.BrokerRequests;
import io.barnabas.control.Controller;
import io.barnabas.control.ControllerEndpoints;
import io.barnabas.log.LogDirectories;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.Command;
import io.barnabas.metadata.MetadataRecord;
import io.barnabas.metadata.cluster.AllocateProducerIds;
import io.barnabas.net.Access;
import io.barnabas.net.Admission;
import io.barnabas.net.ApiHandler;
import io.barnabas.net.Call;
import io.barnabas.net.Client;
import io.barnabas.net.server.EnclosedRequest;
import io.barnabas.replica.manager.Replicas;
import io.barnabas.server.audit.AuditTrail;
import io.barnabas.server.forwarding.Forwarder;
import io.barnabas.server.quotas.Quotas;
import io.barnabas.settings.LiveSettings;
import io.barnabas.settings.NodeSettings;
import io.barnabas.world.World;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.kafka.common.message.AllocateProducerIdsRequestData;
import org.apache.kafka.common.message.AllocateProducerIdsResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.security.auth.KafkaPrincipal;

/**
 * The parts of a node that the handlers of the control plane use.
 *
 * @param carriedOut completes when this node's replicas match the newest image
 * @param admission the rights of clients
 * @param forwarder takes requests to the active controller; empty on a lone node
 * @param quotas the quotas of clients, and their use
 * @param audit gets the changes that clients make
 */
public record ControlContext(
    World world,
    LiveSettings settings,
    Controller controller,
    Replicas replicas,
    LogDirectories directories,
    Supplier<CompletableFuture<Void>> carriedOut,
    Admission admission,
    Optional<Forwarder> forwarder,
    Quotas quotas,
    AuditLog audit) {

  private static final long NOT_REGISTERED = -1;

  private static final InetSocketAddress NO_CONNECTION =
      new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
  private static final Client SELF = new Client(-1, "", NO_CONNECTION, NO_CONNECTION);

  /** For a lone node, which always decides itself. */
  public ControlContext(
      World world,
      LiveSettings settings,
      Controller controller,
      Replicas replicas,
      LogDirectories directories,
      Supplier<CompletableFuture<Void>> carriedOut) {
    this(
        world,
        settings,
        controller,
        replicas,
        directories,
        carriedOut,
        Admission.UNLIMITED,
        Optional.empty(),
        new Quotas(world.clock(), controller::image),
        new AuditLog(world.clock(), new AuditTrail(world, settings.atStart().nodeId(), false)));
  }

  ClusterImage image() {
    return controller.image();
  }

  /**
   * The newest image as the clients of a listener see it. A node that stands aside as a leader
   * hides itself. Otherwise its clients would keep asking it, and it is the last to learn of new
   * leaders.
   */
  PartitionView view(String listenerName) {
    return new PartitionView(image(), listenerName, replicas::standsAside);
  }

  NodeSettings atStart() {
    return settings.atStart();
  }

  int nodeId() {
    return atStart().nodeId();
  }

  /** The address of a broker for requests of this node. */
  Optional<InetSocketAddress> brokerAddress(int broker) {
    return ControllerEndpoints.ofBroker(image(), broker, atStart().cluster().interBrokerListener());
  }

  /**
   * Submits a command, then waits until this node's replicas match the new image. Skips that wait
   * if nothing has changed, because the node may still be recovering all partitions.
   *
   * @param error the outcome of one item
   * @param timeoutMs the future fails after this time, but the change goes on
   */
  <R> CompletableFuture<List<R>> change(
      Command<List<R>> command, boolean validateOnly, Function<R, Errors> error, int timeoutMs) {
    CompletableFuture<List<R>> changed =
        controller
            .submit(command, timeoutMs)
            .thenCompose(
                results ->
                    !validateOnly
                            && results.stream().anyMatch(one -> error.apply(one) == Errors.NONE)
                        ? carriedOut.get().thenApply(done -> results)
                        : CompletableFuture.completedFuture(results));
    return Later.within(world, timeoutMs, changed);
  }

  /**
   * Submits a command that does not concern this node's replicas.
   *
   * @return fails after the usual time limit of clients, but the change goes on
   */
  <A> CompletableFuture<A> alter(Command<A> command) {
    return Later.within(
        world, IncrementalAlterConfigsHandler.MAX_WAIT_MS, controller.submit(command));
  }

  /**
   * Sends a request of this node itself to the active controller. The answer has an error if no
   * controller is active.
   *
   * @param handler used if this node is the active controller
   */
  <Q extends ApiMessage> CompletableFuture<ApiMessage> ask(ApiHandler<Q> handler, Q request) {
    short version = handler.newestVersion();
    return forwarder
        .map(present -> present.ask(handler, enclose(handler, version, request), SELF))
        .orElseGet(() -> askHere(handler, version, request));
  }

  /** As {@link #ask}, for a change of topics. The audit names this node as its principal. */
  <Q extends ApiMessage> CompletableFuture<ApiMessage> askAudited(
      ApiHandler<Q> handler, Q request) {
    Client self =
        new Client(-1, "", NO_CONNECTION, NO_CONNECTION, new KafkaPrincipal("Node", "" + nodeId()));
    return audited(self, request, ask(handler, request));
  }

  /** Sends a request for the client of a call: with its rights, under its quotas, and audited. */
  <Q extends ApiMessage> CompletableFuture<ApiMessage> askFor(
      Call call, ApiHandler<Q> handler, Q request) {
    Client client = call.client();
    EnclosedRequest enclosed =
        new EnclosedRequest(handler.api(), handler.newestVersion(), 0, call.clientId(), request);
    return audited(
        client,
        request,
        forwarder
            .map(present -> present.forward(handler, enclosed, client))
            .orElseGet(
                () ->
                    Forwarder.here(
                        handler, enclosed, client, admission.access(client, handler.api()))));
  }

  /** Leaves out refusals: clients ask again all the time, and several nodes may ask at once. */
  private CompletableFuture<ApiMessage> audited(
      Client client, ApiMessage request, CompletableFuture<ApiMessage> answer) {
    SettingChanges settings = new SettingChanges(this);
    return answer.thenApply(
        message -> {
          List<Change> changes =
              Changes.of(request, message, settings).stream()
                  .filter(change -> !change.isRefused())
                  .toList();
          audit.answered(client, ApiKeys.forId(request.apiKey()), changes);
          return message;
        });
  }

  /** Gives this node's own request to one of its handlers. Fails only by a defect. */
  CompletableFuture<ApiMessage> askHere(ApiHandler<?> handler, short version, ApiMessage request) {
    return Forwarder.here(handler, enclose(handler, version, request), SELF, Access.UNLIMITED);
  }

  private EnclosedRequest enclose(ApiHandler<?> handler, short version, ApiMessage request) {
    return new EnclosedRequest(handler.api(), version, 0, "node-" + nodeId(), request);
  }

  /** Asks for a block of producer ids that only this node gets. */
  CompletableFuture<AllocateProducerIds.Block> newProducerIds() {
    MetadataRecord.BrokerImage self = image().brokers().get(nodeId());
    AllocateProducerIdsRequestData request =
        new AllocateProducerIdsRequestData()
            .setBrokerId(nodeId())
            .setBrokerEpoch(self == null ? NOT_REGISTERED : self.epoch());
    return ask(new AllocateProducerIdsHandler(new BrokerRequests(controller)), request)
        .thenApply(answer -> block((AllocateProducerIdsResponseData) answer));
  }

  private static AllocateProducerIds.Block block(AllocateProducerIdsResponseData answer) {
    Errors error = Errors.forCode(answer.errorCode());
    Optional<String> why = error == Errors.NONE ? Optional.empty() : Optional.of(error.message());
    return new AllocateProducerIds.Block(
        error, why, answer.producerIdStart(), answer.producerIdLen());
  }
}
