package io.barnabas.settings;

import static org.apache.kafka.common.config.ConfigDef.Importance.HIGH;
import static org.apache.kafka.common.config.ConfigDef.Importance.LOW;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * A node's validated listeners and their advertised addresses.
 *
 * @param listeners all listeners except the controller listener; at least one on a broker
 * @param advertised the advertised address of each of those listeners
 * @param quorumName the name of the controller listener
 * @param quorum the controller listener's address, if the setting listeners has it
 * @param quorumAdvertised the controller listener's address for other nodes, if it has one
 * @param quorumProtocol the controller listener's security protocol
 * @param protocols the security protocols by listener name, including unused names
 */
public record ListenerSettings(
    List<ListenerAddress> listeners,
    List<ListenerAddress> advertised,
    String quorumName,
    Optional<ListenerAddress> quorum,
    Optional<ListenerAddress> quorumAdvertised,
    String quorumProtocol,
    Map<String, String> protocols) {
  private static final String PLAINTEXT = "PLAINTEXT";
  private static final String SSL = "SSL";
  private static final String SASL_PLAINTEXT = "SASL_PLAINTEXT";
  private static final String SASL_SSL = "SASL_SSL";
  private static final Set<String> SERVED = Set.of(PLAINTEXT, SSL, SASL_PLAINTEXT, SASL_SSL);
  private static final Declarations.Builder DECLARE = new Declarations.Builder();

  private static final Setting<List<String>> LISTENERS =
      DECLARE
          .ofList("listeners", "PLAINTEXT://127.0.0.1:9092")
          .doc(
              HIGH,
              "Where the node listens, as NAME://host:port. No host means all addresses, port 0 any"
                  + " free port.");
  private static final Setting<List<String>> ADVERTISED =
      DECLARE
          .ofList("advertised.listeners", "")
          .doc(
              HIGH,
              "Where clients are told to connect, for each name in listeners. Empty means as"
                  + " listeners.");
  private static final Setting<String> PROTOCOLS =
      DECLARE
          .ofString(
              "listener.security.protocol.map",
              "PLAINTEXT:PLAINTEXT,SSL:SSL,SASL_PLAINTEXT:SASL_PLAINTEXT,SASL_SSL:SASL_SSL,"
                  + "CONTROLLER:PLAINTEXT")
          .doc(
              LOW,
              "The security protocol of each listener name, as NAME:PROTOCOL. The protocols are"
                  + " PLAINTEXT, SSL, SASL_PLAINTEXT and SASL_SSL. The last two authenticate"
                  + " clients with SASL.");
  private static final Setting<List<String>> CONTROLLER_NAMES =
      DECLARE
          .ofList("controller.listener.names", "CONTROLLER")
          .doc(
              HIGH,
              "The name of the controller listener, which carries the quorum and requests to"
                  + " controllers. A controller without it in listeners binds its address in"
                  + " controller.quorum.voters. A broker needs only its security protocol and"
                  + " credentials.");

  static final Declarations ALL = DECLARE.build(ListenerSettings::check);

  private static void check(SettingsReader reader) throws SettingsException {
    reader.requireValid(LISTENERS, ADVERTISED, PROTOCOLS, CONTROLLER_NAMES);
    ListenerSettings listeners = read(reader.values());
    reader.keep(listeners);
    reader.excuseUnusedListenerSettings(listeners);
  }

  private static ListenerSettings read(Values values) throws SettingsException {
    List<ListenerAddress> all = addresses(values, LISTENERS);
    List<ListenerAddress> told = addresses(values, ADVERTISED);
    List<String> quorumNames = quorumNames(values);
    String quorumName = quorumNames.getFirst();
    List<ListenerAddress> listeners = without(quorumNames, all);
    ListenerSettings settings =
        new ListenerSettings(
            listeners,
            advertised(listeners, without(quorumNames, told)),
            quorumName,
            only(quorumName, all),
            only(quorumName, told).or(() -> only(quorumName, all)),
            quorumProtocol(quorumName, protocols(values), values.isGiven(PROTOCOLS)),
            Map.copyOf(protocols(values)));
    settings.checkListeners(values.get(ClusterSettings.ROLES).contains("broker"));
    return settings;
  }

  /**
   * Returns controller.listener.names in capitals. The quorum uses the first, as in Kafka, and the
   * others are not opened.
   */
  private static List<String> quorumNames(Values values) throws SettingsException {
    List<String> names = values.get(CONTROLLER_NAMES);
    if (names.isEmpty() || names.getFirst().isEmpty()) {
      throw new SettingsException("The setting controller.listener.names must name a listener.");
    }
    return names.stream().map(name -> name.toUpperCase(Locale.ROOT)).toList();
  }

  private static List<ListenerAddress> without(
      List<String> names, List<ListenerAddress> addresses) {
    return addresses.stream().filter(address -> !names.contains(address.name())).toList();
  }

  private static Optional<ListenerAddress> only(String name, List<ListenerAddress> addresses) {
    return addresses.stream().filter(address -> address.name().equals(name)).findFirst();
  }

  /**
   * The quorum's security protocol. As in Kafka, it defaults to PLAINTEXT only if no map of
   * protocols is given.
   */
  private static String quorumProtocol(String name, Map<String, String> protocols, boolean given) {
    return protocols.getOrDefault(name, given ? name : PLAINTEXT);
  }

  private void checkListeners(boolean isBroker) throws SettingsException {
    if (listeners.isEmpty() && (isBroker || quorum.isEmpty())) {
      throw new SettingsException(
          quorum.isEmpty()
              ? "The setting listeners names no address."
              : "The setting listeners names no address but that of " + quorumName + ".");
    }
    for (ListenerAddress listener : listeners) {
      String protocol = protocols.get(listener.name());
      if (protocol == null) {
        throw new SettingsException(
            "In listeners, %s has no security protocol: add it to %s, for example as %s:PLAINTEXT."
                .formatted(listener.name(), PROTOCOLS, listener.name()));
      }
      if (!SERVED.contains(protocol)) {
        throw new SettingsException(
            ("In listeners, %s has the security protocol %s; PLAINTEXT, SSL, SASL_PLAINTEXT and"
                    + " SASL_SSL are served.")
                .formatted(listener.name(), protocol));
      }
    }
  }

  /** Returns the names of all of this node's listeners, including the controller listener. */
  Stream<String> names() {
    return Stream.concat(Stream.of(quorumName), listeners.stream().map(ListenerAddress::name));
  }

  public boolean hasTls(String listener) {
    String protocol = protocols.get(listener);
    return SSL.equals(protocol) || SASL_SSL.equals(protocol);
  }

  /** Returns whether the named listener authenticates its clients with SASL. */
  public boolean hasSasl(String listener) {
    String protocol = protocols.get(listener);
    return SASL_PLAINTEXT.equals(protocol) || SASL_SSL.equals(protocol);
  }

  /**
   * Returns the advertised address of each listener. A listener that advertised.listeners omits
   * advertises its own address.
   */
  private static List<ListenerAddress> advertised(
      List<ListenerAddress> listeners, List<ListenerAddress> told) throws SettingsException {
    List<ListenerAddress> advertised = new ArrayList<>();
    for (ListenerAddress address : told) {
      if (only(address.name(), listeners).isEmpty()) {
        throw new SettingsException(
            "The setting advertised.listeners names %s, which listeners does not name."
                .formatted(address.name()));
      }
      advertised.add(reachable(address));
    }
    for (ListenerAddress own : listeners) {
      if (only(own.name(), told).isEmpty()) {
        // Kafka refuses 0.0.0.0 only if advertised.listeners is unset, so use the host name
        // otherwise.
        boolean isLeftOut = !told.isEmpty() && own.isAnyAddress();
        advertised.add(
            reachable(isLeftOut ? new ListenerAddress(own.name(), "", own.port()) : own));
      }
    }
    return List.copyOf(advertised);
  }

  /** As in Kafka, an address without a host is advertised with the name of this machine. */
  private static ListenerAddress reachable(ListenerAddress address) throws SettingsException {
    if (!address.isAnyAddress()) {
      return address;
    }
    return (address.host().isEmpty() ? HostName.CANONICAL : Optional.<String>empty())
        .map(host -> new ListenerAddress(address.name(), host, address.port()))
        .orElseThrow(() ->
            new SettingsException(
                ("Clients cannot connect to %s: set advertised.listeners to an address they can"
                        + " reach.")
                    .formatted(address)));
  }

  private static List<ListenerAddress> addresses(Values values, Setting<List<String>> setting)
      throws SettingsException {
    List<ListenerAddress> found = new ArrayList<>();
    Set<String> names = new HashSet<>();
    for (String text : values.get(setting).stream().filter(one -> !one.isEmpty()).toList()) {
      Optional<ListenerAddress> address = ListenerAddress.parse(text);
      if (address.isEmpty()) {
        throw new SettingsException(
            "The setting %s must be like NAME://host:port, not %s.".formatted(setting, text));
      }
      if (!names.add(address.get().name())) {
        throw new SettingsException(
            "The setting %s names %s twice.".formatted(setting, address.get().name()));
      }
      found.add(address.get());
    }
    return List.copyOf(found);
  }

  private static Map<String, String> protocols(Values values) throws SettingsException {
    Map<String, String> protocols = new LinkedHashMap<>();
    for (String entry : values.get(PROTOCOLS).split(",", -1)) {
      if (entry.isBlank()) {
        continue;
      }
      String[] parts = entry.toUpperCase(Locale.ROOT).split(":", -1);
      if (parts.length != 2
          || !protocols
              .computeIfAbsent(parts[0].trim(), _ -> parts[1].trim())
              .equals(parts[1].trim())) {
        throw new SettingsException(
            "The setting listener.security.protocol.map must be like NAME:PROTOCOL, each name once,"
                + " not "
                + entry
                + ".");
      }
    }
    return protocols;
  }
}
