package io.barnabas.control.membership;

import io.barnabas.control.Controller;
import io.barnabas.control.membership.ReplicaEndOffsets.Partition;
import io.barnabas.log.recovery.ReplicaLog;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.cluster.RebootstrappedBrokers;
import io.barnabas.metadata.partition.ElectNewest;
import io.barnabas.metadata.partition.ElectNewest.Newest;
import io.barnabas.metadata.partition.RestoredMetadata;
import io.barnabas.world.Signal;
import io.barnabas.world.World;
import io.barnabas.world.WorldThread;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.apache.kafka.common.TopicPartition;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds the newest copy of each partition after a restore, and makes it the leader. Runs on the
 * active controller while a broker reports restored files, or after the cluster metadata was
 * restored.
 *
 * <ol>
 *   <li>A restored broker is in sync with nothing when it registers. So a partition has no leader
 *       once all of its in-sync replicas were restored.
 *   <li>All brokers with a replica report the ends of their logs. The search waits for a broker
 *       that is down until it returns or is unregistered.
 *   <li>The log with the newest leader epoch leads; of several, the longest. It has all records
 *       that were acknowledged before the first copy was made: a leader has all acknowledged
 *       records of earlier epochs, and within its epoch every log is a part of the longest.
 * </ol>
 */
