package io.barnabas.metadata.topic;

import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.Command;
import io.barnabas.metadata.Decision;
import io.barnabas.metadata.settings.TopicSetting;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;

/**
 * The command that creates topics. A refused topic does not stop the others.
 *
 * @param validateOnly whether to validate only, and change nothing
 * @param ids supplies the IDs of new topics; reserved IDs are skipped
 */
public record CreateTopics(
    List<NewTopic> topics,
    boolean validateOnly,
    TopicDefaults defaults,
    Supplier<Uuid> ids,
    PartitionQuota quota)
    implements Command<List<CreateTopics.TopicResult>> {
  public CreateTopics {
    topics = List.copyOf(topics);
  }

  /**
   * Creates the topics, and responds with one result for each name, in the order in which the
   * request first names it.
   */
  @Override
  public Decision<List<TopicResult>> decide(ClusterImage image, long nowMs) {
    return new TopicCreation(image, this).decide();
  }

  /**
   * A topic that a client requests to create.
   *
   * @param partitions the number of partitions; -1 for the default, or if assignments are given
   * @param replicationFactor the number of replicas; -1 for the default, or if assignments are
   *     given
   * @param assignments the brokers of all partitions, or empty to let the controller choose
   * @param configs the topic's own settings; an empty value stands for the protocol's null
   */
  public record NewTopic(
      String name,
      int partitions,
      int replicationFactor,
      List<Assignment> assignments,
      Map<String, Optional<String>> configs) {
    public NewTopic {
      assignments = List.copyOf(assignments);
      configs = Map.copyOf(configs);
    }
  }

  /** The brokers of one partition, the preferred leader first. */
  public record Assignment(int partition, List<Integer> brokers) {
    public Assignment {
      brokers = List.copyOf(brokers);
    }
  }

  /**
   * The result of creating one topic.
   *
   * @param id the topic's ID; empty if it was refused or only validated
   * @param message why it was refused; empty on success
   * @param partitions the number of partitions; -1 if refused
   * @param replicationFactor the number of replicas; -1 if refused
   * @param configs the effective values of all settings; empty if refused
   */
  public record TopicResult(
      String name,
      Optional<Uuid> id,
      Errors error,
      Optional<String> message,
      int partitions,
      int replicationFactor,
      List<TopicSetting> configs) {
    public TopicResult {
      configs = List.copyOf(configs);
    }
  }
}
