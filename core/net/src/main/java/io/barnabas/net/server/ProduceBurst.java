package io.barnabas.net.server;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * The Produce requests that a connection has read together. They share one fsync and one round of
 * replication, whose CPU cost hardly depends on their size. Only the connection's reading thread
 * may use it.
 */
final class ProduceBurst {
  private final Consumer<List<Runnable>> runner;
  private final List<Runnable> actions = new ArrayList<>(0);

  /**
   * Creates an empty burst.
   *
   * @param runner runs all actions of a list, even if one fails
   */
  ProduceBurst(Consumer<List<Runnable>> runner) {
    this.runner = runner;
  }

  /**
   * Defers an action, such as starting a flush, until all Produce requests that arrived together
   * are handled. Runs the deferred actions early if there are too many.
   */
  void deferAction(Runnable action) {
    actions.add(action);
    // Requests with acks=0 never fill the response queue, so the number of deferred actions needs
    // its own limit.
    if (actions.size() >= ResponseQueue.MAX_WAITING) {
      runDeferredActions();
    }
  }

  boolean hasDeferredActions() {
    return !actions.isEmpty();
  }

  /**
   * Runs the actions that the burst's handlers have deferred. The reading thread must call this
   * before it waits for a request or a response, and before it ends.
   */
  void runDeferredActions() {
    if (hasDeferredActions()) {
      runner.accept(actions);
      actions.clear();
    }
  }
}
