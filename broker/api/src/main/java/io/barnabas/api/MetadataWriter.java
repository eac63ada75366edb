package io.barnabas.api;

import io.barnabas.control.Controller;
import io.barnabas.metadata.Command;
import io.barnabas.net.Access;
import io.barnabas.world.Clock;
import io.barnabas.world.World;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.kafka.common.protocol.Errors;

/**
 * Submits commands to this node's controller, and limits the wait for their outcome. Thread-safe.
 */
public final class MetadataWriter {
  /**
   * The timeout for requests that carry none. It equals the default request timeout of Kafka's
   * clients.
   */
  public static final int DEFAULT_TIMEOUT_MS = 30_000;

  private final World world;
  private final Controller controller;
  private final Supplier<CompletableFuture<Void>> reconciled;

  /**
   * Creates a writer that submits commands to the given controller.
   *
   * @param reconciled supplies a future that completes when this node's replicas match the newest
   *     metadata image
   */
  public MetadataWriter(
      World world, Controller controller, Supplier<CompletableFuture<Void>> reconciled) {
    this.world = world;
    this.controller = controller;
    this.reconciled = reconciled;
  }

  /**
   * Moves the stages that check permissions off the controller's thread; see {@link
   * Futures#forAccessChecks}.
   */
  public <A> CompletableFuture<A> forAccessChecks(Access access, CompletableFuture<A> outcome) {
    return Futures.forAccessChecks(world.threads(), access, outcome);
  }

  /**
   * Submits a metadata command without waiting for this node's replicas to reflect it.
   *
   * @return a future that fails after {@link #DEFAULT_TIMEOUT_MS}; the change may still be made
   *     later
   */
  public <A> CompletableFuture<A> submit(Command<A> command) {
    return Futures.within(world, DEFAULT_TIMEOUT_MS, controller.submit(command));
  }

  /**
   * Submits a command, then waits until this node's replicas match the new metadata image. That
   * wait is skipped if nothing has changed, because the node may still be recovering its
   * partitions. It also ends after half of the timeout, because opening thousands of replicas can
   * take longer, and the client must learn that its change was made.
   *
   * @param error extracts the error code from the result for one item
   * @param timeoutMs the future fails after this time; the change may still be made later
   */
  public <R> CompletableFuture<List<R>> submitAndReconcile(
      Command<List<R>> command, boolean validateOnly, Function<R, Errors> error, int timeoutMs) {
    long waitEndNanos = world.clock().nanoTime() + TimeUnit.MILLISECONDS.toNanos(timeoutMs) / 2;
    CompletableFuture<List<R>> changed =
        controller
            .submit(command, timeoutMs)
            .thenCompose(results ->
                !validateOnly && results.stream().anyMatch(one -> error.apply(one) == Errors.NONE)
                    ? reconciledOrAt(waitEndNanos).thenApply(_ -> results)
                    : CompletableFuture.completedFuture(results));
    return Futures.within(world, timeoutMs, changed);
  }

  private CompletableFuture<Void> reconciledOrAt(long endNanos) {
    CompletableFuture<Void> ended = reconciled.get().copy();
    Clock.Timer timer =
        world
            .clock()
            .schedule(Math.max(0, endNanos - world.clock().nanoTime()), () -> ended.complete(null));
    return ended.whenComplete((_, _) -> timer.cancel());
  }
}
