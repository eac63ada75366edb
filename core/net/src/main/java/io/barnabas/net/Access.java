package io.barnabas.net;

import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.resource.Resource;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;

/**
 * The permissions of the client that sent a call. A handler checks each topic, group or other
 * resource that the request names. Thread-safe; never waits.
 */
@FunctionalInterface
public interface Access {
  /** Allows everything: for a node without ACLs. */
  Access UNLIMITED = (operation, type, name) -> true;

  /** Whether the client may do the operation on the resource that it has named. */
  boolean allows(AclOperation operation, ResourceType type, String name);

  /**
   * Whether the client may see a resource that it has not named, in a list of all. A refusal is no
   * mistake of the client, so it is not logged.
   */
  default boolean shows(AclOperation operation, ResourceType type, String name) {
    return allows(operation, type, name);
  }

  /** Whether an ACL denies the operation, as opposed to none allowing it. Nothing is logged. */
  default boolean denies(AclOperation operation, ResourceType type, String name) {
    return false;
  }

  /** Whether there may be a resource of the type on which the client may do the operation. */
  default boolean allowsSome(AclOperation operation, ResourceType type) {
    return allows(operation, type, ResourcePattern.WILDCARD_RESOURCE);
  }

  /** Whether the client may send a request that only nodes send. A refusal is logged. */
  default boolean allowsAsNode() {
    return allowsOnCluster(AclOperation.CLUSTER_ACTION);
  }

  /** As {@link #allowsAsNode}, for requests that clients send, too. Nothing is logged. */
  default boolean mayBeNode() {
    return shows(AclOperation.CLUSTER_ACTION, ResourceType.CLUSTER, Resource.CLUSTER_NAME);
  }

  default boolean allowsOnCluster(AclOperation operation) {
    return allows(operation, ResourceType.CLUSTER, Resource.CLUSTER_NAME);
  }
}
