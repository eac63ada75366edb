package io.barnabas.console.api;

import io.barnabas.admin.InvalidArgumentException;
import io.barnabas.admin.changes.OffsetsChange;
import io.barnabas.admin.changes.SettingWarnings;
import io.barnabas.admin.changes.SettingsChange;
import io.barnabas.admin.changes.TopicDeletion;
import io.barnabas.admin.changes.TopicTrim;
import io.barnabas.admin.config.TopicSettingView;
import io.barnabas.admin.topics.LogPosition;
import io.barnabas.admin.topics.OffsetReset;
import io.barnabas.admin.topics.Topics;
import io.barnabas.console.endpoint.Caller;
import io.barnabas.console.endpoint.Endpoint;
import io.barnabas.reports.json.Json;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;

/**
 * Creates, configures, trims and deletes topics, and resets offsets. A change that can lose data
 * has a preview, and takes a part of the preview's result as its input.
 */
final class ChangeEndpoints {
  record Named(String topic) {}

  record NewTopic(
      String topic,
      Optional<Integer> partitions,
      Optional<Short> replicas,
      Map<String, String> settings) {}

  record CreatedTopic(@Json.Inline Topics.Created created, List<String> warnings) {}

  record Growth(String topic, int partitions) {}

  record ShownDeletion(@Json.Inline TopicDeletion preview, String state) {}

  record Deletion(String topic, Uuid id, @Json.OmitEmpty Optional<String> state) {}

  /**
   * The input for previewing the deletion of a topic's oldest records. The components match the
   * options of {@code barnabas topics trim}.
   */
  record WantedTrim(String topic, String before, List<Integer> partitions) {}

  record ConfirmedTrim(String topic, Uuid id, List<TopicTrim.Cut> partitions) {}

  record Settings(List<TopicSettingView> settings) {}

  record WantedSettings(String topic, Map<String, String> set, List<String> unset) {}

  record ShownSettings(@Json.Inline SettingsChange preview, String state) {}

  record ConfirmedSettings(
      String topic,
      Uuid id,
      List<SettingsChange.Change> changes,
      @Json.OmitEmpty Optional<String> state) {}

  /**
   * The input for previewing a reset of a group's offsets. The components match the options of
   * {@code barnabas groups reset}.
   */
  record WantedOffsets(
      String group, List<String> topics, Optional<String> to, OptionalLong shiftBy) {}

  private ChangeEndpoints() {}

  static List<Endpoint<?, ?>> all() {
    return Stream.of(topics(), trims(), settings(), offsets()).flatMap(List::stream).toList();
  }

  private static List<Endpoint<?, ?>> topics() {
    return List.of(
        Endpoint.post(
            "/topics",
            "Creates a topic.",
            NewTopic.class,
            CreatedTopic.class,
            ChangeEndpoints::create),
        Endpoint.post(
            "/topics/{topic}/partitions",
            "Adds partitions, up to this total.",
            Growth.class,
            Topics.Grown.class,
            (caller, in) ->
                Topics.addPartitions(caller.adminWithLongTimeouts(), in.topic(), in.partitions())),
        Endpoint.state(
            "/topics/{topic}/deletion",
            "What is lost if the topic is deleted, and the id and state for its deletion.",
            Named.class,
            ShownDeletion.class,
            (caller, in) -> {
              TopicDeletion preview = planDeletion(caller, in.topic());
              return new ShownDeletion(preview, preview.effect().state());
            }),
        Endpoint.delete(
            "/topics/{topic}",
            "Deletes the topic, if it still has this id, and loses no more than the preview with"
                + " this state.",
            Deletion.class,
            Deletion.class,
            (caller, in) -> {
              in.state()
                  .ifPresent(
                      shown -> planDeletion(caller, in.topic()).effect().requireCoveredBy(shown));
              TopicDeletion.confirm(caller.adminWithLongTimeouts(), in.topic(), in.id());
              return in;
            }));
  }

