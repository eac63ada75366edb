package io.barnabas.security.settings;

import static io.barnabas.net.sasl.SaslServers.GSSAPI;
import static io.barnabas.net.sasl.SaslServers.OAUTHBEARER;
import static io.barnabas.net.sasl.SaslServers.PLAIN;
import static io.barnabas.net.sasl.SaslServers.SCRAM_SHA_256;
import static io.barnabas.net.sasl.SaslServers.SCRAM_SHA_512;
import static io.barnabas.security.settings.ListenerSasl.CONTROLLER_MECHANISM;
import static io.barnabas.security.settings.ListenerSasl.JAAS;
import static io.barnabas.security.settings.ListenerSasl.MAX_RECEIVE_BYTES;
import static io.barnabas.security.settings.ListenerSasl.MAX_SESSION_MS;
import static io.barnabas.security.settings.ListenerSasl.MECHANISMS;
import static io.barnabas.security.settings.ListenerSasl.NODES_MECHANISM;

import io.barnabas.net.sasl.KerberosAccount;
import io.barnabas.net.sasl.PluginAccount;
import io.barnabas.net.sasl.SaslAccount;
import io.barnabas.net.sasl.SaslSettings;
import io.barnabas.net.sasl.SaslSettings.Mechanism;
import io.barnabas.net.sasl.SaslUser;
import io.barnabas.net.sasl.TokenSettings;
import io.barnabas.settings.PluginSettings;
import io.barnabas.settings.Setting;
import io.barnabas.settings.SettingsException;
import io.barnabas.settings.Values;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.security.auth.login.AppConfigurationEntry;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.config.types.Password;
import org.apache.kafka.common.network.ListenerName;
import org.apache.kafka.common.security.JaasContext;
import org.apache.kafka.common.security.JaasUtils;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule;
import org.apache.kafka.common.security.plain.PlainLoginModule;
import org.apache.kafka.common.security.scram.ScramLoginModule;

/** Reads the mechanisms of one listener with SASL, and how this node authenticates there. */
final class SaslReader {
  private static final List<String> SUPPORTED =
      List.of(PLAIN, SCRAM_SHA_256, SCRAM_SHA_512, OAUTHBEARER, GSSAPI);

  /** In the JAAS text, the options with this prefix are the users of PLAIN. */
  private static final String USER = "user_";

  /** The options of Strimzi's callback handlers have this prefix. */
  private static final String STRIMZI = "oauth.";

  /**
   * Strimzi's options for logging in as a client, for reaching the issuer and for metrics. All its
   * other options count as restrictions, so that a new one is not ignored.
   */
  private static final Pattern HARMLESS_IN_STRIMZI =
      Pattern.compile(
          "oauth[.](client[.]|token[.]endpoint[.]|jwks[.]|ssl[.]|http[.]|connect[.]|read[.]"
              + "|config[.]id|enable[.]metrics|fail[.]fast|include[.]accept[.]header"
              + "|scope$|audience$|check[.](audience|issuer)$)");

  /** Matches the JDK's messages about the syntax of a JAAS file. */
  private static final Pattern SYNTAX_ERROR =
      Pattern.compile("\\tLine (\\d+):|read \\[end of file]");

  private static final String OWN_USER = "username=\"admin\" password=\"secret\"";

  private final Values all;
  private final String listener;
  private final Values values;

  SaslReader(Values all, String listener) {
    this.all = all;
    this.listener = listener;
    values = all.forListener(listener);
  }

  /**
   * Reads the SASL mechanisms of a client listener. Kafka configurations often enable PLAIN without
   * users; it is then omitted, unless it is the only mechanism or nodes authenticate with it on
   * this listener.
   */
  SaslSettings forClients(boolean isInterBroker) throws SettingsException {
    List<String> enabled = enabledMechanisms();
    boolean needsPlain =
        enabled.stream().allMatch(PLAIN::equals)
            || (isInterBroker && nodesMechanism().equals(PLAIN));
    List<Mechanism> mechanisms = new ArrayList<>();
    for (String name : enabled) {
      if (!SUPPORTED.contains(name)) {
        throw new SettingsException(
            "In listeners, %s has SASL: set %s to one or several of %s, not %s."
                .formatted(listener, MECHANISMS, String.join(", ", SUPPORTED), name));
      }
      if (!name.equals(PLAIN) || needsPlain || hasHandlerPlugin(name) || hasPlainUsers()) {
        mechanisms.add(mechanism(name));
      }
    }
    return new SaslSettings(mechanisms, values.get(MAX_RECEIVE_BYTES));
  }

