package io.barnabas.groups;

import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.TopicImage;
import java.util.Optional;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;

/**
 * Finds the topics of requests about committed offsets. Older versions give names, newer ones ids.
 *
 * @param byId whether the request gives ids
 */
record CommittedTopics(ClusterImage image, boolean byId) {
  Optional<TopicImage> find(String name, Uuid id) {
    return byId ? image.topicById(id) : image.topicByName(name);
  }

  Errors unknown() {
    return byId ? Errors.UNKNOWN_TOPIC_ID : Errors.UNKNOWN_TOPIC_OR_PARTITION;
  }
}
