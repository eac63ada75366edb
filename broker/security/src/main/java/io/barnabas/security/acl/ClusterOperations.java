package io.barnabas.security.acl;

import java.util.Optional;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.protocol.ApiKeys;

/**
 * The operation on the cluster that a client needs to send a request at all. Handlers check the
 * topics and groups in requests of other APIs.
 */
final class ClusterOperations {
  private ClusterOperations() {}

  /**
   * Returns the operation on the cluster that every request of this API needs, or empty if the API
   * has no such requirement.
   */
  static Optional<AclOperation> neededFor(ApiKeys api) {
    return switch (api) {
      case CREATE_ACLS,
          DELETE_ACLS,
          ALTER_USER_SCRAM_CREDENTIALS,
          ELECT_LEADERS,
          ALTER_PARTITION_REASSIGNMENTS,
          ALTER_REPLICA_LOG_DIRS,
          UPDATE_FEATURES,
          UNREGISTER_BROKER,
          UNREGISTER_CONTROLLER,
          ADD_RAFT_VOTER,
          REMOVE_RAFT_VOTER ->
          Optional.of(AclOperation.ALTER);
      case DESCRIBE_ACLS,
          DESCRIBE_USER_SCRAM_CREDENTIALS,
          LIST_PARTITION_REASSIGNMENTS,
          DESCRIBE_LOG_DIRS,
          DESCRIBE_QUORUM ->
          Optional.of(AclOperation.DESCRIBE);
      case ALTER_CLIENT_QUOTAS -> Optional.of(AclOperation.ALTER_CONFIGS);
      case DESCRIBE_CLIENT_QUOTAS, LIST_CONFIG_RESOURCES ->
          Optional.of(AclOperation.DESCRIBE_CONFIGS);
      // Only nodes send these requests.
      case ENVELOPE,
          BROKER_REGISTRATION,
          BROKER_HEARTBEAT,
          CONTROLLER_REGISTRATION,
          ALTER_PARTITION,
          ALLOCATE_PRODUCER_IDS,
          ASSIGN_REPLICAS_TO_DIRS,
          INITIALIZE_SHARE_GROUP_STATE,
          READ_SHARE_GROUP_STATE,
          WRITE_SHARE_GROUP_STATE,
          DELETE_SHARE_GROUP_STATE,
          READ_SHARE_GROUP_STATE_SUMMARY ->
          Optional.of(AclOperation.CLUSTER_ACTION);
      default -> Optional.empty();
    };
  }
}
