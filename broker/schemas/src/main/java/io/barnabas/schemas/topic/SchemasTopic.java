package io.barnabas.schemas.topic;

import io.barnabas.api.InternalTopic;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.cluster.ClusterDefaults;
import io.barnabas.metadata.settings.SchemasProtection;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.Uuid;

/**
 * The only partition of {@code _schemas} at one moment. The topic is an ordinary one, which clients
 * and mirrors can copy. It is created at the first change, so that a copy can come first.
 */
public record SchemasTopic(Uuid id, int leader, int leaderEpoch, int partitions) {
  public static final String NAME = SchemasProtection.TOPIC;

  /** The topic's max.message.bytes, large enough for the schema of the largest allowed request. */
  private static final int MAX_MESSAGE_BYTES = 3 << 20;

  public static InternalTopic declaration() {
    return new InternalTopic(
        NAME,
        1,
        ClusterDefaults::replicationFactor,
        Map.of(
            "cleanup.policy", "compact",
            "flush.messages", "1",
            "unclean.leader.election.enable", "false",
            "max.message.bytes", Integer.toString(MAX_MESSAGE_BYTES),
            "segment.bytes", Integer.toString(64 << 20)));
  }

  /**
   * Returns the topic's ID, leader and partition count in this image, or empty if {@code _schemas}
   * does not exist.
   */
  static Optional<SchemasTopic> in(ClusterImage image) {
    return image
        .topicByName(NAME)
        .flatMap(topic ->
            image
                .partition(topic.id(), 0)
                .map(first ->
                    new SchemasTopic(
                        topic.id(),
                        first.leader(),
                        first.leaderEpoch(),
                        topic.partitions().size())));
  }
}
