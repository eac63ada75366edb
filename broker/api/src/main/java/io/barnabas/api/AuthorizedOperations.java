package io.barnabas.api;

import io.barnabas.net.Access;
import java.util.List;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.resource.Resource;
import org.apache.kafka.common.resource.ResourceType;

/**
 * Computes the authorized-operations field of Kafka's responses: a bit mask with one bit for each
 * ACL operation that the client may perform on a resource.
 */
public final class AuthorizedOperations {
  /** The field's value if the request did not ask for the authorized operations. */
  public static final int NOT_ASKED = Integer.MIN_VALUE;

  private static final List<AclOperation> ON_TOPIC =
      List.of(
          AclOperation.READ,
          AclOperation.WRITE,
          AclOperation.CREATE,
          AclOperation.DELETE,
          AclOperation.ALTER,
          AclOperation.DESCRIBE,
          AclOperation.DESCRIBE_CONFIGS,
          AclOperation.ALTER_CONFIGS);

  private static final List<AclOperation> ON_CLUSTER =
      List.of(
          AclOperation.CREATE,
          AclOperation.ALTER,
          AclOperation.DESCRIBE,
          AclOperation.CLUSTER_ACTION,
          AclOperation.DESCRIBE_CONFIGS,
          AclOperation.ALTER_CONFIGS,
          AclOperation.IDEMPOTENT_WRITE);

  private static final List<AclOperation> ON_GROUP =
      List.of(
          AclOperation.READ,
          AclOperation.DELETE,
          AclOperation.DESCRIBE,
          AclOperation.DESCRIBE_CONFIGS,
          AclOperation.ALTER_CONFIGS);

  private AuthorizedOperations() {}

  public static int onTopic(Access access, String topic) {
    return allowedOperationBits(access, ON_TOPIC, ResourceType.TOPIC, topic);
  }

  public static int onGroup(Access access, String group) {
    return allowedOperationBits(access, ON_GROUP, ResourceType.GROUP, group);
  }

  /**
   * Returns the bit mask of the operations allowed on the cluster, or 0 if the client lacks
   * DESCRIBE on the cluster.
   */
  public static int onCluster(Access access) {
    return access.allowsOnCluster(AclOperation.DESCRIBE)
        ? allowedOperationBits(access, ON_CLUSTER, ResourceType.CLUSTER, Resource.CLUSTER_NAME)
        : 0;
  }

  private static int allowedOperationBits(
      Access access, List<AclOperation> operations, ResourceType type, String name) {
    int bits = 0;
    for (AclOperation operation : operations) {
      if (access.wouldAllow(operation, type, name)) {
        bits |= 1 << operation.code();
      }
    }
    return bits;
  }
}
