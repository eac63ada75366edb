package io.barnabas.coordinator;

import java.util.List;
import java.util.Optional;

/**
 * The result of one step of a state machine.
 *
 * @param records to be appended, all of them or none
 * @param transaction in which the records are written, if they are in one. They count when {@link
 *     StateMachine#ended} says so
 * @param state after the step. Replaying the records gives the same lasting part
 * @param effects in order, once the records are appended
 * @param <T> names the timers
 */
public record CoordinatorDecision<S, T>(
    List<CoordinatorRecord> records,
    Optional<OpenTransaction> transaction,
    S state,
    List<Effect<T>> effects) {
  public CoordinatorDecision {
    records = List.copyOf(records);
    effects = List.copyOf(effects);
  }

  /** With records that count at once. */
  public CoordinatorDecision(List<CoordinatorRecord> records, S state, List<Effect<T>> effects) {
    this(records, Optional.empty(), state, effects);
  }

  public static <S, T> CoordinatorDecision<S, T> nothing(S state) {
    return new CoordinatorDecision<>(List.of(), state, List.of());
  }
}
