package io.barnabas.replica.link;

import io.barnabas.replica.throttle.ThrottleSettings;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.Uuid;

/**
 * Connects a node's replicas with those of other nodes.
 *
 * @param incarnation the registration of this start of the node. Until the image has it, the node
 *     neither leads nor follows. Empty if any registration will do
 * @param recovery for replicas whose logs are damaged
 * @param lagTimeMaxMs a follower that has not caught up for this long is out of sync
 *     (replica.lag.time.max.ms)
 * @param fetchWaitMaxMs the time for which a leader may delay its response
 *     (replica.fetch.wait.max.ms)
 * @param throttles the limits for the speed of copying replicas
 */
public record ReplicaLinks(
    Optional<Uuid> incarnation,
    LeaderConnector leaders,
    IsrProposals proposals,
    RecoveryLinks recovery,
    long lagTimeMaxMs,
    int fetchWaitMaxMs,
    ThrottleSettings throttles) {
  private static final long LAG_TIME_MAX_MS = 30_000;
  private static final int FETCH_WAIT_MAX_MS = 500;

  /** For a standalone node: every request to another node fails. */
  public static ReplicaLinks none() {
    return new ReplicaLinks(
        Optional.empty(),
        leader -> new NoLine(),
        (epoch, proposals) -> CompletableFuture.failedFuture(alone()),
        RecoveryLinks.none(),
        LAG_TIME_MAX_MS,
        FETCH_WAIT_MAX_MS,
        ThrottleSettings.none());
  }

  private static IOException alone() {
    return new IOException("this node knows no others");
  }

  private static final class NoLine implements LeaderConnector.Line {
    @Override
    public List<LeaderConnector.Fetched> fetch(LeaderConnector.FetchOrder order)
        throws IOException {
      throw alone();
    }

    @Override
    public void keepOpen() throws IOException {
      throw alone();
    }

    @Override
    public void reset() {}

    @Override
    public void close() {}
  }
}
