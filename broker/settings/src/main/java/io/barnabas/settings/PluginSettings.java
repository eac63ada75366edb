package io.barnabas.settings;

import static org.apache.kafka.common.config.ConfigDef.Importance.LOW;
import static org.apache.kafka.common.config.ConfigDef.Range.atLeast;

import io.barnabas.settings.GivenSetting.Use;
import io.barnabas.settings.Setting.Scope;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigException;
import org.jspecify.annotations.Nullable;

/**
 * The settings that name plug-ins. A class name that stands for Kafka's default behaviour is no
 * plug-in, because a node has that behaviour built in. None of these settings can be changed by a
 * request.
 *
 * @param classes the plug-ins that this node runs, apart from config providers
 */
public record PluginSettings(List<NamedClass> classes) {
  private static final String KAFKA = "org.apache.kafka.";
  private static final String SECURITY = KAFKA + "common.security.";
  private static final String STANDARD_AUTHORIZER =
      KAFKA + "metadata.authorizer.StandardAuthorizer";
  private static final String DEFAULT_BUILDER =
      SECURITY + "authenticator.DefaultKafkaPrincipalBuilder";
  private static final String DEFAULT_VALIDATOR = SECURITY + "oauthbearer.DefaultJwtValidator";
  private static final String TOKEN_HANDLER =
      SECURITY + "oauthbearer.OAuthBearerValidatorCallbackHandler";
  private static final String OAUTHBEARER = "OAUTHBEARER";

  /** The SASL mechanisms that take plug-ins. */
  public static final List<String> MECHANISMS =
      List.of("PLAIN", "SCRAM-SHA-256", "SCRAM-SHA-512", OAUTHBEARER);

  /** The classes of Apache Kafka's releases whose behaviour is built in. */
  private static final Set<String> BUILT_IN =
      Set.of(
          STANDARD_AUTHORIZER,
          "kafka.security.authorizer.AclAuthorizer",
          "kafka.security.auth.SimpleAclAuthorizer",
          DEFAULT_BUILDER,
          DEFAULT_VALIDATOR,
          TOKEN_HANDLER,
          SECURITY + "oauthbearer.BrokerJwtValidator",
          SECURITY + "oauthbearer.secured.OAuthBearerValidatorCallbackHandler",
          SECURITY + "plain.internals.PlainServerCallbackHandler",
          SECURITY + "scram.internals.ScramServerCallbackHandler",
          SECURITY + "authenticator.SaslServerCallbackHandler",
          SECURITY + "kerberos.KerberosLogin",
          SECURITY + "kerberos.KerberosClientCallbackHandler");

  private static final String PER_MECHANISM = " Give it as listener.name.NAME.MECHANISM.%s.";
  private static final String WHERE_NODES_LOG_IN =
      PER_MECHANISM
          + " It is used only for the listeners and mechanisms by which nodes authenticate.";

  private static final Declarations.Builder DECLARE = new Declarations.Builder();

  public static final Setting<List<String>> PATH =
      DECLARE
          .ofList("plugin.path", "")
          .doc(
              LOW,
              "The directories of plug-ins. Each subdirectory is one plug-in, with its jars,"
                  + " libraries and configuration files. Empty means the directory plugins beside"
                  + " the installation's lib.");

  public static final Setting<Integer> TIMEOUT_MS =
      DECLARE
          .ofInt("plugin.timeout.ms", 10_000, atLeast(1))
          .doc(
              LOW,
              "How long a request waits for a call of a plug-in. Then the client must try again. A"
                  + " call that takes a fifth of this time is reported as slow.");

  public static final Setting<String> AUTHORIZER =
      DECLARE
          .ofString("authorizer.class.name", "")
          .doc(
              LOW,
              "Set it to Kafka's "
                  + STANDARD_AUTHORIZER
                  + " to enforce ACLs. That class's names in older releases work too. Any other"
                  + " class is an authorizer plug-in. The same at all nodes. Empty means that each"
                  + " client may do everything.");

  public static final Setting<Optional<String>> PRINCIPAL_BUILDER =
      ofClass("principal.builder.class", DEFAULT_BUILDER)
          .per(Scope.LISTENER)
          .doc(
              "The plug-in that builds the principal of each authenticated client. Only the node's"
                  + " file can name a plug-in: a dynamic value must be the default.");

  public static final Setting<Optional<String>> SERVER_HANDLER =
      ofMechanism(
          "sasl.server.callback.handler.class",
          "The plug-in that checks clients' credentials." + PER_MECHANISM);

  private static final Setting<Optional<String>> JWT_VALIDATOR =
      ofClass("sasl.oauthbearer.jwt.validator.class", DEFAULT_VALIDATOR)
          .per(Scope.LISTENER, Scope.MECHANISM)
          .doc(LOW, "The plug-in that validates clients' tokens in place of the built-in check.");

