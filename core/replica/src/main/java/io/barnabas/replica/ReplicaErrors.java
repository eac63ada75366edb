package io.barnabas.replica;

import java.io.IOException;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.errors.KafkaStorageException;
import org.apache.kafka.common.errors.NotLeaderOrFollowerException;
import org.apache.kafka.common.errors.OffsetNotAvailableException;
import org.apache.kafka.common.errors.PolicyViolationException;

/** Creates the exceptions, with Kafka's error codes, with which a replica refuses requests. */
final class ReplicaErrors {
  private ReplicaErrors() {}

  static NotLeaderOrFollowerException notLeader(TopicIdPartition id) {
    return new NotLeaderOrFollowerException("This node does not lead " + id.topicPartition());
  }

  static OffsetNotAvailableException highWatermarkNotKnownYet(TopicIdPartition id) {
    return new OffsetNotAvailableException(
        "The new leader of %s does not know the high watermark yet".formatted(id.topicPartition()));
  }

  static KafkaStorageException storageFailure(TopicIdPartition id, IOException cause) {
    return new KafkaStorageException("The log of " + id.topicPartition() + " failed", cause);
  }

  static PolicyViolationException readOnlyMirror(TopicIdPartition id) {
    return new PolicyViolationException(
        "The topic %s is a read-only mirror until it is promoted with 'barnabas mirror promote'"
            .formatted(id.topic()));
  }
}
