package io.barnabas.balancer.control;

import io.barnabas.balancer.moves.HoldReasons;
import io.barnabas.metadata.BalancerImage.Mark;
import io.barnabas.metadata.Cause;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.MetadataRecord.BrokerImage;
import io.barnabas.metadata.PartitionImage;
import io.barnabas.metadata.TopicImage;
import io.barnabas.metadata.partition.Elections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;

/**
 * Tracks absent brokers and missing data directories that have replicas, and decides when they
 * count as lost. Not thread-safe.
 */
public final class AbsenceTracker {
  record Directory(int broker, Uuid id) {}

  /**
   * The absence of one broker or data directory.
   *
   * @param watchedSinceNanos when this controller first observed the absence
   * @param isBeingReplaced whether moves were already replacing its replicas at that time
   */
  private record Watch(long awaySinceMs, long watchedSinceNanos, boolean isBeingReplaced) {}

  private final ManagedCluster cluster;
  private final Map<Integer, Watch> brokers = new HashMap<>();
  private final Map<Directory, Watch> directories = new HashMap<>();

  AbsenceTracker(ManagedCluster cluster) {
    this.cluster = cluster;
  }

  /**
   * Returns whether a queued or running move replaces a replica of this broker because the broker
   * is lost.
   */
  public static boolean isBeingReplaced(ClusterImage image, int broker) {
    return hasMove(image, Cause.of(Cause.Type.BROKER_LOST, broker));
  }

  private static boolean hasMove(ClusterImage image, Cause cause) {
    return Stream.of(image.balancer().queued(), image.balancer().running())
        .flatMap(moves -> moves.values().stream())
        .anyMatch(move -> move.cause().equals(cause));
  }

  /**
   * Stops tracking the brokers that are active again. It is cheap enough to run at every step, so
   * that even a short return resets the absence.
   */
  void forgetReturnedBrokers(ClusterImage image) {
    brokers.keySet().removeIf(id -> image.broker(id).filter(BrokerImage::isActive).isPresent());
  }

  /**
   * Recomputes the absent brokers and missing directories from all replicas, including those that
   * queued moves will add. A broker in maintenance or with conflicting metadata is not counted as
   * absent.
   */
  void update(BalancerDeadlines deadlines) {
    ClusterImage image = deadlines.image();
    Set<Integer> absent = new HashSet<>(HoldReasons.absentWithReplicas(image));
    image.balancer().queued().values().stream()
        .flatMap(move -> move.added().stream())
        .filter(id -> image.broker(id).filter(BrokerImage::isActive).isEmpty())
        .forEach(absent::add);
    absent.removeIf(id -> image.balancer().has(Mark.Kind.MAINTENANCE, id));
    cluster.nodesWithConflictingMetadata().forEach(absent::remove);
    syncWatches(brokers, absent, deadlines::awaySinceMs, id -> isBeingReplaced(image, id));
    syncWatches(
        directories,
        missingDirectories(image),
        each -> deadlines.directoryAwaySinceMs(each.broker()),
        each -> hasMove(image, Cause.of(Cause.Type.DISK_LOST, each.broker())));
  }

  private <K> void syncWatches(
      Map<K, Watch> watches,
      Set<K> absent,
      ToLongFunction<K> awaySinceMs,
      Predicate<K> isReplaced) {
    watches.keySet().retainAll(absent);
    for (K each : absent) {
      watches.computeIfAbsent(
          each,
          _ -> new Watch(awaySinceMs.applyAsLong(each), cluster.nowNanos(), isReplaced.test(each)));
    }
  }

  /**
   * Returns the data directories that have replicas but that their brokers no longer report. A
   * corrupt replica does not count, because its own broker copies it again.
   */
  private static Set<Directory> missingDirectories(ClusterImage image) {
    Set<Directory> missing = new HashSet<>();
    for (TopicImage topic : image.topics().values()) {
      for (PartitionImage partition : topic.partitions().values()) {
        for (int id : partition.replicas()) {
          BrokerImage broker = image.brokers().get(id);
          if (broker != null
              && Elections.isDirectoryGone(partition.directoryOf(id), broker.directories())
              && !image.balancer().has(Mark.Kind.MAINTENANCE, id)) {
            missing.add(new Directory(id, partition.directoryOf(id)));
          }
        }
      }
    }
    return missing;
  }

  Set<Integer> lostBrokers(BalancerSettings settings) {
    return new TreeSet<>(lost(brokers, settings));
  }

  Set<Directory> lostDirectories(BalancerSettings settings) {
    return lost(directories, settings);
  }

  private <K> Set<K> lost(Map<K, Watch> watches, BalancerSettings settings) {
    long nowMs = cluster.nowMs();
    Set<K> lost = new HashSet<>();
    watches.forEach((each, watch) -> {
      long watchedMs =
          TimeUnit.NANOSECONDS.toMillis(cluster.nowNanos() - watch.watchedSinceNanos());
      if (nowMs
          >= BalancerDeadlines.lostAtMs(
              settings, watch.awaySinceMs(), nowMs - watchedMs, watch.isBeingReplaced())) {
        lost.add(each);
      }
    });
    return lost;
  }
}
