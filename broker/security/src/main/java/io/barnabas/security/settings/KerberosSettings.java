package io.barnabas.security.settings;

import static io.barnabas.net.sasl.KerberosAccount.LOGIN_MODULE;
import static org.apache.kafka.common.config.ConfigDef.Importance.LOW;

import io.barnabas.net.sasl.KerberosAccount;
import io.barnabas.net.sasl.TicketRenewal;
import io.barnabas.settings.Declarations;
import io.barnabas.settings.Setting;
import io.barnabas.settings.Setting.Scope;
import io.barnabas.settings.SettingsException;
import io.barnabas.settings.SettingsReader;
import io.barnabas.settings.Values;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.config.types.Password;
import org.apache.kafka.common.security.JaasContext;
import org.apache.kafka.common.security.kerberos.KerberosShortNamer;

/**
 * The settings of Kerberos.
 *
 * @param mirrors the account with which mirrors authenticate at their sources, if the node has one
 */
record KerberosSettings(Optional<KerberosAccount> mirrors) {
  /** The options of a JAAS text that works, for error messages. */
  static final String EXAMPLE =
      "useKeyTab=true keyTab=\"/etc/kafka.keytab\" principal=\"kafka/HOST@REALM\"";

  private static final String NATIVE_OPTION = "sun.security.jgss.native";

  private static final Declarations.Builder DECLARE = new Declarations.Builder();

  private static final Setting<String> SERVICE_NAME =
      DECLARE
          .ofString("sasl.kerberos.service.name", "")
          .per(Scope.LISTENER, Scope.MECHANISM)
          .doc(
              "The first part of the nodes' Kerberos principals, such as kafka. The option"
                  + " serviceName in the JAAS text may give it instead. Without either, it is the"
                  + " first part of this node's principal, or kafka.");
  static final Setting<List<String>> NAME_RULES =
      DECLARE
          .ofList("sasl.kerberos.principal.to.local.rules", "DEFAULT")
          .per(Scope.LISTENER, Scope.MECHANISM)
          .doc(
              "The rules that map a Kerberos principal to a user's name, in Kafka's syntax. The"
                  + " first rule that matches applies. DEFAULT maps NAME@REALM and NAME/HOST@REALM"
                  + " to NAME, if REALM is the default realm. A principal that no rule matches is"
                  + " refused.");
  private static final Setting<Double> WINDOW_FACTOR =
      DECLARE
          .ofDouble("sasl.kerberos.ticket.renew.window.factor", 0.8, null)
          .live()
          .doc(
              LOW,
              "The share of a Kerberos ticket's lifetime after which the node logs in again. With"
                  + " the jitter, at most 0.95 is used. A change applies after the next login.");
  private static final Setting<Double> JITTER =
      DECLARE
          .ofDouble("sasl.kerberos.ticket.renew.jitter", 0.05, null)
          .live()
          .doc(LOW, "The largest random share that is added to " + WINDOW_FACTOR + ".");
  private static final Setting<Long> MIN_INTERVAL_MS =
      DECLARE
          .ofLong("sasl.kerberos.min.time.before.relogin", 60_000, null)
          .live()
          .doc(
              LOW,
              "The least milliseconds between two Kerberos logins, unless the ticket would expire"
                  + " first. A failed login is repeated after this time too, but within 10 seconds"
                  + " if no KDC responded, and otherwise within a minute.");
  private static final Setting<String> KINIT =
      DECLARE
          .ofString("sasl.kerberos.kinit.cmd", "/usr/bin/kinit")
          .doc(
              LOW,
              "The program that the node runs with -R to renew a Kerberos ticket, if the JAAS text"
                  + " has useTicketCache=true and no keytab.");
  private static final Setting<Optional<Password>> MIRROR_JAAS =
      DECLARE
          .ofPassword("mirror.kerberos.jaas.config")
          .doc(
              "The Kerberos principal and keytab with which mirrors authenticate at the sources in"
                  + " mirror.kerberos.sources, as JAAS text for Krb5LoginModule. Set it on all"
                  + " nodes.");

  static final Declarations ALL = DECLARE.build(KerberosSettings::check);