public final class RestoreElection implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(RestoreElection.class);
  private static final long MILLISECOND_NANOS = 1_000_000;

  /**
   * The initial pause between two election passes. The pause doubles after each pass, and is reset
   * when a broker registers or reports restored files.
   */
  private static final long MIN_PAUSE_NANOS = 200 * MILLISECOND_NANOS;

  private static final long MAX_PAUSE_NANOS = 5_000 * MILLISECOND_NANOS;
  private static final int TIMEOUT_MS = 5_000;
  private static final int MAX_PARTITIONS_AT_ONCE = 1_000;

  /**
   * How long an election waits before it logs the brokers that are missing, because nodes that
   * start together need some time.
   */
  private static final long FIRST_LOG_DELAY_NANOS = 5_000 * MILLISECOND_NANOS;

  private static final long REPEAT_LOG_NANOS = 60_000 * MILLISECOND_NANOS;

  private static final class Waiting {
    private final Set<Integer> brokers = new TreeSet<>();
    private int count;
    private String first = "";

    void add(Partition partition, List<Integer> missing) {
      if (count == 0) {
        first = partition.name().toString();
      }
      count++;
      brokers.addAll(missing);
    }
  }

  private final World world;
  private final Controller controller;
  private final MembershipRequests members;
  private final ReplicaEndOffsets replicas;
  private final Signal signal;
  private final WorldThread thread;

  private volatile boolean active;

  // Only the election thread uses the following fields.
  private Set<Integer> loggedBrokers = Set.of();
  private long nextLogNanos;

  /**
   * Starts the thread that elects leaders after a restore.
   *
   * @param members tells which brokers have restored files
   * @param replicas asks brokers for the ends of their logs
   */
  public RestoreElection(
      World world, Controller controller, MembershipRequests members, ReplicaEndOffsets replicas) {
    this.world = world;
    this.controller = controller;
    this.members = members;
    this.replicas = replicas;
    signal = new Signal(world);
    members.onBrokerRegisteredOrRestored(signal::wake);
    controller.onLeadership(leadership -> {
      active = leadership.active();
      signal.wake();
    });
    thread = world.threads().startPlatform("barnabas-newest-records", this::run);
  }

  private void run() {
    long pauseNanos = MIN_PAUSE_NANOS;
    while (!signal.isClosed()) {
      if (active && runElectionPass()) {
        boolean isNews = signal.pause(pauseNanos);
        pauseNanos = isNews ? MIN_PAUSE_NANOS : Math.min(2 * pauseNanos, MAX_PAUSE_NANOS);
      } else {
        loggedBrokers = Set.of();
        signal.pause();
        pauseNanos = MIN_PAUSE_NANOS;
        nextLogNanos = world.clock().nanoTime() + FIRST_LOG_DELAY_NANOS;
      }
    }
  }

  /**
   * Makes one pass that compares the logs of restored partitions and elects leaders where possible.
   * Returns whether work remains, so that another pass should follow soon.
   */
  private boolean runElectionPass() {
    ClusterImage image = controller.image();
    Set<Integer> restored = members.restoredBrokers(image);
    Waiting waiting = new Waiting();
    List<Partition> lost = partitionsReadyForComparison(image, restored, waiting);
    int elected = 0;
    for (int from = 0; from < lost.size() && !signal.isClosed(); from += MAX_PARTITIONS_AT_ONCE) {
      List<Partition> some =
          lost.subList(from, Math.min(lost.size(), from + MAX_PARTITIONS_AT_ONCE));
      elected += elect(restored, findNewestReplicas(image, some, waiting));
    }
    if (elected > 0) {
      LOG.info(
          "{} partitions without a leader are led by the replicas with the newest records",
          elected);
    }
    logMissingBrokers(waiting);
    return !restored.isEmpty() || !lost.isEmpty() || waiting.count > 0;
  }

  /**
   * Returns the leaderless partitions for which an older copy may lead, because the operator has
   * restored a replica or the cluster metadata, or has declared the broker with the last copy lost.
   * Partitions that still wait for a broker are added to {@code waiting} instead.
   */
  private static List<Partition> partitionsReadyForComparison(
      ClusterImage image, Set<Integer> restored, Waiting waiting) {
    List<Partition> lost = new ArrayList<>();
    for (Partition partition : ReplicaEndOffsets.leaderlessPartitions(image)) {
      if (!RestoredMetadata.isAwaitingComparison(partition.state())
          && !RebootstrappedBrokers.waitsForGivenUpBrokers(image, partition.state())
          && partition.state().replicas().stream().noneMatch(restored::contains)) {
        continue;
      }
      List<Integer> awaited = ElectNewest.awaitedBrokers(image, partition.state(), restored);
      if (awaited.isEmpty()) {
        lost.add(partition);
      } else {
        waiting.add(partition, awaited);
      }
    }
    return lost;
  }

  private int elect(Set<Integer> restored, List<Newest> newest) {
    return newest.isEmpty()
        ? 0
        : signal
            .await(
                controller.submit(new ElectNewest(restored, newest), TIMEOUT_MS),
                TIMEOUT_MS * MILLISECOND_NANOS)
            .orElse(0);
  }

  /**
   * Asks for the partitions' logs, and returns the newest replica of each partition whose replicas
   * have all reported. The other partitions are added to {@code waiting}.
   */
  private List<Newest> findNewestReplicas(
      ClusterImage image, List<Partition> partitions, Waiting waiting) {
    Map<TopicPartition, Map<Integer, ReplicaLog>> ends =
        signal
            .await(
                replicas.requestLogEnds(image, partitions, TIMEOUT_MS),
                2 * TIMEOUT_MS * MILLISECOND_NANOS)
            .orElse(Map.of());
    List<Newest> found = new ArrayList<>();
    for (Partition partition : partitions) {
      Map<Integer, ReplicaLog> its = ends.getOrDefault(partition.name(), Map.of());
      List<Integer> missing =
          partition.state().replicas().stream()
              .filter(broker -> !partition.isUsable(its, broker))
              .filter(broker -> ElectNewest.mayHaveRecords(image, partition.state(), broker))
              .toList();
      if (missing.isEmpty()) {
        partition.newestReplica(its).ifPresent(found::add);
      } else {
        waiting.add(partition, missing);
      }
    }
    return found;
  }

  // --- logging

  /**
   * Logs, at a limited rate, which brokers the elections wait for and how the operator can proceed
   * without them.
   */
  private void logMissingBrokers(Waiting waiting) {
    long now = world.clock().nanoTime();
    if (waiting.count == 0) {
      loggedBrokers = Set.of();
      return;
    }
    if (now - nextLogNanos >= 0
        || (!loggedBrokers.isEmpty() && !loggedBrokers.equals(waiting.brokers))) {
      loggedBrokers = Set.copyOf(waiting.brokers);
      nextLogNanos = now + REPEAT_LOG_NANOS;
      LOG.warn(
          "{} partitions have no leader, {} the first: brokers {} have not reported their"
              + " log end offsets yet. Start those brokers, with this release and all data"
              + " directories that they had. To give up what is lost for good: unregister a"
              + " broker that is gone; for one that runs, use 'barnabas cluster elect-unclean'",
          waiting.count,
          waiting.first,
          waiting.brokers);
    }
  }

  /** Stops the election thread, and waits for it to end. */
  @Override
  public void close() {
    signal.close();
    thread.join();
  }
}
