package io.barnabas.cli.records;

import io.barnabas.cli.client.ClientFactory;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Gives a consumer time to commit and to leave its group when the process is told to stop. A member
 * that does not leave keeps its partitions, and blocks a reset of the group's offsets, until its
 * session times out.
 */
final class ConsumerShutdown implements AutoCloseable {
  /** The last poll and commit may take as long as closing the consumer does. */
  private static final long MAX_WAIT_MS = 2 * ClientFactory.closeTimeout().toMillis();

  private final CompletableFuture<Boolean> consumerClosed = new CompletableFuture<>();
  private volatile boolean isRequested;

  ConsumerShutdown() {
    Runtime.getRuntime().addShutdownHook(new Thread(this::awaitConsumerClosed, "stop"));
  }

  /** Returns whether the process was told to stop, so that the consumer must stop polling. */
  boolean isRequested() {
    return isRequested;
  }

  private void awaitConsumerClosed() {
    isRequested = true;
    consumerClosed.completeOnTimeout(false, MAX_WAIT_MS, TimeUnit.MILLISECONDS).join();
  }

  /** Lets the process end. It must be called after the consumer is closed. */
  @Override
  public void close() {
    consumerClosed.complete(true);
  }
}
