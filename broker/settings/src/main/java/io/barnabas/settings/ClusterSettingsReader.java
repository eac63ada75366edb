package io.barnabas.settings;

import static io.barnabas.settings.ClusterSettings.AUTO_JOIN;
import static io.barnabas.settings.ClusterSettings.BOOTSTRAP_SERVERS;
import static io.barnabas.settings.ClusterSettings.CONTROLLED_SHUTDOWN;
import static io.barnabas.settings.ClusterSettings.ELECTION_TIMEOUT_MS;
import static io.barnabas.settings.ClusterSettings.HEARTBEAT_MS;
import static io.barnabas.settings.ClusterSettings.INTER_BROKER_LISTENER;
import static io.barnabas.settings.ClusterSettings.ROLES;
import static io.barnabas.settings.ClusterSettings.SESSION_MS;
import static io.barnabas.settings.ClusterSettings.SNAPSHOT_BYTES;
import static io.barnabas.settings.ClusterSettings.VOTERS;

import io.barnabas.control.ControllerEndpoints;
import io.barnabas.quorum.Quorum;
import io.barnabas.settings.ClusterSettings.Voter;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Parses and validates the settings for a node's roles, controllers and inter-broker listener. It
 * refuses the combinations that Kafka refuses.
 */
final class ClusterSettingsReader {
  private static final int MAX_PORT = 65_535;
  private static final Set<String> LOOPBACK = Set.of("localhost", "127.0.0.1", "::1");
  private static final Pattern VOTER =
      Pattern.compile("([0-9]{1,9})@(?:\\[([0-9A-Fa-f:.%]+)]|([^:/\\[\\]@]+)):([0-9]{1,5})");

  private final Values values;
  private final ListenerSettings listeners;

  private final int nodeId;

  private ClusterSettingsReader(Values values, ListenerSettings listeners) {
    this.values = values;
    this.listeners = listeners;

    nodeId = values.get(NodeSettings.NODE_ID);
  }

  static void check(SettingsReader reader) throws SettingsException {
    ListenerSettings listeners = reader.require(ListenerSettings.class);
    reader.requireValid(
        NodeSettings.NODE_ID,
        ROLES,
        VOTERS,
        BOOTSTRAP_SERVERS,
        INTER_BROKER_LISTENER,
        HEARTBEAT_MS,
        SESSION_MS);
    reader.keep(new ClusterSettingsReader(reader.values(), listeners).read());
  }

  private ClusterSettings read() throws SettingsException {
    List<String> roles = values.get(ROLES);
    boolean isBroker = roles.contains("broker");
    boolean isController = roles.contains("controller");
    List<Voter> voters = voters();
    List<ListenerAddress> servers =
        voters.isEmpty() ? bootstrapServers(isBroker && isController) : List.of();
    if (servers.isEmpty()) {
      checkRoles(isBroker, isController, voters);
    } else if (isController && listeners.quorum().isEmpty()) {
      throw new SettingsException(
          "The setting listeners must name this controller's address, such as %s://HOST:9093."
              .formatted(listeners.quorumName()));
    }
    boolean isStandalone = voters.isEmpty() && servers.isEmpty();
    Optional<ListenerAddress> quorumAddress =
        isStandalone ? Optional.empty() : quorumAddress(voters);
    return new ClusterSettings(
        isBroker,
        isController,
        voters,
        servers,
        !servers.isEmpty() && values.get(AUTO_JOIN),
        isStandalone ? Optional.empty() : listeners.quorum().or(() -> quorumAddress),
        quorumAddress,
        interBrokerListener(),
        values.get(ELECTION_TIMEOUT_MS),
        Math.clamp(values.get(SNAPSHOT_BYTES), 1, Integer.MAX_VALUE),
        values.get(HEARTBEAT_MS),
        sessionTimeoutMs(),
        values.get(ClusterSettings.COMPARISON_WAIT_MS),
        values.get(CONTROLLED_SHUTDOWN));
  }

  private List<Voter> voters() throws SettingsException {
    TreeMap<Integer, Voter> voters = new TreeMap<>();
    for (String text : values.get(VOTERS)) {
      Voter voter = voter(text);
      if (voters.put(voter.nodeId(), voter) != null) {
        throw new SettingsException(
            "The setting controller.quorum.voters names %s twice.".formatted(voter.nodeId()));
      }
    }
    if (voters.size() > Quorum.MAX_VOTERS) {
      throw new SettingsException(
          "The setting controller.quorum.voters names %s voters; there may be %s."
              .formatted(voters.size(), Quorum.MAX_VOTERS));
    }
    return List.copyOf(voters.values());
  }

  private static Voter voter(String text) throws SettingsException {
    Matcher matcher = VOTER.matcher(text);
    if (matcher.matches()) {
      String host = matcher.group(2) == null ? matcher.group(3) : matcher.group(2);
      int port = Integer.parseInt(matcher.group(4));
      boolean reachable = !new ListenerAddress("", host, port).isAnyAddress();
      if (reachable && port > 0 && port <= MAX_PORT) {
        return new Voter(Integer.parseInt(matcher.group(1)), host, port);
      }
    }
    throw new SettingsException(
        "The setting controller.quorum.voters must be like ID@host:port, with addresses that other"
            + " nodes can reach, not %s.".formatted(text));
  }

