package io.barnabas.transactions;

import io.barnabas.api.Feature;
import io.barnabas.api.Futures;
import io.barnabas.api.Handler;
import io.barnabas.api.InternalTopic;
import io.barnabas.api.Lifecycle;
import io.barnabas.api.Route;
import io.barnabas.api.audit.Auditor;
import io.barnabas.api.pipeline.InternalClient;
import io.barnabas.control.BrokerRequests;
import io.barnabas.control.Controller;
import io.barnabas.coordinator.runtime.Coordinator;
import io.barnabas.coordinator.runtime.CoordinatorLogic;
import io.barnabas.coordinator.runtime.CoordinatorOptions;
import io.barnabas.coordinator.runtime.StateMemory;
import io.barnabas.log.partition.TransactionEnd;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.TransactionTopic;
import io.barnabas.net.peers.PeerLimits;
import io.barnabas.replica.Replica;
import io.barnabas.replica.manager.Replicas;
import io.barnabas.settings.NewTopicSettings;
import io.barnabas.settings.NodeSettings;
import io.barnabas.transactions.state.MarkerQueues;
import io.barnabas.transactions.state.MarkerTasks;
import io.barnabas.transactions.state.TransactionCommand;
import io.barnabas.transactions.state.TransactionDeclarations;
import io.barnabas.transactions.state.TransactionMachine;
import io.barnabas.transactions.state.TransactionsState;
import io.barnabas.world.World;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.message.AllocateProducerIdsRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;

/**
 * Producer ids, the transaction coordinator and its markers, and the search for hanging
 * transactions.
 */
public final class TransactionsFeature implements Feature {
  /**
   * The maximum number of commands queued for each partition of {@code __transaction_state}.
   * Commands normally wait only briefly.
   */
  private static final int MAX_QUEUED = 10_000;

  private static final int QUORUM_TIMEOUT_MS = 1_000;

  /**
   * The size limit of a batch that the coordinator appends. It is well below a topic's default
   * {@code max.message.bytes}.
   */
  private static final int MAX_BATCH_BYTES = 512 * 1024;

  /** How long a change may take to be replicated. Clients ask again after that. */
  private static final int APPEND_TIMEOUT_MS = 10_000;

  private final World world;
  private final NodeSettings settings;
  private final Controller controller;
  private final Replicas replicas;
  private final InternalClient client;
  private final KnownTransactions known;
  private final OffsetMarkers offsets;
  private final InternalClient.Brokers leaders;
  private final MarkerQueues markers;
  private final Coordinator<TransactionsState, TransactionCommand> coordinator;

  public TransactionsFeature(
      World world,
      NodeSettings settings,
      Controller controller,
      Replicas replicas,
      InternalClient client,
      KnownTransactions known,
      OffsetMarkers offsets) {
    this.world = world;
    this.settings = settings;
    this.controller = controller;
    this.replicas = replicas;
    this.client = client;
    this.known = known;
    this.offsets = offsets;
    leaders = client.toBrokers(MarkerLink.CLIENT_ID, PeerLimits.forClients());
    markers = new MarkerQueues(new MarkerLink(world, settings.nodeId(), leaders));
    coordinator =
        new Coordinator<>(
            world,
            replicas,
            settings.nodeId(),
            new CoordinatorLogic<>(
                new TransactionMachine(TransactionSettings.limits(settings)),
                new MarkerTasks(world, controller::image, this::confirmedImage, markers)),
            new CoordinatorOptions(
                TransactionTopic.NAME,
                APPEND_TIMEOUT_MS,
                settings.get(TransactionSettings.LOAD_BUFFER_BYTES),
                MAX_QUEUED,
                MAX_BATCH_BYTES,
                new StateMemory(
                    world.clock(), world.heap(), TransactionDeclarations.TRANSACTIONS)));
  }

  private CompletableFuture<ClusterImage> confirmedImage() {
    return Futures.within(world, QUORUM_TIMEOUT_MS, controller.readBarrier())
        .thenApply(_ -> controller.image());
  }

  @Override
  public List<Route<?>> routes() {
    ProducerIds ids = ProducerIds.of(settings.nodeId(), controller::image, client);
    Transactions transactions = new Transactions(controller::image, coordinator, ids);
    Auditor auditor = new TransactionChanges(transactions);
    return List.of(
        Route.local(new InitProducerIdHandler(ids, transactions::initialise)).audited(auditor),
        Route.local(new AddPartitionsToTxnHandler(controller::image, transactions)),
        Route.local(
            new AddOffsetsToTxnHandler(world, controller, client.newTopicCreator(), transactions)),
        Route.local(new EndTxnHandler(transactions)),
        Route.local(new WriteTxnMarkersHandler(world, replicas, offsets, known)).audited(auditor),
        Route.local(new DescribeTransactionsHandler(transactions)),
        Route.local(new ListTransactionsHandler(world.clock(), transactions)),
        Route.betweenNodes(allocateProducerIds(new BrokerRequests(controller))));
  }

  /**
   * Returns the handler of AllocateProducerIds, by which the active controller gives a broker a
   * block of producer IDs.
   */
  private static Handler<AllocateProducerIdsRequestData> allocateProducerIds(
      BrokerRequests requests) {
    return Handler.of(
        ApiKeys.ALLOCATE_PRODUCER_IDS, 0, 0, (request, _) -> requests.allocateProducerIds(request));
  }

  @Override
  public List<InternalTopic> topics() {
    Map<String, String> configs = new HashMap<>();
    configs.put("cleanup.policy", "compact");
    configs.put("compression.type", "uncompressed");
    configs.put("unclean.leader.election.enable", "false");
    configs.put("segment.bytes", Integer.toString(settings.get(TransactionSettings.SEGMENT_BYTES)));
    settings
        .values()
        .ifGiven(TransactionSettings.MIN_ISR)
        .ifPresent(count -> configs.put("min.insync.replicas", Integer.toString(count)));
    return List.of(
        new InternalTopic(
            TransactionTopic.NAME,
            settings.get(TransactionSettings.PARTITIONS),
            image ->
                NewTopicSettings.replicas(settings, TransactionSettings.REPLICATION_FACTOR, image),
            configs,
            TransactionTopic::existsWithUnsafeSettings));
  }

  @Override
  public void start(Lifecycle lifecycle) {
    lifecycle.add("The connections for transaction markers", leaders);
    controller.onImage(lifecycle.add("The transaction coordinator", coordinator)::accept);
    controller.onImage(markers::accept);
  }

  @Override
  public void startTasks(Lifecycle lifecycle) {
    lifecycle.add(
        "The search for hanging transactions",
        HangingTransactions.start(
            world,
            replicas,
            controller::image,
            new HangingTransactions.Coordinators(
                known, this::end, settings.get(TransactionSettings.MAX_TIMEOUT_MS))));
  }

  private CompletableFuture<?> end(Replica replica, TransactionEnd marker) {
    return replica.id().topic().equals(Topic.GROUP_METADATA_TOPIC_NAME)
        ? offsets.write(replica.id().partition(), marker)
        : write(replica, marker);
  }

  /** Writes a marker. Completes when the ISR has it, or fails. */
  static CompletableFuture<?> write(Replica replica, TransactionEnd marker) {
    CompletableFuture<Errors> replicated = new CompletableFuture<>();
    replica
        .endTransaction(marker, OptionalInt.empty())
        .whenAcknowledged(error -> {
          if (error == Errors.NONE) {
            replicated.complete(error);
          } else {
            replicated.completeExceptionally(error.exception());
          }
        });
    return replicated;
  }
}
