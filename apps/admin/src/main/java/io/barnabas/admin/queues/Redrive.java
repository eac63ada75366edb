package io.barnabas.admin.queues;

import io.barnabas.reports.json.Json;
import java.util.List;
import org.apache.kafka.common.TopicPartition;

/**
 * The dead letters that a redrive has sent back, or would send back.
 *
 * @param progressGroup the share group whose start offsets say where the next redrive begins
 * @param partitions those that get records
 * @param skipped the dead letters whose records cannot be restored
 * @param firstSkipped the first few of them
 */
public record Redrive(
    String group,
    String deadLetterTopic,
    String progressGroup,
    boolean isExecuted,
    long records,
    List<Partition> partitions,
    long skipped,
    List<Skipped> firstSkipped) {
  public record Partition(@Json.Inline TopicPartition id, long records) {}

  /** A place in the dead letter topic, and a sentence. */
  public record Skipped(@Json.Inline TopicPartition id, long offset, String reason) {}
}
