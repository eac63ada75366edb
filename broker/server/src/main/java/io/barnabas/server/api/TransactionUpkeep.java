package io.barnabas.server.api;

import io.barnabas.coordinator.group.GroupCommand;
import io.barnabas.coordinator.group.GroupsState;
import io.barnabas.coordinator.runtime.Coordinator;
import io.barnabas.log.partition.TransactionEnd;
import io.barnabas.net.Call;
import io.barnabas.net.peers.Peers;
import io.barnabas.replica.Replica;
import io.barnabas.server.verification.HangingTransactions;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.protocol.Errors;

/** Starts the search for hanging transactions, which no coordinator will end. */
public final class TransactionUpkeep {
  /** The beginning of the client id with which nodes ask coordinators of transactions. */
  public static final String CLIENT_ID = "barnabas-transactions-";

  private TransactionUpkeep() {}

  /**
   * Begins to look for hanging transactions in the partitions that this node leads.
   *
   * @param handlers answer for this node
   * @param groups ends transactions in {@code __consumer_offsets}
   * @param coordinators the connections to other nodes; empty on a lone node
   */
  public static HangingTransactions start(
      ControlContext context,
      Handlers handlers,
      Coordinator<GroupsState, GroupCommand> groups,
      Optional<Peers> coordinators) {
    TransactionCoordinators known =
        new TransactionCoordinators(
            context, coordinators, api -> Optional.ofNullable(handlers.forClients().get(api)));
    return HangingTransactions.start(
        context.world(),
        context.replicas(),
        context::image,
        new HangingTransactions.Coordinators(
            known,
            (replica, marker) -> end(groups, replica, marker),
            context.atStart().transactions().limits().maxTimeoutMs()));
  }

  /**
   * Whether another node asks. A node must see all transactions, because it aborts those that no
   * coordinator knows. Other clients see only the transactions that Kafka would show them, even
   * with the rights of a node.
   */
  static boolean isNode(Call call) {
    return call.clientId().startsWith(CLIENT_ID) && call.access().mayBeNode();
  }

  private static CompletableFuture<?> end(
      Coordinator<GroupsState, GroupCommand> groups, Replica replica, TransactionEnd marker) {
    if (replica.id().topic().equals(Topic.GROUP_METADATA_TOPIC_NAME)) {
      return groups.endTransaction(replica.id().partition(), marker);
    }
    return write(replica, marker);
  }

  /** Writes a marker. The result comes when all replicas in sync have it, or fails. */
  static CompletableFuture<?> write(Replica replica, TransactionEnd marker) {
    CompletableFuture<Errors> replicated = new CompletableFuture<>();
    replica
        .endTransaction(marker, OptionalInt.empty())
        .whenAcknowledged(
            error -> {
              if (error == Errors.NONE) {
                replicated.complete(error);
              } else {
                replicated.completeExceptionally(error.exception());
              }
            });
    return replicated;
  }
}
