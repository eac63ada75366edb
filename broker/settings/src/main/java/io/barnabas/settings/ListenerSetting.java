package io.barnabas.settings;

import io.barnabas.settings.Setting.Scope;
import java.util.Locale;
import java.util.Optional;

/**
 * The name of a setting that holds for one listener, as in Kafka: {@code
 * listener.name.<listener>.<setting>}. Some settings may hold for one SASL mechanism of the
 * listener: {@code listener.name.<listener>.<mechanism>.<setting>}.
 *
 * @param listener as it was written
 */
record ListenerSetting(String listener, Setting<?> setting) {
  static final String TLS_PREFIX = "ssl.";

  private static final String PREFIX = "listener.name.";

  /** Takes a name apart; empty if it is no such name. */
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

  /** The beginning of all names of a listener's own settings. */
  static String prefix(String listener) {
    return PREFIX + listener.toLowerCase(Locale.ROOT) + ".";
  }
}
