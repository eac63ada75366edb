package io.barnabas.replica.link;

import io.barnabas.replica.throttle.ThrottleSettings;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.Uuid;

/**
 * The connections and settings with which this node's replicas replicate with those on other nodes.
 *
 * @param incarnation the ID with which the running process registers. The node neither leads nor
 *     follows until the metadata image has it. If it is empty, any registration counts
 * @param recovery what the recovery of damaged replicas needs
 * @param lagTimeMaxMs how long a follower may stay behind before it leaves the ISR ({@code
 *     replica.lag.time.max.ms})
 * @param fetchWaitMaxMs how long a leader may wait for records before it responds ({@code
 *     replica.fetch.wait.max.ms})
 * @param throttles the replication throttles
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

  /** Returns the links of a standalone node, with which every request to another node fails. */
  public static ReplicaLinks none() {
    return new ReplicaLinks(
        Optional.empty(),
        leader -> new FailingConnection(),
        (epoch, proposals) -> CompletableFuture.failedFuture(noOtherNodesError()),
        RecoveryLinks.none(),
        LAG_TIME_MAX_MS,
        FETCH_WAIT_MAX_MS,
        ThrottleSettings.none());
  }

  private static IOException noOtherNodesError() {
    return new IOException("this node knows no others");
  }

  private static final class FailingConnection implements LeaderConnector.FetchConnection {
    @Override
    public List<LeaderConnector.FetchedPartition> fetch(LeaderConnector.FetchSessionUpdate order)
        throws IOException {
      throw noOtherNodesError();
    }

    @Override
    public void keepOpen() throws IOException {
      throw noOtherNodesError();
    }

    @Override
    public void reset() {}

    @Override
    public void close() {}
  }
}
