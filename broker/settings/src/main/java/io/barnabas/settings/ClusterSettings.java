package io.barnabas.settings;

import io.barnabas.net.tls.TlsSettings;
import java.util.List;
import java.util.Optional;

/**
 * How a node is part of a cluster. Immutable.
 *
 * @param voters the controllers at the cluster's beginning, by id; none if this node is the whole
 *     cluster, or has bootstrap servers instead
 * @param bootstrapServers the addresses of controllers whose ids the settings do not name
 * @param autoJoins whether a controller asks for a vote by itself
 * @param quorumListener the controller listener; empty on a broker without one, and on a lone node
 * @param quorumAddress the address of that listener for other nodes
 * @param interBrokerListener the listener at which nodes reach each other with requests; {@code
 *     ControllerEndpoints.CONTROLLER_LISTENER} on a controller without other listeners
 * @param electionTimeoutMs how long voters hear nothing of a leader before they choose another
 * @param snapshotBytes a new snapshot is due after this many bytes of the metadata log
 * @param tls how the quorum's traffic is protected; empty if it is not
 * @param security how nodes authenticate at the controller listener
 * @param tlsMode how far the quorum has come with its change to TLS
 * @param admitsOnlyNodes whether the quorum's listener takes only certificates of nodes
 */
public record ClusterSettings(
    boolean isBroker,
    boolean isController,
    List<Voter> voters,
    List<ListenerAddress> bootstrapServers,
    boolean autoJoins,
    Optional<ListenerAddress> quorumListener,
    Optional<ListenerAddress> quorumAddress,
    String interBrokerListener,
    int electionTimeoutMs,
    int snapshotBytes,
    int heartbeatIntervalMs,
    int sessionTimeoutMs,
    boolean controlledShutdown,
    Optional<TlsSettings> tls,
    ControllerSecurity security,
    TlsMode tlsMode,
    boolean admitsOnlyNodes) {

  /** Copies the lists. */
  public ClusterSettings {
    voters = List.copyOf(voters);
    bootstrapServers = List.copyOf(bootstrapServers);
  }

  /** Whether there may be other nodes. */
  public boolean hasQuorum() {
    return !voters.isEmpty() || !bootstrapServers.isEmpty();
  }

  /**
   * A controller.
   *
   * @param nodeId 0 or more
   * @param host where other nodes reach it
   * @param port 1 to 65535
   */
  public record Voter(int nodeId, String host, int port) {}

  /** The steps from plain text to TLS. Nodes at two steps in a row can talk to each other. */
  public enum TlsMode {
    /** The node takes both, and connects in plain text. */
    ALLOWED,
    /** The node takes both, and connects with TLS. */
    PREFERRED,
    /** The node takes only TLS. */
    REQUIRED
  }
}
