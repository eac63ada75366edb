package io.barnabas.control.membership;

import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.PartitionImage;
import io.barnabas.world.Disk;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tracks the data directories of this broker that an operator has marked as restored from a backup.
 * The marker files stay until all of this broker's replicas are in sync again. Not thread-safe,
 * except for {@link #hasMarkedDirectory}.
 */
public final class RestoredFiles {
  private static final Logger LOG = LoggerFactory.getLogger(RestoredFiles.class);

  private final Disk disk;
  private volatile List<Path> marked;

  public RestoredFiles(Disk disk, Collection<Path> directories) throws IOException {
    this.disk = disk;
    List<Path> found = new ArrayList<>();
    for (Path directory : directories) {
      if (RestoreMark.PARTITIONS.isIn(disk, directory)) {
        found.add(directory);
      }
    }
    marked = List.copyOf(found);
  }

  /** Returns whether any data directory is still marked as restored from a backup. */
  boolean hasMarkedDirectory() {
    return !marked.isEmpty();
  }

  /**
   * Deletes the restore marker files if all of the broker's replicas are in sync in the image.
   *
   * @param image must contain the registration of this broker process
   */
  void removeMarksIfInSync(ClusterImage image, int broker) {
    if (marked.isEmpty() || !isInSync(image, broker)) {
      return;
    }
    try {
      for (Path directory : marked) {
        RestoreMark.PARTITIONS.remove(disk, directory);
      }
      marked = List.of();
      LOG.info("The restored files are up to date: all replicas on this broker are in sync again");
    } catch (IOException e) {
      LOG.warn("The restore markers cannot be removed yet: {}", e.getMessage());
    }
  }

  /**
   * Returns whether every replica on the broker is in the ISR of a partition with a leader.
   * Registering restored files removes all replicas from the ISRs, so this proves that they have
   * caught up since.
   */
  private static boolean isInSync(ClusterImage image, int broker) {
    return image.topics().values().stream()
        .flatMap(topic -> topic.partitions().values().stream())
        .filter(partition -> partition.replicas().contains(broker))
        .allMatch(partition ->
            partition.leader() != PartitionImage.NO_LEADER && partition.isr().contains(broker));
  }
}
