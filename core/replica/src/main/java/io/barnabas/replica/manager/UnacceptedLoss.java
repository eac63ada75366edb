package io.barnabas.replica.manager;

import io.barnabas.log.directory.DamagedFolders.Damaged;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.TopicImage;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.TopicPartition;

/**
 * A set-aside folder that stands for acknowledged records that a partition no longer serves. The
 * status, the metrics and the operation that accepts a loss all select their folders here.
 *
 * @param partition has the topic's whole name, which the folder's name may lack
 */
public record UnacceptedLoss(TopicPartition partition, Damaged folder) {
  /**
   * The losses among some folders, in their order. Deleting a topic accepts its losses, also those
   * of a node that was down at the time and so has kept the folders.
   */
  public static List<UnacceptedLoss> among(List<Damaged> folders, ClusterImage image) {
    return folders.stream()
        .filter(Damaged::isUnacceptedLoss)
        .flatMap(folder -> of(folder, image).stream())
        .toList();
  }

  private static Optional<UnacceptedLoss> of(Damaged folder, ClusterImage image) {
    return folder
        .partition()
        .flatMap(named ->
            topicOf(folder, named.topic(), image)
                .map(topic -> new TopicPartition(topic, named.partition())))
        .map(partition -> new UnacceptedLoss(partition, folder));
  }

  private static Optional<String> topicOf(Damaged folder, String name, ClusterImage image) {
    if (folder.topicId().isPresent()) {
      return folder.topicId().map(image.topics()::get).map(TopicImage::name);
    }
    return image.topicIds().keySet().stream()
        .filter(topic -> folder.isNameCut() ? topic.startsWith(name) : topic.equals(name))
        .min(String::compareTo);
  }
}
