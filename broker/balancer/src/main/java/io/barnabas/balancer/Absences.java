package io.barnabas.balancer;

import io.barnabas.metadata.BalancerImage.Mark;
import io.barnabas.metadata.BalancerImage.PartitionId;
import io.barnabas.metadata.Cause;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.MetadataRecord.BrokerImage;
import io.barnabas.metadata.PartitionImage;
import io.barnabas.metadata.TopicImage;
import io.barnabas.metadata.moves.Holds;
import io.barnabas.metadata.partition.Elections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.Uuid;

/**
 * Since when brokers and log directories with replicas have been away, as far as this controller
 * has seen it in its term. So a new controller takes nothing for lost that its predecessor had not
 * begun to replace. For use by one thread.
 */
final class Absences {
  /** A broker's log directory. */
  record Directory(int broker, Uuid id) {}

  /** In place of a time: lost already when this term began. */
  private static final long LOST_BEFORE = Long.MIN_VALUE;

  private final Map<Integer, Long> brokers = new HashMap<>();
  private final Map<Directory, Long> directories = new HashMap<>();

  /** Begins with what the predecessor was replacing. */
  Absences(ClusterImage image) {
    image.balancer().queued().forEach((id, move) -> inherit(image, id, move.cause()));
    image.balancer().running().forEach((id, move) -> inherit(image, id, move.cause()));
  }

  private void inherit(ClusterImage image, PartitionId id, Cause cause) {
    if (cause.type() == Cause.Type.BROKER_LOST) {
      brokers.put(cause.node(), LOST_BEFORE);
    } else if (cause.type() == Cause.Type.DISK_LOST) {
      PartitionImage partition = image.partition(id.topicId(), id.partition()).orElseThrow();
      directories.put(
          new Directory(cause.node(), partition.directoryOf(cause.node())), LOST_BEFORE);
    }
  }

  /** Forgets the brokers that are back. Cheap, so that even a short return is seen. */
  void noteReturns(ClusterImage image) {
    brokers.keySet().removeIf(id -> image.broker(id).filter(BrokerImage::isActive).isPresent());
  }

  /** Looks at all replicas, also those that are yet to be made. Maintenance does not count. */
  void update(ClusterImage image, long nowNanos) {
    Set<Integer> absent = new HashSet<>(Holds.absentWithReplicas(image));
    image.balancer().queued().values().stream()
        .flatMap(move -> move.added().stream())
        .filter(id -> image.broker(id).filter(BrokerImage::isActive).isEmpty())
        .forEach(absent::add);
    absent.removeIf(id -> image.balancer().has(Mark.Kind.MAINTENANCE, id));
    keep(brokers, absent, nowNanos);
    keep(directories, missingDirectories(image), nowNanos);
  }

  private static <K> void keep(Map<K, Long> since, Set<K> absent, long nowNanos) {
    since.keySet().retainAll(absent);
    absent.forEach(each -> since.putIfAbsent(each, nowNanos));
  }

  /** A corrupt replica is not among them: its own broker copies it again. */
  private static Set<Directory> missingDirectories(ClusterImage image) {
    Set<Directory> missing = new HashSet<>();
    for (TopicImage topic : image.topics().values()) {
      for (PartitionImage partition : topic.partitions().values()) {
        for (int id : partition.replicas()) {
          BrokerImage broker = image.brokers().get(id);
          if (broker != null
              && !partition.isLost(id)
              && Elections.isGone(partition.directoryOf(id), broker.directories())
              && !image.balancer().has(Mark.Kind.MAINTENANCE, id)) {
            missing.add(new Directory(id, partition.directoryOf(id)));
          }
        }
      }
    }
    return missing;
  }

  Set<Integer> lostBrokers(long nowNanos, long afterMs) {
    return new TreeSet<>(lost(brokers, nowNanos, afterMs));
  }

  Set<Directory> lostDirectories(long nowNanos, long afterMs) {
    return lost(directories, nowNanos, afterMs);
  }

  private static <K> Set<K> lost(Map<K, Long> since, long nowNanos, long afterMs) {
    Set<K> lost = new HashSet<>();
    since.forEach(
        (each, nanos) -> {
          if (nanos == LOST_BEFORE || nowNanos - nanos >= TimeUnit.MILLISECONDS.toNanos(afterMs)) {
            lost.add(each);
          }
        });
    return lost;
  }
}
