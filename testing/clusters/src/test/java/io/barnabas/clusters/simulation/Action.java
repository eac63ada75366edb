package io.barnabas.clusters.simulation;

import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;

/**
 * A fault, or something that the operator does. A seed that has an action takes it once or twice,
 * at any moment, on a thread of its own and beside other actions. So an action must end within a
 * few seconds whatever the cluster does; see {@link ClusterRun#awaitBriefly}.
 *
 * @param percent of the seeds have it, among those that have its feature
 * @param step returns whether it took effect
 * @param follows features that begin to work so late that the action would seldom meet them
 */
public record Action(
    String name, int percent, boolean isFault, Predicate<Operator> step, List<String> follows) {
  public static Action fault(String name, int percent, BooleanSupplier step) {
    return new Action(name, percent, true, _ -> step.getAsBoolean(), List.of());
  }

  /**
   * The simulation sometimes repeats such an action with the same random choices. Sometimes the
   * operator gives up half-way: {@link Operator#ask} then sends its request, and ends the action.
   */
  public static Action ofOperator(String name, int percent, Predicate<Operator> step) {
    return new Action(name, percent, false, step, List.of());
  }

  /** In half of the seeds that have such a feature, the action waits for it. */
  public Action following(String... features) {
    return new Action(name, percent, isFault, step, List.of(features));
  }
}
