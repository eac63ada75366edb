package io.barnabas.replica.manager;

import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.MetadataRecord;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import org.apache.kafka.common.Uuid;

/**
 * This node's view of an image.
 *
 * @param topicDefaults the values for topic settings that a topic does not set itself
 * @param incarnation this start of the node; empty if any registration will do
 */
record NodeInImage(
    int nodeId,
    Function<ClusterImage, Map<String, String>> topicDefaults,
    Optional<Uuid> incarnation) {
  /** Whether the image contains the registration of this start of the node. */
  boolean isMember(ClusterImage image) {
    return incarnation.isEmpty()
        || image.broker(nodeId).map(MetadataRecord.BrokerImage::incarnation).equals(incarnation);
  }
}
