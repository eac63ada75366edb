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
 * This node's identity, and the addresses of the quorum's voters.
 *
 * @param directory of the quorum alone; made if it is not there
 * @param nodeId 0 or more
 * @param directoryId drawn once for the node's data directory; goes with the disk
 * @param newClusterId draws one for a cluster that is bootstrapped without being given one
 * @param clusterId that of a new cluster; an existing one must have the same
 * @param bindHost the interface to listen at, empty for all
 * @param bindPort 1 to 65535
 * @param host where the other nodes reach this one
 * @param port likewise
 * @param voters those that bootstrap the cluster, one to five, perhaps without this node; later on
 *     only the addresses to ask
 * @param tls protects the traffic in both directions; plain text without it
 * @param tuning bounds and times
 * @param heritage what the node has from before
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
    ExistingData heritage,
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

  /** The same with what the node has from before. */
  public RatisOptions with(ExistingData other) {
    return with(other, roles, streams);
  }

  /** The same with other roles than that of a broker which is a controller if it is a voter. */
  public RatisOptions with(Roles other) {
    return with(heritage, other, streams);
  }

  /** The same over connections of the caller, which then binds the port, if there is one. */
  public RatisOptions with(RatisStreams other) {
    return with(heritage, roles, Optional.of(other));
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
   * What the settings ask of this node.
   *
   * @param autoJoins whether it asks for a vote whenever it is a controller without one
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
    /** The id of a bootstrap server. */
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
