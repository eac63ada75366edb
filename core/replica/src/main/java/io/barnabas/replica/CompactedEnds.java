package io.barnabas.replica;

import io.barnabas.log.PartitionLog;
import io.barnabas.replica.isr.Role;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/**
 * How far all replicas of a partition have compacted their logs. A replica removes tombstones and
 * transaction markers only where all others have. Otherwise a follower that is away would miss a
 * tombstone, keep the deleted record, and serve it as the leader. It is not enough that all
 * replicas have the tombstone: a new replica could copy the record from one leader, and go on with
 * another leader that has removed both.
 *
 * <p>Followers report their offsets in fetch requests, and the leader responds with the lowest. A
 * report counts only in its leader epoch. Without one, as from an older release, nothing is
 * removed. Thread-safe.
 */
public final class CompactedEnds {
  /** The value of an offset that a replica has not reported. */
  public static final long NONE = -1;

  private record Report(int leaderEpoch, long offset) {
    static final Report MISSING = new Report(-1, NONE);

    long offsetIfInEpochOf(Role role) {
      return leaderEpoch == role.leaderEpoch() ? Math.max(0, offset) : 0;
    }
  }

  private final PartitionLog log;
  private final int nodeId;
  private final Supplier<Role> role;
  private final Map<Integer, Report> followerReports = new ConcurrentHashMap<>(0);
  private volatile Report leaderReport = Report.MISSING;

  CompactedEnds(PartitionLog log, int nodeId, Supplier<Role> role) {
    this.log = log;
    this.nodeId = nodeId;
    this.role = role;
  }

  /**
   * Records the offset below which a follower has compacted its log. Call it only if the follower's
   * log does not diverge from this leader's.
   */
  public void recordFollowerReport(int broker, int leaderEpoch, long offset) {
    followerReports.put(broker, new Report(leaderEpoch, offset));
  }

  /**
   * Records, on a follower, the offset below which the leader says that all other replicas have
   * compacted their logs.
   */
  public void recordLeaderReport(int leaderEpoch, long offset) {
    leaderReport = offset == NONE ? Report.MISSING : new Report(leaderEpoch, offset);
  }

  /**
   * Returns the offset below which all assigned replicas except the given broker's are known to be
   * compacted, whether they are in the ISR or not. A follower knows this only if the broker is its
   * own node, and otherwise returns 0.
   */
  public long compactedEndOfOtherReplicas(int broker) {
    Role now = role.get();
    if (!(now instanceof Role.Leader leader)) {
      return broker == nodeId ? leaderReport.offsetIfInEpochOf(now) : 0;
    }
    long lowest = broker == nodeId ? Long.MAX_VALUE : log.compactedEnd().orElse(0);
    for (int replica : leader.replicas()) {
      if (replica != nodeId && replica != broker) {
        lowest =
            Math.min(
                lowest,
                followerReports.getOrDefault(replica, Report.MISSING).offsetIfInEpochOf(now));
      }
    }
    return lowest;
  }
}
