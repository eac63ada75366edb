package io.barnabas.settings;

import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/** The values of all settings in a catalog, each valid by itself. Immutable. */
public final class Values {
  private final SettingCatalog catalog;
  private final Map<String, String> given;
  private final Map<String, Object> parsed;

  Values(SettingCatalog catalog, Map<String, String> given) {
    this.catalog = catalog;
    this.given = Map.copyOf(given);
    parsed = catalog.definitions().parse(given);
  }

  /**
   * Formats a value as it is written in a properties file, with lists separated by commas.
   * Passwords stay hidden.
   */
  static String string(Object value) {
    return value instanceof List<?> list
        ? list.stream().map(String::valueOf).collect(Collectors.joining(","))
        : String.valueOf(value);
  }

  /** The given value, or else the default. */
  public <T> T get(Setting<T> setting) {
    return setting.convert(parsed(setting));
  }

  /** Returns a setting's value if the operator has given it, and otherwise empty. */
  public <T> Optional<T> ifGiven(Setting<T> setting) {
    return isGiven(setting) ? Optional.of(get(setting)) : Optional.empty();
  }

  /** The value of a text setting; empty if it is blank. */
  public Optional<String> text(Setting<String> setting) {
    return Optional.of(get(setting)).filter(text -> !text.isBlank());
  }

  /** The text that was given under a name, such as that of a listener's own setting. */
  public Optional<String> givenText(String name) {
    return Optional.ofNullable(given.get(name));
  }

  /**
   * Returns the values for one listener, in which its listener.name.* settings override the general
   * ones.
   */
  public Values forListener(String listener) {
    return overriddenBy(ListenerSetting.prefix(listener));
  }

  /**
   * Returns the values for one SASL mechanism of a listener, in which the mechanism's settings
   * override the listener's and the general ones.
   */
  public Values forMechanism(String listener, String mechanism) {
    return forListener(listener).overriddenBy(mechanism.toLowerCase(Locale.ROOT) + ".");
  }

  private Values overriddenBy(String prefix) {
    Map<String, String> own = new HashMap<>(given);
    given.forEach((name, value) -> {
      if (name.startsWith(prefix)) {
        own.put(name.substring(prefix.length()), value);
      }
    });
    return own.equals(given) ? this : new Values(catalog, own);
  }

  /**
   * Returns the values of the declared settings as a map for Kafka's client library. Unset and
   * blank settings are left out.
   */
  public Map<String, Object> asConfigs(Declarations declarations) {
    Map<String, Object> configs = new HashMap<>();
    for (Setting<?> setting : declarations.settings()) {
      parsed(setting)
          .filter(value -> !(value instanceof String text && text.isBlank()))
          .ifPresent(value -> configs.put(setting.name(), value));
    }
    return configs;
  }

  boolean isGiven(Setting<?> setting) {
    return given.containsKey(setting.name());
  }

  /** The given settings that take effect, under their declared names. */
  Map<String, String> given() {
    return given;
  }

  /**
   * Returns a setting's value as Kafka's ConfigDef has parsed it, or empty if it has neither a
   * value nor a default.
   */
  Optional<Object> parsed(Setting<?> setting) {
    if (!parsed.containsKey(setting.name())) {
      throw new IllegalArgumentException("The node's catalog lacks the setting " + setting);
    }
    return setting.computedDefault().isPresent() && !isGiven(setting)
        ? Optional.of(setting.computedDefault().orElseThrow().apply(this))
        : Optional.ofNullable(parsed.get(setting.name()));
  }
}
