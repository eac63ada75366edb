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
    /** No process listens at its address. */
    SILENT,
    /** It runs with an empty directory, and waits for the cluster. */
    EMPTY,
    /** It runs, and has the cluster's metadata, or does not say that it has not. */
    RUNNING
  }

  /** Another voter. */
  public record Other(int nodeId, String host, int port, State state) {}

  /**
   * Reads what the directory has.
   *
   * @return nothing if it belongs to no cluster of several nodes, or is about to join one
   * @throws IOException if it is another node's, or damaged; the message is for the operator
   */
  public static Optional<LostMajority> read(World world, RatisOptions options) throws IOException {
    RatisGlobals.configure();
    try (MembershipRpc rpc = new MembershipRpc(world.clock(), options)) {
      Optional<ClusterFile> known = new Bootstrap(options, options.self(), rpc).remembered();
      if (known.isEmpty() || !known.get().hasState(options.directory())) {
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

  /** Asks the other voters whether they are there. */
  public List<Other> others() {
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
              .greetPatiently(MembershipQuery.of(Kind.GREET, cluster, options.self()), voters)
              .join();
    }
    List<Other> others = new ArrayList<>();
    for (Voter voter : voters) {
      Response response = responses.get(voter);
      State state =
          response == null
              ? (listens(voter) ? State.RUNNING : State.SILENT)
              : (response.clusterId().isEmpty() ? State.EMPTY : State.RUNNING);
      others.add(new Other(voter.nodeId(), voter.host(), voter.port(), state));
    }
    return others;
  }

  private boolean listens(Voter voter) {
    InetSocketAddress address = InetSocketAddress.createUnresolved(voter.host(), voter.port());
    return Network.isListening(world.network(), address, CONNECT_NANOS);
  }

  /** What the directory has. */
  public StoredEntries stored() {
    return stored;
  }

  /** The epoch of the last entry here: of two nodes, the one with the higher epoch has more. */
  public long lastEpoch() {
    return stored.end().term();
  }

  /** The number of the last entry: of two nodes with one epoch, the higher one has more. */
  public long lastEntry() {
    return stored.end().index();
  }

  /**
   * Re-bootstraps the cluster: when this returns, it begins with this directory and this node as
   * its only voter, and the others join it. A crash before leaves everything as it was.
   *
   * @return the number of the bootstrap, 1 for the first one after the cluster's beginning
   */
  public int rebootstrap() throws IOException {
    // The next start sets the earlier files aside: if that failed here, the cluster would be
    // re-bootstrapped all the same.
    return NewGroup.rebootstrap(options, cluster, stored).generation().number();
  }
}
