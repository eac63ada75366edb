package io.barnabas.settings;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.config.ConfigException;

/**
 * Runs the {@link Declarations.Check}s of a catalog. Goes on after a failed one, so that the
 * operator learns of all faults at once.
 */
public final class SettingsReader {
  private final SettingCatalog catalog;
  private final GivenSettings given;
  private final Values values;
  private final Map<Class<?>, Object> parts = new HashMap<>();

  /** Ends a check that depends on a setting whose fault is reported already. */
  private static final class Skipped extends SettingsException {
    Skipped() {
      super("Another setting is invalid.");
    }
  }

  private SettingsReader(SettingCatalog catalog, GivenSettings given) {
    this.catalog = catalog;
    this.given = given;
    values = new Values(catalog, given.own());
  }

  static SettingsReader read(SettingCatalog catalog, Map<String, String> settings) {
    SettingsReader reader = new SettingsReader(catalog, resolved(catalog, settings));
    for (Declarations.Check check : catalog.declarations().checks()) {
      try {
        check.run(reader);
      } catch (Skipped e) {
        // The verdicts have the cause.
      } catch (SettingsException | ConfigException e) {
        reader.given.refuse(SettingsException.sentence(e));
      }
    }
    return reader;
  }

  private static GivenSettings resolved(SettingCatalog catalog, Map<String, String> settings) {
    try {
      return new GivenSettings(catalog, ConfigProviders.resolve(settings));
    } catch (SettingsException e) {
      GivenSettings unresolved = new GivenSettings(catalog, settings);
      unresolved.refuse(String.valueOf(e.getMessage()));
      return unresolved;
    }
  }

  /** The values. An invalid one is replaced by its default. */
  public Values values() {
    return values;
  }

  /** Skips the running check if one of these settings is invalid. */
  public void requireValid(Setting<?>... settings) throws SettingsException {
    if (given.isAnyWrong(List.of(settings))) {
      throw new Skipped();
    }
  }

  /** The part that an earlier check has kept. Skips the running check if that one failed. */
  public <T> T require(Class<T> part) throws SettingsException {
    Object kept = parts.get(part);
    if (kept == null) {
      throw new Skipped();
    }
    return part.cast(kept);
  }

  /** Keeps a checked part, in place of one of the same class, for {@link NodeSettings#part}. */
  public void keep(Record part) {
    parts.put(part.getClass(), part);
  }

  /** Corrects the verdicts on settings that are for listeners which this node lacks. */
  void passOver(ListenerSettings listeners) {
    given.passOver(listeners);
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