  /**
   * The mechanisms of the controller listener. The list for all listeners may name some that are
   * only for clients: those without users here are left out.
   */
  SaslSettings forController(SaslAccount self) throws SettingsException {
    List<String> enabled = values.get(MECHANISMS);
    if (!enabled.contains(self.mechanism())) {
      throw new SettingsException(
          "The setting %s is %s: add it to %s of the listener %s."
              .formatted(CONTROLLER_MECHANISM, self.mechanism(), MECHANISMS, listener));
    }
    List<Mechanism> mechanisms = new ArrayList<>();
    for (String name : enabled) {
      boolean hasUsers =
          switch (name) {
            case PLAIN -> hasPlainUsers();
            case GSSAPI -> !options(GSSAPI).isEmpty();
            default -> name.equals(SCRAM_SHA_256) || name.equals(SCRAM_SHA_512);
          };
      if (hasUsers || hasHandlerPlugin(name) || name.equals(self.mechanism())) {
        mechanisms.add(mechanism(name));
      }
    }
    return new SaslSettings(mechanisms, values.get(MAX_RECEIVE_BYTES));
  }

  /** The user as which this node authenticates at the inter-broker listener of other nodes. */
  SaslAccount nodesUser() throws SettingsException {
    String mechanism = nodesMechanism();
    requireTokenLogin(mechanism, NODES_MECHANISM);
    if (!enabledMechanisms().contains(mechanism)) {
      throw new SettingsException(
          ("Nodes authenticate at the listener %s: set %s to PLAIN, SCRAM or GSSAPI, as one of its"
                  + " %s, which is not %s.")
              .formatted(listener, NODES_MECHANISM, MECHANISMS, mechanism));
    }
    return mechanism.equals(GSSAPI) ? kerberosForNode(NODES_MECHANISM) : user(mechanism);
  }

  /** Whether the settings have a user and a password for the inter-broker listener. */
  boolean hasNodesPassword() {
    try {
      return !nodesUser().mechanism().equals(GSSAPI);
    } catch (SettingsException e) {
      return false;
    }
  }

  /** The user as which this node authenticates at controller listeners. */
  SaslAccount controllerUser() throws SettingsException {
    String mechanism = values.get(CONTROLLER_MECHANISM);
    requireTokenLogin(mechanism, CONTROLLER_MECHANISM);
    if (!SUPPORTED.contains(mechanism)) {
      throw new SettingsException(
          ("The listener %s has SASL: set %s to PLAIN, SCRAM-SHA-256, SCRAM-SHA-512 or GSSAPI,"
                  + " not %s.")
              .formatted(listener, CONTROLLER_MECHANISM, mechanism));
    }
    return mechanism.equals(GSSAPI) ? kerberosForNode(CONTROLLER_MECHANISM) : user(mechanism);
  }

  /**
   * Returns the mechanisms in sasl.enabled.mechanisms, without names of security protocols. Kafka
   * tolerates those in the list, where they have no effect.
   */
  private List<String> enabledMechanisms() {
    List<String> named = values.get(MECHANISMS);
    List<String> mechanisms = named.stream().filter(name -> !isProtocol(name)).toList();
    return mechanisms.isEmpty() ? named : mechanisms;
  }

  /**
   * Returns the SASL mechanism for inter-broker connections. If the setting holds a security
   * protocol's name instead, the controller listener's mechanism is used.
   */
  private String nodesMechanism() {
    String mechanism = values.get(NODES_MECHANISM);
    String ofControllers = values.get(CONTROLLER_MECHANISM);
    return isProtocol(mechanism) && SUPPORTED.contains(ofControllers) ? ofControllers : mechanism;
  }

  private boolean hasHandlerPlugin(String mechanism) {
    return PluginSettings.serverHandler(all, listener, mechanism).isPresent();
  }

  private boolean hasLoginPlugin(String mechanism) {
    return PluginSettings.MECHANISMS.contains(mechanism)
        && !PluginSettings.loginClasses(all, listener, mechanism).isEmpty();
  }

