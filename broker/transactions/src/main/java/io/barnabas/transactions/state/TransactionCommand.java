package io.barnabas.transactions.state;

import io.barnabas.coordinator.Producer;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * A command for the transaction coordinator about one transactional ID. While the previous
 * transaction's markers are being written, a client's command waits briefly, and then gets
 * CONCURRENT_TRANSACTIONS.
 */
public sealed interface TransactionCommand {
  String id();

  /**
   * The command for InitProducerId, which assigns a producer ID and epoch and aborts any open
   * transaction. It yields a {@link ProducerResult}.
   *
   * @param existingProducer the producer ID and epoch that the client already has; if empty, all
   *     other clients with this transactional ID are fenced
   * @param newProducerId an unused producer ID, or empty until the coordinator asks for one
   */
  record Initialise(
      String id, int timeoutMs, Optional<Producer> existingProducer, OptionalLong newProducerId)
      implements TransactionCommand {}

  /**
   * The command that adds partitions to a transaction, beginning one if none is open. It yields a
   * {@link PartitionsResult}.
   *
   * @param onlyVerifies whether it only checks which partitions are not in the transaction
   * @param isOfClient false if a broker sent it, in which case it waits less long for the previous
   *     transaction's markers
   * @param version the client's {@code transaction.version}
   */
  record Add(
      String id,
      Producer producer,
      TransactionPartitions partitions,
      boolean onlyVerifies,
      boolean isOfClient,
      short version)
      implements TransactionCommand {}

  /**
   * The command that commits or aborts a transaction. It yields a {@link ProducerResult} once the
   * decision is replicated.
   *
   * @param version the client's {@code transaction.version}
   * @param newProducerId an unused producer ID, or empty until the coordinator asks for one
   */
  record End(
      String id, Producer producer, boolean commits, short version, OptionalLong newProducerId)
      implements TransactionCommand {}

  /**
   * The command that reports partitions whose transaction marker is written or no longer needed.
   *
   * @param done those partitions, which are a subset of the pending ones
   */
  record MarkersWritten(PendingMarkers ending, TransactionPartitions done)
      implements TransactionCommand {
    @Override
    public String id() {
      return ending.id();
    }
  }
}
