package io.barnabas.server;

import io.barnabas.cluster.quorum.LeaderlessQuorum;
import io.barnabas.cluster.quorum.LeaderlessQuorum.Known;
import io.barnabas.cluster.quorum.StartingQuorumHandler;
import io.barnabas.net.Admission;
import io.barnabas.net.ConnectionLimits;
import io.barnabas.net.server.BoundListeners;
import io.barnabas.net.server.ClientServer;
import io.barnabas.net.server.EarlyHandlers;
import io.barnabas.replica.manager.Replicas;
import io.barnabas.settings.NodeSettings;
import io.barnabas.world.World;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.protocol.Errors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The progress of a node's start, for clients that ask before the node can serve. A start may wait
 * for other nodes for any time. Thread-safe.
 */
final class StartProgress {
  /** The steps at which a start may wait for long. */
  enum Stage {
    /** The node has not read its directories yet. */
    BEGINS(-1, "Node %s is starting."),
    /** The metadata directory is new or was emptied. */
    HAS_NO_CLUSTER(
        -1, "Node %s belongs to no cluster yet: a new one begins once all of its controllers run."),
    /** The metadata directory is new, and another one has partitions. */
    HAS_NO_METADATA(
        0,
        "Node %s has partitions but not their metadata, and waits for a controller that has it. If"
            + " none has, mount or restore their metadata directories."),
    /** The directory names its cluster. */
    WAITS_FOR_CONTROLLER(0, "Node %s is starting, and waits for an active controller."),
    /** The node has the cluster metadata. */
    TAKES_PART(
        0,
        "Node %s is starting, and registers with the active controller. If this lasts, its log says"
            + " why, such as a failed authentication.");

    private final int epoch;
    private final String sentence;

    Stage(int epoch, String sentence) {
      this.epoch = epoch;
      this.sentence = sentence;
    }
  }

  private static final Logger LOG = LoggerFactory.getLogger(StartProgress.class);

  private final World world;
  private final NodeSettings settings;
  private final NodeWatch watch;
  private volatile Stage stage = Stage.BEGINS;

  /** Also tells the watch of each stage. */
  StartProgress(World world, NodeSettings settings, NodeWatch watch) {
    this.world = world;
    this.settings = settings;
    this.watch = watch;
    reached(Stage.BEGINS);
  }

  void reached(Stage next) {
    stage = next;
    watch.starts(sentence(next));
  }

  /** Notes that the data directories are checked, and whether they belong to a cluster. */
  void hasDirectories(DataDirectories data) {
    if (data.orphans().isPresent()) {
      reached(Stage.HAS_NO_METADATA);
    } else if (data.metadata().clusterId().isPresent()) {
      reached(Stage.WAITS_FOR_CONTROLLER);
    } else {
      reached(Stage.HAS_NO_CLUSTER);
    }
  }

  /**
   * Logs the end of the start, unless the node has no partitions.
   *
   * @param ready completes when each partition is served or known to be offline
   */
  void logEnd(CompletableFuture<Void> ready, Replicas replicas) {
    long began = world.clock().nanoTime();
    CompletableFuture<Void> _ =
        ready.thenRun(() -> {
          if (!replicas.all().isEmpty()) {
            logEnd(replicas, world.clock().nanoTime() - began);
          }
        });
  }

  private static void logEnd(Replicas replicas, long tookNanos) {
    LOG.info(
        "Partitions served: {}{}, {} ms after the node began to serve clients",
        replicas.all().size(),
        replicas.offline().isEmpty() ? "" : ", offline: %s".formatted(replicas.offline().size()),
        TimeUnit.NANOSECONDS.toMillis(tookNanos));
  }

  private String sentence(Stage reached) {
    return reached.sentence.formatted(settings.nodeId());
  }

  private Known known() {
    Stage now = stage;
    return new Known(
        Errors.BROKER_NOT_AVAILABLE, sentence(now), now.epoch, settings.cluster().voters());
  }

  /** Takes connections from now on, and serves the few requests that it can. */
  ClientServer serve(BoundListeners listeners, Admission admission) {
    ConnectionLimits limits = ConnectionSettings.limits(settings);
    return ClientServer.early(
        world, limits, listeners, settings.cluster().interBrokerListener(), admission, handlers());
  }

  private EarlyHandlers handlers() {
    return new EarlyHandlers(
        List.of(
            new StartingQuorumHandler(new LeaderlessQuorum(world, settings.nodeId()), this::known)),
        StartupApis.handlers(settings.nodeId()));
  }
}