  private void checkRoles(boolean isBroker, boolean isController, List<Voter> voters)
      throws SettingsException {
    if (voters.isEmpty()) {
      if (!isBroker || !isController) {
        throw new SettingsException(
            "A node with one of the process.roles alone needs other nodes: set"
                + " controller.quorum.voters or controller.quorum.bootstrap.servers.");
      }
      return;
    }
    boolean votes = voters.stream().anyMatch(voter -> voter.nodeId() == nodeId);
    if (isController && !votes) {
      throw new SettingsException(
          ("The setting controller.quorum.voters does not name this node, %s, whose process.roles"
                  + " contain controller.")
              .formatted(nodeId));
    }
    if (!isController && votes) {
      throw new SettingsException(
          ("The setting controller.quorum.voters names this node, %s, whose process.roles do not"
                  + " contain controller.")
              .formatted(nodeId));
    }
  }

  /**
   * Parses controller.quorum.bootstrap.servers. Returns an empty list if it names only this node,
   * as Kafka's sample server.properties does. Such a node runs standalone, as in earlier releases,
   * so that they can still open its data.
   */
  private List<ListenerAddress> bootstrapServers(boolean hasBothRoles) throws SettingsException {

    if (hasBothRoles
        && !values.get(AUTO_JOIN)
        && values.get(BOOTSTRAP_SERVERS).stream().allMatch(this::isOwn)) {
      return List.of();
    }
    Set<ListenerAddress> servers = new LinkedHashSet<>();
    for (String text : values.get(BOOTSTRAP_SERVERS)) {
      servers.add(
          ListenerAddress.parse(listeners.quorumName() + "://" + text.strip())
              .filter(server -> !server.isAnyAddress() && server.port() > 0)
              .filter(server -> !server.host().contains("@"))
              .orElseThrow(() ->
                  new SettingsException(
                      ("The setting %s must be like host:port, with addresses that other"
                              + " nodes can reach, not %s.")
                          .formatted(BOOTSTRAP_SERVERS, text))));
    }
    if (servers.size() > Quorum.MAX_VOTERS) {
      throw new SettingsException(
          "The setting %s names %s controllers; there may be %s."
              .formatted(BOOTSTRAP_SERVERS, servers.size(), Quorum.MAX_VOTERS));
    }
    return List.copyOf(servers);
  }

  private boolean isOwn(String server) {
    return ListenerAddress.parse(listeners.quorumName() + "://" + server.strip())
        .filter(named ->
            Stream.of(listeners.quorum(), listeners.quorumAdvertised())
                .flatMap(Optional::stream)
                .anyMatch(own -> isSame(named, own)))
        .isPresent();
  }

  private static boolean isSame(ListenerAddress named, ListenerAddress listener) {
    return named.port() == listener.port()
        && (named.host().equalsIgnoreCase(listener.host()) || LOOPBACK.contains(named.host()));
  }

  /** This node's quorum address for other nodes; empty on a broker without that listener. */
  private Optional<ListenerAddress> quorumAddress(List<Voter> voters) throws SettingsException {
    String name = listeners.quorumName();
    Optional<ListenerAddress> asVoter =
        voters.stream()
            .filter(voter -> voter.nodeId() == nodeId)
            .findFirst()
            .map(voter -> new ListenerAddress(name, voter.host(), voter.port()));
    Optional<ListenerAddress> address =
        asVoter.or(() -> listeners.quorumAdvertised().map(ClusterSettingsReader::withHost));
    if (address.isEmpty()) {
      return address;
    }
    if (address.get().isAnyAddress()
        || address.get().port() == 0
        || listeners.quorum().map(ListenerAddress::port).filter(port -> port == 0).isPresent()) {
      throw new SettingsException(
          "Other nodes cannot connect to %s: its address must be one that they can reach."
              .formatted(listeners.quorum().orElse(address.get())));
    }
    return address;
  }

  /** As in Kafka, an address without a host is advertised with the name of this machine. */
  private static ListenerAddress withHost(ListenerAddress address) {
    return address.isAnyAddress()
        ? new ListenerAddress(address.name(), HostName.CANONICAL.orElse(""), address.port())
        : address;
  }

  private String interBrokerListener() throws SettingsException {
    if (listeners.listeners().isEmpty()) {
      return ControllerEndpoints.CONTROLLER_LISTENER;
    }
    Optional<String> asked = values.text(INTER_BROKER_LISTENER);
    if (asked.isEmpty()) {
      return listeners.listeners().getFirst().name();
    }
    String name = asked.get();
    if (name.equalsIgnoreCase(listeners.quorumName())) {
      throw new SettingsException(
          "The settings inter.broker.listener.name and controller.listener.names must not both name"
              + " %s.".formatted(name));
    }
    return listeners.listeners().stream()
        .map(ListenerAddress::name)
        .filter(name::equalsIgnoreCase)
        .findFirst()
        .orElseThrow(() ->
            new SettingsException(
                "The setting inter.broker.listener.name is %s, which listeners does not name."
                    .formatted(name)));
  }

  private int sessionTimeoutMs() throws SettingsException {
    int session = values.get(SESSION_MS);
    if (session < 2L * values.get(HEARTBEAT_MS)) {
      throw new SettingsException(
          "The setting broker.session.timeout.ms must be at least twice"
              + " broker.heartbeat.interval.ms.");
    }
    return session;
  }
}
