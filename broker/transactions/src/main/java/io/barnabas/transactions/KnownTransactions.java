package io.barnabas.transactions;

import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.TopicPartition;

/** The open transactions of all coordinators together. Thread-safe; never waits. */
@FunctionalInterface
public interface KnownTransactions {
  /**
   * Asks every coordinator about some producers.
   *
   * @return the partitions in the transactions of these producers that have not ended. Fails if one
   *     coordinator does not respond, or has not loaded all its partitions
   */
  CompletableFuture<Map<Long, Set<TopicPartition>>> of(Set<Long> producerIds);
}
