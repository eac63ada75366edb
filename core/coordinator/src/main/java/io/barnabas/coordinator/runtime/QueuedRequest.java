package io.barnabas.coordinator.runtime;

import io.barnabas.log.partition.TransactionEnd;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** A request to a partition. */
sealed interface QueuedRequest<C> {
  /** Completed once. */
  CompletableFuture<Object> response();

  /** To decide a command, perhaps for a user. */
  record Command<C>(C command, Optional<String> user, CompletableFuture<Object> response)
      implements QueuedRequest<C> {}

  /** To write the marker that ends a transaction. */
  record Marker<C>(TransactionEnd end, CompletableFuture<Object> response)
      implements QueuedRequest<C> {}
}
