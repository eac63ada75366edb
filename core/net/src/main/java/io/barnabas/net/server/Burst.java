package io.barnabas.net.server;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * The Produce requests that a connection has read together. They share one fsync and one round of
 * replication, whose CPU cost hardly depends on their size. For the connection's reading thread.
 *
 * <p>A burst is what happens to have arrived. No request waits for later ones, because that would
 * add to the latency wherever processors are free.
 */
final class Burst {
  private final Consumer<List<Runnable>> runner;
  private final List<Runnable> actions = new ArrayList<>(0);

  /**
   * Has no requests yet.
   *
   * @param runner runs all actions, even if one fails
   */
  Burst(Consumer<List<Runnable>> runner) {
    this.runner = runner;
  }

  /** See {@link io.barnabas.net.Call#afterBurst}. */
  void add(Runnable action) {
    actions.add(action);
    // Requests with acks=0 never fill the queue of responses.
    if (actions.size() >= ResponseQueue.MAX_WAITING) {
      end();
    }
  }

  boolean isOpen() {
    return !actions.isEmpty();
  }

  /** Runs the actions. Must come before the thread waits for a request or a response, or ends. */
  void end() {
    if (isOpen()) {
      runner.accept(actions);
      actions.clear();
    }
  }
}
