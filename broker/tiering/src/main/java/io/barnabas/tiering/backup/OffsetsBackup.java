package io.barnabas.tiering.backup;

import io.barnabas.api.OffsetsSnapshot;
import io.barnabas.coordinator.FieldReader;
import io.barnabas.coordinator.FieldWriter;
import io.barnabas.metadata.ClusterImage;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.ToLongFunction;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestPartition;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestTopic;

/**
 * Encodes and decodes the backup of the committed offsets in one partition of {@code
 * __consumer_offsets}.
 */
final class OffsetsBackup {
  private OffsetsBackup() {}

  static byte[] encode(OffsetsSnapshot offsets) {
    FieldWriter out = new FieldWriter();
    offsets
        .byGroup()
        .forEach((group, topics) ->
            topics.forEach((topic, partitions) -> {
              out.compactString(group).compactString(topic).compactCount(partitions.size());
              partitions.forEach((number, offset) ->
                  out.int32(number)
                      .uuid(offset.topicId())
                      .int64(offset.offset())
                      .compactString(offset.metadata()));
            }));
    return out.written().array();
  }

  /**
   * The requests that commit the offsets again, one for each group and topic. An offset above its
   * partition's restored end is lowered, or the group would skip new records.
   */
  static List<OffsetCommitRequestData> commits(
      byte[] backup, ClusterImage image, ToLongFunction<TopicPartition> endOffsets) {
    List<OffsetCommitRequestData> commits = new ArrayList<>();
    ByteBuffer bytes = ByteBuffer.wrap(backup);
    FieldReader in = new FieldReader(bytes, 0, 0);
    while (bytes.hasRemaining()) {
      String group = in.string();
      OffsetCommitRequestTopic topic = new OffsetCommitRequestTopic().setName(in.string());
      Uuid restoredId = image.topicIds().getOrDefault(topic.name(), Uuid.ZERO_UUID);
      for (int left = in.count(); left > 0; left--) {
        int number = in.int32();
        Uuid topicId = in.uuid();
        long offset =
            Math.min(in.int64(), endOffsets.applyAsLong(new TopicPartition(topic.name(), number)));
        String metadata = in.string();
        if (image.partition(restoredId, number).isPresent()
            && (topicId.equals(restoredId) || topicId.equals(Uuid.ZERO_UUID))) {
          topic
              .partitions()
              .add(
                  new OffsetCommitRequestPartition()
                      .setPartitionIndex(number)
                      .setCommittedOffset(offset)
                      .setCommittedMetadata(metadata));
        }
      }
      if (!topic.partitions().isEmpty()) {
        commits.add(new OffsetCommitRequestData().setGroupId(group).setTopics(List.of(topic)));
      }
    }
    return commits;
  }
}
