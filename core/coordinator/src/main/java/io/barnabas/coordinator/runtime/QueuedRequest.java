package io.barnabas.coordinator.runtime;

import io.barnabas.log.partition.TransactionEnd;
import java.util.concurrent.CompletableFuture;

/** A request to a partition. */
sealed interface QueuedRequest<C> {
  /** Completed once. */
  CompletableFuture<Object> answer();

  /** To decide a command. */
  record Command<C>(C command, CompletableFuture<Object> answer) implements QueuedRequest<C> {}

  /** To write the marker that ends a transaction. */
  record Marker<C>(TransactionEnd end, CompletableFuture<Object> answer)
      implements QueuedRequest<C> {}
}
