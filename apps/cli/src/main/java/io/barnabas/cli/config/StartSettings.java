package io.barnabas.cli.config;

import io.barnabas.admin.AdminException;
import io.barnabas.cli.options.PropertiesFile;
import io.barnabas.cli.options.PropertiesFile.Entry;
import io.barnabas.console.ConsoleSettings;
import io.barnabas.settings.GivenSetting;
import io.barnabas.settings.GivenSetting.Use;
import io.barnabas.settings.NodeSettings;
import io.barnabas.settings.SettingsException;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The settings with which a node starts, merged from its file and the command line. It keeps the
 * line numbers for error messages.
 */
public final class StartSettings {
  private static final Logger LOG = LoggerFactory.getLogger(StartSettings.class);

  /**
   * A setting that gets its own warning if no quorum is configured: brokers started with
   * ZooKeeper-era files would each bootstrap a separate cluster.
   */
  private static final String OLD_CLUSTER = "zookeeper.connect";

  /**
   * Obsolete quota settings that get their own warning, because an operator may believe that they
   * are still enforced.
   */
  private static final List<String> OLD_QUOTAS =
      List.of("quota.producer.default", "quota.consumer.default");

  private final Optional<Path> file;
  private final Map<String, String> settings = new HashMap<>();
  private final Map<String, Integer> lines = new HashMap<>();

  private StartSettings(Optional<Path> file) {
    this.file = file;
  }

  /**
   * Reads the file.
   *
   * @param prompt the settings of the command line, which override the file
   * @throws AdminException if the file cannot be read
   */
  public static StartSettings of(Optional<Path> file, Map<String, String> prompt) {
    StartSettings all = new StartSettings(file);
    for (Entry entry : file.map(PropertiesFile::entries).orElse(List.of())) {
      all.settings.put(entry.name(), entry.value());
      all.lines.put(entry.name(), entry.line());
    }
    prompt.forEach((name, value) -> {
      all.settings.put(name.trim(), value);
      all.lines.remove(name.trim());
    });
    return all;
  }

  /**
   * The settings for the node. Logs one warning about all unknown settings and those without
   * effect.
   *
   * @throws AdminException with a line for each invalid setting
   */
  public NodeSettings read() {
    try {
      NodeSettings read = ConsoleSettings.CATALOG.parse(settings);
      warning(read).ifPresent(LOG::warn);
      return read;
    } catch (SettingsException e) {
      throw new AdminException(invalidSettingsMessage(e), e);
    }
  }

  /** Returns the raw settings by name, without parsing or validating them. */
  public Map<String, String> asGiven() {
    return Map.copyOf(settings);
  }

  private String invalidSettingsMessage(SettingsException refused) {
    String all =
        refused.refused().stream()
            .sorted(Comparator.comparingInt(one -> lines.getOrDefault(one.name(), 0)))
            .map(one -> fileAndLinePrefix(one.name()) + one.refusal())
            .collect(Collectors.joining("\n"));
    return file.isPresent() && refused.refused().size() > 1
        ? all + "\n" + configCheckCommand(file.get()) + " shows the effect of each line."
        : all;
  }

  private String fileAndLinePrefix(String name) {
    return file.filter(path -> lines.containsKey(name))
        .map(path -> "%s:%s: ".formatted(path, lines.get(name)))
        .orElse("");
  }

  private static String configCheckCommand(Path file) {
    return "./barnabas config check " + file;
  }

  /**
   * Returns one warning line about all settings that are unknown, have no effect, or act
   * differently than in Kafka. Returns empty if there are none.
   */
  Optional<String> warning(NodeSettings read) {
    List<GivenSetting> given = read.given();
    String nothing = names(given, Use.WITHOUT_EFFECT, Use.LEFT_OVER);
    String others =
        given.stream()
            .filter(setting -> isSurprising(setting, read.cluster().hasQuorum()))
            .map(setting -> " %s: %s".formatted(setting.name(), setting.sentence()))
            .collect(Collectors.joining());
    String unknown = unknownSettingsWarning(given);
    if (nothing.isEmpty() && others.isEmpty() && unknown.isEmpty()) {
      return Optional.empty();
    }
    String warning =
        nothing.isEmpty() ? "" : " These settings change nothing here: " + nothing + ".";
    return Optional.of(
        (unknown
                + warning
                + others
                + file.map(path -> " See " + configCheckCommand(path) + ".").orElse(""))
            .trim());
  }

  /** Names the unknown settings. Lines that may be part of a secret are named by their numbers. */
  private String unknownSettingsWarning(List<GivenSetting> given) {
    Map<Boolean, List<GivenSetting>> isShown =
        given.stream()
            .filter(setting -> setting.use() == Use.UNKNOWN)
            .sorted(Comparator.comparingInt(one -> lines.getOrDefault(one.name(), 0)))
            .collect(
                Collectors.partitioningBy(one ->
                    ConsoleSettings.CATALOG.shownName(one.name()).equals(one.name())
                        || !lines.containsKey(one.name())));
    String named =
        isShown.getOrDefault(true, List.of()).stream()
            .map(one -> " " + fileAndLinePrefix(one.name()) + one.sentence())
            .collect(Collectors.joining());
    String numbers =
        isShown.getOrDefault(false, List.of()).stream()
            .map(one -> String.valueOf(lines.get(one.name())))
            .collect(Collectors.joining(", "));
    String all =
        numbers.isEmpty() ? named : named + " These lines are not settings: " + numbers + ".";
    return all.isEmpty() ? "" : "Unknown settings are ignored." + all;
  }

  private static boolean isSurprising(GivenSetting setting, boolean hasQuorum) {
    return switch (setting.use()) {
      case IN_USE, OTHER_NAME -> !setting.sentence().isEmpty();
      default ->
          (setting.name().equals(OLD_CLUSTER) && !hasQuorum) || OLD_QUOTAS.contains(setting.name());
    };
  }

  private static String names(List<GivenSetting> given, Use... uses) {
    return given.stream()
        .filter(setting -> List.of(uses).contains(setting.use()))
        .map(GivenSetting::name)
        .collect(Collectors.joining(", "));
  }
}
