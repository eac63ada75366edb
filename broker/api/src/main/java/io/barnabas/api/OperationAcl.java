package io.barnabas.api;

import io.barnabas.net.Access;
import java.util.Optional;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.errors.ClusterAuthorizationException;
import org.apache.kafka.common.protocol.Errors;

/**
 * What a principal needs on the cluster to send an {@link Operation} at all. As for Kafka's APIs,
 * the handler checks the topics and groups that a request names, and hides others from lists.
 *
 * @param refusal the error's message
 */
public record OperationAcl(Optional<AclOperation> needed, String refusal) {
  public static final OperationAcl BY_RESOURCE = new OperationAcl(Optional.empty(), "");

  public static final OperationAcl DESCRIBE_CLUSTER =
      new OperationAcl(Optional.of(AclOperation.DESCRIBE), "This needs DESCRIBE on the cluster.");

  /** Nodes need such an operation for their work, so it waits for none of the clients'. */
  public static final OperationAcl NODES = onCluster(AclOperation.CLUSTER_ACTION);

  public static OperationAcl onCluster(AclOperation needed) {
    return new OperationAcl(Optional.of(needed), Errors.CLUSTER_AUTHORIZATION_FAILED.message());
  }

  /** Throws a {@link ClusterAuthorizationException} if the principal lacks it. */
  public void check(Access access) {
    if (!(equals(NODES)
        ? access.allowsAsNode()
        : needed.stream().allMatch(access::allowsOnCluster))) {
      throw new ClusterAuthorizationException(refusal);
    }
  }
}
