package io.barnabas.transactions;

import io.barnabas.coordinator.Producer;
import io.barnabas.coordinator.runtime.Coordinator;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.TransactionTopic;
import io.barnabas.transactions.state.ProducerResult;
import io.barnabas.transactions.state.TransactionCommand;
import io.barnabas.transactions.state.TransactionsState;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.kafka.common.errors.NotCoordinatorException;
import org.apache.kafka.common.protocol.Errors;

/**
 * The handlers' access to the coordinator of transactions.
 *
 * @param images gives the newest image, at once
 * @param producerIds has ids for producers that need a new one
 */
record Transactions(
    Supplier<ClusterImage> images,
    Coordinator<TransactionsState, TransactionCommand> coordinator,
    ProducerIds producerIds) {
  /**
   * Submits InitProducerId for a transactional ID, and returns the producer's new ID and epoch or
   * an error. See {@link TransactionCommand.Initialise}.
   */
  CompletableFuture<ProducerResult> initialise(
      String id, int timeoutMs, Optional<Producer> has, String user) {
    return submitWithProducerId(newId -> {
      var command = new TransactionCommand.Initialise(id, timeoutMs, has, newId);
      return ifServed(() -> coordinator.submit(id, command, user));
    });
  }

  /**
   * Submits the commit or abort of a producer's transaction, and returns the result once the
   * decision is replicated. See {@link TransactionCommand.End}.
   */
  CompletableFuture<ProducerResult> end(
      String id, Producer producer, boolean commits, int clientVersion) {
    return submitWithProducerId(newId ->
        submit(new TransactionCommand.End(id, producer, commits, (short) clientVersion, newId)));
  }

  /**
   * Submits a command without a new producer ID, and again with one if the coordinator needs it.
   * Few commands do, and an ID allocated in advance would be wasted.
   */
  private CompletableFuture<ProducerResult> submitWithProducerId(
      Function<OptionalLong, CompletableFuture<ProducerResult>> submit) {
    return submit
        .apply(OptionalLong.empty())
        .thenCompose(response ->
            response.needsProducerId()
                ? producerIds.next().thenCompose(newId -> submit.apply(OptionalLong.of(newId)))
                : CompletableFuture.completedFuture(response));
  }

  /**
   * Submits a command to this node's transaction coordinator. The future fails if this node does
   * not coordinate the transactional ID, or the change cannot be replicated.
   */
  <A> CompletableFuture<A> submit(TransactionCommand command) {
    return ifServed(() -> coordinator.submit(command.id(), command));
  }

  private <A> CompletableFuture<A> ifServed(Supplier<CompletableFuture<A>> submit) {
    return isServed() ? submit.get() : CompletableFuture.failedFuture(notCoordinator());
  }

  /**
   * Applies the reader to the replicated state of the {@code __transaction_state} partition that
   * stores a transactional ID.
   *
   * @throws org.apache.kafka.common.errors.ApiException if this node is not its coordinator or is
   *     still loading
   */
  <R> R read(String id, Function<TransactionsState, R> reader) {
    if (!isServed()) {
      throw notCoordinator();
    }
    return coordinator.read(id, reader);
  }

  /**
   * Applies the reader to the replicated state of each {@code __transaction_state} partition that
   * this node leads.
   *
   * @throws org.apache.kafka.common.errors.ApiException if a partition is still loading
   */
  <R> List<R> readAll(Function<TransactionsState, R> reader) {
    return isServed() ? coordinator.readAll(reader) : List.of();
  }

  /**
   * Returns whether {@code __transaction_state} exists with settings that keep its records. A topic
   * with other settings is replaced before any transaction begins.
   */
  private boolean isServed() {
    return TransactionTopic.find(images.get()).isPresent();
  }

  private static NotCoordinatorException notCoordinator() {
    return new NotCoordinatorException("This node coordinates no transactions");
  }

  /**
   * Returns a client's {@code transaction.version}: 2 if its request version gives each transaction
   * its own epoch, and otherwise 0.
   */
  static int clientVersion(boolean hasOwnEpochs) {
    return hasOwnEpochs ? 2 : 0;
  }

  /**
   * Translates a coordinator error to one that the client understands.
   *
   * @param knowsFenced whether the client supports PRODUCER_FENCED; older clients get
   *     INVALID_PRODUCER_EPOCH
   */
  static Errors errorForClient(Errors error, boolean knowsFenced) {
    return switch (error) {
      case PRODUCER_FENCED -> knowsFenced ? error : Errors.INVALID_PRODUCER_EPOCH;
      // The transaction has too many partitions for one record.
      case MESSAGE_TOO_LARGE, RECORD_LIST_TOO_LARGE -> Errors.UNKNOWN_SERVER_ERROR;
      default -> error;
    };
  }
}
