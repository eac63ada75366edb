package io.barnabas.console;

import static io.barnabas.settings.Declarations.like;

import io.barnabas.console.access.AccessPolicy;
import io.barnabas.console.endpoint.Endpoint.Kind;
import io.barnabas.server.NodeCatalog;
import io.barnabas.settings.ConfigProviders;
import io.barnabas.settings.Declarations;
import io.barnabas.settings.ListenerAddress;
import io.barnabas.settings.NodeSettings;
import io.barnabas.settings.Setting;
import io.barnabas.settings.SettingCatalog;
import io.barnabas.settings.SettingsException;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.config.ConfigDef.ValidString;

/** The settings of the HTTP listener, of the web console and of the log output. */
public final class ConsoleSettings {
  private static final Declarations.Builder DECLARE = new Declarations.Builder();
  private static final String HTTPS = "HTTPS";
  private static final String NONE = "none";
  private static final String JSON = "json";

  static final Setting<String> HTTP_LISTENER =
      DECLARE
          .ofString(
              "http.listener",
              "http://127.0.0.1:9404",
              like("http://host:port or https://host:port", ListenerAddress::checkHttp))
          .doc(
              "The address for metrics, health and the web console. No host means all addresses."
                  + " Empty means none. If another process has the default port, the node runs"
                  + " without this address. https takes the ssl. settings, which"
                  + " listener.name.https.ssl. settings override.");
  static final Setting<String> OWN_LISTENER =
      DECLARE
          .ofString(
              "console.http.listener",
              "",
              like("http://host:port or https://host:port", ListenerAddress::checkHttp))
          .doc(
              "An address for the web console alone. http.listener then serves only metrics and"
                  + " health. Empty means that the console is at http.listener.");
  static final Setting<Boolean> ENABLE =
      DECLARE.ofBoolean("console.enable", true).doc("Serve the web console and its API.");
  private static final Setting<List<String>> HOST_NAMES =
      DECLARE
          .ofList("console.host.names", "")
          .doc(
              "Further host names under which browsers reach the console, such as a proxy's. IP"
                  + " addresses, localhost and the hosts of this node's listeners always work.");
  private static final Setting<String> ANONYMOUS_ACCESS =
      DECLARE
          .ofString(
              "console.anonymous.access", NONE, ValidString.in(NONE, "state", "records", "changes"))
          .doc(
              "What the console allows from other machines and through proxies if the cluster has"
                  + " no authentication. Each value includes those before it. Browsers on the"
                  + " node's own machine may do everything.");
  private static final Setting<Boolean> PLAINTEXT_SIGN_IN =
      DECLARE
          .ofBoolean("console.plaintext.sign.in.enable", false)
          .doc(
              "Take passwords and tokens from other machines without TLS, such as from a proxy that"
                  + " terminates it.");
  private static final Setting<String> CLIENT_LISTENER =
      DECLARE
          .ofString("console.listener.name", "")
          .doc(
              "The only listener that the console connects to, and whose users may sign in. Empty"
                  + " means any listener with SASL, or any at all if none has authentication.");

  private static final Setting<String> LOG_FORMAT =
      DECLARE
          .ofString("logging.format", "text", ValidString.in("text", JSON))
          .doc(
              "The format of the node's log output. With json, each line is one JSON object, which"
                  + " includes the event's stack trace.");

  /**
   * The catalog of all node settings, including those of the console. The {@code barnabas} commands
   * parse settings with it.
   */
  public static final SettingCatalog CATALOG = NodeCatalog.SETTINGS.with(DECLARE.build());

  private ConsoleSettings() {}

  /** Returns whether the raw, not yet validated settings have {@code logging.format=json}. */
  public static boolean logsJson(Map<String, String> given) {
    Map<String, String> resolved;
    try {
      resolved = ConfigProviders.resolveWithoutPlugins(given);
    } catch (SettingsException e) {
      // The check of the settings reports a fault. A plug-in must not run before the log is set up.
      resolved = given;
    }
    return resolved.getOrDefault(LOG_FORMAT.name(), "").trim().equals(JSON);
  }

  /**
   * Returns the address of {@code http.listener}, which serves metrics and health, or empty if it
   * is disabled.
   */
  public static Optional<ListenerAddress> listener(NodeSettings settings) {
    return ListenerAddress.parse(settings.get(HTTP_LISTENER));
  }

  /**
   * Returns the address of {@code console.http.listener}, or empty if the console is disabled or
   * shares {@code http.listener}.
   */
  public static Optional<ListenerAddress> ownListener(NodeSettings settings) {
    return settings.get(ENABLE)
        ? ListenerAddress.parse(settings.get(OWN_LISTENER))
        : Optional.empty();
  }

  /** The address that opens the console in a browser on the node's machine. */
  public static String url(ListenerAddress listener, int port) {
    String host = listener.isAnyAddress() ? "localhost" : listener.host();
    return new ListenerAddress(listener.name().toLowerCase(Locale.ROOT), host, port) + "/";
  }

  static boolean hasTls(ListenerAddress listener) {
    return listener.name().equals(HTTPS);
  }

  static Optional<String> clientListener(NodeSettings settings) {
    return settings.values().text(CLIENT_LISTENER).map(name -> name.toUpperCase(Locale.ROOT));
  }

  /** The host names that the operator has given to the HTTP listeners, in lower case. */
  static Set<String> givenNames(NodeSettings settings) {
    return Stream.concat(
            Stream.concat(listener(settings).stream(), ownListener(settings).stream())
                .map(ListenerAddress::host),
            settings.get(HOST_NAMES).stream())
        .map(name -> name.toLowerCase(Locale.ROOT))
        .collect(Collectors.toSet());
  }

  static AccessPolicy policy(NodeSettings settings) {
    Set<String> names = new HashSet<>(givenNames(settings));
    Stream.of(
            settings.listeners().stream(),
            settings.advertisedListeners().stream(),
            settings.cluster().quorumAddress().stream())
        .flatMap(each -> each)
        .forEach(each -> names.add(each.host().toLowerCase(Locale.ROOT)));
    String anonymous = settings.get(ANONYMOUS_ACCESS);
    return new AccessPolicy(
        names,
        anonymous.equals(NONE)
            ? Set.of()
            : EnumSet.range(Kind.STATE, Kind.valueOf(anonymous.toUpperCase(Locale.ROOT))),
        ownListener(settings)
            .or(() -> listener(settings))
            .filter(ConsoleSettings::hasTls)
            .isPresent(),
        settings.get(PLAINTEXT_SIGN_IN));
  }
}
