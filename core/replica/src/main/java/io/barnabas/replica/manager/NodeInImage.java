package io.barnabas.replica.manager;

import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.MetadataRecord;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import org.apache.kafka.common.Uuid;

/**
 * What this node needs in order to interpret a metadata image: its identity and its default
 * settings.
 *
 * @param topicDefaults returns the values of the settings that a topic does not set itself
 * @param incarnation the ID with which the running process registers; if it is empty, any
 *     registration counts
 */
record NodeInImage(
    int nodeId,
    Function<ClusterImage, Map<String, String>> topicDefaults,
    Optional<Uuid> incarnation) {
  /**
   * Whether the image has the registration of the running process, and not that of a process before
   * a restart.
   */
  boolean isRegistered(ClusterImage image) {
    return incarnation.isEmpty()
        || image.broker(nodeId).map(MetadataRecord.BrokerImage::incarnation).equals(incarnation);
  }
}
