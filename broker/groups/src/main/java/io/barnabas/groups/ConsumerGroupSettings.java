package io.barnabas.groups;

import static org.apache.kafka.common.config.ConfigDef.Range.atLeast;
import static org.apache.kafka.common.config.ConfigDef.Range.between;

import io.barnabas.groups.consumer.ConsumerLimits;
import io.barnabas.settings.Declarations;
import io.barnabas.settings.Setting;
import io.barnabas.settings.SettingsException;
import io.barnabas.settings.SettingsReader;
import io.barnabas.settings.Values;
import java.util.List;
import java.util.Locale;
import org.apache.kafka.common.config.ConfigDef.CaseInsensitiveValidString;
import org.apache.kafka.common.config.ConfigDef.ValidList;

/** The settings of groups of the consumer protocol. */
final class ConsumerGroupSettings {
  private static final int MIN_REFRESH_MS = 10_000;
  private static final Declarations.Builder DECLARE = new Declarations.Builder();

  private static final Setting<Integer> SESSION_MS =
      DECLARE
          .ofInt("group.consumer.session.timeout.ms", 45_000, atLeast(1))
          .doc(
              "How long the coordinator waits for a heartbeat before it removes a member of a"
                  + " consumer group, if the group has no setting of its own.");
  private static final Setting<Integer> MIN_SESSION_MS =
      DECLARE
          .ofInt("group.consumer.min.session.timeout.ms", 45_000, atLeast(1))
          .doc("The shortest session timeout of consumer groups.");
  private static final Setting<Integer> MAX_SESSION_MS =
      DECLARE
          .ofInt("group.consumer.max.session.timeout.ms", 60_000, atLeast(1))
          .doc(
              "The longest session timeout of consumer groups; no less than"
                  + " group.consumer.min.session.timeout.ms.");
  private static final Setting<Integer> HEARTBEAT_MS =
      DECLARE
          .ofInt("group.consumer.heartbeat.interval.ms", 5_000, atLeast(1))
          .doc("The heartbeat interval of a consumer group that has no setting of its own.");
  private static final Setting<Integer> MIN_HEARTBEAT_MS =
      DECLARE
          .ofInt("group.consumer.min.heartbeat.interval.ms", 5_000, atLeast(1))
          .doc("The shortest heartbeat interval of consumer groups.");
  private static final Setting<Integer> MAX_HEARTBEAT_MS =
      DECLARE
          .ofInt("group.consumer.max.heartbeat.interval.ms", 15_000, atLeast(1))
          .doc(
              "The longest heartbeat interval of consumer groups; no less than"
                  + " group.consumer.min.heartbeat.interval.ms.");
  private static final Setting<Integer> ASSIGNMENT_INTERVAL_MS =
      DECLARE
          .ofInt("group.consumer.assignment.interval.ms", 1_000, between(0, 15_000))
          .nearest(given -> Math.min(given, 15_000))
          .live()
          .doc(
              "The least time between two assignments of a consumer group's partitions, if the"
                  + " group has no setting of its own. Many members that join at once then move the"
                  + " partitions only once.");
  private static final Setting<Integer> MAX_SIZE =
      DECLARE
          .ofInt("group.consumer.max.size", Integer.MAX_VALUE, atLeast(1))
          .doc("How many members a consumer group may have.");
  private static final Setting<List<String>> ASSIGNORS =
      DECLARE
          .ofList(
              "group.consumer.assignors", "uniform,range", ValidList.in(false, "uniform", "range"))
          .doc(
              "The assignors that members of consumer groups may ask for. The first one is the"
                  + " default.");
  private static final Setting<String> MIGRATION =
      DECLARE
          .ofString(
              "group.consumer.migration.policy",
              "bidirectional",
              CaseInsensitiveValidString.in("bidirectional", "upgrade", "downgrade", "disabled"))
          .doc(
              "Whether a classic group with members becomes a consumer group when its first member"
                  + " of the consumer protocol joins (upgrade), and a classic group again when the"
                  + " last such member leaves (downgrade).");
  private static final Setting<Integer> REGEX_REFRESH_MS =
      DECLARE
          .ofInt("group.consumer.regex.refresh.interval.ms", 600_000, atLeast(MIN_REFRESH_MS))
          .internal()
          .doc(
              "How often the coordinator matches a member's regular expression against the topics"
                  + " again. It notices new and deleted topics at once.");

  static final Declarations ALL = DECLARE.build(ConsumerGroupSettings::check);

  private ConsumerGroupSettings() {}

  private static void check(SettingsReader reader) throws SettingsException {
    Values values = reader.values();
    checkRange(values, MIN_SESSION_MS, SESSION_MS, MAX_SESSION_MS);
    checkRange(values, MIN_HEARTBEAT_MS, HEARTBEAT_MS, MAX_HEARTBEAT_MS);
    if (values.get(HEARTBEAT_MS) >= values.get(SESSION_MS)) {
      throw new SettingsException(
          "The setting %s must be less than %s.".formatted(HEARTBEAT_MS, SESSION_MS));
    }
    if (values.get(ASSIGNORS).isEmpty()) {
      throw new SettingsException("The setting %s must name an assignor.".formatted(ASSIGNORS));
    }
  }

  private static void checkRange(
      Values values, Setting<Integer> min, Setting<Integer> setting, Setting<Integer> max)
      throws SettingsException {
    if (values.get(setting) < values.get(min) || values.get(setting) > values.get(max)) {
      throw new SettingsException(
          "The setting %s must not be less than %s, nor more than %s."
              .formatted(setting, min, max));
    }
  }

  static ConsumerLimits limits(Values values) {
    return new ConsumerLimits(
        values.get(SESSION_MS),
        values.get(MIN_SESSION_MS),
        values.get(MAX_SESSION_MS),
        values.get(HEARTBEAT_MS),
        values.get(MIN_HEARTBEAT_MS),
        values.get(MAX_HEARTBEAT_MS),
        values.get(ASSIGNMENT_INTERVAL_MS),
        values.get(MAX_SIZE),
        values.get(ASSIGNORS),
        ConsumerLimits.Migration.valueOf(values.get(MIGRATION).toUpperCase(Locale.ROOT)),
        values.get(REGEX_REFRESH_MS));
  }
}
