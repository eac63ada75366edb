package io.barnabas.settings;

import static org.apache.kafka.common.config.ConfigDef.Importance.LOW;
import static org.apache.kafka.common.config.ConfigDef.Importance.MEDIUM;
import static org.apache.kafka.common.config.ConfigDef.Range.atLeast;
import static org.apache.kafka.common.config.ConfigDef.Range.between;
import static org.apache.kafka.common.config.ConfigDef.Type.INT;
import static org.apache.kafka.common.config.ConfigDef.Type.LONG;
import static org.apache.kafka.common.config.ConfigDef.Type.STRING;

import io.barnabas.net.ConnectionRateLimits;
import java.net.InetAddress;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigException;

/** The settings of clients' connections: how many, how fast, and how large their requests are. */
final class ConnectionDefinitions {
  static final String MOST = "max.connections";
  static final String CREATION_RATE = "max.connection.creation.rate";

  /** The setting for the most connections from one address. */
  static final String PER_HOST = "max.connections.per.ip";

  /** The setting that overrides that limit for some addresses. */
  static final String OF_HOSTS = "max.connections.per.ip.overrides";

  private static final int MIB = 1024 * 1024;

  private ConnectionDefinitions() {}

  private static void checkQueuedBytes(String name, Object value) {
    if (!(value instanceof Long bytes) || (bytes != -1 && bytes < 1024)) {
      throw new ConfigException(name, value, "Value must be -1 or at least 1024");
    }
  }

  static void define(ConfigDef d) {
    d.define(
        "socket.request.max.bytes",
        INT,
        100 * MIB,
        between(1024, Integer.MAX_VALUE - 1024),
        MEDIUM,
        "The largest request.");
    d.define(
        "queued.max.request.bytes",
        LONG,
        Definitions.DEFAULT_QUEUED_BYTES,
        ConfigDef.LambdaValidator.with(
            ConnectionDefinitions::checkQueuedBytes, () -> "-1 or [1024,...]"),
        MEDIUM,
        "How much memory all requests that are being received or carried out may take together; no"
            + " less than socket.request.max.bytes. -1 means the default, or as much as"
            + " socket.request.max.bytes if that is more.");
    d.define(
        "connections.max.idle.ms",
        LONG,
        600_000L,
        atLeast(1),
        MEDIUM,
        "The node closes a connection that was silent for this long.");
    d.define(
        MOST,
        INT,
        Integer.MAX_VALUE,
        atLeast(1),
        MEDIUM,
        "The most connections for producers and consumers; never more than half of the"
            + " files that the process may have open. Up to 200 more are reserved for other"
            + " nodes and for administrators.");
    arrivals(d);
    d.define(
        "fetch.max.bytes",
        INT,
        55 * MIB,
        atLeast(1024),
        MEDIUM,
        "The most records that one fetch returns.");
    d.define(
        "max.incremental.fetch.session.cache.slots",
        INT,
        1000,
        atLeast(0),
        LOW,
        "How many incremental fetch sessions are kept.");
  }

  private static void arrivals(ConfigDef d) {
    d.define(
        CREATION_RATE,
        INT,
        Integer.MAX_VALUE,
        atLeast(1),
        MEDIUM,
        "How many connections clients may open in a second, on average of ten seconds. Further"
            + " clients wait. listener.name.NAME.max.connection.creation.rate holds for one"
            + " listener. The listener in inter.broker.listener.name has only its own limit, if"
            + " clients have another one.");
    d.define(
        PER_HOST,
        INT,
        Integer.MAX_VALUE,
        atLeast(0),
        MEDIUM,
        "How many connections one address may have. Further ones are closed.");
    d.define(
        OF_HOSTS,
        STRING,
        "",
        ConfigDef.LambdaValidator.with(ConnectionDefinitions::checkHosts, () -> "host:number,..."),
        MEDIUM,
        "Overrides max.connections.per.ip for some addresses or names of hosts, such as"
            + " 10.0.0.7:100,proxy.example.org:5000. Until the address of a name is found,"
            + " max.connections.per.ip holds for it.");
  }

  private static void checkHosts(String name, Object value) {
    try {
      if (value instanceof String text) {
        hosts(text);
      }
    } catch (IllegalArgumentException e) {
      throw new ConfigException(name, value, "Value must be like 10.0.0.7:100,host:5000");
    }
  }

  /** The hosts in {@link #OF_HOSTS} with their limits. */
  private static Map<String, Integer> hosts(String text) {
    Map<String, Integer> hosts = new LinkedHashMap<>();
    for (String each : text.isBlank() ? new String[0] : text.split(",", -1)) {
      int colon = each.lastIndexOf(':');
      int most = Integer.parseInt(each.substring(colon + 1).trim());
      if (colon < 1 || most < 0) {
        throw new IllegalArgumentException(each);
      }
      hosts.put(each.substring(0, colon).trim(), most);
    }
    return hosts;
  }

  /** The usual form of an address in digits; empty for a name. */
  private static Optional<String> inDigits(String host) {
    try {
      return Optional.of(InetAddress.ofLiteral(host).getHostAddress());
    } catch (IllegalArgumentException e) {
      return Optional.empty();
    }
  }

  /**
   * The limits for new connections. Hosts that are given by name keep their names, as looking them
   * up may take long.
   *
   * @param given all given settings, including those of single listeners
   */
  static ConnectionRateLimits limits(
      Values values, Map<String, String> given, List<ListenerAddress> listeners) {
    Map<String, ConnectionRateLimits.OfListener> ofListeners = new HashMap<>();
    for (ListenerAddress listener : listeners) {
      String prefix = ListenerSetting.prefix(listener.name());
      Values own = ListenerSetting.values(given, listener.name());
      ofListeners.put(
          listener.name(),
          new ConnectionRateLimits.OfListener(
              given.containsKey(prefix + MOST) ? own.integer(MOST) : Integer.MAX_VALUE,
              given.containsKey(prefix + CREATION_RATE)
                  ? own.integer(CREATION_RATE)
                  : Integer.MAX_VALUE));
    }
    Map<String, Integer> mostOf = new HashMap<>();
    hosts(values.text(OF_HOSTS).orElse(""))
        .forEach((host, most) -> mostOf.put(inDigits(host).orElse(host), most));
    return new ConnectionRateLimits(
        values.integer(CREATION_RATE),
        ofListeners,
        new ConnectionRateLimits.OfHosts(
            values.integer(PER_HOST), mostOf, Integer.MAX_VALUE, Map.of()));
  }
}
