package io.barnabas.quorum.ratis;

import io.barnabas.quorum.ratis.MembershipMessage.Question;
import io.barnabas.world.Clock;
import java.util.Optional;
import java.util.UUID;

/**
 * Keeps controllers with empty directories from bootstrapping a new cluster while a broker of their
 * earlier cluster asks for them: their disks are probably not mounted. Thread-safe.
 */
final class EarlierCluster {
  /** A broker that waits for its controllers asks for them at least once a second. */
  private static final long LISTEN_NANOS = 2_000_000_000L;

  /** After so long without a request, the broker has been stopped. */
  private static final long REMEMBER_NANOS = 10_000_000_000L;

  private record Heard(int nodeId, UUID clusterId, long atNanos) {}

  private final Clock clock;
  private final long listensUntilNanos;
  private volatile Optional<Heard> last = Optional.empty();

  /** A controller that is a broker, too, does not wait: its own partitions show such a cluster. */
  EarlierCluster(Clock clock, RatisOptions.Roles roles) {
    this.clock = clock;
    listensUntilNanos = clock.nanoTime() + (roles.isBroker() ? 0 : LISTEN_NANOS);
  }

  void heard(Question question) {
    question
        .clusterId()
        .map(id -> new Heard(question.member().nodeId(), id, clock.nanoTime()))
        .ifPresent(heard -> last = Optional.of(heard));
  }

  /** Why this node must not bootstrap a cluster now; empty if it may. */
  Optional<String> objection() {
    long nowNanos = clock.nanoTime();
    return last.filter(heard -> nowNanos - heard.atNanos() < REMEMBER_NANOS)
        .map(
            heard ->
                ("node %s belongs to the cluster %s, and no controller has that cluster's metadata."
                        + " Mount or restore the controllers' metadata directories. To begin a new"
                        + " cluster, stop node %s or empty its data directories")
                    .formatted(heard.nodeId(), ClusterIds.text(heard.clusterId()), heard.nodeId()))
        .or(
            () ->
                nowNanos - listensUntilNanos < 0
                    ? Optional.of("this node listens for brokers of an earlier cluster")
                    : Optional.empty());
  }
}
