package io.barnabas.server;

import io.barnabas.cluster.quorum.LeaderlessQuorum;
import io.barnabas.cluster.quorum.LeaderlessQuorum.LocalView;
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
 * Tracks how far a node's startup has come, and reports that to clients that connect before the
 * node can serve them. A startup can wait indefinitely for other nodes. Thread-safe.
 */
final class StartProgress {
  /** The stages of a node's startup, at each of which it may wait for a long time. */
  enum Stage {
    /** The node has not read its directories yet. */
    BEGINS(-1, "Node %s is starting."),
    /**
     * The metadata directory is new or was emptied, so the node waits to bootstrap or join a
     * cluster.
     */
    HAS_NO_CLUSTER(
        -1, "Node %s belongs to no cluster yet: a new one begins once all of its controllers run."),
    /**
     * The metadata directory is new but a data directory has partitions, so the node waits for a
     * controller that has their metadata.
     */
    HAS_NO_METADATA(
        0,
        "Node %s has partitions but not their metadata, and waits for a controller that has it. If"
            + " none has, mount or restore their metadata directories."),
    /** The node knows its cluster ID, and waits for an active controller. */
    WAITS_FOR_CONTROLLER(0, "Node %s is starting, and waits for an active controller."),
    /** The node has caught up with the cluster metadata, and is registering. */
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

  /** Begins at the first stage. Every stage is also published to the watch. */
  StartProgress(World world, NodeSettings settings, NodeWatch watch) {
    this.world = world;
    this.settings = settings;
    this.watch = watch;
    reached(Stage.BEGINS);
  }

  void reached(Stage next) {
    stage = next;
    watch.publishStarting(sentence(next));
  }

  /**
   * Advances to the stage that follows from the opened directories: whether they name a cluster,
   * and whether partitions lack their metadata.
   */
  void onDirectoriesOpened(DataDirectories data) {
    if (data.orphans().isPresent()) {
      reached(Stage.HAS_NO_METADATA);
    } else if (data.metadata().clusterId().isPresent()) {
      reached(Stage.WAITS_FOR_CONTROLLER);
    } else {
      reached(Stage.HAS_NO_CLUSTER);
    }
  }

  /**
   * Logs the number of partitions and the time taken once all are served or offline. Logs nothing
   * if the node has no partitions.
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

  private LocalView quorumStatusForClients() {
    Stage now = stage;
    return new LocalView(
        Errors.BROKER_NOT_AVAILABLE, sentence(now), now.epoch, settings.cluster().voters());
  }

  /**
   * Starts accepting connections, and serves the few requests that a starting node can:
   * ApiVersions, authentication and DescribeQuorum.
   */
  ClientServer startEarlyServer(BoundListeners listeners, Admission admission) {
    ConnectionLimits limits = ConnectionSettings.limits(settings);
    return ClientServer.startWithEarlyHandlers(
        world, limits, listeners, settings.cluster().interBrokerListener(), admission, handlers());
  }

  private EarlyHandlers handlers() {
    return new EarlyHandlers(
        List.of(
            new StartingQuorumHandler(
                new LeaderlessQuorum(world, settings.nodeId()), this::quorumStatusForClients)),
        StartupApis.handlers(settings.nodeId()));
  }
}
