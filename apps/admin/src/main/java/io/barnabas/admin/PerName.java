package io.barnabas.admin;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;

/**
 * Runs one action for several names, such as topics. A failure for one name does not stop the
 * others.
 */
public final class PerName {
  private PerName() {}

  /**
   * Runs the action for each name.
   *
   * @throws AdminException at the end, with a sentence for each name that failed
   */
  public static void run(List<String> names, Consumer<String> action) {
    run(names, action, () -> {});
  }

  /**
   * Runs the action for each name, and then a last step, even after failures.
   *
   * @throws AdminException at the end, with a sentence for each name that failed
   */
  public static void run(List<String> names, Consumer<String> action, Runnable then) {
    List<String> failures = new ArrayList<>();
    List<AuthorizationException> refusals = new ArrayList<>();
    for (String name : names) {
      try {
        action.accept(name);
      } catch (AdminException e) {
        failures.add(ErrorMessages.of(e));
      } catch (UnknownTopicOrPartitionException e) {
        failures.add("There is no topic " + name + ".");
      } catch (RuntimeException e) {
        failures.add(name + ": " + ErrorMessages.of(e));
        if (e instanceof AuthorizationException refusal) {
          refusals.add(refusal);
        }
      }
    }
    then.run();
    if (!failures.isEmpty()) {
      String lines = String.join("\n", failures);
      // The cause lets the caller add advice about missing ACLs.
      throw refusals.isEmpty()
          ? new AdminException(lines)
          : new AdminException(lines, refusals.getFirst());
    }
  }
}
