package io.barnabas.api;

import io.barnabas.net.Access;
import io.barnabas.net.Call;
import java.util.stream.Stream;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.resource.Resource;
import org.apache.kafka.common.resource.ResourceType;

/** Authorization checks that several request handlers share. */
public final class AccessChecks {
  private AccessChecks() {}

  /**
   * Checks that the client's ACLs allow an operation on a topic that its request names.
   *
   * @throws TopicAuthorizationException if they do not
   */
  public static void require(Access access, AclOperation operation, String topic) {
    if (!access.allows(operation, ResourceType.TOPIC, topic)) {
      throw new TopicAuthorizationException(Errors.TOPIC_AUTHORIZATION_FAILED.message());
    }
  }

  /**
   * Returns whether the client may describe all topics on which its request depends. As in Kafka,
   * each topic is checked even after a denial, so that the log names all that lack an ACL.
   */
  public static boolean allowsDescribingAll(Access access, Stream<String> topics) {
    return topics
        .distinct()
        .map(topic -> access.allows(AclOperation.DESCRIBE, ResourceType.TOPIC, topic))
        .reduce(true, Boolean::logicalAnd);
  }

  /** Whether the client may do the operation on a group that its request names. */
  public static boolean allowsGroup(Call call, AclOperation operation, String group) {
    return call.access().allows(operation, ResourceType.GROUP, group);
  }

  /**
   * Returns whether the client has DESCRIBE on the cluster. Only such a client may see error texts,
   * which can name files and internal addresses.
   */
  public static boolean showsCluster(Access access) {
    return access.allowsInListing(
        AclOperation.DESCRIBE, ResourceType.CLUSTER, Resource.CLUSTER_NAME);
  }

  /**
   * Returns whether the client has DESCRIBE on a topic, so that lists and reports may show the
   * topic's name.
   */
  public static boolean showsTopic(Access access, String topic) {
    return access.allowsInListing(AclOperation.DESCRIBE, ResourceType.TOPIC, topic);
  }

  /** Checks like {@link #showsTopic}, with {@link Access#allowsInLoggedListing}. */
  public static boolean showsTopicInLoggedListing(Access access, String topic) {
    return access.allowsInLoggedListing(AclOperation.DESCRIBE, ResourceType.TOPIC, topic);
  }
}
