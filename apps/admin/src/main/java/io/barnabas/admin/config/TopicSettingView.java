package io.barnabas.admin.config;

import io.barnabas.admin.Blocking;
import io.barnabas.admin.Outcomes;
import io.barnabas.metadata.settings.TopicSettings;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.ConfigEntry.ConfigSource;
import org.apache.kafka.clients.admin.ConfigEntry.ConfigSynonym;
import org.apache.kafka.clients.admin.DescribeConfigsOptions;

/**
 * A setting of a topic.
 *
 * @param from the value's origin: topic, node, cluster or default
 * @param inherited the value that applies without the topic's own
 */
public record TopicSettingView(
    String setting,
    String value,
    String from,
    boolean isOwn,
    String inherited,
    String defaultValue,
    String description) {
  /** All settings of a topic, by name. */
  public static List<TopicSettingView> list(Admin admin, String topic) {
    ResourceSettings settings = ResourceSettings.ofTopic(topic);
    DescribeConfigsOptions options =
        new DescribeConfigsOptions().includeSynonyms(true).includeDocumentation(true);
    return settings.entries(admin, options).values().stream()
        .map(entry -> of(settings, entry))
        .toList();
  }

  /** Reads the settings of several topics with one request, without their descriptions. */
  public static Outcomes<List<TopicSettingView>> ofTopics(Admin admin, List<String> topics) {
    var configs =
        admin
            .describeConfigs(
                topics.stream().map(it -> ResourceSettings.ofTopic(it).resource()).toList(),
                new DescribeConfigsOptions().includeSynonyms(true))
            .values();
    return topic -> {
      ResourceSettings settings = ResourceSettings.ofTopic(topic);
      return Blocking.await(configs, settings.resource()).entries().stream()
          .map(entry -> of(settings, entry))
          .toList();
    };
  }

  private static TopicSettingView of(ResourceSettings settings, ConfigEntry entry) {
    String value = String.valueOf(entry.value());
    // A newer node may have settings that this release does not define.
    String defaultValue =
        TopicSettings.definitions().names().contains(entry.name())
            ? TopicSettings.valueOf(entry.name(), Map.of(), Map.of())
            : "";
    boolean isOwn = settings.isOwn(entry);
    return new TopicSettingView(
        entry.name(),
        value,
        settings.originOf(entry),
        isOwn,
        isOwn ? valueInheritedFromNode(entry).orElse(defaultValue) : value,
        defaultValue,
        Objects.requireNonNullElse(entry.documentation(), ""));
  }

  private static Optional<String> valueInheritedFromNode(ConfigEntry entry) {
    return entry.synonyms().stream()
        .filter(it -> it.source() != ConfigSource.DYNAMIC_TOPIC_CONFIG && it.value() != null)
        .findFirst()
        .map(TopicSettingView::inTopicUnits);
  }

  /**
   * Returns the value of a node's setting in the unit of the matching topic setting, converting
   * hours and minutes to milliseconds.
   */
  private static String inTopicUnits(ConfigSynonym synonym) {
    boolean isHours = synonym.name().endsWith(".hours");
    if (!isHours && !synonym.name().endsWith(".minutes")) {
      return synonym.value();
    }
    long amount = Long.parseLong(synonym.value().trim());
    Duration time = isHours ? Duration.ofHours(amount) : Duration.ofMinutes(amount);
    return amount < 0 ? "-1" : Long.toString(time.toMillis());
  }
}
