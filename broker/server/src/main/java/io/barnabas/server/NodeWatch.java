package io.barnabas.server;

import io.barnabas.cluster.telemetry.ClientMetricsReceiver;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;

/**
 * Shows the state of a node from the first moment of its start to its end. Thread-safe, and never
 * waits.
 */
public final class NodeWatch {
  public enum Stage {
    /** The node does not serve clients yet. */
    STARTS,
    /** The node serves clients. Some partitions may still be opened. */
    SERVES,
    /** The node hands over and ends. */
    STOPS
  }

  /**
   * The state at one moment.
   *
   * @param sentence for people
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

  /** Has the node ask its clients for metrics. Must be called before the node starts. */
  public void receiveClientMetrics(ClientMetricsReceiver receiver) {
    clientMetrics = Optional.of(receiver);
  }

  /** Takes the metrics of clients; empty if nothing does. */
  Optional<ClientMetricsReceiver> clientMetrics() {
    return clientMetrics;
  }

  /** The start has come this far. */
  void starts(String sentence) {
    state.set(new State(Stage.STARTS, sentence, false));
  }

  /** The node has its parts. They may still wait for the cluster. */
  void has(NodeParts running) {
    parts = Optional.of(running);
  }

  /**
   * The node serves clients.
   *
   * @param complete completes when each partition is served or known to be offline
   */
  void serves(CompletableFuture<Void> complete) {
    State opening =
        new State(Stage.SERVES, "The node serves clients, and opens its partitions.", false);
    State open = new State(Stage.SERVES, "The node serves clients.", true);
    state.set(opening);
    CompletableFuture<Void> _ = complete.thenRun(() -> state.compareAndSet(opening, open));
  }

  void stops() {
    state.set(new State(Stage.STOPS, "The node is stopping.", false));
  }
}
