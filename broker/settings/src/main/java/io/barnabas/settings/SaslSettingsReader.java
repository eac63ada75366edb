package io.barnabas.settings;

import io.barnabas.net.sasl.SaslServers;
import io.barnabas.net.sasl.SaslSettings;
import io.barnabas.net.sasl.SaslSettings.Mechanism;
import io.barnabas.net.sasl.SaslUser;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.config.types.Password;
import org.apache.kafka.common.network.ListenerName;
import org.apache.kafka.common.security.JaasContext;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule;
import org.apache.kafka.common.security.plain.PlainLoginModule;
import org.apache.kafka.common.security.scram.ScramLoginModule;

/** Reads how clients log in at listeners with SASL, and how this node logs in at others. */
final class SaslSettingsReader {
  private static final List<String> SUPPORTED =
      List.of(
          SaslServers.PLAIN,
          SaslServers.SCRAM_SHA_256,
          SaslServers.SCRAM_SHA_512,
          SaslServers.OAUTHBEARER);

  /** In the JAAS text, the options with this prefix are the users of PLAIN. */
  private static final String USER = "user_";

  private static final String TLS = "ssl.";

  private static final String[] NONE = {};

  private final Map<String, String> given;

  SaslSettingsReader(Map<String, String> given) {
    this.given = given;
  }

  /**
   * The logins at a listener with SASL. Files for Kafka often enable PLAIN without users: it is
   * left out, unless it is the only mechanism or nodes authenticate with it here.
   */
  SaslSettings read(String listener, boolean isInterBroker) throws SettingsException {
    Values values = ListenerSetting.values(given, listener);
    List<String> enabled = enabled(values);
    boolean needsPlain =
        enabled.stream().allMatch(SaslServers.PLAIN::equals)
            || (isInterBroker && nodesMechanism(values).equals(SaslServers.PLAIN));
    List<Mechanism> mechanisms = new ArrayList<>();
    for (String name : enabled) {
      if (!SUPPORTED.contains(name)) {
        throw new SettingsException(
            "In listeners, %s has SASL: set %s to one or several of %s, not %s."
                .formatted(
                    listener, SaslDefinitions.MECHANISMS, String.join(", ", SUPPORTED), name));
      }
      if (!name.equals(SaslServers.PLAIN) || needsPlain || hasPlainUsers(listener)) {
        mechanisms.add(mechanism(listener, name));
      }
    }
    return new SaslSettings(mechanisms, values.integer("sasl.server.max.receive.size"));
  }

  /** Kafka starts with security protocols among the mechanisms, where they enable nothing. */
  private static List<String> enabled(Values values) {
    List<String> all = values.list(SaslDefinitions.MECHANISMS);
    List<String> mechanisms = all.stream().filter(name -> !isProtocol(name)).toList();
    return mechanisms.isEmpty() ? all : mechanisms;
  }

  /** A security protocol names no mechanism, so nodes then use the one for the controllers. */
  private static String nodesMechanism(Values values) {
    String mechanism = values.text(SaslDefinitions.NODES_MECHANISM).orElse("");
    return isProtocol(mechanism)
        ? values
            .text(SaslDefinitions.CONTROLLER_MECHANISM)
            .filter(SUPPORTED::contains)
            .orElse(mechanism)
        : mechanism;
  }

  private static boolean isProtocol(String name) {
    return SecurityProtocol.names().contains(name);
  }

  private Mechanism mechanism(String listener, String name) throws SettingsException {
    Values values = ListenerSetting.values(given, listener, name);
    return new Mechanism(
        name,
        name.equals(SaslServers.PLAIN) ? users(listener) : Map.of(),
        name.equals(SaslServers.OAUTHBEARER)
            ? Optional.of(new TokenSettingsReader(values, listener).read(tls(listener)))
            : Optional.empty(),
        values.number(ListenerSetting.MAX_SESSION));
  }

  private boolean hasPlainUsers(String listener) throws SettingsException {
    return options(listener, SaslServers.PLAIN).keySet().stream()
        .anyMatch(key -> key.startsWith(USER));
  }

  /** The users of PLAIN, with their passwords. */
  private Map<String, Password> users(String listener) throws SettingsException {
    Map<String, Password> users = new TreeMap<>();
    options(listener, SaslServers.PLAIN)
        .forEach(
            (option, value) -> {
              if (option.startsWith(USER)) {
                users.put(option.substring(USER.length()), value);
              }
            });
    checkUsers(listener, users);
    return users;
  }

  /**
   * The TLS options for the server with the tokens' keys. As in Kafka, they are in the JAAS text.
   */
  private Map<String, String> tls(String listener) throws SettingsException {
    Map<String, String> tls = new TreeMap<>();
    options(listener, SaslServers.OAUTHBEARER)
        .forEach(
            (option, value) -> {
              if (option.startsWith(TLS)) {
                tls.put(option, value.value());
              }
            });
    return tls;
  }

  private static void checkUsers(String listener, Map<String, Password> users)
      throws SettingsException {
    if (users.isEmpty()) {
      throw new SettingsException(
          "No client could log in at the listener %s with PLAIN: set %s to text like %s"
              .formatted(
                  listener,
                  jaasSetting(listener, SaslServers.PLAIN),
                  example(SaslServers.PLAIN, "user_alice=\"secret\"")));
    }
  }

  /** The user as which this node logs in at the listener of other nodes. */
  SaslUser readNodesUser(String listener) throws SettingsException {
    Values values = ListenerSetting.values(given, listener);
    String mechanism = nodesMechanism(values);
    if (mechanism.equals(SaslServers.OAUTHBEARER) || !enabled(values).contains(mechanism)) {
      throw new SettingsException(
          ("Nodes log in at each other at the listener %s: set %s to PLAIN or SCRAM, as one of its"
                  + " %s, which is not %s.")
              .formatted(
                  listener,
                  SaslDefinitions.NODES_MECHANISM,
                  SaslDefinitions.MECHANISMS,
                  mechanism));
    }
    return user(listener, mechanism);
  }

