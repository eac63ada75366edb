package io.barnabas.cli.client;

import io.barnabas.admin.config.ResourceSettings;
import io.barnabas.cli.text.Output;
import io.barnabas.cli.text.Table;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;

/** Prints the settings of a topic, a group, a node or the cluster, and confirms their changes. */
public record SettingsPrinter(ResourceSettings settings, Admin admin, Output out) {
  /**
   * Prints the named settings with their values and sources, or all settings if no name is given.
   */
  public void printNamed(List<String> wanted, boolean onlyOwn) {
    print(settings.describe(admin, wanted, onlyOwn));
  }

  public void print(List<ResourceSettings.Setting> all) {
    Table table = new Table("SETTING", "VALUE", "FROM");
    all.forEach(each -> table.add(each.setting(), each.value(), each.from()));
    out.show(all, () -> out.line(table));
  }

  /** Sets values, and prints only their names: a value may be a password. */
  public void set(Map<String, String> values) {
    settings.alter(admin, values, List.of());
    out.show(
        Map.of("set", values.keySet()),
        "Set %s for %s.".formatted(String.join(", ", values.keySet()), settings.owner()));
    warnOfRetention(values, out);
  }

  /** Removes the overrides of the named settings, and prints their names. */
  public void unset(List<String> names) {
    settings.alter(admin, Map.of(), names);
    out.show(
        Map.of("unset", names),
        "Removed %s from %s.".formatted(String.join(", ", names), settings.owner()));
  }

  /**
   * Prints a warning if a retention value that was just set is so short that it is probably a
   * mistake.
   */
  public static void warnOfRetention(Map<String, String> written, Output out) {
    ResourceSettings.retentionWarnings(written).forEach(out.isJson() ? out::warn : out::line);
  }
}
