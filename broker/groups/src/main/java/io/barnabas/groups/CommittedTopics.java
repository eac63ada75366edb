package io.barnabas.groups;

import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.TopicImage;
import java.util.Optional;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;

/**
 * Looks up the topics that an offset commit or offset fetch request refers to.
 *
 * @param byId true if the request's version identifies topics by ID, false if by name
 */
record CommittedTopics(ClusterImage image, boolean byId) {
  Optional<TopicImage> find(String name, Uuid id) {
    return byId ? image.topicById(id) : image.topicByName(name);
  }

  Errors unknownTopicError() {
    return byId ? Errors.UNKNOWN_TOPIC_ID : Errors.UNKNOWN_TOPIC_OR_PARTITION;
  }
}
