package io.barnabas.quorum.ratis;

import io.barnabas.quorum.ratis.config.RatisOptions;
import io.barnabas.quorum.ratis.rpc.MembershipMessage.MembershipQuery;
import io.barnabas.quorum.ratis.storage.ClusterIds;
import io.barnabas.world.Clock;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.UUID;

/**
 * Prevents controllers with empty directories from bootstrapping a new cluster while a broker of
 * their previous cluster is contacting them. In that case their disks are probably not mounted.
 * Thread-safe.
 */
final class EarlierCluster {
  /**
   * How long a controller waits for requests from brokers of a previous cluster before it may
   * bootstrap. A waiting broker contacts its controllers at least once a second.
   */
  private static final long LISTEN_NANOS = 3_000_000_000L;

  /**
   * How long a request from a broker of a previous cluster blocks a bootstrap. After this time
   * without a request, the broker counts as stopped.
   */
  private static final long REMEMBER_NANOS = 10_000_000_000L;

  private record Heard(int nodeId, UUID clusterId, long atNanos) {}

  private final Clock clock;
  private final RatisOptions options;

  /** The time at which the quorum's port was opened, or empty if it is not open yet. */
  private volatile OptionalLong listensSinceNanos = OptionalLong.empty();

  private volatile Optional<Heard> last = Optional.empty();

  EarlierCluster(Clock clock, RatisOptions options) {
    this.clock = clock;
    this.options = options;
  }

  /**
   * Records that the quorum's port is now open, which starts the wait for brokers of a previous
   * cluster.
   */
  void markPortOpen() {
    listensSinceNanos = OptionalLong.of(clock.nanoTime());
  }

  /**
   * Records a request from a node that already belongs to a cluster. Voters are ignored, because
   * their own responses say whether they have a cluster.
   */
  void recordRequest(MembershipQuery query) {
    if (options.voters().stream().anyMatch(voter -> voter.nodeId() == query.member().nodeId())) {
      return;
    }
    query
        .clusterId()
        .map(id -> new Heard(query.member().nodeId(), id, clock.nanoTime()))
        .ifPresent(heard -> last = Optional.of(heard));
  }

  /**
   * Returns why no new cluster may be bootstrapped now: a broker of a previous cluster has recently
   * made contact, or the initial wait for such brokers is not over. Returns empty otherwise.
   */
  Optional<String> objectionToNewCluster() {
    long nowNanos = clock.nanoTime();
    return last.filter(heard -> nowNanos - heard.atNanos() < REMEMBER_NANOS)
        .map(heard ->
            ("node %s belongs to the cluster %s, and no controller has that cluster's metadata."
                    + " Mount or restore the controllers' metadata directories, or name the"
                    + " voters that still have it in %s. To begin a new cluster, stop node %s"
                    + " or empty its data directories")
                .formatted(
                    heard.nodeId(),
                    ClusterIds.text(heard.clusterId()),
                    options.votersSetting(),
                    heard.nodeId()))
        .or(() ->
            Optional.of(
                    "node %s listens for brokers of an earlier cluster".formatted(options.nodeId()))
                .filter(_ -> isWaitingForBrokers(nowNanos)));
  }

  /**
   * Returns whether this controller is still in its initial wait for brokers of a previous cluster.
   * A controller that is also a broker skips the wait, because its own partitions would reveal such
   * a cluster; but the only bootstrap server always waits, since it cannot query voters that joined
   * later. A controller with a takeover plan skips it too, because it has its cluster's metadata.
   */
  private boolean isWaitingForBrokers(long nowNanos) {
    boolean asksNoOther = options.hasBootstrapServers() && options.voters().size() == 1;
    return (!options.roles().isBroker() || asksNoOther)
        && options.existingData().plan().isEmpty()
        && nowNanos - listensSinceNanos.orElse(nowNanos) < LISTEN_NANOS;
  }
}
