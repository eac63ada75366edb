package io.barnabas.quorum.ratis.config;

import io.barnabas.quorum.QuorumMember;
import io.barnabas.quorum.ratis.transport.RatisStreams;
import io.barnabas.quorum.ratis.transport.RatisTls;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Supplier;

/**
 * This node's identity, the addresses of the quorum's voters, and the other options of a Raft
 * quorum.
 *
 * @param directory used only by the quorum; created if it does not exist
 * @param nodeId 0 or more
 * @param directoryId the random id of the node's data directory, which stays with the disk
 * @param newClusterId generates the id of a cluster that is bootstrapped without a given one
 * @param clusterId the id for a new cluster; an existing cluster must have the same
 * @param bindHost the interface to listen at, empty for all
 * @param bindPort 1 to 65535
 * @param host the host at which the other nodes reach this one
 * @param port the port at which the other nodes reach this one
 * @param voters the one to five nodes that bootstrap the cluster, perhaps without this node;
 *     afterwards only addresses to contact
 * @param tls protects the traffic in both directions; plain text without it
 * @param tuning the timeouts and size limits
 * @param existingData the data that the node already has
 * @param streams empty if Ratis binds the port and opens all connections itself
 */
public record RatisOptions(
    Path directory,
    int nodeId,
    UUID directoryId,
    Supplier<UUID> newClusterId,
    Optional<UUID> clusterId,
    String bindHost,
    int bindPort,
    String host,
    int port,
    List<Voter> voters,
    Optional<RatisTls> tls,
    RatisTuning tuning,
    ExistingData existingData,
    Roles roles,
    Optional<RatisStreams> streams) {
  public RatisOptions(
      Path directory,
      int nodeId,
      UUID directoryId,
      Supplier<UUID> newClusterId,
      Optional<UUID> clusterId,
      String bindHost,
      int bindPort,
      String host,
      int port,
      List<Voter> voters,
      Optional<RatisTls> tls,
      RatisTuning tuning) {
    this(
        directory,
        nodeId,
        directoryId,
        newClusterId,
        clusterId,
        bindHost,
        bindPort,
        host,
        port,
        voters,
        tls,
        tuning,
        ExistingData.none(),
        new Roles(true, voters.stream().anyMatch(voter -> voter.nodeId() == nodeId), false),
        Optional.empty());
  }

  /** Returns a copy of these options with the given data that the node already has. */
  public RatisOptions with(ExistingData other) {
    return with(other, roles, streams);
  }

  /**
   * Returns a copy of these options with the given roles. By default a node is a broker, and also a
   * controller if it is a voter.
   */
  public RatisOptions with(Roles other) {
    return with(existingData, other, streams);
  }

  /**
   * Returns a copy of these options in which Raft uses the caller's connections. The caller then
   * binds the port, if there is one.
   */
  public RatisOptions with(RatisStreams other) {
    return with(existingData, roles, Optional.of(other));
  }

  private RatisOptions with(
      ExistingData otherHeritage, Roles otherRoles, Optional<RatisStreams> otherStreams) {
    return new RatisOptions(
        directory,
        nodeId,
        directoryId,
        newClusterId,
        clusterId,
        bindHost,
        bindPort,
        host,
        port,
        voters,
        tls,
        tuning,
        otherHeritage,
        otherRoles,
        otherStreams);
  }

  public RatisOptions {
    voters = List.copyOf(voters);
    if (voters.isEmpty() || voters.size() > io.barnabas.quorum.Quorum.MAX_VOTERS) {
      throw new IllegalArgumentException("One to five voters, not " + voters.size());
    }
    List<Integer> ids =
        voters.stream().filter(voter -> !voter.isBootstrapServer()).map(Voter::nodeId).toList();
    if (ids.stream().distinct().count() < ids.size()) {
      throw new IllegalArgumentException("A node is a voter twice: " + voters);
    }
  }

  /**
   * The roles that the settings give this node.
   *
   * @param autoJoins whether the node requests to become a voter whenever it is a controller that
   *     is not one
   */
  public record Roles(boolean isBroker, boolean isController, boolean autoJoins) {}

  /**
   * A voter that the settings name.
   *
   * @param nodeId {@link #UNKNOWN_ID} for a bootstrap server, which the settings name by its
   *     address
   * @param host where the quorum's traffic reaches it
   */
  public record Voter(int nodeId, String host, int port) {
    /**
     * The placeholder node id of a bootstrap server, which the settings name only by its address.
     */
    public static final int UNKNOWN_ID = -1;

    /** A controller whose id is known only once it responds. */
    public static Voter bootstrapServer(String host, int port) {
      return new Voter(UNKNOWN_ID, host, port);
    }

    public boolean isBootstrapServer() {
      return nodeId == UNKNOWN_ID;
    }

    public static Voter of(QuorumMember member) {
      return new Voter(member.nodeId(), member.host(), member.port());
    }

    @Override
    public String toString() {
      return (isBootstrapServer() ? "" : nodeId + "@") + host + ":" + port;
    }
  }

  public QuorumMember self() {
    return new QuorumMember(nodeId, directoryId, host, port);
  }

  /** The setting that names the controllers. */
  public String votersSetting() {
    return hasBootstrapServers()
        ? "controller.quorum.bootstrap.servers"
        : "controller.quorum.voters";
  }

  public boolean hasBootstrapServers() {
    return voters.stream().anyMatch(Voter::isBootstrapServer);
  }
}
