package io.barnabas.replica.fetcher;

import io.barnabas.replica.Replica;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntSupplier;
import java.util.function.Supplier;
import org.apache.kafka.common.TopicIdPartition;

/**
 * Divides the partitions that this node follows from one leader among one or more fetchers. A
 * partition stays with its fetcher for as long as it has this leader. Guarded by the lock of {@link
 * Fetchers}.
 */
final class LeaderFetchers {
  private final IntSupplier wantedCount;
  private final Supplier<LeaderFetcher> starter;
  private final List<LeaderFetcher> fetchers = new ArrayList<>();
  private final Map<TopicIdPartition, LeaderFetcher> byPartition = new HashMap<>();

  /**
   * Starts the first fetcher. Further fetchers start when there are partitions for them.
   *
   * @param wantedCount returns how many fetchers should share new partitions, at least one
   */
  LeaderFetchers(IntSupplier wantedCount, Supplier<LeaderFetcher> starter) {
    this.wantedCount = wantedCount;
    this.starter = starter;
    fetchers.add(starter.get());
  }

  void follow(Replica replica, int leaderEpoch) {
    byPartition.computeIfAbsent(replica.id(), _ -> leastBusy()).follow(replica, leaderEpoch);
  }

  private LeaderFetcher leastBusy() {
    int count = wantedCount.getAsInt();
    if (count == 1) {
      return fetchers.getFirst();
    }
    if (fetchers.size() < count && fetchers.stream().noneMatch(LeaderFetcher::isIdle)) {
      fetchers.add(starter.get());
    }
    return fetchers.stream()
        .limit(count)
        .min(Comparator.comparingInt(LeaderFetcher::partitionCount))
        .orElseThrow();
  }

  void stopFollowing(TopicIdPartition id) {
    LeaderFetcher fetcher = byPartition.remove(id);
    if (fetcher != null) {
      fetcher.stopFollowing(id);
    }
  }

  /**
   * Starts all fetchers that the expected leader will need, and makes them open their connections
   * now.
   */
  void preconnect() {
    for (int count = wantedCount.getAsInt(); fetchers.size() < count; ) {
      fetchers.add(starter.get());
    }
    fetchers.forEach(LeaderFetcher::preconnect);
  }

  boolean isIdle() {
    return byPartition.isEmpty();
  }

  List<LeaderFetcher> all() {
    return List.copyOf(fetchers);
  }
}
