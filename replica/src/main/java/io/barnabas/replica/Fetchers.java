package io.barnabas.replica;

import io.barnabas.metadata.PartitionImage;
import io.barnabas.world.World;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.LongSupplier;
import org.apache.kafka.common.TopicIdPartition;

/** The fetchers of this node, one for each leader that it follows. Thread-safe. */
final class Fetchers {
  private final World world;
  private final ReplicaLinks links;
  private final LongSupplier brokerEpoch;
  private final RaisedStarts starts;
  private final ReentrantLock lock = new ReentrantLock();
  private final Map<Integer, LeaderFetcher> byLeader = new HashMap<>();
  private final Map<TopicIdPartition, Integer> leaders = new HashMap<>();
  private final List<CompletableFuture<Void>> ending = new ArrayList<>();
  private boolean stopped;

  Fetchers(World world, ReplicaLinks links, LongSupplier brokerEpoch) {
    this.world = world;
    this.links = links;
    this.brokerEpoch = brokerEpoch;
    starts = new RaisedStarts(world);
  }

  /** Follows or stops following a partition, by its replica's role. */
  void follow(Replica replica) {
    lock.lock();
    try {
      Role role = replica.replication().role();
      int leader =
          role instanceof Role.Follower follower ? follower.leader() : PartitionImage.NO_LEADER;
      Integer before = leaders.get(replica.id());
      if (before != null && before != leader) {
        forget(replica.id());
      }
      if (leader == PartitionImage.NO_LEADER || stopped) {
        return;
      }
      leaders.put(replica.id(), leader);
      byLeader.computeIfAbsent(leader, this::start).follow(replica, role.leaderEpoch());
    } finally {
      lock.unlock();
    }
  }

  /** Starts fetching newly followed partitions without waiting for the present fetches to end. */
  void hurry() {
    running().forEach(LeaderFetcher::hurry);
  }

  Following following() {
    return running().stream()
        .map(LeaderFetcher::following)
        .reduce(Following::worst)
        .orElse(Following.NOTHING);
  }

  private List<LeaderFetcher> running() {
    lock.lock();
    try {
      return List.copyOf(byLeader.values());
    } finally {
      lock.unlock();
    }
  }

  private LeaderFetcher start(int leader) {
    return new LeaderFetcher(world, leader, links, brokerEpoch, starts);
  }

  /** Stops following a partition. */
  void forget(TopicIdPartition id) {
    lock.lock();
    try {
      Integer leader = leaders.remove(id);
      LeaderFetcher fetcher = leader == null ? null : byLeader.get(leader);
      if (fetcher != null) {
        fetcher.forget(id);
        if (fetcher.isIdle()) {
          byLeader.remove(leader);
          end(fetcher);
        }
      }
    } finally {
      lock.unlock();
    }
  }

  /**
   * Ends a fetcher on another thread, because that may wait for a connection attempt, and role
   * changes must not.
   */
  private void end(LeaderFetcher fetcher) {
    ending.removeIf(CompletableFuture::isDone);
    CompletableFuture<Void> ended = new CompletableFuture<>();
    ending.add(ended);
    world
        .threads()
        .startVirtual(
            "barnabas-unfollow",
            () -> {
              try {
                fetcher.stop();
                fetcher.join();
              } finally {
                ended.complete(null);
              }
            });
  }

  /** Stops all fetchers. Returns when their threads have ended. */
  void stop() {
    List<LeaderFetcher> all;
    List<CompletableFuture<Void>> others;
    lock.lock();
    try {
      stopped = true;
      all = new ArrayList<>(byLeader.values());
      others = List.copyOf(ending);
      byLeader.clear();
      leaders.clear();
    } finally {
      lock.unlock();
    }
    all.forEach(LeaderFetcher::stop);
    all.forEach(LeaderFetcher::join);
    others.forEach(CompletableFuture::join);
    starts.stop();
  }
}
