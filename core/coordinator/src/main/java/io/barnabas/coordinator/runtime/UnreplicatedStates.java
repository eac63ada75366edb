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
 * States that were decided and are not replicated yet, with the responses that wait for that. For
 * one thread, but for {@link #replicated}.
 */
final class UnreplicatedStates<S> {
  /** A response, and the future in which its client waits. */
  record Response(CompletableFuture<Object> client, Object response) {
    void send() {
      client.complete(response);
    }
  }

  /**
   * A state that waits.
   *
   * @param endOffset replicated up to here, it counts
   * @param responses cleared when they were given up
   * @param deadlineNanos when the responses are given up
   */
  private record Waiting<S>(
      long endOffset, S state, List<Response> responses, long deadlineNanos) {}

  /** An action that runs when all below an offset is replicated, however late that is. */
  private record Later(long endOffset, Runnable action) {}

  private final Deque<Waiting<S>> waiting = new ArrayDeque<>();
  private final Deque<Later> actions = new ArrayDeque<>();
  private final Consumer<S> listener;
  private volatile S replicated;

  /**
   * Begins with a state that was loaded.
   *
   * @param listener takes each replicated state after it, before the responses are sent
   */
  UnreplicatedStates(S loaded, Consumer<S> listener) {
    this.listener = listener;
    replicated = loaded;
  }

  /** The newest state that no other leader can take back. For any thread. */
  S replicated() {
    return replicated;
  }

  /**
   * Adds the newest state.
   *
   * @param endOffset after its records; empty if it has none, and waits for those before it
   * @param responses a list that may be changed
   */
  void add(OptionalLong endOffset, S state, List<Response> responses, long deadlineNanos) {
    if (endOffset.isPresent()) {
      waiting.addLast(new Waiting<>(endOffset.getAsLong(), state, responses, deadlineNanos));
    } else if (waiting.isEmpty()) {
      count(state);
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

  /** Runs an action when the newest state is replicated; never, if the leadership ends before. */
  void whenReplicated(Runnable action) {
    if (waiting.isEmpty()) {
      action.run();
    } else {
      actions.addLast(new Later(waiting.getLast().endOffset(), action));
    }
  }

  /** Sends the responses to all that is replicated now. */
  void advance(long highWatermark) {
    while (!actions.isEmpty() && actions.peekFirst().endOffset() <= highWatermark) {
      actions.removeFirst().action().run();
    }
    while (!waiting.isEmpty() && waiting.peekFirst().endOffset() <= highWatermark) {
      Waiting<S> done = waiting.removeFirst();
      count(done.state());
      done.responses().forEach(Response::send);
    }
  }

  private void count(S state) {
    replicated = state;
    listener.accept(state);
  }

  /** Gives up the responses whose deadline has passed. Their records may still be replicated. */
  void giveUpLate(long nowNanos) {
    for (Waiting<S> each : waiting) {
      if (each.deadlineNanos() <= nowNanos) {
        fail(
            each.responses(),
            new CoordinatorNotAvailableException("The decision is not replicated yet"));
      }
    }
  }

  /** When {@link #giveUpLate} has something to do. */
  OptionalLong nextDeadlineNanos() {
    return waiting.stream()
        .filter(each -> !each.responses().isEmpty())
        .mapToLong(Waiting::deadlineNanos)
        .min();
  }

  /** Gives up all responses. */
  void end(ApiException reason) {
    waiting.forEach(each -> fail(each.responses(), reason));
    waiting.clear();
    actions.clear();
  }

  private static void fail(List<Response> responses, ApiException reason) {
    responses.forEach(response -> response.client().completeExceptionally(reason));
    responses.clear();
  }
}
