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
   * Returns the requests that this feature serves in addition to Kafka's protocol. Called when the
   * node receives the first such request, so that their classes are not loaded at startup.
   */
  default List<Operation> operations() {
    return List.of();
  }

  /** The topics of this feature, which are created when they are first needed. */
  default List<InternalTopic> topics() {
    return List.of();
  }

  /**
   * Starts the parts of the feature that react to the metadata image. The node has caught up with
   * the metadata log but has not registered yet, so the image still describes its previous run. At
   * shutdown, these parts stop after the last client request.
   */
  default void start(Lifecycle lifecycle) {}

  /**
   * Starts the feature's background work, after the node has registered and just before it serves
   * clients. At shutdown, this work stops while the node still serves requests.
   */
  default void startTasks(Lifecycle lifecycle) {}
}
