package io.barnabas.groups.reports;

import io.barnabas.metadata.ClusterImage;
import io.barnabas.replica.Replica;
import io.barnabas.replica.manager.Replicas;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.TopicPartition;

/** Tells whether retention will soon delete unread records. It is made for one sample. */
final class Retentions {
  private static final double NEAR_SHARE = 0.75;

  private final Replicas replicas;
  private final ClusterImage image;
  private final Map<String, Limits> byTopic = new HashMap<>();

  /**
   * A topic's {@code retention.ms} and {@code retention.bytes}. Each is empty if it is unlimited or
   * the cleanup policy does not delete.
   */
  private record Limits(OptionalLong ms, OptionalLong bytes) {}

  Retentions(Replicas replicas, ClusterImage image) {
    this.replicas = replicas;
    this.image = image;
  }

  boolean isNearDeletion(TopicPartition id, long waitedMs, long unreadOffsets) {
    Limits limits =
        byTopic.computeIfAbsent(
            id.topic(), it -> new Limits(limit(it, "retention.ms"), limit(it, "retention.bytes")));
    return limits.ms().stream().anyMatch(ms -> waitedMs >= NEAR_SHARE * ms)
        || limits.bytes().stream()
            .anyMatch(bytes ->
                bytesPerOffset(id)
                    .filter(each -> each * unreadOffsets >= NEAR_SHARE * bytes)
                    .isPresent());
  }

  private OptionalLong limit(String topic, String setting) {
    long limit = Long.parseLong(replicas.topicSetting(image, topic, setting));
    boolean deletes = replicas.topicSetting(image, topic, "cleanup.policy").contains("delete");
    return deletes && limit >= 0 ? OptionalLong.of(limit) : OptionalLong.empty();
  }

  /**
   * Returns the average bytes per offset in this node's replica of the partition, or empty if there
   * is no readable local replica.
   */
  private Optional<Double> bytesPerOffset(TopicPartition id) {
    return image
        .topicByName(id.topic())
        .flatMap(topic -> replicas.get(new TopicIdPartition(topic.id(), id)))
        .filter(Replica::isReadable)
        .map(replica -> {
          var local = replica.log().view();
          long offsets = local.logEndOffset() - local.logStartOffset();
          return (double) replica.log().sizeBytes() / Math.max(1, offsets);
        });
  }
}
