package io.barnabas.admin.explain;

import io.barnabas.admin.units.Amounts;
import io.barnabas.metadata.settings.SchemasProtection;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.TopicPartition;

/**
 * Builds the advice to end the outage of offline partitions with an unclean election, for {@code
 * explain} and {@code cluster status}.
 */
public final class UncleanElectionAdvice {
  private static final String COMMAND = "cluster elect-unclean";
  private static final int MAX_PARTITIONS = 10;

  private UncleanElectionAdvice() {}

  /**
   * Returns a step that suggests an unclean election for each of the first ten partitions. Each
   * partition must have a replica on a running node.
   */
  public static List<Step> steps(List<TopicPartition> partitions) {
    List<Step> steps = new ArrayList<>();
    for (TopicPartition id : partitions.stream().limit(MAX_PARTITIONS).toList()) {
      String text =
          "As a last resort, end the wait of %s with an unclean election.".formatted(id)
              + " With --dry-run, it only shows what would be lost.";
      if (id.topic().equals(SchemasProtection.TOPIC)) {
        text += " The registry then skips 20,000 IDs. Import the lost schemas with their IDs.";
      }
      if (steps.size() == MAX_PARTITIONS - 1 && partitions.size() > MAX_PARTITIONS) {
        text +=
            " Name other partitions in the same way: %s offline too."
                .formatted(
                    Amounts.countIs(partitions.size() - MAX_PARTITIONS, "further partition"));
      }
      steps.add(Step.of(text, ShellCommand.of(COMMAND, id.topic() + ":" + id.partition())));
    }
    return steps;
  }

  /** Returns whether a step suggests an unclean election. */
  public static boolean isUncleanElection(Step step) {
    return step.words().filter(command -> command.name().equals(COMMAND)).isPresent();
  }
}
