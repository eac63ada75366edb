package io.barnabas.metadata.topic;

import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.Command;
import io.barnabas.metadata.Decision;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.protocol.Errors;

/**
 * Gives topics more partitions. A refused topic does not stop the others.
 *
 * @param validateOnly whether to validate only, and change nothing
 */
public record CreatePartitions(List<Growth> topics, boolean validateOnly, PartitionQuota quota)
    implements Command<List<CreatePartitions.TopicResult>> {
  public CreatePartitions {
    topics = List.copyOf(topics);
  }

  /**
   * Adds the partitions, and responds with one result for each topic, in the order in which the
   * request first names it.
   */
  @Override
  public Decision<List<TopicResult>> decide(ClusterImage image, long nowMs) {
    return new PartitionCreation(image, this, /* isOfClient= */ true).decide();
  }

  /**
   * The request to add partitions to one topic.
   *
   * @param partitions the total number of partitions afterwards
   * @param assignments the brokers of each new partition, the preferred leader first; empty lets
   *     the controller choose
   */
  public record Growth(String topic, int partitions, Optional<List<List<Integer>>> assignments) {}

  /**
   * The result of adding partitions to one topic.
   *
   * @param message why it was refused; empty on success
   */
  public record TopicResult(String topic, Errors error, Optional<String> message) {}
}