  /** The user as which this node authenticates at controller listeners. */
  SaslUser readControllerUser(String listener) throws SettingsException {
    String setting = SaslDefinitions.CONTROLLER_MECHANISM;
    String mechanism = ListenerSetting.values(given, listener).text(setting).orElse("");
    if (mechanism.equals(SaslServers.OAUTHBEARER) || !SUPPORTED.contains(mechanism)) {
      throw new SettingsException(
          "The listener %s has SASL: set %s to PLAIN, SCRAM-SHA-256 or SCRAM-SHA-512, not %s."
              .formatted(listener, setting, mechanism));
    }
    return user(listener, mechanism);
  }

  /**
   * The mechanisms of the controller listener. The list for all listeners may name some that are
   * only for clients: those without users here are left out.
   */
  SaslSettings readForController(String listener, SaslUser self) throws SettingsException {
    Values values = ListenerSetting.values(given, listener);
    List<String> enabled = values.list(SaslDefinitions.MECHANISMS);
    if (!enabled.contains(self.mechanism())) {
      throw new SettingsException(
          "The setting %s is %s: add it to %s of the listener %s."
              .formatted(
                  SaslDefinitions.CONTROLLER_MECHANISM,
                  self.mechanism(),
                  SaslDefinitions.MECHANISMS,
                  listener));
    }
    List<Mechanism> mechanisms = new ArrayList<>();
    for (String name : enabled) {
      boolean hasUsers =
          name.equals(SaslServers.PLAIN)
              ? hasPlainUsers(listener)
              : name.equals(SaslServers.SCRAM_SHA_256) || name.equals(SaslServers.SCRAM_SHA_512);
      if (hasUsers || name.equals(self.mechanism())) {
        mechanisms.add(mechanism(listener, name));
      }
    }
    return new SaslSettings(mechanisms, values.integer("sasl.server.max.receive.size"));
  }

  private SaslUser user(String listener, String mechanism) throws SettingsException {
    Map<String, Password> options = options(listener, mechanism);
    Password name = options.get("username");
    Password password = options.get("password");
    if (name == null || password == null) {
      throw new SettingsException(
          "Nodes log in at each other at the listener %s with %s: set %s to text like %s"
              .formatted(
                  listener,
                  mechanism,
                  jaasSetting(listener, mechanism),
                  example(mechanism, "username=\"admin\" password=\"secret\"")));
    }
    return new SaslUser(mechanism, name.value(), password);
  }

  /** The passwords of the users that a new cluster begins with, by name. */
  static Map<String, Password> firstUsers(Values values) throws SettingsException {
    Map<String, Password> users = new TreeMap<>();
    for (String entry :
        values.password(SaslDefinitions.FIRST_USERS).map(t -> t.split(";", -1)).orElse(NONE)) {
      int equals = entry.indexOf('=');
      if (!entry.isBlank() && (equals <= 0 || equals == entry.length() - 1)) {
        throw new SettingsException(
            "The setting %s must be like NAME=PASSWORD;NAME=PASSWORD."
                .formatted(SaslDefinitions.FIRST_USERS));
      }
      if (equals > 0) {
        users.put(entry.substring(0, equals).trim(), new Password(entry.substring(equals + 1)));
      }
    }
    return users;
  }

  /** The options in the JAAS text of a mechanism; none if it has no text. */
  private Map<String, Password> options(String listener, String mechanism)
      throws SettingsException {
    String setting = jaasSetting(listener, mechanism);
    String module = module(mechanism);
    Optional<String> text = Optional.ofNullable(given.get(setting));
    String inContext = mechanism.toLowerCase(Locale.ROOT) + "." + ListenerSetting.JAAS;
    JaasContext context;
    try {
      context =
          JaasContext.loadServerContext(
              new ListenerName(listener),
              mechanism,
              text.map(own -> Map.of(inContext, new Password(own))).orElse(Map.of()));
    } catch (KafkaException | IllegalArgumentException | SecurityException e) {
      if (text.isEmpty()) {
        return Map.of();
      }
      // The library's message may contain a password.
      throw new SettingsException(
          "The setting %s must be text like %s"
              .formatted(
                  setting,
                  mechanism.equals(SaslServers.OAUTHBEARER)
                      ? module + " required;"
                      : example(mechanism, "username=\"admin\" password=\"secret\"")));
    }
    Map<String, Password> options = new TreeMap<>();
    context.configurationEntries().stream()
        .filter(entry -> entry.getLoginModuleName().equals(module))
        .forEach(
            entry ->
                entry
                    .getOptions()
                    .forEach((name, value) -> options.put(name, new Password((String) value))));
    return options;
  }

  private static String module(String mechanism) {
    return switch (mechanism) {
      case SaslServers.PLAIN -> PlainLoginModule.class.getName();
      case SaslServers.OAUTHBEARER -> OAuthBearerLoginModule.class.getName();
      default -> ScramLoginModule.class.getName();
    };
  }

  private static String example(String mechanism, String options) {
    return "%s required %s;".formatted(module(mechanism), options);
  }

  private static String jaasSetting(String listener, String mechanism) {
    return ofMechanism(listener, mechanism, ListenerSetting.JAAS);
  }

  private static String ofMechanism(String listener, String mechanism, String setting) {
    return ListenerSetting.prefix(listener) + mechanism.toLowerCase(Locale.ROOT) + "." + setting;
  }
}