  private static List<Endpoint<?, ?>> trims() {
    return List.of(
        Endpoint.post(
            "/topics/{topic}/trim/preview",
            "How many records lie before an offset, a time, or the end. Deletes none.",
            WantedTrim.class,
            TopicTrim.class,
            (caller, in) ->
                TopicTrim.plan(
                    caller.admin(), in.topic(), in.partitions(), LogPosition.parse(in.before()))),
        Endpoint.post(
            "/topics/{topic}/trim",
            "Deletes the records before the offsets of a preview, and says how many were left to"
                + " delete.",
            ConfirmedTrim.class,
            TopicTrim.class,
            (caller, in) ->
                TopicTrim.confirm(
                    caller.adminWithLongTimeouts(), in.topic(), in.id(), in.partitions())));
  }

  private static List<Endpoint<?, ?>> settings() {
    return List.of(
        Endpoint.state(
            "/topics/{topic}/settings",
            "The topic's settings, each with its origin, default and description.",
            Named.class,
            Settings.class,
            (caller, in) -> new Settings(TopicSettingView.list(caller.admin(), in.topic()))),
        Endpoint.post(
            "/topics/{topic}/settings/preview",
            "Validates a change of settings, and says which records it would delete.",
            WantedSettings.class,
            ShownSettings.class,
            (caller, in) -> {
              SettingsChange preview =
                  SettingsChange.plan(
                      caller.admin(), caller.reports(), in.topic(), in.set(), in.unset());
              return new ShownSettings(preview, preview.effect().state());
            }),
        Endpoint.post(
            "/topics/{topic}/settings",
            "Applies the changes of a preview, unless these settings have changed, or the effect is"
                + " worse than its state.",
            ConfirmedSettings.class,
            ConfirmedSettings.class,
            (caller, in) -> {
              in.state()
                  .ifPresent(shown ->
                      SettingsChange.planAgain(
                              caller.admin(), caller.reports(), in.topic(), in.changes())
                          .effect()
                          .requireCoveredBy(shown));
              SettingsChange.confirm(caller.admin(), in.topic(), in.id(), in.changes());
              return in;
            }));
  }

  private static List<Endpoint<?, ?>> offsets() {
    return List.of(
        Endpoint.post(
            "/offset-resets/preview",
            "A group's old and new offsets, and how many records it would skip or repeat.",
            WantedOffsets.class,
            OffsetsChange.class,
            ChangeEndpoints::previewReset),
        Endpoint.post(
            "/offset-resets",
            "Commits the offsets of a preview, unless the group or its topics have changed.",
            OffsetsChange.class,
            OffsetsChange.class,
            (caller, change) -> {
              change.confirm(caller.admin());
              return change;
            }));
  }

  private static TopicDeletion planDeletion(Caller caller, String topic) {
    return TopicDeletion.plan(caller.admin(), caller.reports(), topic);
  }

  private static CreatedTopic create(Caller caller, NewTopic in) {
    Topics.Created topic =
        Topics.create(
                caller.adminWithLongTimeouts(),
                List.of(in.topic()),
                in.partitions(),
                in.replicas(),
                in.settings())
            .await(in.topic());
    // If the number of replicas is not known, nothing is said about min.insync.replicas.
    int replicas = topic.replicas().orElse(Integer.MAX_VALUE);
    return new CreatedTopic(topic, SettingWarnings.of(in.settings(), replicas));
  }

  private static OffsetsChange previewReset(Caller caller, WantedOffsets in) {
    if (in.to().isPresent() == in.shiftBy().isPresent()) {
      throw new InvalidArgumentException("Say where to, either with 'to' or with 'shiftBy'.");
    }
    OffsetReset reset =
        in.to().isPresent()
            ? new OffsetReset.To(LogPosition.parse(in.to().get()))
            : new OffsetReset.By(in.shiftBy().getAsLong());
    return OffsetsChange.plan(caller.admin(), in.group(), in.topics(), reset);
  }
}