  private static void check(SettingsReader reader) throws SettingsException {
    Values values = reader.values();
    Optional<Password> text = values.get(MIRROR_JAAS).filter(it -> !it.value().isBlank());
    Optional<KerberosAccount> mirrors = Optional.empty();
    if (text.isPresent()) {
      refuseNativeLibrary();
      // Each mirror names the service of its source, and the source maps the principal.
      mirrors =
          Optional.of(
              new KerberosAccount(options(text.get()), "kafka", List.of(), values.get(KINIT)));
      if (!canLogIn(mirrors.get())) {
        throw invalidMirrorText();
      }
    }
    reader.keep(new KerberosSettings(mirrors));
  }

  /**
   * The operating system's GSS library ignores the keys and tickets of a JAAS login, which are the
   * only ones that a node checks and renews.
   */
  private static void refuseNativeLibrary() throws SettingsException {
    if (Boolean.getBoolean(NATIVE_OPTION)) {
      throw new SettingsException(
          ("A node uses the JDK's own Kerberos, and the native GSS library would not find the"
               + " keytab of its JAAS text. Remove -D%s=true from the JVM's options, which may be"
               + " in BARNABAS_JVM_OPTIONS or KAFKA_OPTS.")
              .formatted(NATIVE_OPTION));
    }
  }

  private static Map<String, String> options(Password text) throws SettingsException {
    Map<String, String> options = new HashMap<>();
    try {
      JaasContext.loadClientContext(Map.of("sasl.jaas.config", text))
          .configurationEntries()
          .stream()
          .filter(entry -> entry.getLoginModuleName().equals(LOGIN_MODULE))
          .forEach(it -> it.getOptions().forEach((key, value) -> options.put(key, (String) value)));
    } catch (KafkaException | IllegalArgumentException _) {
      // The library's message may contain a password.
      throw invalidMirrorText();
    }
    return options;
  }

  private static SettingsException invalidMirrorText() {
    return new SettingsException(
        "The setting %s must be text like %s required %s;"
            .formatted(MIRROR_JAAS, LOGIN_MODULE, EXAMPLE));
  }

  /** Whether the account's options are enough to get a ticket without a password. */
  static boolean canLogIn(KerberosAccount account) {
    return account.usesTicketCache()
        || (account.usesKeytab()
            && account
                .principal()
                .filter(it -> !it.equals(KerberosAccount.ANY_PRINCIPAL))
                .isPresent());
  }

  /**
   * Reads the account of one listener.
   *
   * @param values the values for the listener's mechanism GSSAPI
   * @param jaas the options of Krb5LoginModule in the listener's JAAS text
   */
  static KerberosAccount read(Values values, Map<String, Password> jaas) throws SettingsException {
    refuseNativeLibrary();
    Map<String, String> options = new HashMap<>();
    jaas.forEach((name, value) -> options.put(name, value.value()));
    try {
      KerberosShortNamer _ = KerberosShortNamer.fromUnparsedRules("", values.get(NAME_RULES));
    } catch (IllegalArgumentException e) {
      throw new SettingsException(
          "The setting %s must have rules like RULE:[1:$1@$0](.*@REALM)s/@.*//,DEFAULT. %s"
              .formatted(NAME_RULES, e.getMessage()));
    }
    return new KerberosAccount(
        options, serviceName(values, options), values.get(NAME_RULES), values.get(KINIT));
  }

  private static String serviceName(Values values, Map<String, String> options)
      throws SettingsException {
    Optional<String> inJaas = Optional.ofNullable(options.get("serviceName"));
    Optional<String> given = values.text(SERVICE_NAME);
    if (inJaas.isPresent() && given.isPresent() && !inJaas.equals(given)) {
      throw new SettingsException(
          "The setting %s is %s, but the JAAS text has serviceName=%s. Remove one of them."
              .formatted(SERVICE_NAME, given.get(), inJaas.get()));
    }
    String principal = options.getOrDefault("principal", "");
    return given
        .or(() -> inJaas)
        .orElse(principal.contains("/") ? principal.substring(0, principal.indexOf('/')) : "kafka");
  }

  static TicketRenewal renewal(Values values) {
    return new TicketRenewal(
        values.get(WINDOW_FACTOR), values.get(JITTER), values.get(MIN_INTERVAL_MS));
  }
}