  private static final Setting<Optional<String>> LOGIN =
      ofMechanism(
          "sasl.login.class", "The plug-in that runs a node's JAAS login." + WHERE_NODES_LOG_IN);

  public static final Setting<Optional<String>> LOGIN_HANDLER =
      ofMechanism(
          "sasl.login.callback.handler.class",
          "The plug-in that supplies a node's own credentials, such as a token."
              + WHERE_NODES_LOG_IN);

  public static final Setting<Optional<String>> CLIENT_HANDLER =
      ofMechanism(
          "sasl.client.callback.handler.class",
          "The plug-in that passes a node's own credentials to the SASL mechanism."
              + WHERE_NODES_LOG_IN);

  public static final Setting<Optional<String>> TOPIC_POLICY =
      ofClass("create.topic.policy.class.name", null)
          .doc(LOW, "The plug-in that may refuse new topics. Give all controllers the same value.");

  public static final Setting<Optional<String>> CONFIG_POLICY =
      ofClass("alter.config.policy.class.name", null)
          .doc(
              LOW,
              "The plug-in that may refuse changes of settings. Give all controllers the same"
                  + " value.");

  static final Declarations ALL = DECLARE.build();

  /**
   * A plug-in's class.
   *
   * @param setting the setting that names it
   * @param type the name of the interface that it must implement
   */
  public record NamedClass(String setting, String className, String type) {}

  public PluginSettings {
    classes = List.copyOf(classes);
  }

  private static Setting.Builder<Optional<String>> ofClass(
      String name, @Nullable String byDefault) {
    return DECLARE
        .of(name, ConfigDef.Type.STRING, byDefault, null, value -> value.map(String.class::cast))
        .namesClass();
  }

  private static Setting<Optional<String>> ofMechanism(String name, String doc) {
    return ofClass(name, null).per(Scope.MECHANISM).doc(LOW, doc.formatted(name));
  }

  /** Returns whether a class name stands for a plug-in, and not for built-in behaviour. */
  public static boolean isPlugin(String className) {
    return !className.isEmpty() && !BUILT_IN.contains(className);
  }

  /** Finds the plug-in that the first given one of these settings names. */
  private static Optional<NamedClass> find(Values values, String type, String... settings) {
    return Stream.of(settings)
        .flatMap(name ->
            values.givenText(name).map(text -> new NamedClass(name, text.trim(), type)).stream())
        .findFirst()
        .filter(named -> isPlugin(named.className()));
  }

  public static Optional<NamedClass> authorizer(Values values) {
    return find(values, KAFKA + "server.authorizer.Authorizer", AUTHORIZER.name());
  }

  public static Optional<NamedClass> topicPolicy(Values values) {
    return find(values, KAFKA + "server.policy.CreateTopicPolicy", TOPIC_POLICY.name());
  }

  public static Optional<NamedClass> configPolicy(Values values) {
    return find(values, KAFKA + "server.policy.AlterConfigPolicy", CONFIG_POLICY.name());
  }

  public static Optional<NamedClass> principalBuilder(Values values, String listener) {
    return find(
        values,
        SECURITY + "auth.KafkaPrincipalBuilder",
        PRINCIPAL_BUILDER.nameFor(listener),
        PRINCIPAL_BUILDER.name());
  }

  /**
   * Returns the plug-in that checks a mechanism's credentials. Kafka's handler runs a token
   * validator.
   */
  public static Optional<NamedClass> serverHandler(
      Values values, String listener, String mechanism) {
    String type = SECURITY + "auth.AuthenticateCallbackHandler";
    return find(values, type, SERVER_HANDLER.nameFor(listener, mechanism))
        .or(() ->
            jwtValidator(values, listener)
                .filter(_ -> mechanism.equals(OAUTHBEARER))
                .map(validator -> new NamedClass(validator.setting(), TOKEN_HANDLER, type)));
  }

  private static Optional<NamedClass> jwtValidator(Values values, String listener) {
    return find(
        values,
        SECURITY + "oauthbearer.JwtValidator",
        JWT_VALIDATOR.nameFor(listener, OAUTHBEARER),
        JWT_VALIDATOR.nameFor(listener),
        JWT_VALIDATOR.name());
  }

  /** Returns the plug-ins with which a node would authenticate at a listener of other nodes. */
  public static List<NamedClass> loginClasses(Values values, String listener, String mechanism) {
    String handler = SECURITY + "auth.AuthenticateCallbackHandler";
    return Stream.of(
            find(values, SECURITY + "auth.Login", LOGIN.nameFor(listener, mechanism)),
            find(values, handler, LOGIN_HANDLER.nameFor(listener, mechanism)),
            find(values, handler, CLIENT_HANDLER.nameFor(listener, mechanism)))
        .flatMap(Optional::stream)
        .toList();
  }

