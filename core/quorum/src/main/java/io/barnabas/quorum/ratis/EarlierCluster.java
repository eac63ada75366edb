package io.barnabas.quorum.ratis;

import io.barnabas.quorum.ratis.config.RatisOptions;
import io.barnabas.quorum.ratis.rpc.MembershipMessage.MembershipQuery;
import io.barnabas.quorum.ratis.storage.ClusterIds;
import io.barnabas.world.Clock;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.UUID;

/**
 * Keeps controllers with empty directories from bootstrapping a new cluster while a broker of their
 * earlier cluster asks for them: their disks are probably not mounted. Thread-safe.
 */
final class EarlierCluster {
  /** A broker that waits for its controllers asks for them at least once a second. */
  private static final long LISTEN_NANOS = 3_000_000_000L;

  /** After so long without a request, the broker has been stopped. */
  private static final long REMEMBER_NANOS = 10_000_000_000L;

  private record Heard(int nodeId, UUID clusterId, long atNanos) {}

  private final Clock clock;
  private final RatisOptions options;

  /** Empty until the port is open. */
  private volatile OptionalLong listensSinceNanos = OptionalLong.empty();

  private volatile Optional<Heard> last = Optional.empty();

  EarlierCluster(Clock clock, RatisOptions options) {
    this.clock = clock;
    this.options = options;
  }

  /** Notes that the port is open. */
  void listens() {
    listensSinceNanos = OptionalLong.of(clock.nanoTime());
  }

  /** A voter is left out: its own response says whether it has a cluster. */
  void heard(MembershipQuery query) {
    if (options.voters().stream().anyMatch(voter -> voter.nodeId() == query.member().nodeId())) {
      return;
    }
    query
        .clusterId()
        .map(id -> new Heard(query.member().nodeId(), id, clock.nanoTime()))
        .ifPresent(heard -> last = Optional.of(heard));
  }

  /** Why no cluster must be bootstrapped now; empty if one may. */
  Optional<String> objection() {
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
                .filter(_ -> isListening(nowNanos)));
  }

  /**
   * A controller that is a broker, too, does not wait: its own partitions show such a cluster. The
   * only bootstrap server does, as it cannot ask the voters that have joined it since. A controller
   * with the plan of a takeover has its cluster's metadata.
   */
  private boolean isListening(long nowNanos) {
    boolean asksNoOther = options.hasBootstrapServers() && options.voters().size() == 1;
    return (!options.roles().isBroker() || asksNoOther)
        && options.heritage().plan().isEmpty()
        && nowNanos - listensSinceNanos.orElse(nowNanos) < LISTEN_NANOS;
  }
}
