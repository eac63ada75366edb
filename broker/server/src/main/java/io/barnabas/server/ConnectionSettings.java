package io.barnabas.server;

import static io.barnabas.settings.Declarations.like;
import static io.barnabas.settings.Declarations.number;
import static org.apache.kafka.common.config.ConfigDef.Range.atLeast;
import static org.apache.kafka.common.config.ConfigDef.Range.between;

import io.barnabas.api.quotas.HostRates;
import io.barnabas.net.ConnectionLimits;
import io.barnabas.net.ConnectionRateLimits;
import io.barnabas.settings.Declarations;
import io.barnabas.settings.ListenerAddress;
import io.barnabas.settings.NodeSettings;
import io.barnabas.settings.Setting;
import io.barnabas.settings.Setting.Scope;
import io.barnabas.settings.SettingsException;
import io.barnabas.settings.SettingsReader;
import io.barnabas.settings.Values;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import org.apache.kafka.common.config.ConfigException;

/** The settings of clients' connections: how many, how fast, and how large their requests are. */
final class ConnectionSettings {
  private static final int MIB = 1 << 20;
  private static final long DEFAULT_QUEUED_BYTES = 256L * MIB;
  private static final Declarations.Builder DECLARE = new Declarations.Builder();

  private static final Setting<Integer> MAX_REQUEST_BYTES =
      DECLARE
          .ofInt("socket.request.max.bytes", 100 * MIB, between(1024, Integer.MAX_VALUE - 1024))
          .nearest(given -> Math.min(given, Integer.MAX_VALUE - 1024))
          .doc("The largest request.");
  private static final Setting<Long> QUEUED_BYTES =
      DECLARE
          .ofLong(
              "queued.max.request.bytes",
              DEFAULT_QUEUED_BYTES,
              number(
                  "-1 or [1024,...]", bytes -> bytes == -1 || bytes >= 1024, "-1 or at least 1024"))
          .nearest(given -> given <= 0 ? -1 : given)
          .doc(
              "How much memory all requests that are being received or handled may take together;"
                  + " no less than socket.request.max.bytes. -1 means the default, or"
                  + " socket.request.max.bytes if that is more.");
  private static final Setting<Long> MAX_IDLE_MS =
      DECLARE
          .ofLong("connections.max.idle.ms", 600_000, atLeast(1))
          .nearest(given -> given < 0 ? Long.MAX_VALUE : given)
          .doc("The node closes a connection that was idle for this long.");
  static final Setting<Integer> MAX_CONNECTIONS =
      DECLARE
          .ofInt("max.connections", Integer.MAX_VALUE, atLeast(1))
          .live()
          .per(Scope.LISTENER)
          .doc(
              "The most connections for producers and consumers; never more than half of the files"
                  + " that the process may have open, or than its heap allows."
                  + " Up to 200 more are reserved for other nodes"
                  + " and for administrators.");
  private static final Setting<Integer> CREATION_RATE =
      DECLARE
          .ofInt("max.connection.creation.rate", Integer.MAX_VALUE, atLeast(1))
          .live()
          .per(Scope.LISTENER)
          .doc(
              "How many connections clients may open in a second, averaged over ten seconds."
                  + " Further clients wait. listener.name.NAME.max.connection.creation.rate applies"
                  + " to one listener. The inter-broker listener has only its own limit, if clients"
                  + " have another listener.");
  private static final Setting<Integer> PER_HOST =
      DECLARE
          .ofInt("max.connections.per.ip", Integer.MAX_VALUE, atLeast(0))
          .live()
          .doc("How many connections one address may have. Further ones are closed.");
  private static final Setting<String> HOST_OVERRIDES =
      DECLARE
          .ofString(
              "max.connections.per.ip.overrides",
              "",
              like("host:number,...", ConnectionSettings::checkHosts))
          .live()
          .doc(
              "Overrides max.connections.per.ip for some addresses or host names, such as"
                  + " 10.0.0.7:100,proxy.example.org:5000. Until a name is resolved,"
                  + " max.connections.per.ip applies to it.");

  static final Declarations ALL = DECLARE.build(ConnectionSettings::checkMemory);

  private ConnectionSettings() {}

  private static void checkMemory(SettingsReader reader) throws SettingsException {
    if (queuedBytes(reader.values()) < reader.values().get(MAX_REQUEST_BYTES)) {
      throw new SettingsException(
          "The setting %s must not be less than %s.".formatted(QUEUED_BYTES, MAX_REQUEST_BYTES));
    }
  }

  /**
   * Returns the effective queued.max.request.bytes. Its default is raised to
   * socket.request.max.bytes if that is larger.
   */
  private static long queuedBytes(Values values) {
    long bytes = values.get(QUEUED_BYTES);
    return bytes == -1 || bytes == DEFAULT_QUEUED_BYTES
        ? Math.max(DEFAULT_QUEUED_BYTES, values.get(MAX_REQUEST_BYTES))
        : bytes;
  }

  static ConnectionLimits limits(NodeSettings settings) {
    return new ConnectionLimits(
        OpenFileLimit.connections(settings.get(MAX_CONNECTIONS)),
        settings.get(MAX_REQUEST_BYTES),
        queuedBytes(settings.values()),
        settings.get(MAX_IDLE_MS));
  }

  private static void checkHosts(String name, String value) {
    try {
      hosts(value);
    } catch (IllegalArgumentException e) {
      throw new ConfigException(name, value, "Value must be like 10.0.0.7:100,host:5000");
    }
  }

  /**
   * Parses a value of max.connections.per.ip.overrides into a connection limit for each host. An
   * address gets the spelling with which connections are looked up.
   */
  private static Map<String, Integer> hosts(String text) {
    Map<String, Integer> hosts = new LinkedHashMap<>();
    for (String each : text.isBlank() ? new String[0] : text.split(",", -1)) {
      int colon = each.lastIndexOf(':');
      int most = Integer.parseInt(each.substring(colon + 1).trim());
      if (colon < 1 || most < 0) {
        throw new IllegalArgumentException(each);
      }
      String host = each.substring(0, colon).trim();
      hosts.put(HostRates.address(host).orElse(host), most);
    }
    return hosts;
  }

  /**
   * Returns the limits on new connections from the settings, without the quotas for IP addresses.
   * Host names are left unresolved, because a lookup may be slow.
   */
  static ConnectionRateLimits newConnectionLimits(NodeSettings settings) {
    Map<String, ConnectionRateLimits.OfListener> ofListeners = new HashMap<>();
    for (ListenerAddress listener : settings.listeners()) {
      ofListeners.put(
          listener.name(),
          new ConnectionRateLimits.OfListener(
              ownLimit(settings.values(), listener.name(), MAX_CONNECTIONS),
              ownLimit(settings.values(), listener.name(), CREATION_RATE)));
    }
    Map<String, Integer> mostOf = new HashMap<>();
    hosts(settings.get(HOST_OVERRIDES))
        .forEach((host, most) -> mostOf.put(HostRates.address(host).orElse(host), most));
    return new ConnectionRateLimits(
        settings.get(CREATION_RATE),
        ofListeners,
        new ConnectionRateLimits.OfHosts(
            settings.get(PER_HOST), mostOf, Integer.MAX_VALUE, Map.of()));
  }

  private static int ownLimit(Values values, String listener, Setting<Integer> limit) {
    return values.givenText(limit.nameFor(listener)).isPresent()
        ? values.forListener(listener).get(limit)
        : Integer.MAX_VALUE;
  }
}
