package io.barnabas.coordinator;

import java.util.function.Supplier;

/**
 * An action that follows from a decision, besides its records and the new state.
 *
 * @param <T> names the timers of the state machine
 */
public sealed interface Effect<T> {
  /**
   * Responds to this command or an earlier one, once all decisions until now are replicated.
   *
   * @param waiter the number that came with the command
   */
  record Response<T>(long waiter, Object response) implements Effect<T> {}

  /**
   * Sets a timer, in place of one with the same name.
   *
   * @param delayMs from now, 0 or more
   */
  record SetTimer<T>(T timer, long delayMs) implements Effect<T> {}

  /**
   * Sets a timer, unless there is one with the same name.
   *
   * @param delayMs from now, 0 or more
   */
  record StartTimer<T>(T timer, long delayMs) implements Effect<T> {}

  /** Forgets a timer. Nothing happens if there is none. */
  record CancelTimer<T>(T timer) implements Effect<T> {}

  /**
   * Begins to write the whole state again, with the records of this decision. For a topic that is
   * not compacted.
   */
  record BeginCheckpoint<T>() implements Effect<T> {}

  /**
   * Deletes the records before the last {@link BeginCheckpoint}, once all decisions until now are
   * replicated.
   */
  record EndCheckpoint<T>() implements Effect<T> {}

  /**
   * Logs a line at INFO, once all decisions until now are replicated.
   *
   * @param source names the logger
   */
  record Log<T>(Class<?> source, Supplier<String> line) implements Effect<T> {}
}
