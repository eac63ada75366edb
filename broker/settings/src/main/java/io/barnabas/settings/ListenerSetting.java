package io.barnabas.settings;

import io.barnabas.settings.Setting.Scope;
import java.util.Locale;
import java.util.Optional;

/**
 * The parsed name of a setting that applies to one listener, as in Kafka: {@code
 * listener.name.<listener>.<setting>}, or {@code listener.name.<listener>.<mechanism>.<setting>}
 * for one SASL mechanism.
 *
 * @param listener the listener's name as the operator wrote it
 */
record ListenerSetting(String listener, Setting<?> setting) {
  static final String TLS_PREFIX = "ssl.";

  private static final String PREFIX = "listener.name.";

  /**
   * Splits a per-listener setting name into its listener and its setting. Returns empty for any
   * other name.
   */
  static Optional<ListenerSetting> parse(SettingCatalog catalog, String name) {
    if (!name.startsWith(PREFIX)) {
      return Optional.empty();
    }
    int dot = name.indexOf('.', PREFIX.length() + 1);
    while (dot > 0) {
      String rest = name.substring(dot + 1);
      Optional<Setting<?>> setting = catalog.find(rest).filter(one -> one.has(Scope.LISTENER));
      if (setting.isEmpty() && rest.contains(".")) {
        setting =
            catalog
                .find(rest.substring(rest.indexOf('.') + 1))
                .filter(one -> one.has(Scope.MECHANISM));
      }
      if (setting.isPresent()) {
        return Optional.of(
            new ListenerSetting(name.substring(PREFIX.length(), dot), setting.get()));
      }
      dot = name.indexOf('.', dot + 1);
    }
    return Optional.empty();
  }

  boolean isOfTls() {
    return setting.name().startsWith(TLS_PREFIX);
  }

  /**
   * Returns the prefix of the settings for one listener, such as {@code listener.name.internal.}.
   */
  static String prefix(String listener) {
    return PREFIX + listener.toLowerCase(Locale.ROOT) + ".";
  }
}
