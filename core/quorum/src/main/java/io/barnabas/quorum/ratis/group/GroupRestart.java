package io.barnabas.quorum.ratis.group;

import io.barnabas.quorum.QuorumLogger;
import io.barnabas.quorum.ratis.storage.ClusterFile;
import io.barnabas.world.Clock;
import io.barnabas.world.World;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;

/**
 * Stops Ratis's group on this node and starts it again, while the node keeps running. For the
 * supervisor's thread.
 */
final class GroupRestart {
  /** The time within which the Ratis server must stop before it counts as hung. */
  private static final long STOP_NANOS = 10_000_000_000L;

  private final World world;
  private final RaftNode node;
  private final ClusterFile cluster;
  private @Nullable CompletableFuture<Boolean> ending;
  private boolean votesNext;

  GroupRestart(World world, RaftNode node, ClusterFile cluster) {
    this.world = world;
    this.node = node;
    this.cluster = cluster;
  }

  /** Whether the group was stopped, and has not started again. */
  boolean isUnderWay() {
    return ending != null;
  }

  /**
   * Stops the group, unless that was done before, and waits some seconds for its end.
   *
   * @return false if the server hangs
   */
  boolean stop() throws IOException {
    CompletableFuture<Boolean> stop = ending;
    if (stop == null) {
      votesNext = node.hasVote();
      stop = stopNode();
      ending = stop;
    }
    if (!awaitStop(stop)) {
      QuorumLogger.LOG.warn("The quorum's server hangs on this node and does not stop");
    }
    return stop.isDone();
  }

  /**
   * Starts the Raft group again after {@link #stop}. A hung previous server is abandoned as soon as
   * it has released its files; until then the start fails quietly and the restart stays in
   * progress.
   */
  void start(boolean hasStopped) throws IOException {
    try {
      node.startGroupAgain(cluster, votesNext);
      ending = null;
    } catch (IOException e) {
      if (hasStopped) {
        throw e;
      }
      QuorumLogger.LOG.warn("It still uses its files, as when the disk hangs; tried again soon");
    }
  }

  private CompletableFuture<Boolean> stopNode() {
    CompletableFuture<Boolean> stopped = new CompletableFuture<>();
    world
        .threads()
        .startPlatform(
            "barnabas-quorum-stop",
            () -> {
              try {
                node.stop(cluster);
                stopped.complete(true);
              } catch (IOException | RuntimeException e) {
                stopped.completeExceptionally(e);
              }
            });
    return stopped;
  }

  private boolean awaitStop(CompletableFuture<Boolean> stop) throws IOException {
    CompletableFuture<Boolean> late = new CompletableFuture<>();
    Clock.Timer limit = world.clock().schedule(STOP_NANOS, () -> late.complete(false));
    try {
      return stop.applyToEither(late, inTime -> inTime).join();
    } catch (CompletionException e) {
      if (e.getCause() instanceof IOException cause) {
        throw cause;
      }
      throw e;
    } finally {
      limit.cancel();
    }
  }
}
