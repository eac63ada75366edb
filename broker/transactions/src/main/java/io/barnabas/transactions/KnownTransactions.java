package io.barnabas.transactions;

import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.TopicPartition;

/** The open transactions of all coordinators together. Thread-safe; never waits. */
@FunctionalInterface
public interface KnownTransactions {
  /**
   * A transaction as its coordinator reports it, with the partitions that do not have its marker
   * yet.
   */
  record Known(String transactionalId, long producerId, Set<TopicPartition> partitions) {
    public Known {
      partitions = Set.copyOf(partitions);
    }

    boolean includes(long producer, TopicPartition partition) {
      return producerId == producer && partitions.contains(partition);
    }
  }

  /**
   * Asks every coordinator about some producers.
   *
   * @return the transactions of these producers, with the partitions that lack a marker. Fails if
   *     one coordinator does not respond, or has not loaded all its partitions
   */
  CompletableFuture<List<Known>> transactionsOf(Set<Long> producerIds);
}
