package io.barnabas.cli.client;

import io.barnabas.admin.AdminException;
import io.barnabas.admin.Blocking;
import io.barnabas.admin.ErrorMessages;
import io.barnabas.admin.changes.Effect;
import io.barnabas.admin.changes.Effect.Part;
import io.barnabas.admin.changes.SettingsChange;
import io.barnabas.admin.client.Reports;
import io.barnabas.admin.config.ResourceSettings;
import io.barnabas.admin.topics.TopicConfigs;
import io.barnabas.admin.units.Amounts;
import io.barnabas.cli.options.Confirmation;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.common.KafkaException;

/**
 * Describes which records a change of retention settings would delete, for the confirmation prompt.
 * Changes nothing.
 */
public record RetentionPreview(Admin admin, Reports reports) {
  /**
   * The retention settings of a topic whose default comes from the broker setting of the same name
   * with the prefix {@code log.}.
   */
  private static final List<String> INHERITED =
      List.of("cleanup.policy", "retention.bytes", "retention.ms");

  /**
   * The most topics with the same overrides for which deleted records are counted. Each topic takes
   * several requests.
   */
  private static final int MAX_COUNTED = 10;

  private static final String OF_NODES = "log.";
  private static final String TIERED = "remote.storage.enable";

  /**
   * Returns whether any of the topic or broker settings being set or removed affects which records
   * are retained.
   */
  public static boolean affectsRetention(Map<String, String> set, Collection<String> unset) {
    return Stream.concat(set.keySet().stream(), unset.stream())
        .anyMatch(
            name -> name.equals(TIERED) || INHERITED.contains(name.replaceFirst("^log\\.", "")));
  }

  /**
   * Describes the records that this change of a topic's settings would delete. Throws if the change
   * is invalid.
   */
  public Confirmation.Losses previewTopicChange(
      String topic, Map<String, String> set, List<String> unset) {
    ResourceSettings.ofTopic(topic).validate(admin, set, unset);
    return withWarnings(describeDeletedRecords(topic, set, unset), set);
  }

  /**
   * Describes the records that this change of broker settings would delete in the topics that
   * inherit them. Throws if the change is invalid.
   */
  public Confirmation.Losses previewBrokerChange(
      ResourceSettings nodes, Map<String, String> set, List<String> unset) {
    nodes.validate(admin, set, unset);
    List<Part> losses = new ArrayList<>();
    topicsByRetentionOverrides()
        .forEach((kind, topics) -> losses.addAll(inheritedLosses(kind, topics, set, unset)));
    return withWarnings(losses, set);
  }

  private static Confirmation.Losses withWarnings(List<Part> losses, Map<String, String> set) {
    Stream<String> warnings =
        losses.isEmpty() ? Stream.empty() : ResourceSettings.retentionWarnings(set).stream();
    return new Confirmation.Losses(
        Stream.concat(losses.stream().map(Part::sentence), warnings).toList(), new Effect(losses));
  }

  /**
   * Groups all topics by their own overrides of the retention settings, so that one topic can be
   * previewed on behalf of its group.
   */
  private Map<Map<String, String>, List<String>> topicsByRetentionOverrides() {
    Map<Map<String, String>, List<String>> alike = new LinkedHashMap<>();
    TopicConfigs.read(admin, Blocking.await(admin.listTopics().names()))
        .byTopic()
        .forEach((topic, config) ->
            alike.computeIfAbsent(retentionOverrides(config), _ -> new ArrayList<>()).add(topic));
    return alike;
  }

  private static Map<String, String> retentionOverrides(Config config) {
    Map<String, String> own = new TreeMap<>();
    for (String name : INHERITED) {
      Optional.ofNullable(config.get(name))
          .filter(entry -> entry.source() == ConfigEntry.ConfigSource.DYNAMIC_TOPIC_CONFIG)
          .ifPresent(entry -> own.put(name, entry.value()));
    }
    return own;
  }

  private List<Part> inheritedLosses(
      Map<String, String> own, List<String> topics, Map<String, String> set, List<String> unset) {
    Map<String, String> after = new TreeMap<>();
    List<Part> losses = new ArrayList<>();
    for (String name : INHERITED.stream().filter(each -> !own.containsKey(each)).toList()) {
      Optional.ofNullable(set.get(OF_NODES + name)).ifPresent(value -> after.put(name, value));
      if (unset.contains(OF_NODES + name)) {
        losses.add(
            aboutAll(
                topics,
                name,
                "%s: %s falls back to the next value, which may keep fewer records."
                    .formatted(Amounts.abbreviatedList(topics), name)));
      }
    }
    List<Part> ofFirst =
        after.isEmpty() ? List.of() : describeDeletedRecords(topics.getFirst(), after, List.of());
    losses.addAll(ofFirst);
    if (!ofFirst.isEmpty()) {
      int counted = Math.min(topics.size(), MAX_COUNTED);
      topics
          .subList(1, counted)
          .forEach(it -> losses.addAll(describeDeletedRecords(it, after, List.of())));
      if (counted < topics.size()) {
        List<String> uncounted = topics.subList(counted, topics.size());
        losses.add(
            aboutAll(
                uncounted,
                "uncounted",
                "The same rule deletes records that are not counted here, of %s."
                    .formatted(Amounts.abbreviatedList(uncounted))));
      }
    }
    return losses;
  }

  /** Returns a loss whose kind names all the topics, which its sentence may abbreviate. */
  private static Part aboutAll(List<String> topics, String kind, String sentence) {
    return Part.of(kind + " " + topics, sentence);
  }

  /**
   * Describes the records that the change would delete from one topic. If they cannot be counted,
   * it returns a warning instead of throwing, because an operator must still be able to shorten
   * retention, such as when a disk is full.
   */
  private List<Part> describeDeletedRecords(
      String topic, Map<String, String> set, List<String> unset) {
    try {
      return SettingsChange.plan(admin, reports, topic, set, unset).lossParts().stream()
          .map(loss -> loss.about(topic))
          .toList();
    } catch (AdminException | KafkaException e) {
      return List.of(
          Part.of(
                  "uncounted",
                  "Records may be deleted. They cannot be counted: " + ErrorMessages.of(e))
              .about(topic));
    }
  }
}
