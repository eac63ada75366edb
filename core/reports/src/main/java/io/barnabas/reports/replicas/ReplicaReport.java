package io.barnabas.reports.replicas;

import io.barnabas.reports.node.DiskState;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * An open replica, as its own node knows it.
 *
 * @param localStartOffset the first offset on its disk, if earlier ones are only in the object
 *     store
 * @param isThrottled whether a replication quota applies to its fetches
 * @param fetchError why the leader's last response to this follower could not be used. An error
 *     that an election explains is reported only if it lasts
 * @param followers empty unless it leads
 */
public record ReplicaReport(
    boolean isLeader,
    int leaderEpoch,
    long logStartOffset,
    Optional<Long> localStartOffset,
    long lastStableOffset,
    long highWatermark,
    long logEndOffset,
    long bytes,
    DiskState disk,
    boolean isThrottled,
    Optional<String> fetchError,
    List<Follower> followers) {
  /**
   * A follower's progress, as its leader knows it. Its offsets are empty until it has fetched from
   * this leader.
   *
   * @param sinceFetchMs the time since its last fetch; empty if it has not fetched yet, or has all
   *     records, because the leader does not record the fetches of an idle partition
   * @param sinceCaughtUpMs the time since it last had all records; 0 if it has them now, and at
   *     most the age of the leadership
   * @param isRefusing whether it fetches the same records repeatedly without storing them, as with
   *     a full disk
   * @param isStreamed whether the leader streams its records to it, instead of waiting for fetches
   */
  public record Follower(
      int node,
      OptionalLong logStartOffset,
      OptionalLong logEndOffset,
      OptionalLong sinceFetchMs,
      long sinceCaughtUpMs,
      boolean isRefusing,
      boolean isStreamed) {}
}
