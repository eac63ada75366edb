package io.barnabas.admin.topics;

import io.barnabas.admin.Blocking;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;

/** The settings of topics. A topic is left out if it is gone, or its settings may not be read. */
public record TopicConfigs(Map<String, Config> byTopic) {
  public static TopicConfigs read(Admin admin, Collection<String> topics) {
    List<ConfigResource> resources =
        topics.stream().map(it -> new ConfigResource(ConfigResource.Type.TOPIC, it)).toList();
    Map<String, Config> byTopic = new TreeMap<>();
    for (var each : admin.describeConfigs(resources).values().entrySet()) {
      try {
        byTopic.put(each.getKey().name(), Blocking.await(each.getValue()));
      } catch (AuthorizationException | UnknownTopicOrPartitionException _) {
        // The caller sees that the topic is left out.
      }
    }
    return new TopicConfigs(byTopic);
  }

  public Optional<String> value(String topic, String setting) {
    return Optional.ofNullable(byTopic.get(topic))
        .map(it -> it.get(setting))
        .map(ConfigEntry::value);
  }

  /**
   * Returns whether the topic's cleanup.policy includes the given policy, {@code compact} or {@code
   * delete}. Returns false if the settings are unknown.
   */
  public boolean hasPolicy(String topic, String policy) {
    return value(topic, "cleanup.policy").orElse("").contains(policy);
  }
}
