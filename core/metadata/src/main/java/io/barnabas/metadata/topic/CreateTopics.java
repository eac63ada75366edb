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
 * Creates topics. A refused topic does not stop the others.
 *
 * @param validateOnly whether to validate only, and change nothing
 * @param ids where ids of new topics come from; ids that mean something in the protocol are skipped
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

  /** One result for each name, in the order in which the request first names it. */
  @Override
  public Decision<List<TopicResult>> decide(ClusterImage image, long nowMs) {
    return new TopicCreation(image, this).decide();
  }

  /**
   * A topic as the client wants it.
   *
   * @param partitions how many, or -1 for the default or with assignments
   * @param replicationFactor how many replicas, or -1 for the default or with assignments
   * @param assignments where the replicas go, all partitions or none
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
   * The result for one topic.
   *
   * @param id empty if refused, or only validated
   * @param message why it was refused
   * @param partitions how many, or -1 if refused
   * @param replicationFactor how many replicas, or -1 if refused
   * @param configs all settings as they are in effect; none if refused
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
