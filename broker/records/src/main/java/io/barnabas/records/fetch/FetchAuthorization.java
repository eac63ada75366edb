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
  /** An authorization check that is applied to each partition of one read. */
  @FunctionalInterface
  interface Check {
    /**
     * Checks that the client may fetch a partition.
     *
     * @throws TopicAuthorizationException if it may not
     * @throws UnknownTopicIdException if the topic ID is unknown, so that the ACLs cannot be
     *     checked
     */
    void accept(FetchedPartition.Key partition);
  }

  /** Returns a check of partitions against the client's current permissions. */
  Check currentCheck() {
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

  /**
   * Returns the name of a fetched partition's topic for the ACL check. Throws if its ID is not in
   * the metadata, even if the node has a replica.
   */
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
