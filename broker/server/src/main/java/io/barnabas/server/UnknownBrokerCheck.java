package io.barnabas.server;

import io.barnabas.api.StartupException;
import io.barnabas.log.LogDirectories;
import io.barnabas.log.LogDirectory;
import io.barnabas.log.directory.StoredPartition;
import io.barnabas.metadata.ClusterImage;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/**
 * Controllers without partitions found a new cluster if they all start on empty directories, and
 * with {@code cluster.id} it has the old one's id. A broker of the old cluster would set all its
 * partitions aside there.
 */
final class UnknownBrokerCheck {
  private UnknownBrokerCheck() {}

  /**
   * Returns if the broker has no partitions, or if the cluster knows it or one of its topics.
   *
   * @param image has all that the cluster has committed before this start
   */
  static void refuse(ClusterImage image, int nodeId, LogDirectories directories)
      throws IOException, StartupException {
    if (image.broker(nodeId).isPresent()) {
      return;
    }
    List<StoredPartition> stored = new ArrayList<>();
    for (LogDirectory directory : directories.all()) {
      stored.addAll(directory.stored());
    }
    if (!stored.isEmpty()
        && stored.stream().allMatch(each -> image.topicById(each.id().topicId()).isEmpty())) {
      throw new StartupException(
          ("This node has partitions (%s folders, %s the first), but the cluster knows neither this"
                  + " broker nor any of its topics. If the controllers have started on empty"
                  + " directories, stop them, put their metadata back, and empty the directories"
                  + " with the new metadata. If the partitions are no longer needed, empty this"
                  + " node's data directories.")
              .formatted(stored.size(), stored.getFirst().folder()));
    }
  }
}