  /**
   * Defines principal.builder.class as a dynamic setting, as Kafka has it, but only with its
   * default. Tools write it back together with other settings.
   */
  static void defineDynamicBuilder(ConfigDef changeable) {
    changeable.define(
        PRINCIPAL_BUILDER.name(),
        ConfigDef.Type.STRING,
        DEFAULT_BUILDER,
        Declarations.like(
            "[" + DEFAULT_BUILDER + "]",
            (name, value) -> {
              if (value != null && isPlugin(value)) {
                throw new ConfigException(
                    name + ": Only a node's own settings file can name a plug-in.");
              }
            }),
        LOW,
        "");
  }

  /**
   * Lists the node's plug-ins, and reclassifies the given settings that they read or do not read.
   */
  static void check(SettingsReader reader) throws SettingsException {
    Values values = reader.values();
    if (!namesAnyPlugin(values)) {
      reader.keep(new PluginSettings(List.of()));
      return;
    }
    ListenerSettings listeners = reader.require(ListenerSettings.class);
    ClusterSettings cluster = reader.require(ClusterSettings.class);
    Set<NamedClass> classes = new LinkedHashSet<>(authorizer(values).stream().toList());
    if (cluster.isController() || !cluster.hasQuorum()) {
      topicPolicy(values).ifPresent(classes::add);
      configPolicy(values).ifPresent(classes::add);
    }
    for (String listener : listeners.names().toList()) {
      principalBuilder(values, listener).ifPresent(classes::add);
      if (listeners.hasSasl(listener)) {
        jwtValidator(values, listener).ifPresent(classes::add);
        MECHANISMS.forEach(each -> serverHandler(values, listener, each).ifPresent(classes::add));
      }
    }
    if (cluster.hasQuorum()) {
      classes.addAll(nodeLogins(values, listeners, cluster.interBrokerListener(), "inter.broker"));
      classes.addAll(nodeLogins(values, listeners, listeners.quorumName(), "controller"));
    }
    reader.keep(new PluginSettings(List.copyOf(classes)));
    if (!classes.isEmpty()) {
      reader.given().passUnknownSettingsToPlugins(authorizer(values).isPresent());
    }
    Set<String> used = classes.stream().map(NamedClass::setting).collect(Collectors.toSet());
    values
        .given()
        .forEach((name, value) -> {
          if (!used.contains(name) && isPlugin(value.trim())) {
            classifyUnused(reader.given(), listeners, name);
          }
        });
    for (NamedClass named : classes) {
      if (named.className().endsWith(".OAuthBearerUnsecuredValidatorCallbackHandler")) {
        throw new SettingsException(
            ("The setting %s names a handler for unsigned tokens."
                    + " With them any client could be any principal.")
                .formatted(named.setting()));
      }
    }
    reader.checkPluginClasses(List.copyOf(classes));
  }

  private static boolean namesAnyPlugin(Values values) {
    for (Map.Entry<String, String> given : values.given().entrySet()) {
      String name = given.getKey();
      if ((name.endsWith(".class") || name.endsWith(".class.name"))
          && isPlugin(given.getValue().trim())) {
        return true;
      }
    }
    return false;
  }

  private static List<NamedClass> nodeLogins(
      Values values, ListenerSettings listeners, String listener, String role) {
    return values
        .givenText("sasl.mechanism." + role + ".protocol")
        .map(String::trim)
        .filter(mechanism -> listeners.hasSasl(listener) && MECHANISMS.contains(mechanism))
        .map(mechanism -> loginClasses(values, listener, mechanism))
        .orElse(List.of());
  }

  /** Classifies a setting that names a SASL plug-in which this node does not run. */
  private static void classifyUnused(GivenSettings given, ListenerSettings listeners, String name) {
    boolean isLogin =
        name.endsWith(LOGIN.name())
            || name.endsWith(LOGIN_HANDLER.name())
            || name.endsWith(CLIENT_HANDLER.name());
    if (!isLogin && !name.endsWith(SERVER_HANDLER.name())) {
      return;
    }
    if (listeners
        .names()
        .filter(listeners::hasSasl)
        .anyMatch(each -> name.startsWith(ListenerSetting.prefix(each) + "gssapi."))) {
      given.reclassify(
          name, Use.NOT_HERE, "Kerberos is built in, and takes no plug-ins. Remove this setting.");
    } else if (isLogin) {
      given.reclassify(
          name,
          Use.WITHOUT_EFFECT,
          "Nodes do not authenticate at each other with this listener and mechanism.");
    } else {
      given.reclassify(
          name,
          Use.NOT_HERE,
          "No client would be checked by this handler. Give it as listener.name.NAME.MECHANISM."
              + SERVER_HANDLER
              + ", for a listener with SASL and one of "
              + String.join(", ", MECHANISMS)
              + ".");
    }
  }
}
