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
   * Sends an AddPartitionsToTxn request, in the batched form that brokers use, to a coordinator.
   *
   * @return the response; fails with an {@link IOException} if none arrives within a bounded time
   */
  CompletableFuture<AddPartitionsToTxnResponseData> ask(
      int node, AddPartitionsToTxnRequestData request);
}
