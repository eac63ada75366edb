package io.barnabas.metadata.topic;

import io.barnabas.metadata.settings.TopicSettings;
import java.util.Map;

/**
 * The defaults for a new topic.
 *
 * @param partitions the number of partitions; 1 or more
 * @param replicationFactor the number of replicas; 1 or more
 * @param settings inherited values, under the topic-level names; absent ones have the default of
 *     {@link TopicSettings}
 */
public record TopicDefaults(int partitions, int replicationFactor, Map<String, String> settings) {
  public TopicDefaults {
    settings = Map.copyOf(settings);
  }
}
