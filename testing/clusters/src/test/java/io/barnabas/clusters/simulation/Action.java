package io.barnabas.clusters.simulation;

import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;

/**
 * A fault, or something that the operator does. A seed that has an action takes it once or twice,
 * at any moment, on a thread of its own and beside other actions. So an action must end within a
 * few seconds whatever the cluster does; see {@link ClusterRun#awaitBriefly}.
 *
 * @param percent of the seeds have it, among those that have its feature
 * @param step returns whether it took effect
 * @param follows a feature that begins to work so late that the action would seldom meet it
 */
public record Action(
    String name, int percent, boolean isFault, Predicate<Operator> step, Optional<String> follows) {
  public static Action fault(String name, int percent, BooleanSupplier step) {
    return new Action(name, percent, true, _ -> step.getAsBoolean(), Optional.empty());
  }

  /**
   * The simulation sometimes repeats such an action with the same random choices. Sometimes the
   * operator gives up half-way: {@link Operator#ask} then sends its request, and ends the action.
   */
  public static Action ofOperator(String name, int percent, Predicate<Operator> step) {
    return new Action(name, percent, false, step, Optional.empty());
  }

  /** In half of the seeds that have the feature, the action waits for it. */
  public Action following(String feature) {
    return new Action(name, percent, isFault, step, Optional.of(feature));
  }
}