  /**
   * Throws if nodes are to authenticate with tokens, but no plug-in fetches one. Kafka would sign
   * none, and use it anyway.
   */
  private void requireTokenLogin(String mechanism, Setting<?> chosenBy) throws SettingsException {
    if (mechanism.equals(OAUTHBEARER) && !hasLoginPlugin(mechanism)) {
      throw new SettingsException(
          ("The setting %s is OAUTHBEARER, so the node needs a token: set %s,"
                  + " or choose PLAIN or SCRAM.")
              .formatted(chosenBy, PluginSettings.LOGIN_HANDLER.nameFor(listener, mechanism)));
    }
  }

  private static boolean isProtocol(String name) {
    return SecurityProtocol.names().contains(name);
  }

  private Mechanism mechanism(String name) throws SettingsException {
    Values own = all.forMechanism(listener, name);
    if (hasHandlerPlugin(name)) {
      return new Mechanism(name, Map.of(), Optional.empty(), own.get(MAX_SESSION_MS));
    }
    return new Mechanism(
        name,
        name.equals(PLAIN) ? plainUsers() : Map.of(),
        name.equals(OAUTHBEARER) ? Optional.of(tokens(own)) : Optional.empty(),
        name.equals(GSSAPI) ? Optional.of(kerberosForClients()) : Optional.empty(),
        own.get(MAX_SESSION_MS));
  }

  private KerberosAccount kerberos() throws SettingsException {
    return KerberosSettings.read(all.forMechanism(listener, GSSAPI), options(GSSAPI));
  }

  private KerberosAccount kerberosForClients() throws SettingsException {
    KerberosAccount account = kerberos();
    if (!account.usesKeytab() || account.principal().isEmpty()) {
      throw missingKeytab("The listener %s has Kerberos (GSSAPI)".formatted(listener), MECHANISMS);
    }
    return account;
  }

  private KerberosAccount kerberosForNode(Setting<String> choice) throws SettingsException {
    KerberosAccount account = kerberos();
    if (!KerberosSettings.canLogIn(account)) {
      throw missingKeytab(
          "Nodes authenticate at the listener %s with Kerberos (GSSAPI)".formatted(listener),
          choice);
    }
    return account;
  }

  /** GSSAPI is the default mechanism, so the operator may have forgotten to choose another. */
  private SettingsException missingKeytab(String situation, Setting<?> choice) {
    String file = System.getProperty(JaasUtils.JAVA_LOGIN_CONFIG_PARAM);
    String aboutFile =
        file == null
            ? "give a JAAS file with BARNABAS_JVM_OPTIONS=-D%s=FILE"
                .formatted(JaasUtils.JAVA_LOGIN_CONFIG_PARAM)
            : "check that the JAAS file %s is readable and has them in a valid section KafkaServer"
                .formatted(file);
    return new SettingsException(
        ("%s, but no keytab and principal. Choose another mechanism in %s, %s, or set %s to text"
                + " like %s")
            .formatted(
                situation,
                choice,
                aboutFile,
                JAAS.nameFor(listener, GSSAPI),
                example(GSSAPI, KerberosSettings.EXAMPLE)));
  }

  /**
   * Refuses the options in the JAAS text that another callback handler would enforce. If they were
   * ignored, a token that they exclude could authenticate, or could do so as another principal.
   */
  private TokenSettings tokens(Values own) throws SettingsException {
    TokenSettings tokens = OAuthSettings.read(own, listener, issuerTls());
    Map<String, Password> options = new TreeMap<>(options(OAUTHBEARER));
    options.remove("oauth.username.claim", new Password(tokens.claims().user()));
    options.remove("oauth.valid.issuer.uri", new Password(tokens.claims().issuer()));
    List<String> unenforced =
        options.keySet().stream().filter(SaslReader::restrictsTokens).toList();
    if (!unenforced.isEmpty()) {
      throw new SettingsException(
          ("The setting %s has options that no node enforces: %s. A node checks only a token's"
               + " signature, times, issuer and audience, and takes the principal from"
               + " sasl.oauthbearer.sub.claim.name. Name the plug-in that enforces them in %s, or"
               + " restrict the principals with ACLs and then remove these options.")
              .formatted(
                  JAAS.nameFor(listener, OAUTHBEARER),
                  String.join(", ", unenforced),
                  PluginSettings.SERVER_HANDLER.nameFor(listener, OAUTHBEARER)));
    }
    return tokens;
  }

  private static boolean restrictsTokens(String option) {
    return option.equals("unsecuredValidatorRequiredScope")
        || (option.startsWith(STRIMZI) && !HARMLESS_IN_STRIMZI.matcher(option).lookingAt());
  }

