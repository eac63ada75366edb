package io.barnabas.admin.queues;

import io.barnabas.admin.explain.ShellCommand;
import io.barnabas.reports.json.Json;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.TopicPartition;

/**
 * The dead letters that a redrive has sent back to their source topics, or would send back.
 *
 * @param progressGroup the share group whose start offsets say where the next redrive begins
 * @param unchecked how many of the records may belong to aborted transactions
 * @param partitions the source partitions that get records
 * @param skipped the number of dead letters whose records cannot be restored
 * @param firstSkipped the first few of them, and the first of each partition
 * @param stops the dead letters that could not be sent. The next redrive resumes at them
 */
public record Redrive(
    String group,
    String deadLetterTopic,
    String progressGroup,
    boolean isExecuted,
    long records,
    long unchecked,
    List<Partition> partitions,
    long skipped,
    List<Unsent> firstSkipped,
    List<Unsent> stops) {
  static final String PROGRESS_SUFFIX = ".redrive";

  public record Partition(@Json.Inline TopicPartition id, long records) {}

  /**
   * A dead letter that was not sent back: its position in the dead letter topic, and the reason.
   */
  public record Unsent(@Json.Inline TopicPartition id, long offset, String reason) {}

  /**
   * If the name is that of a redrive's progress group, returns the share group whose redrives it
   * tracks.
   */
  public static Optional<String> ownerOf(String progressGroup) {
    return Optional.of(progressGroup)
        .filter(name -> name.endsWith(PROGRESS_SUFFIX))
        .map(name -> name.substring(0, name.lastIndexOf(PROGRESS_SUFFIX)));
  }

  /** If the name is that of a redrive's progress group, returns a warning against deleting it. */
  public static Optional<String> deletionWarning(String group) {
    return ownerOf(group)
        .map(owner ->
            ("%s holds the progress of the redrives of %s. Without it, the next redrive sends all"
                    + " dead letters again, also those whose records are finished.")
                .formatted(group, owner));
  }

  /** The command that makes the next redrive begin at this offset of the dead letter topic. */
  public static ShellCommand resumeAt(String progressGroup, TopicPartition id, long offset) {
    return ShellCommand.of("groups reset", progressGroup)
        .flag("--share")
        .option("--topic", id.topic() + ":" + id.partition())
        .option("--to", offset)
        .flag("--execute");
  }
}
