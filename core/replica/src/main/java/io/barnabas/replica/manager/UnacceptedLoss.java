package io.barnabas.replica.manager;

import io.barnabas.log.directory.DamagedFolders.Damaged;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.TopicImage;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.TopicPartition;

/**
 * A loss of acknowledged records that no operator has accepted yet, with the set-aside folder that
 * records it. The status, the metrics and {@code cluster accept-loss} all use this class to select
 * those folders.
 *
 * @param partition has the topic's full name, which may be shortened in the folder's name
 */
public record UnacceptedLoss(TopicPartition partition, Damaged folder) {
  /**
   * Returns the unaccepted losses among the given set-aside folders, in the same order. Losses of
   * deleted topics are left out, so deleting a topic accepts them even on a node that was down and
   * has kept the folders.
   */
  public static List<UnacceptedLoss> findIn(List<Damaged> folders, ClusterImage image) {
    return folders.stream()
        .filter(Damaged::isUnacceptedLoss)
        .flatMap(folder -> of(folder, image).stream())
        .toList();
  }

  private static Optional<UnacceptedLoss> of(Damaged folder, ClusterImage image) {
    return folder
        .partition()
        .flatMap(named ->
            topicOf(folder, image).map(topic -> new TopicPartition(topic, named.partition())))
        .map(partition -> new UnacceptedLoss(partition, folder));
  }

  private static Optional<String> topicOf(Damaged folder, ClusterImage image) {
    if (folder.topicId().isPresent()) {
      return folder.topicId().map(image.topics()::get).map(TopicImage::name);
    }
    return image.topicIds().keySet().stream().filter(folder::isNamedAfter).min(String::compareTo);
  }
}