  private boolean hasPlainUsers() throws SettingsException {
    return options(PLAIN).keySet().stream().anyMatch(key -> key.startsWith(USER));
  }

  private Map<String, Password> plainUsers() throws SettingsException {
    Map<String, Password> users = new TreeMap<>();
    options(PLAIN)
        .forEach((option, value) -> {
          if (option.startsWith(USER)) {
            users.put(option.substring(USER.length()), value);
          }
        });
    if (users.isEmpty()) {
      throw new SettingsException(
          "No client could authenticate at the listener %s with PLAIN: set %s to text like %s"
              .formatted(
                  listener,
                  JAAS.nameFor(listener, PLAIN),
                  example(PLAIN, "user_alice=\"secret\"")));
    }
    return users;
  }

  /** The TLS options for fetching an issuer's keys. As in Kafka, they are in the JAAS text. */
  private Map<String, String> issuerTls() throws SettingsException {
    Map<String, String> tls = new TreeMap<>();
    options(OAUTHBEARER)
        .forEach((option, value) -> {
          if (option.startsWith("ssl.")) {
            tls.put(option, value.value());
          }
        });
    return tls;
  }

  private SaslAccount user(String mechanism) throws SettingsException {
    if (hasLoginPlugin(mechanism)) {
      return new PluginAccount(mechanism);
    }
    Map<String, Password> options = options(mechanism);
    Password name = options.get("username");
    Password password = options.get("password");
    if (name == null || password == null) {
      throw new SettingsException(
          "Nodes authenticate at the listener %s with %s: set %s to text like %s"
              .formatted(
                  listener,
                  mechanism,
                  JAAS.nameFor(listener, mechanism),
                  example(mechanism, OWN_USER)));
    }
    return new SaslUser(mechanism, name.value(), password);
  }

  /** The options in the JAAS text of a mechanism; none if it has no text. */
  private Map<String, Password> options(String mechanism) throws SettingsException {
    String setting = JAAS.nameFor(listener, mechanism);
    String module = module(mechanism);
    Optional<String> text = all.givenText(setting);
    String inContext = mechanism.toLowerCase(Locale.ROOT) + "." + JAAS.name();
    JaasContext context;
    try {
      context =
          JaasContext.loadServerContext(
              new ListenerName(listener),
              mechanism,
              text.map(own -> Map.of(inContext, new Password(own))).orElse(Map.of()));
    } catch (KafkaException | IllegalArgumentException | SecurityException e) {
      if (text.isEmpty()) {
        refuseSyntaxError(e);
        return Map.of();
      }
      // The library's message may contain a password.
      String form =
          switch (mechanism) {
            case OAUTHBEARER -> module + " required;";
            case GSSAPI -> example(mechanism, KerberosSettings.EXAMPLE);
            default -> example(mechanism, OWN_USER);
          };
      throw new SettingsException("The setting %s must be text like %s".formatted(setting, form));
    }
    Map<String, Password> options = new TreeMap<>();
    for (AppConfigurationEntry entry : context.configurationEntries()) {
      if (entry.getLoginModuleName().equals(module)) {
        entry
            .getOptions()
            .forEach((name, value) -> options.put(name, new Password((String) value)));
      }
    }
    return Collections.unmodifiableMap(options);
  }

  /**
   * Throws if the JDK could not parse the JAAS file. Only the line's number is quoted, because the
   * rest of the JDK's message may contain a password.
   */
  private static void refuseSyntaxError(RuntimeException failure) throws SettingsException {
    Matcher error = SYNTAX_ERROR.matcher(String.valueOf(failure.getMessage()));
    if (failure instanceof SecurityException && error.find()) {
      throw new SettingsException(
          ("The JAAS file %s has a syntax error %s. Look for a missing quotation mark, semicolon or"
                  + " brace there and in the lines before.")
              .formatted(
                  System.getProperty(JaasUtils.JAVA_LOGIN_CONFIG_PARAM),
                  error.group(1) == null ? "at its end" : "in line " + error.group(1)));
    }
  }

  private static String module(String mechanism) {
    return switch (mechanism) {
      case PLAIN -> PlainLoginModule.class.getName();
      case OAUTHBEARER -> OAuthBearerLoginModule.class.getName();
      case GSSAPI -> KerberosAccount.LOGIN_MODULE;
      default -> ScramLoginModule.class.getName();
    };
  }

  private static String example(String mechanism, String options) {
    return "%s required %s;".formatted(module(mechanism), options);
  }
}
