package io.barnabas.replica.fetcher;

import io.barnabas.metadata.PartitionImage;
import io.barnabas.replica.Replica;
import io.barnabas.replica.isr.Role;
import io.barnabas.replica.link.ReplicaLinks;
import io.barnabas.world.World;
import io.barnabas.world.concurrent.Mutex;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import org.apache.kafka.common.TopicIdPartition;
import org.jspecify.annotations.Nullable;

/**
 * Starts and stops this node's replica fetchers. There are fetchers for each broker that the node
 * follows, or that it expects to become a leader soon. Thread-safe.
 */
public final class Fetchers {
  private final World world;
  private final ReplicaLinks links;
  private final LongSupplier brokerEpoch;
  private final LogStartCheckpointer starts;
  private final Mutex lock = new Mutex();
  private final Map<Integer, LeaderFetchers> byLeader = new HashMap<>();
  private final Map<TopicIdPartition, Integer> leaders = new HashMap<>();
  private final Map<TopicIdPartition, Integer> nextLeaders = new HashMap<>();

  /** For each broker, the number of partitions of which it is the expected next leader. */
  private final Map<Integer, Integer> expectations = new HashMap<>();

  private final List<CompletableFuture<Void>> ending = new ArrayList<>();
  private boolean stopped;

  public Fetchers(World world, ReplicaLinks links, LongSupplier brokerEpoch) {
    this.world = world;
    this.links = links;
    this.brokerEpoch = brokerEpoch;
    starts = new LogStartCheckpointer(world);
  }

  /**
   * Starts fetching a replica's partition from its current leader. If the replica leads or has no
   * leader, it stops fetching instead.
   */
  public void follow(Replica replica) {
    lock.lock();
    try {
      Role role = replica.replication().role();
      int leader =
          role instanceof Role.Follower follower ? follower.leader() : PartitionImage.NO_LEADER;
      Integer before = leaders.get(replica.id());
      if (before != null && before != leader) {
        unfollow(replica.id());
      }
      if (leader == PartitionImage.NO_LEADER || stopped) {
        return;
      }
      leaders.put(replica.id(), leader);
      byLeader.computeIfAbsent(leader, this::startFetchersFor).follow(replica, role.leaderEpoch());
    } finally {
      lock.unlock();
    }
  }

  /**
   * Keeps a connection open to the broker that is expected to lead a partition next. A TLS
   * handshake and authentication after the election would delay the new leader's first
   * acknowledgements.
   *
   * @param next that broker's ID, or {@link PartitionImage#NO_LEADER} if no other leader is
   *     expected
   */
  public void preconnectToNextLeader(Replica replica, int next) {
    lock.lock();
    try {
      boolean isServed =
          !(replica.replication().role() instanceof Role.Follower follower)
              || follower.leader() != PartitionImage.NO_LEADER;
      if (next == PartitionImage.NO_LEADER || !isServed || stopped) {
        releaseExpectedLeader(nextLeaders.remove(replica.id()));
        return;
      }
      expectations.merge(next, 1, Integer::sum);
      byLeader.computeIfAbsent(next, this::startFetchersFor).preconnect();
      releaseExpectedLeader(nextLeaders.put(replica.id(), next));
    } finally {
      lock.unlock();
    }
  }

  private void releaseExpectedLeader(@Nullable Integer expected) {
    if (expected != null) {
      expectations.computeIfPresent(expected, (_, count) -> count == 1 ? null : count - 1);
      stopFetchersIfUnused(expected);
    }
  }

  /**
   * Interrupts waiting fetches that lack a newly followed partition, so that the next request
   * includes it immediately.
   */
  public void refetchForNewPartitions() {
    runningFetchers().forEach(LeaderFetcher::refetchForNewPartitions);
  }

  public FetcherStats stats() {
    return runningFetchers().stream()
        .filter(fetcher -> !fetcher.isIdle())
        .map(LeaderFetcher::stats)
        .reduce(FetcherStats::combinedWith)
        .orElse(FetcherStats.NOTHING);
  }

  private List<LeaderFetcher> runningFetchers() {
    return lock.locked(
        () -> byLeader.values().stream().flatMap(each -> each.all().stream()).toList());
  }

  private LeaderFetchers startFetchersFor(int leader) {
    return new LeaderFetchers(
        links.leaders()::connectionsPerLeader,
        () -> new LeaderFetcher(world, leader, links, brokerEpoch, starts));
  }

  public void stopFollowing(TopicIdPartition id) {
    lock.lock();
    try {
      unfollow(id);
      releaseExpectedLeader(nextLeaders.remove(id));
    } finally {
      lock.unlock();
    }
  }

  private void unfollow(TopicIdPartition id) {
    Integer leader = leaders.remove(id);
    if (leader != null) {
      Objects.requireNonNull(byLeader.get(leader)).stopFollowing(id);
      stopFetchersIfUnused(leader);
    }
  }

  private void stopFetchersIfUnused(int leader) {
    LeaderFetchers fetchers = byLeader.get(leader);
    if (fetchers != null && fetchers.isIdle() && !expectations.containsKey(leader)) {
      byLeader.remove(leader);
      fetchers.all().forEach(this::stopInBackground);
    }
  }

  /**
   * Stops a fetcher on another thread. Stopping may wait for a connection attempt, and role changes
   * must not wait.
   */
  private void stopInBackground(LeaderFetcher fetcher) {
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

  /** Stops all fetchers, and waits until their threads have ended. */
  public void stop() {
    List<LeaderFetcher> all;
    List<CompletableFuture<Void>> others;
    lock.lock();
    try {
      stopped = true;
      all = runningFetchers();
      others = List.copyOf(ending);
      byLeader.clear();
      leaders.clear();
      nextLeaders.clear();
      expectations.clear();
    } finally {
      lock.unlock();
    }
    all.forEach(LeaderFetcher::stop);
    all.forEach(LeaderFetcher::join);
    others.forEach(CompletableFuture::join);
    starts.stop();
  }
}
