package io.barnabas.api;

import io.barnabas.net.Access;
import io.barnabas.net.Call;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.resource.Resource;
import org.apache.kafka.common.resource.ResourceType;

/** Checks of a client's permissions that several handlers need. */
public final class AccessChecks {
  private AccessChecks() {}

  /**
   * Checks a topic that a request names.
   *
   * @throws TopicAuthorizationException if the client may not do the operation on it
   */
  public static void require(Access access, AclOperation operation, String topic) {
    if (!access.allows(operation, ResourceType.TOPIC, topic)) {
      throw new TopicAuthorizationException(Errors.TOPIC_AUTHORIZATION_FAILED.message());
    }
  }

  /** Whether the client may do the operation on a group that its request names. */
  public static boolean allowsGroup(Call call, AclOperation operation, String group) {
    return call.access().allows(operation, ResourceType.GROUP, group);
  }

  /** Whether the client may see texts of errors, which can name files and internal addresses. */
  public static boolean showsCluster(Access access) {
    return access.shows(AclOperation.DESCRIBE, ResourceType.CLUSTER, Resource.CLUSTER_NAME);
  }

  /** Whether the client may know of a topic that its request does not name. */
  public static boolean showsTopic(Access access, String topic) {
    return access.shows(AclOperation.DESCRIBE, ResourceType.TOPIC, topic);
  }
}
