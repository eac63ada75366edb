package io.barnabas.coordinator.runtime;

import io.barnabas.log.partition.TransactionEnd;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** A request that waits in the queue of a coordinator's partition. */
sealed interface QueuedRequest<C> {
  /** Returns the future of the request's response, which is completed exactly once. */
  CompletableFuture<Object> response();

  /** A request to decide a command, with the user whose heap ration is charged, if any. */
  record Command<C>(C command, Optional<String> user, CompletableFuture<Object> response)
      implements QueuedRequest<C> {}

  /** A request to write the marker that commits or aborts a transaction. */
  record Marker<C>(TransactionEnd end, CompletableFuture<Object> response)
      implements QueuedRequest<C> {}
}
