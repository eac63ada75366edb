package io.barnabas.transactions.state;

import io.barnabas.coordinator.Producer;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * The commands about a transactional id. While its last transaction ends, a client's command waits
 * for that for a moment. After that it gets CONCURRENT_TRANSACTIONS.
 */
public sealed interface TransactionCommand {
  String id();

  /**
   * Gives a producer an id and an epoch, and aborts the open transaction. Returns a {@link
   * ProducerResult}.
   *
   * @param has the client's id and epoch if it goes on with them. Without them it fences all other
   *     clients with this transactional id
   * @param newProducerId an unused producer id; empty as long as none was needed
   */
  record Initialise(String id, int timeoutMs, Optional<Producer> has, OptionalLong newProducerId)
      implements TransactionCommand {}

  /**
   * Adds partitions to the transaction, which begins if none is open. Returns a {@link
   * PartitionsResult}.
   *
   * @param onlyVerifies whether it only asks which partitions were not added
   * @param isOfClient false if a broker asks. Its command waits less long for the end of the last
   *     transaction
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
   * Ends the transaction. Returns a {@link ProducerResult} once that is decided for good.
   *
   * @param version the client's {@code transaction.version}
   * @param newProducerId an unused producer id; empty as long as none was needed
   */
  record End(
      String id, Producer producer, boolean commits, short version, OptionalLong newProducerId)
      implements TransactionCommand {}

  /**
   * Says that partitions have their markers, or need none any more. Returns the ending.
   *
   * @param done some of its partitions
   */
  record Marked(PendingMarkers ending, TransactionPartitions done) implements TransactionCommand {
    @Override
    public String id() {
      return ending.id();
    }
  }
}
