package io.barnabas.records.fetch;

import io.barnabas.api.AccessChecks;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.TopicImage;
import io.barnabas.net.Access;
import java.util.function.Supplier;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.errors.UnknownTopicIdException;
import org.apache.kafka.common.protocol.Errors;

/**
 * Checks the permission to fetch. Consumers need it for each topic, followers once for the cluster.
 * Every read checks it again, so a revoked permission also stops a waiting fetch.
 *
 * @param access gives the client's present permissions
 */
record FetchAuthorization(
    Supplier<Access> access, Supplier<ClusterImage> images, boolean isFollower) {
  /** The check of partitions that are read together. */
  @FunctionalInterface
  interface Check {
    /**
     * Checks a partition.
     *
     * @throws TopicAuthorizationException if the client may not fetch it
     * @throws UnknownTopicIdException if that cannot be told
     */
    void accept(FetchedPartition.Key partition);
  }

  /** The check by the client's present permissions. */
  Check now() {
    Access current = access.get();
    if (current.equals(Access.UNLIMITED)) {
      return partition -> {};
    }
    if (!isFollower) {
      return partition -> AccessChecks.require(current, AclOperation.READ, topic(partition));
    }
    boolean isNode = current.allowsClusterAction();
    return partition -> {
      if (!isNode) {
        throw new TopicAuthorizationException(Errors.TOPIC_AUTHORIZATION_FAILED.message());
      }
    };
  }

  /** The topic's name. Without it there is no permission, though the node may have a replica. */
  private String topic(FetchedPartition.Key partition) {
    return partition.byId()
        ? images
            .get()
            .topicById(partition.topicId())
            .map(TopicImage::name)
            .orElseThrow(() -> new UnknownTopicIdException(Errors.UNKNOWN_TOPIC_ID.message()))
        : partition.topic();
  }
}
