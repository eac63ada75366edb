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
   * @param isComplete whether each partition is served or known to be offline
   */
  public record State(Stage stage, String sentence, boolean isComplete) {}

  private final AtomicReference<State> state =
      new AtomicReference<>(new State(Stage.STARTS, "The node is starting.", false));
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
   */
  void publishServing(CompletableFuture<Void> complete) {
    State opening =
        new State(Stage.SERVES, "The node serves clients, and opens its partitions.", false);
    State open = new State(Stage.SERVES, "The node serves clients.", true);
    state.set(opening);
    CompletableFuture<Void> _ = complete.thenRun(() -> state.compareAndSet(opening, open));
  }

  void publishStopping() {
    state.set(new State(Stage.STOPS, "The node is stopping.", false));
  }
}
