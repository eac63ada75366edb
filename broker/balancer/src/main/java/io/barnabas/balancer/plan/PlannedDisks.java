package io.barnabas.balancer.plan;

import io.barnabas.balancer.plan.BalancePlan.Disk;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;

/**
 * A broker's disks during planning, with their usage after the moves planned so far. As in the
 * controller, a new replica goes to the disk with the fewest replicas.
 */
final class PlannedDisks {
  /** The placeholder for the disk of a broker that has reported none. */
  private static final Disk UNKNOWN = new Disk(0, 0, Set.of());

  private static final class Space {
    private final long totalBytes;
    private long usedBytes;
    private int replicas;

    Space(Disk disk) {
      totalBytes = disk.totalBytes();
      usedBytes = disk.usedBytes();
      replicas = disk.replicas();
    }

    double fullnessWith(long bytes) {
      return totalBytes <= 0 ? 0 : (double) (usedBytes + bytes) / totalBytes;
    }
  }

  private final Set<TopicPartition> elsewhere;
  private final Space fullest;

  /**
   * The disks that accept new replicas. The fullest comes first, so that it is assumed in a tie,
   * where the controller may choose either.
   */
  private final List<Space> open = new ArrayList<>();

  /** The new replicas that have not gone to the fullest disk. */
  private final Map<TopicPartition, Space> added = new HashMap<>();

  PlannedDisks(Optional<Disk> reported) {
    Disk disk = reported.orElse(UNKNOWN);
    elsewhere = disk.elsewhere();
    fullest = new Space(disk);
    if (disk.isOpen() || disk.others().isEmpty()) {
      open.add(fullest);
    }
    disk.others().forEach(other -> open.add(new Space(other)));
  }

  /** The used part of the fullest disk with this many more bytes; 0 if its size is not known. */
  double fullnessWith(long bytes) {
    return fullest.fullnessWith(bytes);
  }

  /**
   * Returns the used fraction that the disk chosen for a new replica of this size would have with
   * that replica.
   */
  double fullnessWithNewReplica(long bytes) {
    return diskForNewReplica().fullnessWith(bytes);
  }

  private Space diskForNewReplica() {
    Space next = open.getFirst();
    for (Space other : open) {
      next = other.replicas < next.replicas ? other : next;
    }
    return next;
  }

  boolean isOnFullest(TopicPartition partition) {
    return !elsewhere.contains(partition) && !added.containsKey(partition);
  }

  void add(TopicPartition partition, long bytes) {
    Space space = diskForNewReplica();
    space.usedBytes += bytes;
    space.replicas++;
    if (!space.equals(fullest)) {
      added.put(partition, space);
    }
  }

  /**
   * Frees the space of a replica that is planned to leave. Space that an existing replica frees on
   * a disk other than the fullest is not counted.
   */
  void remove(TopicPartition partition, long bytes) {
    Space space = isOnFullest(partition) ? fullest : added.remove(partition);
    if (space != null) {
      space.usedBytes -= bytes;
      space.replicas--;
    }
  }
}
