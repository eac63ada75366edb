package io.barnabas.quorum.ratis;

import io.barnabas.quorum.StoredEntries;
import io.barnabas.quorum.ratis.config.RatisOptions;
import io.barnabas.quorum.ratis.config.RatisOptions.Voter;
import io.barnabas.quorum.ratis.group.NewGroup;
import io.barnabas.quorum.ratis.group.StoredGroup;
import io.barnabas.quorum.ratis.rpc.ControllerDiscovery;
import io.barnabas.quorum.ratis.rpc.MembershipMessage.Kind;
import io.barnabas.quorum.ratis.rpc.MembershipMessage.MembershipQuery;
import io.barnabas.quorum.ratis.rpc.MembershipMessage.Response;
import io.barnabas.quorum.ratis.rpc.MembershipRpc;
import io.barnabas.quorum.ratis.storage.ClusterFile;
import io.barnabas.quorum.ratis.transport.RatisGlobals;
import io.barnabas.world.Network;
import io.barnabas.world.World;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Re-bootstraps a cluster from the directory of one node that does not run, when most of its voters
 * are lost for good. For one thread, while no other process uses the directory.
 */
public final class LostMajority {
  private static final long CONNECT_NANOS = 1_000_000_000L;

  private final World world;
  private final RatisOptions options;
  private final ClusterFile cluster;
  private final StoredGroup stored;

  private LostMajority(World world, RatisOptions options, ClusterFile cluster, StoredGroup stored) {
    this.world = world;
    this.options = options;
    this.cluster = cluster;
    this.stored = stored;
  }

  public enum State {
    /** No process listens at the voter's address. */
    SILENT,
    /** The voter runs with an empty metadata directory, and waits for the cluster. */
    EMPTY,
    /**
     * The voter's process runs, and either has the cluster's metadata or did not respond to the
     * query.
     */
    RUNNING
  }

  /** Another voter of the quorum, with its address and whether it is running. */
  public record Other(int nodeId, String host, int port, State state) {}

  /**
   * Reads the metadata directory of a stopped node, in preparation for a re-bootstrap.
   *
   * @return empty if the directory belongs to no quorum, or has no Raft log yet
   * @throws IOException if the directory is another node's, or corrupt; the message is for the
   *     operator
   */
  public static Optional<LostMajority> read(World world, RatisOptions options) throws IOException {
    RatisGlobals.configure();
    try (MembershipRpc rpc = new MembershipRpc(world.clock(), options)) {
      Optional<ClusterFile> known = new Bootstrap(options, options.self(), rpc).readClusterFile();
      if (known.isEmpty() || !known.get().hasRaftFiles(options.directory())) {
        return Optional.empty();
      }
      ClusterFile cluster = known.get();
      return Optional.of(
          new LostMajority(
              world,
              options,
              cluster,
              StoredGroup.read(cluster, options.directory(), options.tuning())));
    }
  }

  /**
   * Contacts each other voter, and returns whether it is down, running with an empty directory, or
   * running otherwise.
   */
  public List<Other> probeOtherVoters() {
    Map<Integer, Voter> byNode = new LinkedHashMap<>();
    stored.voters().forEach(each -> byNode.put(each.nodeId(), Voter.of(each)));
    options.voters().stream()
        .filter(each -> !each.isBootstrapServer())
        .forEach(each -> byNode.put(each.nodeId(), each));
    byNode.remove(options.nodeId());
    List<Voter> voters = List.copyOf(byNode.values());
    Map<Voter, Response> responses;
    try (MembershipRpc rpc = new MembershipRpc(world.clock(), options)) {
      responses =
          new ControllerDiscovery(options, rpc)
              .queryControllersWithLongTimeout(
                  MembershipQuery.of(Kind.GREET, cluster, options.self()), voters)
              .join();
    }
    List<Other> others = new ArrayList<>();
    for (Voter voter : voters) {
      Response response = responses.get(voter);
      State state =
          response == null
              ? (isListening(voter) ? State.RUNNING : State.SILENT)
              : (response.clusterId().isEmpty() ? State.EMPTY : State.RUNNING);
      others.add(new Other(voter.nodeId(), voter.host(), voter.port(), state));
    }
    return others;
  }

  private boolean isListening(Voter voter) {
    InetSocketAddress address = InetSocketAddress.createUnresolved(voter.host(), voter.port());
    return Network.isListening(world.network(), address, CONNECT_NANOS);
  }

  /** Returns the snapshot and entries in this node's metadata directory. */
  public StoredEntries stored() {
    return stored;
  }

  /**
   * Returns the epoch of the last entry in this node's Raft log. Of two nodes, the one with the
   * higher epoch has the newer metadata.
   */
  public long lastEpoch() {
    return stored.logEnd().term();
  }

  /**
   * Returns the index of the last entry in this node's Raft log. Of two nodes with the same last
   * epoch, the one with the higher index has the newer metadata.
   */
  public long lastEntryIndex() {
    return stored.logEnd().index();
  }

  /**
   * Re-bootstraps the cluster from this directory, with this node as its only voter; the other
   * nodes join later. A crash before this returns leaves everything as it was.
   *
   * @return the new generation's number, which is 1 for a cluster's first re-bootstrap
   */
  public int rebootstrap() throws IOException {
    // The previous files are set aside only at the next startup. A failure to do so now would be
    // reported although the cluster is already re-bootstrapped.
    return NewGroup.rebootstrap(options, cluster, stored).generation().number();
  }
}
