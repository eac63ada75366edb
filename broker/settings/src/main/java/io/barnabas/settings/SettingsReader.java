package io.barnabas.settings;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import org.apache.kafka.common.config.ConfigException;

/**
 * Parses a node's settings, and runs the {@link Declarations.Check}s of a catalog. It continues
 * after a failed check, so that the operator sees all errors at once.
 */
public final class SettingsReader {
  private final SettingCatalog catalog;
  private final GivenSettings given;
  private final Values values;
  private final Optional<Supplier<PluginFiles>> pluginFiles;
  private final Map<Class<?>, Object> parts = new HashMap<>();

  /** Thrown to abort a check that depends on a setting whose error has already been reported. */
  private static final class Skipped extends SettingsException {
    Skipped() {
      super("Another setting is invalid.");
    }
  }

  private SettingsReader(
      SettingCatalog catalog, GivenSettings given, Optional<Supplier<PluginFiles>> pluginFiles) {
    this.pluginFiles = pluginFiles;
    this.catalog = catalog;
    this.given = given;
    values = new Values(catalog, given.effectiveSettings());
  }

  /**
   * Parses the settings and runs all checks.
   *
   * @param pluginFiles empty if the jars of plug-ins must not be read
   */
  static SettingsReader read(
      SettingCatalog catalog,
      Map<String, String> settings,
      Optional<Supplier<PluginFiles>> pluginFiles) {
    var reader = new SettingsReader(catalog, resolved(catalog, settings, pluginFiles), pluginFiles);
    List<Declarations.Check> checks = new ArrayList<>(catalog.declarations().checks());
    // This check comes last, because a feature's check may choose the inter-broker listener.
    checks.add(PluginSettings::check);
    for (Declarations.Check check : checks) {
      try {
        check.run(reader);
      } catch (Skipped e) {
        // The invalid setting that caused this is already recorded.
      } catch (SettingsException | ConfigException e) {
        reader.given.refuse(SettingsException.sentence(e));
      }
    }
    return reader;
  }

  private static GivenSettings resolved(
      SettingCatalog catalog,
      Map<String, String> settings,
      Optional<Supplier<PluginFiles>> pluginFiles) {
    try {
      return new GivenSettings(catalog, ConfigProviders.resolve(settings, pluginFiles));
    } catch (SettingsException e) {
      GivenSettings unresolved = new GivenSettings(catalog, settings);
      unresolved.refuse(String.valueOf(e.getMessage()));
      return unresolved;
    }
  }

  /** Returns the values of all settings. An invalid value is replaced by the setting's default. */
  public Values values() {
    return values;
  }

  /** Skips the running check if one of these settings is invalid. */
  public void requireValid(Setting<?>... settings) throws SettingsException {
    if (given.isAnyWrong(List.of(settings))) {
      throw new Skipped();
    }
  }

  /**
   * Returns the parsed group of settings that an earlier check has stored. Skips the running check
   * if that earlier check failed.
   */
  public <T> T require(Class<T> part) throws SettingsException {
    Object kept = parts.get(part);
    if (kept == null) {
      throw new Skipped();
    }
    return part.cast(kept);
  }

  /**
   * Stores a parsed group of settings for {@link NodeSettings#part}, replacing an earlier one of
   * the same class.
   */
  public void keep(Record part) {
    parts.put(part.getClass(), part);
  }

  /**
   * Reclassifies the settings that no listener of this node reads, so that they do not prevent
   * startup.
   */
  void excuseUnusedListenerSettings(ListenerSettings listeners) {
    given.excuseUnusedListenerSettings(listeners);
  }

  GivenSettings given() {
    return given;
  }

  void checkPluginClasses(List<PluginSettings.NamedClass> classes) throws SettingsException {
    if (pluginFiles.isPresent() && !classes.isEmpty()) {
      pluginFiles.get().get().checkClasses(values.get(PluginSettings.PATH), classes);
    }
  }

  List<GivenSetting> verdicts() {
    return given.all();
  }

  NodeSettings result() throws SettingsException {
    List<GivenSetting> refused = given.all().stream().filter(one -> !one.use().starts()).toList();
    if (!refused.isEmpty()) {
      throw new SettingsException(refused);
    }
    return new NodeSettings(catalog, given, values, parts);
  }
}
