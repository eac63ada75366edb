package io.barnabas.admin.apply;

import io.barnabas.admin.Blocking;
import io.barnabas.admin.apply.Change.Action;
import io.barnabas.admin.apply.Step.Planned;
import io.barnabas.admin.changes.Effect;
import io.barnabas.admin.changes.SettingWarnings;
import io.barnabas.admin.changes.SettingsChange;
import io.barnabas.admin.config.ResourceSettings;
import io.barnabas.admin.config.TopicSettingView;
import io.barnabas.admin.declared.Declaration.Topic;
import io.barnabas.admin.units.SettingUnits;
import io.barnabas.metadata.settings.TopicSettings;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.AlterConfigsOptions;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.config.ConfigResource;
import org.jspecify.annotations.Nullable;

/** Plans the changes that give existing topics exactly their declared settings. */
final class TopicSettingChanges {
  /** What a topic gains and loses, beside the settings that it has now. */
  private record Difference(
      Topic topic,
      TopicDescription live,
      Map<String, String> own,
      Map<String, String> set,
      List<String> unset) {
    ConfigResource resource() {
      return ResourceSettings.ofTopic(topic.name()).resource();
    }
  }

  private record Previewed(Difference difference, SettingsChange change) {}

  private final Draft draft;
  private final Admin admin;
  private final List<Difference> differences = new ArrayList<>();
  private final List<Planned<Previewed>> planned = new ArrayList<>();

  TopicSettingChanges(Draft draft) {
    this.draft = draft;
    admin = draft.admin();
  }

  /**
   * Has the cluster validate a topic's settings. If the caller may not, this process checks each
   * name and value, since the warnings and losses are computed from them.
   */
  static List<String> validate(Draft draft, Topic topic, AclOperation needed, Runnable trial) {
    List<String> unvalidated = draft.validate(needed, trial);
    if (!unvalidated.isEmpty()) {
      TopicSettings.validate(ResourceSettings.convertUnits(topic.settings()), Map.of());
    }
    return unvalidated;
  }

  void compare(Topic topic, TopicDescription live, Map<String, String> own) {
    Map<String, String> set = new TreeMap<>(topic.settings());
    Map<String, String> converted = ResourceSettings.convertUnits(topic.settings());
    set.keySet().removeIf(key -> isSameValue(converted.get(key), own.get(key)));
    List<String> unset = own.keySet().stream().filter(key -> !converted.containsKey(key)).toList();
    if (!set.isEmpty() || !unset.isEmpty()) {
      differences.add(new Difference(topic, live, own, set, unset));
    }
  }

  /** Plans the differences that {@link #compare} has found. */
  void plan() {
    draft.batches().forEach("Validating settings", differences, this::preview);
    draft.addAll(planned, _ -> 1, this::alter);
  }

  private void preview(List<Difference> batch) {
    var trials = send(batch, true);
    var settings = TopicSettingView.ofTopics(admin, namesOf(batch));
    for (Difference each : batch) {
      Topic topic = each.topic();
      draft.check(
          message -> TopicPlanner.placeOf(topic, message),
          () -> {
            Runnable trial = () -> Blocking.await(trials, each.resource());
            List<String> unvalidated = validate(draft, topic, AclOperation.ALTER_CONFIGS, trial);
            plan(each, settings.await(topic.name()), unvalidated);
          });
    }
  }

  private void plan(Difference wanted, List<TopicSettingView> now, List<String> unvalidated) {
    SettingsChange change =
        SettingsChange.of(admin, draft.reports(), wanted.live(), now, wanted.set(), wanted.unset());
    List<String> details =
        change.changes().stream()
            .map(each ->
                Change.difference(
                    each.setting(),
                    describe(
                        each.setting(), each.before(), !wanted.own().containsKey(each.setting())),
                    describe(each.setting(), each.after(), each.isUnset())))
            .toList();
    // The warnings are about the topic as it will be, which may have more replicas than now.
    Map<String, String> written = new HashMap<>(wanted.set());
    change.changes().forEach(each -> written.putIfAbsent(each.setting(), each.after()));
    List<String> warnings =
        wanted
            .topic()
            .replicas()
            .map(it -> SettingWarnings.of(written, it))
            .orElse(change.warnings());
    Change shown =
        new Change(
            Action.CHANGE_SETTINGS,
            change.topic(),
            details,
            warnings,
            change.losses(),
            unvalidated);
    planned.add(Planned.of(shown, change.id(), new Previewed(wanted, change)));
  }

  private static String describe(String setting, String value, boolean isInherited) {
    return (isInherited ? "the default " : "") + SettingUnits.describe(setting, value);
  }

  private Consumer<Previewed> alter(List<Previewed> batch) {
    List<Difference> wanted = batch.stream().map(Previewed::difference).toList();
    var settings = TopicSettingView.ofTopics(admin, namesOf(wanted));
    LiveTopics.requireSame(admin, wanted.stream().map(Difference::live).toList());
    for (Previewed each : batch) {
      Difference difference = each.difference();
      List<TopicSettingView> now = settings.await(each.change().topic());
      SettingsChange.requireUnchanged(now, each.change().changes());
      // Only the losses are compared, because earlier steps of the plan may change the warnings.
      SettingsChange again =
          SettingsChange.of(
              admin, draft.reports(), difference.live(), now, difference.set(), difference.unset());
      lossesOf(again).requireCoveredBy(lossesOf(each.change()));
    }
    var results = send(wanted, false);
    return each -> Blocking.await(results, each.difference().resource());
  }

  private static Effect lossesOf(SettingsChange change) {
    return new Effect(change.lossParts().stream().map(it -> it.about(change.topic())).toList());
  }

  private static List<String> namesOf(List<Difference> batch) {
    return batch.stream().map(it -> it.topic().name()).toList();
  }

  private Map<ConfigResource, KafkaFuture<Void>> send(List<Difference> batch, boolean isTrial) {
    Map<ConfigResource, Collection<AlterConfigOp>> request = new LinkedHashMap<>();
    batch.forEach(
        it -> request.put(it.resource(), ResourceSettings.operations(it.set(), it.unset())));
    return admin
        .incrementalAlterConfigs(request, new AlterConfigsOptions().validateOnly(isTrial))
        .values();
  }

  /** Whether two texts are spellings of one value, as 0.50 and 0.5 are. Null stands for unset. */
  static boolean isSameValue(@Nullable String one, @Nullable String other) {
    return Optional.ofNullable(one)
        .map(TopicSettingChanges::normalized)
        .equals(Optional.ofNullable(other).map(TopicSettingChanges::normalized));
  }

  private static String normalized(String value) {
    String text = value.strip();
    if (text.matches("(?i)true|false")) {
      return text.toLowerCase(Locale.ROOT);
    }
    return text.matches("[+-]?([0-9]{1,30}\\.?|[0-9]{0,30}\\.[0-9]{1,30})([eE][+-]?[0-9]{1,3})?")
        ? new BigDecimal(text).stripTrailingZeros().toString()
        : text.replaceAll(" ?, ?", ",");
  }
}
