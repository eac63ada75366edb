package io.barnabas.server;

import io.barnabas.cluster.telemetry.ClientMetricsReceiver;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;

/**
 * Publishes a node's state from the beginning of its startup to its shutdown, for health checks and
 * the console. Thread-safe, and never blocks.
 */
public final class NodeWatch {
  public enum Stage {
    /** The node does not serve clients yet. */
    STARTS,
    /** The node serves clients, although some partitions may still be recovering. */
    SERVES,
    /** The node is handing over its leaderships and shutting down. */
    STOPS
  }

  /**
   * A node's state at one moment.
   *
   * @param sentence a description for operators
   * @param isComplete whether each partition is served or known to be offline, and an authorizer
   *     plug-in works
   */
  public record State(Stage stage, String sentence, boolean isComplete) {}

  private final AtomicReference<State> state =
      new AtomicReference<>(new State(Stage.STARTS, "The node is starting.", false));
  private final CompletableFuture<Void> completed = new CompletableFuture<>();
  private volatile boolean hasOpenedPartitions;
  private volatile Optional<NodeParts> parts = Optional.empty();
  private volatile Optional<ClientMetricsReceiver> clientMetrics = Optional.empty();

  public State state() {
    return state.get();
  }

  /** The parts of the node; empty until they exist. */
  public Optional<NodeParts> parts() {
    return parts;
  }

  /**
   * Makes the node request metrics from its clients (KIP-714) and pass them to the receiver. Must
   * be called before the node starts.
   */
  public void receiveClientMetrics(ClientMetricsReceiver receiver) {
    clientMetrics = Optional.of(receiver);
  }

  /** Returns the receiver of client metrics, or empty if the node should not request any. */
  Optional<ClientMetricsReceiver> clientMetrics() {
    return clientMetrics;
  }

  /** Publishes that the node is still starting, with a sentence about its current step. */
  void publishStarting(String sentence) {
    state.set(new State(Stage.STARTS, sentence, false));
  }

  /**
   * Publishes the node's parts once they are built. The node may not have joined its cluster yet.
   */
  void publishParts(NodeParts running) {
    parts = Optional.of(running);
  }

  /**
   * Publishes that the node serves clients.
   *
   * @param complete completes when each partition is served or known to be offline
   * @param authorizer completes when the authorizer has started, or with the reason why it cannot
   */
  void publishServing(
      CompletableFuture<Void> complete, CompletableFuture<Optional<String>> authorizer) {
    state.set(new State(Stage.SERVES, "The node serves clients, and opens its partitions.", false));
    CompletableFuture<Void> _ =
        complete
            .thenCompose(_ -> {
              hasOpenedPartitions = true;
              if (!authorizer.isDone()) {
                updateServing(
                    "The node waits for the plug-in of authorizer.class.name, and serves only super"
                        + " users.",
                    false);
              }
              return authorizer;
            })
            .thenAccept(failure ->
                updateServing(failure.orElse("The node serves clients."), failure.isEmpty()));
  }

  /** Whether the node's start is complete, except perhaps for an authorizer plug-in. */
  public boolean hasOpenedPartitions() {
    return hasOpenedPartitions;
  }

  /** Does nothing if the node has begun to stop. */
  private void updateServing(String sentence, boolean isComplete) {
    var next = new State(Stage.SERVES, sentence, isComplete);
    if (state.updateAndGet(now -> now.stage() == Stage.SERVES ? next : now).isComplete()) {
      completed.complete(null);
    }
  }

  /**
   * Runs an action once the node's state is complete, which may be never. The action must not
   * block.
   */
  public void whenComplete(Runnable action) {
    CompletableFuture<Void> _ = completed.thenRun(action);
  }

  void publishStopping() {
    state.set(new State(Stage.STOPS, "The node is stopping.", false));
  }
}
