package io.barnabas.api.verification;

import java.io.IOException;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData;
import org.apache.kafka.common.message.AddPartitionsToTxnResponseData;

/** Sends requests to the coordinators of transactions. Thread-safe; never waits. */
public interface CoordinatorLink {
  /** The node that coordinates a transactional id; empty while there is none. */
  OptionalInt coordinator(String transactionalId);

  /**
   * Sends a request in the form that brokers use among each other.
   *
   * @return the reply; or an {@link IOException} if none came in a bounded time
   */
  CompletableFuture<AddPartitionsToTxnResponseData> ask(
      int node, AddPartitionsToTxnRequestData request);
}
