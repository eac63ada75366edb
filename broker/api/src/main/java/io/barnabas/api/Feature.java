package io.barnabas.api;

import java.util.List;

/**
 * A part of a node that serves some of Kafka's APIs. The constructor only builds it: it starts no
 * thread and subscribes to nothing. The node then starts its features in the order of their list.
 * Whatever a feature starts it adds to the lifecycle, which stops all parts in reverse order.
 */
public interface Feature {
  /** The APIs that this feature serves. Called once, before {@link #start}. */
  default List<Route<?>> routes() {
    return List.of();
  }

  /**
   * The requests that this feature serves beyond Kafka's protocol. Called when the node gets its
   * first one, so that their classes cost nothing at its start.
   */
  default List<Operation> operations() {
    return List.of();
  }

  /** The topics of this feature, which are created when they are first needed. */
  default List<InternalTopic> topics() {
    return List.of();
  }

  /**
   * Starts the parts that follow the metadata image. The node has caught up with the metadata log,
   * but has not registered yet, so the image still describes its previous run. These parts stop
   * after the last client's request.
   */
  default void start(Lifecycle lifecycle) {}

  /**
   * Starts background work. The node has registered, and serves clients next. These parts stop
   * while it still serves.
   */
  default void startTasks(Lifecycle lifecycle) {}
}
