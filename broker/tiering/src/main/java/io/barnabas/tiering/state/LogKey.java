package io.barnabas.tiering.state;

import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.RemoteSegmentsTopic;
import java.util.Comparator;
import java.util.OptionalInt;
import org.apache.kafka.common.Uuid;

/**
 * Identifies a tiered partition's list of remote segments.
 *
 * @param generation how often tiered storage was switched off for its topic before
 */
public record LogKey(Uuid topicId, int partition, int generation) implements Comparable<LogKey> {
  private static final int NOT_TIERED = -1;
  private static final Comparator<LogKey> ORDER =
      Comparator.comparing(LogKey::topicId)
          .thenComparingInt(LogKey::partition)
          .thenComparingInt(LogKey::generation);

  /**
   * Returns a partition's key according to a metadata image. If the partition is not tiered, no
   * segments can be committed under that key.
   */
  public static LogKey in(ClusterImage image, Uuid topicId, int partition) {
    return new LogKey(
        topicId, partition, RemoteSegmentsTopic.generation(image, topicId).orElse(NOT_TIERED));
  }

  /**
   * Returns whether this key may have segments: its partition is tiered in this generation, or does
   * not exist while a restore runs. A restore commits segments before it creates their topic.
   */
  public boolean isLiveIn(ClusterImage image) {
    return image.partition(topicId, partition).isPresent()
        ? RemoteSegmentsTopic.generation(image, topicId).equals(OptionalInt.of(generation))
        : SegmentSettings.restoreSource(image).isPresent();
  }

  /**
   * Returns the string that selects the partition's coordinator, which is the same for all
   * generations.
   */
  public String coordinatorKey() {
    return topicId + ":" + partition;
  }

  @Override
  public int compareTo(LogKey other) {
    return ORDER.compare(this, other);
  }
}
