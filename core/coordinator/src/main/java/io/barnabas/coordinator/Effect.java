package io.barnabas.coordinator;

import java.util.function.Supplier;

/**
 * An action that the runtime performs for a coordinator's decision, besides appending its records
 * and adopting the new state.
 *
 * @param <T> the type that identifies the state machine's timers
 */
public sealed interface Effect<T> {
  /**
   * Sends the response to the current command or an earlier one, once all decisions so far are
   * replicated.
   *
   * @param waiter the number that identifies the command
   */
  record Response<T>(long waiter, Object response) implements Effect<T> {}

  /**
   * Sets a timer, replacing any running timer with the same identity.
   *
   * @param delayMs the time from now until the timer expires; 0 or more
   */
  record SetTimer<T>(T timer, long delayMs) implements Effect<T> {}

  /**
   * Sets a timer, unless a timer with the same identity is already running.
   *
   * @param delayMs the time from now until the timer expires; 0 or more
   */
  record StartTimer<T>(T timer, long delayMs) implements Effect<T> {}

  /** Cancels a timer. Nothing happens if the timer is not running. */
  record CancelTimer<T>(T timer) implements Effect<T> {}

  /**
   * Marks the start of a checkpoint: from this decision's records on, the whole state is written to
   * the log again. For an internal topic that is not compacted.
   */
  record BeginCheckpoint<T>() implements Effect<T> {}

  /**
   * Ends a checkpoint: deletes the records before the last {@link BeginCheckpoint}, once all
   * decisions so far are replicated.
   */
  record EndCheckpoint<T>() implements Effect<T> {}

  /**
   * Logs a line at INFO, once all decisions so far are replicated.
   *
   * @param source the class whose logger is used
   */
  record Log<T>(Class<?> source, Supplier<String> line) implements Effect<T> {}
}
