package io.barnabas.server.api;

import io.barnabas.coordinator.group.GroupCommand;
import io.barnabas.coordinator.group.GroupsState;
import io.barnabas.coordinator.runtime.Coordinator;
import io.barnabas.coordinator.runtime.CoordinatorLogic;
import io.barnabas.coordinator.runtime.CoordinatorOptions;
import io.barnabas.coordinator.runtime.StateMemory;
import io.barnabas.coordinator.transaction.MarkerQueues;
import io.barnabas.coordinator.transaction.MarkerTasks;
import io.barnabas.coordinator.transaction.TransactionCommand;
import io.barnabas.coordinator.transaction.TransactionMachine;
import io.barnabas.coordinator.transaction.TransactionsState;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.TransactionTopic;
import io.barnabas.net.peers.PeerLimits;
import io.barnabas.net.peers.Peers;
import io.barnabas.settings.TransactionSettings;
import io.barnabas.world.HeapShare;
import io.barnabas.world.World;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** The coordinator of transactions, with its connections to the leaders of partitions. */
public final class TransactionCoordination implements AutoCloseable {
  /** The limit for each partition of the topic. Commands wait in the queue only briefly. */
  private static final int MAX_QUEUED = 10_000;

  private static final int QUORUM_TIMEOUT_MS = 1_000;

  /** Well below the largest batch that a topic takes by default. */
  private static final int MAX_BATCH_BYTES = 512 * 1024;

  /** How long a change may take to be replicated. Clients ask again after that. */
  private static final int APPEND_TIMEOUT_MS = 10_000;

  private final Optional<Peers> peers;
  private final Coordinator<TransactionsState, TransactionCommand> coordinator;

  private TransactionCoordination(
      Optional<Peers> peers, Coordinator<TransactionsState, TransactionCommand> coordinator) {
    this.peers = peers;
    this.coordinator = coordinator;
  }

  /**
   * Coordinates the transactions of each partition of {@code __transaction_state} that this node
   * leads, from now on.
   *
   * @param groups ends transactions in {@code __consumer_offsets}
   * @param amongNodes the world with the network that nodes use among each other
   */
  public static TransactionCoordination start(
      ControlContext context, Coordinator<GroupsState, GroupCommand> groups, World amongNodes) {
    Optional<Peers> peers =
        context
            .forwarder()
            .map(
                _ ->
                    new Peers(
                        amongNodes,
                        DataChanges.MARKERS_CLIENT_ID + context.nodeId(),
                        PeerLimits.forClients()));
    WriteTxnMarkersHandler here =
        new WriteTxnMarkersHandler(context.world(), context.replicas(), new Groups(groups));
    MarkerQueues queues = new MarkerQueues(new MarkerLink(context, here, peers));
    TransactionSettings settings = context.atStart().transactions();
    Coordinator<TransactionsState, TransactionCommand> coordinator =
        new Coordinator<>(
            context.world(),
            context.replicas(),
            context.nodeId(),
            new CoordinatorLogic<>(
                new TransactionMachine(settings.limits()),
                new MarkerTasks(
                    context.world(), context::image, () -> confirmedImage(context), queues)),
            new CoordinatorOptions(
                TransactionTopic.NAME,
                APPEND_TIMEOUT_MS,
                settings.loadBufferBytes(),
                MAX_QUEUED,
                MAX_BATCH_BYTES,
                new StateMemory(
                    context.world().clock(), "transactional ids", HeapShare.TRANSACTIONS.bytes())));
    context.controller().onImage(coordinator::accept);
    context.controller().onImage(queues::accept);
    return new TransactionCoordination(peers, coordinator);
  }

  Coordinator<TransactionsState, TransactionCommand> coordinator() {
    return coordinator;
  }

  @Override
  public void close() {
    coordinator.close();
    peers.ifPresent(Peers::close);
  }

  private static CompletableFuture<ClusterImage> confirmedImage(ControlContext context) {
    return Later.within(context.world(), QUORUM_TIMEOUT_MS, context.controller().readBarrier())
        .thenApply(_ -> context.image());
  }
}
