package io.barnabas.coordinator.runtime;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.CoordinatorNotAvailableException;

/**
 * The queue of coordinator states whose records are not replicated yet, with the responses that
 * wait for their replication. Not thread-safe, except for {@link #replicated}.
 */
final class UnreplicatedStates<S> {
  /** A response, and the future in which its client waits. */
  record Response(CompletableFuture<Object> client, Object response) {
    void send() {
      client.complete(response);
    }
  }

  /**
   * A state that waits for its records to be replicated.
   *
   * @param endOffset the state is replicated once the high watermark reaches this offset
   * @param responses the responses to send then; cleared when they have timed out
   * @param deadlineNanos when the responses time out
   */
  private record Waiting<S>(
      long endOffset, S state, List<Response> responses, long deadlineNanos) {}

  /** An action that runs when the high watermark reaches an offset, without a time limit. */
  private record Later(long endOffset, Runnable action) {}

  private final Deque<Waiting<S>> waiting = new ArrayDeque<>();
  private final Deque<Later> actions = new ArrayDeque<>();
  private final Consumer<S> listener;
  private volatile S replicated;

  /**
   * Creates an empty queue, with the loaded state as the replicated one.
   *
   * @param listener is given each later state once it is replicated, before its responses are sent
   */
  UnreplicatedStates(S loaded, Consumer<S> listener) {
    this.listener = listener;
    replicated = loaded;
  }

  /**
   * Returns the newest state whose records are replicated, so that a leader change cannot undo it.
   * Any thread may call this.
   */
  S replicated() {
    return replicated;
  }

  /**
   * Adds the newest state, whose responses are sent once it is replicated.
   *
   * @param endOffset the offset after its records; empty if it has none, and waits only for earlier
   *     states
   * @param responses must be a mutable list
   */
  void add(OptionalLong endOffset, S state, List<Response> responses, long deadlineNanos) {
    if (endOffset.isPresent()) {
      waiting.addLast(new Waiting<>(endOffset.getAsLong(), state, responses, deadlineNanos));
    } else if (waiting.isEmpty()) {
      publishReplicatedState(state);
      responses.forEach(Response::send);
    } else {
      Waiting<S> last = waiting.getLast();
      if (last.responses().isEmpty()) {
        // So that states without responses do not pile up.
        waiting.removeLast();
      }
      waiting.addLast(new Waiting<>(last.endOffset(), state, responses, deadlineNanos));
    }
  }

  /**
   * Runs an action once the newest state is replicated. The action never runs if the leadership
   * ends first.
   */
  void whenReplicated(Runnable action) {
    if (waiting.isEmpty()) {
      action.run();
    } else {
      actions.addLast(new Later(waiting.getLast().endOffset(), action));
    }
  }

  /**
   * Publishes the states, runs the actions and sends the responses that the high watermark has
   * reached.
   */
  void advance(long highWatermark) {
    while (!actions.isEmpty() && actions.peekFirst().endOffset() <= highWatermark) {
      actions.removeFirst().action().run();
    }
    while (!waiting.isEmpty() && waiting.peekFirst().endOffset() <= highWatermark) {
      Waiting<S> done = waiting.removeFirst();
      publishReplicatedState(done.state());
      done.responses().forEach(Response::send);
    }
  }

  private void publishReplicatedState(S state) {
    replicated = state;
    listener.accept(state);
  }

  /**
   * Fails the responses whose deadline has passed with COORDINATOR_NOT_AVAILABLE. Their records may
   * still be replicated.
   */
  void failOverdueResponses(long nowNanos) {
    for (Waiting<S> each : waiting) {
      if (each.deadlineNanos() <= nowNanos) {
        fail(
            each.responses(),
            new CoordinatorNotAvailableException("The decision is not replicated yet"));
      }
    }
  }

  /** Returns the earliest time at which a waiting response times out; empty if none waits. */
  OptionalLong nextDeadlineNanos() {
    return waiting.stream()
        .filter(each -> !each.responses().isEmpty())
        .mapToLong(Waiting::deadlineNanos)
        .min();
  }

  /**
   * Fails all waiting responses with the given error, and discards the unreplicated states and
   * their actions.
   */
  void failAll(ApiException reason) {
    waiting.forEach(each -> fail(each.responses(), reason));
    waiting.clear();
    actions.clear();
  }

  private static void fail(List<Response> responses, ApiException reason) {
    responses.forEach(response -> response.client().completeExceptionally(reason));
    responses.clear();
  }
}
