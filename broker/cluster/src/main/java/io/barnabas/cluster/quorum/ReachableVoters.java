package io.barnabas.cluster.quorum;

import io.barnabas.settings.ClusterSettings.Voter;
import io.barnabas.world.World;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * Finds out which controllers can be reached from this node. Requests that come at the same time
 * get the response of one search, so that many requests make no more connections than one.
 * Thread-safe; never waits.
 */
final class ReachableVoters {
  private static final long CONNECT_NANOS = 300_000_000;

  private final World world;
  private final int nodeId;
  private final AtomicReference<@Nullable CompletableFuture<Set<Integer>>> underWay =
      new AtomicReference<>();

  ReachableVoters(World world, int nodeId) {
    this.world = world;
    this.nodeId = nodeId;
  }

  /** The node ids of the reachable voters. This node counts as reachable. */
  CompletableFuture<Set<Integer>> find(List<Voter> voters) {
    CompletableFuture<Set<Integer>> search = new CompletableFuture<>();
    CompletableFuture<Set<Integer>> other = underWay.compareAndExchange(null, search);
    if (other != null) {
      return other;
    }
    Set<Integer> found = ConcurrentHashMap.newKeySet();
    CompletableFuture<?>[] attempts =
        voters.stream().map(voter -> attempt(voter, found)).toArray(CompletableFuture<?>[]::new);
    CompletableFuture<Void> _ =
        CompletableFuture.allOf(attempts)
            .thenRun(
                () -> {
                  underWay.set(null);
                  search.complete(Set.copyOf(found));
                });
    return search;
  }

  private CompletableFuture<Void> attempt(Voter voter, Set<Integer> found) {
    if (voter.nodeId() == nodeId) {
      found.add(nodeId);
      return CompletableFuture.completedFuture(null);
    }
    CompletableFuture<Void> done = new CompletableFuture<>();
    world
        .threads()
        .startVirtual(
            "reach-voter-" + voter.nodeId(),
            () -> {
              if (answers(voter)) {
                found.add(voter.nodeId());
              }
              done.complete(null);
            });
    return done;
  }

  private boolean answers(Voter voter) {
    InetSocketAddress address = InetSocketAddress.createUnresolved(voter.host(), voter.port());
    try (var _ = world.network().connect(address, CONNECT_NANOS)) {
      return true;
    } catch (IOException e) {
      return false;
    }
  }
}
