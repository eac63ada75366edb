package io.barnabas.settings;

import static org.apache.kafka.common.config.ConfigDef.Importance.HIGH;
import static org.apache.kafka.common.config.ConfigDef.Importance.LOW;
import static org.apache.kafka.common.config.ConfigDef.Range.atLeast;

import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.config.ConfigDef.ValidList;

/**
 * The settings that determine a node's roles and how it reaches its cluster. Immutable.
 *
 * @param voters the initial controllers, ordered by ID; empty on a standalone node, or if bootstrap
 *     servers are given instead
 * @param bootstrapServers the addresses of controllers whose IDs the settings do not give
 * @param autoJoins whether a controller adds itself to the voters
 * @param quorumListener the controller listener; empty on a standalone node, and on a broker
 *     without one
 * @param quorumAddress the advertised address of the controller listener
 * @param interBrokerListener the listener for requests between nodes; {@code
 *     ControllerEndpoints.CONTROLLER_LISTENER} on a controller without other listeners
 * @param electionTimeoutMs how long voters wait without contact from the leader before they start
 *     an election
 * @param snapshotBytes the bytes of metadata records after which a new snapshot is taken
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
    int comparisonWaitMs,
    boolean controlledShutdown) {
  private static final int SESSION_TIMEOUT_MS = 3_000;
  private static final int KAFKAS_SESSION_TIMEOUT_MS = 9_000;
  private static final Declarations.Builder DECLARE = new Declarations.Builder();

  static final Setting<List<String>> ROLES =
      DECLARE
          .ofList("process.roles", "broker,controller", ValidList.in(false, "broker", "controller"))
          .doc(
              HIGH,
              "The node's roles. A broker holds partitions. A controller can become the active"
                  + " controller, which decides for the cluster.");
  static final Setting<List<String>> VOTERS =
      DECLARE
          .ofList("controller.quorum.voters", "")
          .doc(
              HIGH,
              "The controllers of the cluster, as ID@host:port, one to five; the same at all nodes."
                  + " Without it and controller.quorum.bootstrap.servers, this node is the whole"
                  + " cluster. The port carries the quorum and requests to controllers.");
  static final Setting<List<String>> BOOTSTRAP_SERVERS =
      DECLARE
          .ofList("controller.quorum.bootstrap.servers", "")
          .doc(
              HIGH,
              "The controllers as host:port, one to five, if controller.quorum.voters is empty."
                  + " They become the voters of a new cluster. A node with both roles that names"
                  + " only its own listener is the whole cluster, unless"
                  + " controller.quorum.auto.join.enable is true.");
  static final Setting<Boolean> AUTO_JOIN =
      DECLARE
          .ofBoolean("controller.quorum.auto.join.enable", false)
          .doc(
              LOW,
              "Whether a controller with controller.quorum.bootstrap.servers becomes a voter by"
                  + " itself once it has caught up.");
  static final Setting<Integer> ELECTION_TIMEOUT_MS =
      DECLARE
          .ofInt("controller.quorum.election.timeout.ms", 300, atLeast(50))
          .nearest(given -> given >= 0 ? Math.max(given, 50) : given)
          .doc(
              LOW,
              "How long voters hear nothing from the active controller before they elect another."
                  + " Each waits a random time of up to twice this value, and up to 16 times as"
                  + " long while its machine is overloaded or elections are slow.");
  static final Setting<Long> SNAPSHOT_BYTES =
      DECLARE
          .ofLong("metadata.log.max.record.bytes.between.snapshots", 20L << 20, atLeast(1))
          .doc(
              LOW,
              "The nodes of a cluster write a snapshot after this many bytes of metadata records,"
                  + " or after 20,000 entries. They then delete the metadata log before it.");
  public static final Setting<String> INTER_BROKER_LISTENER =
      DECLARE
          .ofString("inter.broker.listener.name", "")
          .alias("security.inter.broker.protocol")
          .doc(
              "The name in listeners of the address at which other nodes reach this one; the same"
                  + " at all nodes. Empty means the first one. No other listener takes requests"
                  + " between nodes, unless authorizer.class.name is set: then each takes them from"
                  + " super users.");
  static final Setting<Integer> HEARTBEAT_MS =
      DECLARE
          .ofInt("broker.heartbeat.interval.ms", 500, atLeast(10))
          .doc("The pause between two heartbeats of a broker to the active controller.");
  static final Setting<Integer> SESSION_MS =
      DECLARE
          .ofInt("broker.session.timeout.ms", SESSION_TIMEOUT_MS, atLeast(100))
          .unlessGiven(ClusterSettings::defaultSessionTimeoutMs)
          .doc(
              "The active controller fences a broker, which loses its leaderships, after this long"
                  + " without a heartbeat; up to three times as long if most brokers are silent."
                  + " At least twice broker.heartbeat.interval.ms.");
  static final Setting<Integer> COMPARISON_WAIT_MS =
      DECLARE
          .ofInt("replica.comparison.wait.ms", 5_000, atLeast(0))
          .doc(
              "If the replicas that could lead a partition have all crashed, how long the active"
                  + " controller waits for a second one after the first is back. With two it can"
                  + " tell whether a disk has lost fsynced records.");
  static final Setting<Boolean> CONTROLLED_SHUTDOWN =
      DECLARE
          .ofBoolean("controlled.shutdown.enable", true)
          .doc("Whether a stopping broker first hands its leaderships to other brokers.");

  static final Declarations ALL = DECLARE.build(ClusterSettingsReader::check);

  public ClusterSettings {
    voters = List.copyOf(voters);
    bootstrapServers = List.copyOf(bootstrapServers);
  }

  /**
   * Returns the default of broker.session.timeout.ms. It is Kafka's longer default if the
   * configured heartbeat interval is too long for Barnabas's, as it can be in a file written for
   * Kafka.
   */
  private static int defaultSessionTimeoutMs(Values values) {
    return 2L * values.get(HEARTBEAT_MS) > SESSION_TIMEOUT_MS
        ? KAFKAS_SESSION_TIMEOUT_MS
        : SESSION_TIMEOUT_MS;
  }

  /** A copy with another of the node's listeners for requests between nodes. */
  public ClusterSettings withInterBrokerListener(String listener) {
    return new ClusterSettings(
        isBroker,
        isController,
        voters,
        bootstrapServers,
        autoJoins,
        quorumListener,
        quorumAddress,
        listener,
        electionTimeoutMs,
        snapshotBytes,
        heartbeatIntervalMs,
        sessionTimeoutMs,
        comparisonWaitMs,
        controlledShutdown);
  }

  /**
   * Returns whether the settings name controllers, so that the node uses Raft. False on a
   * standalone node.
   */
  public boolean hasQuorum() {
    return !voters.isEmpty() || !bootstrapServers.isEmpty();
  }

  /**
   * One entry of controller.quorum.voters: a controller's node ID, and the address at which other
   * nodes reach it.
   */
  public record Voter(int nodeId, String host, int port) {}
}
