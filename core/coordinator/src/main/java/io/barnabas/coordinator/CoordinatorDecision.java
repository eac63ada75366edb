package io.barnabas.coordinator;

import java.util.List;
import java.util.Optional;

/**
 * The result of one step of a coordinator's state machine.
 *
 * @param records the records to append to the internal topic, atomically
 * @param transaction the transaction in which the records are written, if any. They then take
 *     effect only when {@link StateMachine#onTransactionEnded} commits it
 * @param state the state after the step. Replaying the records yields the same persistent part
 * @param effects the actions to perform in order, once the records are appended
 * @param <T> the type that identifies timers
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

  /** Creates a decision whose records are not part of a transaction, and so take effect at once. */
  public CoordinatorDecision(List<CoordinatorRecord> records, S state, List<Effect<T>> effects) {
    this(records, Optional.empty(), state, effects);
  }

  public static <S, T> CoordinatorDecision<S, T> nothing(S state) {
    return new CoordinatorDecision<>(List.of(), state, List.of());
  }
}
