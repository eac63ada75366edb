package io.barnabas.cluster.configs.alteration;

import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.partition.Elections;
import io.barnabas.metadata.settings.BrokerSettings;
import io.barnabas.metadata.settings.CanonicalValue;
import io.barnabas.metadata.settings.ClientMetricsSettings;
import io.barnabas.metadata.settings.GroupBounds;
import io.barnabas.metadata.settings.GroupSettings;
import io.barnabas.metadata.settings.TopicSettings;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigDef.ConfigKey;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.InvalidConfigurationException;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.apache.kafka.common.internals.Topic;

/**
 * Looks up the validation rules for a resource's settings, as of one metadata image.
 *
 * @param topicDefaults the values that apply where a topic has none of its own
 * @param brokerSettings the settings that can be changed while brokers run
 */
record ConfigTargets(
    ClusterImage image,
    Map<String, String> topicDefaults,
    BrokerSettings brokerSettings,
    GroupBounds groupBounds) {

  private static final String MIN_INSYNC_REPLICAS = Elections.MIN_INSYNC_REPLICAS;

  /**
   * The settings that can be changed only for all brokers at once, because any controller, or any
   * broker that coordinates a group, may have to apply them.
   */
  private static final List<String> CLUSTER_WIDE_ONLY =
      List.of(Elections.UNCLEAN, "group.consumer.assignment.interval.ms");

  /**
   * Returns the validation rules for the resource's settings.
   *
   * @throws org.apache.kafka.common.errors.ApiException if the resource does not exist, or its type
   *     has no changeable settings
   */
  ConfigTarget find(ConfigResource resource) {
    String name = resource.name();
    return switch (resource.type()) {
      case TOPIC -> topic(name);
      case BROKER -> broker(name);
      case GROUP -> {
        if (name.isEmpty()) {
          throw new InvalidRequestException("Default group resources are not allowed.");
        }
        yield new OfGroup(groupBounds);
      }
      case CLIENT_METRICS -> {
        if (name.isEmpty()) {
          throw new InvalidRequestException("Subscription name can't be empty");
        }
        yield new OfClientMetrics();
      }
      default -> throw new InvalidRequestException("Unknown resource type " + resource.type().id());
    };
  }

  private ConfigTarget topic(String name) {
    if (name.isEmpty()) {
      throw new InvalidRequestException("Default topic resources are not allowed.");
    }
    Topic.validate(name);
    if (image.topicByName(name).isEmpty()) {
      throw new UnknownTopicOrPartitionException("The topic '%s' does not exist.".formatted(name));
    }
    return new OfTopic(name, topicDefaults);
  }

  /**
   * Returns the validation rules for the broker with this ID, or for the cluster-wide defaults if
   * the name is empty.
   */
  private ConfigTarget broker(String name) {
    if (!name.isEmpty()) {
      try {
        int id = Integer.parseInt(name);
        // A setting for broker 01 would never be found for broker 1.
        if (!image.brokers().containsKey(id) || !Integer.toString(id).equals(name)) {
          throw new InvalidRequestException("No broker with id %s is registered.".formatted(name));
        }
      } catch (NumberFormatException e) {
        throw new InvalidRequestException("Node id must be an integer, but it is: " + name, e);
      }
    }
    return new OfBroker(brokerSettings, !name.isEmpty());
  }

  private record OfTopic(String topic, Map<String, String> defaults) implements ConfigTarget {
    @Override
    public boolean isList(String name) {
      return TopicSettings.isList(name);
    }

    @Override
    public String canonicalValue(String name, String value) {
      return TopicSettings.canonicalValue(name, value);
    }

    @Override
    public String valueOf(String name, Map<String, String> own) {
      return TopicSettings.valueOf(name, own, defaults);
    }

    @Override
    public void validate(Map<String, String> own, Set<String> changed) {
      TopicSettings.validate(topic, own, defaults);
    }
  }

  /**
   * The rules for dynamic broker settings.
   *
   * @param isSingleBroker true for the settings of a single broker, false for the cluster-wide
   *     defaults
   */
  private record OfBroker(BrokerSettings settings, boolean isSingleBroker) implements ConfigTarget {
    private ConfigDef definitions() {
      return settings.changeable();
    }

    @Override
    public boolean isList(String name) {
      ConfigKey key = definitions().configKeys().get(name);
      return key != null && key.type == ConfigDef.Type.LIST;
    }

    @Override
    public String canonicalValue(String name, String value) {
      return CanonicalValue.of(definitions(), name, settings.nearest().apply(name, value));
    }

    @Override
    public String valueOf(String name, Map<String, String> own) {
      return own.getOrDefault(name, "");
    }

    /**
     * Validates a change of dynamic broker settings. Only changed settings must be changeable, so a
     * setting that an older release allowed can stay or be deleted.
     */
    @Override
    public void validate(Map<String, String> own, Set<String> changed) {
      Set<String> others = new TreeSet<>(changed);
      others.retainAll(own.keySet());
      others.removeAll(definitions().names());
      if (!others.isEmpty()) {
        throw new InvalidRequestException(settings.refusal(others));
      }
      // The ELR depends on min.insync.replicas, so all brokers must have the same value.
      if (isSingleBroker
          && changed.contains(MIN_INSYNC_REPLICAS)
          && own.containsKey(MIN_INSYNC_REPLICAS)) {
        throw new InvalidConfigurationException(
            "Broker-level min.insync.replicas cannot be altered while ELR is enabled.");
      }
      for (String name : CLUSTER_WIDE_ONLY) {
        if (isSingleBroker && own.containsKey(name)) {
          throw new InvalidConfigurationException(
              "%s is a cluster-wide setting: alter it for all brokers".formatted(name));
        }
      }
      if (!isSingleBroker
          && changed.contains(MIN_INSYNC_REPLICAS)
          && !own.containsKey(MIN_INSYNC_REPLICAS)) {
        throw new InvalidConfigurationException(
            "Cluster-level min.insync.replicas cannot be removed while ELR is enabled.");
      }
      changed.forEach(name -> checkNoDuplicateElements(name, own.getOrDefault(name, "")));
      try {
        definitions().parse(own);
      } catch (ConfigException e) {
        throw new InvalidRequestException(e.getMessage(), e);
      }
    }

    /**
     * Refuses a broker's list setting that contains an element twice, as Kafka does. A topic's list
     * may contain duplicates.
     */
    private void checkNoDuplicateElements(String name, String list) {
      List<String> elements = Arrays.stream(list.split(",", -1)).map(String::trim).toList();
      if (isList(name) && elements.stream().distinct().count() < elements.size()) {
        throw new InvalidRequestException(
            "Configuration '%s' values must not be duplicated.".formatted(name));
      }
    }
  }

  /**
   * The rules for a group's settings. As in Kafka, the lists of groups and of client metrics
   * subscriptions do not support APPEND or SUBTRACT.
   */
  private record OfGroup(GroupBounds bounds) implements ConfigTarget {

    @Override
    public String canonicalValue(String name, String value) {
      return GroupSettings.canonicalValue(name, value);
    }

    @Override
    public void validate(Map<String, String> own, Set<String> changed) {
      GroupSettings.validate(own, bounds);
    }
  }

  private record OfClientMetrics() implements ConfigTarget {

    @Override
    public String canonicalValue(String name, String value) {
      return ClientMetricsSettings.canonicalValue(name, value);
    }

    @Override
    public void validate(Map<String, String> own, Set<String> changed) {
      ClientMetricsSettings.validate(own);
    }
  }
}
