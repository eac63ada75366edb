package io.barnabas.settings;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.config.ConfigTransformer;
import org.apache.kafka.common.config.provider.ConfigProvider;
import org.apache.kafka.common.config.provider.DirectoryConfigProvider;
import org.apache.kafka.common.config.provider.EnvVarConfigProvider;
import org.apache.kafka.common.config.provider.FileConfigProvider;

/**
 * Resolves placeholders in settings from files or environment variables, as Kafka's config
 * providers do (KIP-297). For example, {@code ${file:/run/secrets.properties:admin}} stands for the
 * value of {@code admin} in that file.
 */
public final class ConfigProviders {
  private static final String NAMES = NodeSettings.PROVIDERS.name();

  private static final String CLASS = ".class";
  private static final String PARAMETER = ".param.";

  private ConfigProviders() {}

  /**
   * Resolves the placeholders without running a plug-in.
   *
   * @throws SettingsException if a value cannot be had, or a provider is not one of Kafka's own
   */
  public static Map<String, String> resolveWithoutPlugins(Map<String, String> given)
      throws SettingsException {
    return resolve(given, Optional.empty());
  }

  /**
   * The settings with the values in place of their placeholders.
   *
   * @param files empty if only Kafka's own providers may run
   * @throws SettingsException if a value cannot be had, or a provider is not known
   */
  static Map<String, String> resolve(
      Map<String, String> given, Optional<Supplier<PluginFiles>> files) throws SettingsException {
    String names = given.getOrDefault(NAMES, "");
    if (names.isBlank()) {
      return given;
    }
    Map<String, ConfigProvider> providers = new HashMap<>();
    try {
      for (String name : names.split(",", -1)) {
        String prefix = NAMES + "." + name.trim();
        ConfigProvider provider = create(given, prefix, files);
        providers.put(name.trim(), provider);
        provider.configure(parameters(given, prefix));
      }
      Map<String, String> resolved = new ConfigTransformer(providers).transform(given).data();
      for (Map.Entry<String, String> setting : resolved.entrySet()) {
        checkResolved(providers, setting.getKey(), setting.getValue());
      }
      return resolved;
    } catch (ConfigException e) {
      throw new SettingsException(SettingsException.sentence(e));
    } finally {
      close(providers);
    }
  }

  /**
   * Resolves one placeholder that a client has chosen. The provider must be restricted by
   * allowed.paths or allowlist.pattern, so that clients cannot read arbitrary files or variables. A
   * plug-in has no such limit, so clients cannot use one.
   */
  static String lookUp(Map<String, String> given, String name, String placeholder)
      throws SettingsException {
    String prefix = NAMES + "." + name;
    try (ConfigProvider provider = create(given, prefix, Optional.empty())) {
      provider.configure(parameters(given, prefix));
      String limit =
          prefix
              + PARAMETER
              + (provider instanceof EnvVarConfigProvider ? "allowlist.pattern" : "allowed.paths");
      if (given.getOrDefault(limit, "").isBlank()) {
        throw new SettingsException("The setting %s must limit the provider.".formatted(limit));
      }
      return new ConfigTransformer(Map.of(name, provider))
          .transform(Map.of(name, placeholder)).data().values().stream()
              .filter(value -> !value.equals(placeholder))
              .findAny()
              .orElseThrow(() -> new ConfigException("no value"));
    } catch (ConfigException | IllegalArgumentException | IOException _) {
      // One sentence for all causes, so that a client learns nothing about the node's files.
      throw new SettingsException(
          "The provider %s has no such value, or its parameters do not allow it.".formatted(name));
    }
  }

  private static ConfigProvider create(
      Map<String, String> given, String prefix, Optional<Supplier<PluginFiles>> files)
      throws SettingsException {
    String name = given.getOrDefault(prefix + CLASS, "").trim();
    boolean isKafkas = name.startsWith("org.apache.kafka.") || !name.contains(".");
    if (!isKafkas && files.isPresent()) {
      List<String> path =
          Stream.of(given.getOrDefault(PluginSettings.PATH.name(), "").split(",", -1))
              .map(String::trim)
              .toList();
      var named =
          new PluginSettings.NamedClass(prefix + CLASS, name, ConfigProvider.class.getName());
      return files.get().get().newConfigProvider(path, named);
    }
    return switch (isKafkas ? name.substring(name.lastIndexOf('.') + 1) : name) {
      case "FileConfigProvider" -> new FileConfigProvider();
      case "DirectoryConfigProvider" -> new DirectoryConfigProvider();
      case "EnvVarConfigProvider" -> new EnvVarConfigProvider();
      default ->
          throw new SettingsException(
              ("The setting %s must be FileConfigProvider, DirectoryConfigProvider or"
                      + " EnvVarConfigProvider of org.apache.kafka.common.config.provider%s.")
                  .formatted(prefix + CLASS, files.isPresent() ? ", or a plug-in's class" : ""));
    };
  }

  private static Map<String, String> parameters(Map<String, String> given, String prefix) {
    Map<String, String> parameters = new HashMap<>();
    given.forEach((setting, value) -> {
      if (setting.startsWith(prefix + PARAMETER)) {
        parameters.put(setting.substring(prefix.length() + PARAMETER.length()), value);
      }
    });
    return parameters;
  }

  /**
   * Throws if a value still contains a placeholder of a configured provider. Kafka's library leaves
   * a placeholder unchanged if it finds no value.
   */
  private static void checkResolved(
      Map<String, ConfigProvider> providers, String setting, String value)
      throws SettingsException {
    Matcher placeholder = Pattern.compile("\\$\\{([^}:]*):[^}]*}").matcher(value);
    while (placeholder.find()) {
      if (providers.containsKey(placeholder.group(1))) {
        throw new SettingsException(
            "The setting %s: there is no value for %s.".formatted(setting, placeholder.group()));
      }
    }
  }

  private static void close(Map<String, ConfigProvider> providers) {
    for (ConfigProvider provider : providers.values()) {
      try {
        provider.close();
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
  }
}
