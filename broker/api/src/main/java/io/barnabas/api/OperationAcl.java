package io.barnabas.api;

import io.barnabas.net.Access;
import java.util.Optional;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.errors.ClusterAuthorizationException;
import org.apache.kafka.common.protocol.Errors;

/**
 * The ACL on the cluster that a principal needs to send an {@link Operation}. As for Kafka's APIs,
 * the handler additionally checks the topics and groups that a request names, and omits forbidden
 * ones from lists.
 *
 * @param refusal the error message for a principal without the ACL
 */
public record OperationAcl(Optional<AclOperation> needed, String refusal) {
  public static final OperationAcl BY_RESOURCE = new OperationAcl(Optional.empty(), "");

  public static final OperationAcl DESCRIBE_CLUSTER =
      new OperationAcl(Optional.of(AclOperation.DESCRIBE), "This needs DESCRIBE on the cluster.");

  /**
   * The ACL of operations that nodes send each other. These run on separate threads, so that they
   * never wait behind clients' operations.
   */
  public static final OperationAcl NODES = onCluster(AclOperation.CLUSTER_ACTION);

  public static OperationAcl onCluster(AclOperation needed) {
    return new OperationAcl(Optional.of(needed), Errors.CLUSTER_AUTHORIZATION_FAILED.message());
  }

  /**
   * Throws a {@link ClusterAuthorizationException} unless the principal has the required ACL on the
   * cluster.
   */
  public void check(Access access) {
    if (!(equals(NODES)
        ? access.allowsClusterAction()
        : needed.stream().allMatch(access::allowsOnCluster))) {
      throw new ClusterAuthorizationException(refusal);
    }
  }
}
