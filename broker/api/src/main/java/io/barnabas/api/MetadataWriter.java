package io.barnabas.api;

import io.barnabas.control.Controller;
import io.barnabas.metadata.Command;
import io.barnabas.world.World;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.kafka.common.protocol.Errors;

/**
 * Submits commands to this node's controller, and limits the wait for their outcome. Thread-safe.
 */
public final class MetadataWriter {
  /** For requests without a timeout of their own: the usual one of clients. */
  public static final int DEFAULT_TIMEOUT_MS = 30_000;

  private final World world;
  private final Controller controller;
  private final Supplier<CompletableFuture<Void>> reconciled;

  /**
   * Writes through a controller.
   *
   * @param reconciled completes when this node's replicas match the newest image
   */
  public MetadataWriter(
      World world, Controller controller, Supplier<CompletableFuture<Void>> reconciled) {
    this.world = world;
    this.controller = controller;
    this.reconciled = reconciled;
  }

  /**
   * Submits a command that does not concern this node's replicas.
   *
   * @return fails after {@link #DEFAULT_TIMEOUT_MS}, but the change goes on
   */
  public <A> CompletableFuture<A> submit(Command<A> command) {
    return Futures.within(world, DEFAULT_TIMEOUT_MS, controller.submit(command));
  }

  /**
   * Submits a command, then waits until this node's replicas match the new image. Skips that wait
   * if nothing has changed, because the node may still be recovering all partitions.
   *
   * @param error the outcome of one item
   * @param timeoutMs the future fails after this time, but the change goes on
   */
  public <R> CompletableFuture<List<R>> submitAndReconcile(
      Command<List<R>> command, boolean validateOnly, Function<R, Errors> error, int timeoutMs) {
    CompletableFuture<List<R>> changed =
        controller
            .submit(command, timeoutMs)
            .thenCompose(results ->
                !validateOnly && results.stream().anyMatch(one -> error.apply(one) == Errors.NONE)
                    ? reconciled.get().thenApply(done -> results)
                    : CompletableFuture.completedFuture(results));
    return Futures.within(world, timeoutMs, changed);
  }
}
