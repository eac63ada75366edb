package io.barnabas.admin.changes;

import io.barnabas.admin.AdminException;
import io.barnabas.admin.InvalidArgumentException;
import io.barnabas.admin.changes.Effect.Part;
import io.barnabas.admin.client.Reports;
import io.barnabas.admin.config.ResourceSettings;
import io.barnabas.admin.config.TopicSettingView;
import io.barnabas.admin.topics.Topics;
import io.barnabas.reports.json.Json;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.Uuid;

/**
 * A change of a topic's settings.
 *
 * @param losses sentences on the records that the change deletes; empty if it deletes none
 * @param warnings sentences on values that look like mistakes
 * @param consequences the parts of the {@link #effect}
 */
public record SettingsChange(
    String topic,
    Uuid id,
    List<Change> changes,
    List<String> losses,
    List<String> warnings,
    @Json.Ignore List<Part> consequences) {
  /**
   * The values of a setting that are in effect before and after.
   *
   * @param isUnset whether the topic loses its own value, and inherits one
   */
  public record Change(String setting, String before, String after, boolean isUnset) {}

  /**
   * Previews a change of a topic's settings: the cluster validates it, but nothing is changed.
   *
   * @param set the new values as the user wrote them, such as 7d
   */
  public static SettingsChange plan(
      Admin admin, Reports reports, String name, Map<String, String> set, List<String> unset) {
    if (set.isEmpty() && unset.isEmpty()) {
      throw new InvalidArgumentException("Name at least one setting to set or unset.");
    }
    TopicDescription topic = Topics.describe(admin, name);
    ResourceSettings.ofTopic(name).validate(admin, set, unset);
    return of(admin, reports, topic, TopicSettingView.list(admin, name), set, unset);
  }

  /** Previews a change whose values the caller has validated, from the topic's current settings. */
  public static SettingsChange of(
      Admin admin,
      Reports reports,
      TopicDescription topic,
      List<TopicSettingView> current,
      Map<String, String> set,
      List<String> unset) {
    Map<String, TopicSettingView> now = byName(current);
    List<Change> changes = new ArrayList<>();
    new TreeMap<>(ResourceSettings.convertUnits(set))
        .forEach((key, it) -> changes.add(new Change(key, find(now, key).value(), it, false)));
    for (String key : unset) {
      changes.add(new Change(key, find(now, key).value(), find(now, key).inherited(), true));
    }
    Map<String, String> before = new HashMap<>();
    now.forEach((key, setting) -> before.put(key, setting.value()));
    Map<String, String> after = new HashMap<>(before);
    changes.forEach(change -> after.put(change.setting(), change.after()));
    List<Part> losses =
        Retention.of(after).lossesSince(Retention.of(before), admin, reports, topic);
    Map<String, String> written = new HashMap<>(set);
    unset.forEach(key -> written.put(key, find(now, key).inherited()));
    int replicas = topic.partitions().stream().mapToInt(it -> it.replicas().size()).min().orElse(1);
    List<Part> consequences = new ArrayList<>(List.of(TopicContent.identity(topic.topicId())));
    consequences.addAll(losses);
    // A confirmation has only the converted values, whose warnings may differ from the written.
    SettingWarnings.of(ResourceSettings.convertUnits(written), replicas)
        .forEach(warning -> consequences.add(Part.of(warning)));
    return new SettingsChange(
        topic.name(),
        topic.topicId(),
        changes,
        losses.stream().map(Part::sentence).toList(),
        SettingWarnings.of(written, replicas),
        consequences);
  }

  /** Previews the changes of an earlier preview again. */
  public static SettingsChange planAgain(
      Admin admin, Reports reports, String name, List<Change> changes) {
    return plan(admin, reports, name, valuesToSet(changes), namesToUnset(changes));
  }

  /** Returns the parts of the effect that delete records. */
  public List<Part> lossParts() {
    return consequences.stream().filter(it -> losses.contains(it.sentence())).toList();
  }

  public Effect effect() {
    return new Effect(consequences);
  }

  private static Map<String, String> valuesToSet(List<Change> changes) {
    return changes.stream()
        .filter(it -> !it.isUnset())
        .collect(Collectors.toMap(Change::setting, Change::after, (_, last) -> last));
  }

  private static List<String> namesToUnset(List<Change> changes) {
    return changes.stream().filter(Change::isUnset).map(Change::setting).toList();
  }

  /**
   * Applies the changes of a plan, all or none.
   *
   * @throws AdminException if the topic was recreated, or one of these settings has changed
   */
  public static void confirm(Admin admin, String name, Uuid id, List<Change> changes) {
    List<TopicSettingView> current = TopicSettingView.list(admin, name);
    Topics.requireSame(Topics.describe(admin, name), id);
    requireUnchanged(current, changes);
    ResourceSettings.ofTopic(name).alter(admin, valuesToSet(changes), namesToUnset(changes));
  }

  /**
   * Checks that a topic's current settings are still those of a preview.
   *
   * @throws AdminException if one of the changed settings differs
   */
  public static void requireUnchanged(List<TopicSettingView> current, List<Change> changes) {
    Map<String, TopicSettingView> now = byName(current);
    for (Change change : changes) {
      TopicSettingView setting = find(now, change.setting());
      if (!setting.value().equals(change.before())
          || (change.isUnset() && !setting.inherited().equals(change.after()))) {
        throw new AdminException(
            "The setting %s has changed meanwhile: start again.".formatted(change.setting()));
      }
    }
  }

  private static Map<String, TopicSettingView> byName(List<TopicSettingView> settings) {
    return settings.stream()
        .collect(Collectors.toMap(TopicSettingView::setting, setting -> setting));
  }

  private static TopicSettingView find(Map<String, TopicSettingView> settings, String name) {
    TopicSettingView setting = settings.get(name);
    if (setting == null) {
      throw new InvalidArgumentException("Topics have no setting " + name + ".");
    }
    return setting;
  }
}
