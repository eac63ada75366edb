package io.barnabas.net;

import java.util.Optional;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.resource.Resource;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;

/**
 * The permissions of the client that sent a call. A handler checks each topic, group or other
 * resource that the request names. Thread-safe. A check waits only if {@link #mayWait} says so.
 */
@FunctionalInterface
public interface Access {
  /** Allows every operation on every resource. A node without ACLs uses this instance. */
  Access UNLIMITED = (operation, type, name) -> true;

  /**
   * Returns whether the ACLs allow the client the operation on a resource that its request names.
   */
  boolean allows(AclOperation operation, ResourceType type, String name);

  /**
   * Returns whether a resource that the client did not name may appear in a listing, such as that
   * of all topics. A denial is not the client's mistake, so it is not logged.
   */
  default boolean allowsInListing(AclOperation operation, ResourceType type, String name) {
    return allows(operation, type, name);
  }

  /**
   * Checks like {@link #allowsInListing}, for the listings in which Kafka tells its authorizer to
   * log denials. A plug-in is told the same, but the node itself reports no refusal.
   */
  default boolean allowsInLoggedListing(AclOperation operation, ResourceType type, String name) {
    return allowsInListing(operation, type, name);
  }

  /**
   * Returns whether the client would be allowed an operation that its request does not perform.
   * Neither verdict is logged, so that an audit shows only what clients have done.
   */
  default boolean wouldAllow(AclOperation operation, ResourceType type, String name) {
    return allowsInListing(operation, type, name);
  }

  /**
   * Returns the permissions for the few checks that Kafka makes before it forwards a request. They
   * name the client's own listener to an authorizer, so only the node that holds the client's
   * connection can make them.
   */
  default Access atClientListener() {
    return this;
  }

  /**
   * Returns whether an ACL explicitly denies the operation, as opposed to no ACL allowing it.
   * Nothing is logged.
   */
  default boolean denies(AclOperation operation, ResourceType type, String name) {
    return false;
  }

  /**
   * Returns whether the ACLs may allow the client the operation on at least one resource of the
   * given type.
   */
  default boolean allowsOnAnyResource(AclOperation operation, ResourceType type) {
    return allows(operation, type, ResourcePattern.WILDCARD_RESOURCE);
  }

  /**
   * Returns whether the client has the ClusterAction permission, which requests between nodes need.
   * A denial is logged.
   */
  default boolean allowsClusterAction() {
    return allowsOnCluster(AclOperation.CLUSTER_ACTION);
  }

  /**
   * Returns whether the client has the ClusterAction permission and so may be another node. Used
   * for requests that ordinary clients send too, so a denial is not logged.
   */
  default boolean hasClusterActionUnlogged() {
    return allowsInListing(
        AclOperation.CLUSTER_ACTION, ResourceType.CLUSTER, Resource.CLUSTER_NAME);
  }

  default boolean allowsOnCluster(AclOperation operation) {
    return allows(operation, ResourceType.CLUSTER, Resource.CLUSTER_NAME);
  }

  /**
   * Returns whether an authorizer plug-in decides, so that a check may wait for it. Such checks
   * must run on a thread that serves only this client, and never on that of a controller, a
   * coordinator, a timer or a connection to another node.
   */
  default boolean mayWait() {
    return false;
  }

  /**
   * Returns why an authorizer plug-in gave no verdict in an earlier check. That check and all later
   * ones deny. Clients treat a denial as final, so the handler's response must not reach the
   * client.
   */
  default Optional<String> failure() {
    return Optional.empty();
  }
}
