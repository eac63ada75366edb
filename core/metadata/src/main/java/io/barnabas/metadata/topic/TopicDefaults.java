package io.barnabas.metadata.topic;

import io.barnabas.metadata.settings.TopicSettings;
import java.util.Map;

/**
 * The defaults for a topic.
 *
 * @param partitions 1 or more
 * @param replicationFactor 1 or more
 * @param settings values of topic-level settings, by the topic's names; those absent have the
 *     default of {@link TopicSettings}
 */
public record TopicDefaults(int partitions, int replicationFactor, Map<String, String> settings) {
  public TopicDefaults {
    settings = Map.copyOf(settings);
  }
}
