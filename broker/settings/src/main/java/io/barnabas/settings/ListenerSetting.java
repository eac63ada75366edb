package io.barnabas.settings;

import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The name of a setting that holds for one listener, as in Kafka: {@code
 * listener.name.<listener>.<setting>}. Some settings may hold for one SASL mechanism of the
 * listener: {@code listener.name.<listener>.<mechanism>.<setting>}.
 *
 * @param listener in small letters
 * @param mechanism in small letters; empty if the setting is for the whole listener
 * @param setting its name without the prefix
 */
record ListenerSetting(String listener, String mechanism, String setting) {
  static final String JAAS = "sasl.jaas.config";
  static final String MAX_SESSION = "connections.max.reauth.ms";

  private static final String PREFIX = "listener.name.";
  private static final String SSL = "ssl.";

  private static final Set<String> OF_LISTENERS =
      Set.of(
          "sasl.enabled.mechanisms",
          "sasl.server.max.receive.size",
          MAX_SESSION,
          ConnectionDefinitions.MOST,
          ConnectionDefinitions.CREATION_RATE);
  private static final Set<String> OF_MECHANISMS =
      Set.of(JAAS, MAX_SESSION, TokenDefinitions.HANDLER);

  /** Takes a name apart; empty if it is no such name. */
  static Optional<ListenerSetting> parse(String name) {
    if (!name.startsWith(PREFIX)) {
      return Optional.empty();
    }
    int dot = name.indexOf('.', PREFIX.length() + 1);
    while (dot > 0) {
      String listener = name.substring(PREFIX.length(), dot);
      String rest = name.substring(dot + 1);
      String ofMechanism = rest.substring(rest.indexOf('.') + 1);
      if (isOfListener(rest)) {
        return Optional.of(new ListenerSetting(listener, "", rest));
      }
      if (isOfMechanism(ofMechanism) && !ofMechanism.equals(rest)) {
        String mechanism = rest.substring(0, rest.indexOf('.'));
        return Optional.of(new ListenerSetting(listener, mechanism, ofMechanism));
      }
      dot = name.indexOf('.', dot + 1);
    }
    return Optional.empty();
  }

  private static boolean isOfMechanism(String setting) {
    return OF_MECHANISMS.contains(setting) || isOfTokens(setting);
  }

  private static boolean isOfTokens(String setting) {
    return setting.startsWith(TokenDefinitions.PREFIX)
        && Definitions.all().names().contains(setting);
  }

  private static boolean isOfListener(String setting) {
    return OF_LISTENERS.contains(setting)
        || isOfTokens(setting)
        || (setting.startsWith(SSL) && Definitions.all().names().contains(setting));
  }

  /** Whether the setting is about TLS. */
  boolean isOfTls() {
    return setting.startsWith(SSL);
  }

  /** The beginning of all names of a listener's own settings. */
  static String prefix(String listener) {
    return PREFIX + listener.toLowerCase(Locale.ROOT) + ".";
  }

  /** All settings for one listener. Its own values override the general ones. */
  static Values values(Map<String, String> given, String listener) {
    return new Values(Definitions.all().parse(own(given, prefix(listener))));
  }

  /** All settings for one mechanism of a listener. Its own values override the listener's. */
  static Values values(Map<String, String> given, String listener, String mechanism) {
    Map<String, String> ofListener = own(given, prefix(listener));
    return new Values(
        Definitions.all().parse(own(ofListener, mechanism.toLowerCase(Locale.ROOT) + ".")));
  }

  private static Map<String, String> own(Map<String, String> given, String prefix) {
    Map<String, String> own = new HashMap<>(given);
    given.forEach(
        (name, value) -> {
          if (name.startsWith(prefix)) {
            own.put(name.substring(prefix.length()), value);
          }
        });
    return own;
  }
}
