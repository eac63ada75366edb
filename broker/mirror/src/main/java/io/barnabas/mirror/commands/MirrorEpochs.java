package io.barnabas.mirror.commands;

import io.barnabas.metadata.Cause;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.MetadataRecord;
import io.barnabas.metadata.MirrorChange;
import io.barnabas.metadata.MirrorTopic;
import io.barnabas.metadata.TopicImage;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.Uuid;

/**
 * Keeps the leader epochs of mirror partitions above the source's epochs, which the copied batches
 * carry.
 */
final class MirrorEpochs {
  /**
   * The number of leader epochs in an era. A log forgets its producers where the era of its batches
   * changes.
   */
  private static final int ERA = 1 << 24;

  private MirrorEpochs() {}

  /**
   * Returns the first leader epoch of the era after that of a source's epoch. Batches of the last
   * possible era cannot be copied.
   */
  static int firstEpochOfNextEra(int sourceEpoch) {
    return (Math.clamp(sourceEpoch, 0, Integer.MAX_VALUE - ERA) / ERA + 1) * ERA;
  }

  /** Raises the epochs of the partitions whose era the source has reached. */
  static List<MetadataRecord> raiseEpochsAboveSource(TopicImage topic, List<Integer> sourceEpochs) {
    return topic.recordsToRaiseLeaderEpochs(
        Cause.Type.MIRROR,
        (number, epoch) ->
            number < sourceEpochs.size() ? firstEpochOfNextEra(sourceEpochs.get(number)) : epoch);
  }

  /**
   * Returns the records that change a mirror topic's state and raise all its leader epochs, which
   * fences whatever its leaders began before.
   */
  static List<MetadataRecord> changeAndRaiseEpochs(ClusterImage image, Uuid id, MirrorTopic next) {
    List<MetadataRecord> records = new ArrayList<>();
    records.add(MirrorChange.of(id, next).record());
    records.addAll(
        image
            .topicById(id)
            .orElseThrow()
            .recordsToRaiseLeaderEpochs(Cause.Type.MIRROR, (_, epoch) -> epoch + 1));
    return records;
  }
}
