package io.barnabas.server;

import io.barnabas.api.pipeline.ApiVersionsHandler;
import io.barnabas.api.pipeline.ApiVersionsHandler.Served;
import io.barnabas.net.ApiHandler;
import io.barnabas.security.handlers.SaslAuthenticateHandler;
import io.barnabas.security.handlers.SaslHandshakeHandler;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.protocol.ApiKeys;

/**
 * The handlers that a starting node offers to clients before they authenticate. Many clients send
 * ApiVersions only once per connection, so the response already lists all APIs that the node will
 * serve.
 */
public final class StartupApis {
  /**
   * The APIs that every running node serves to clients. The APIs for clients' metrics are missing,
   * because some nodes do not serve them.
   */
  static final List<Served> SERVED_LATER =
      List.of(
          new Served(ApiKeys.ADD_OFFSETS_TO_TXN, 0, 4),
          new Served(ApiKeys.ADD_PARTITIONS_TO_TXN, 0, 5),
          new Served(ApiKeys.ADD_RAFT_VOTER, 0, 1),
          new Served(ApiKeys.ALTER_CLIENT_QUOTAS, 0, 1),
          new Served(ApiKeys.ALTER_CONFIGS, 0, 2),
          new Served(ApiKeys.ALTER_PARTITION_REASSIGNMENTS, 0, 1),
          new Served(ApiKeys.ALTER_REPLICA_LOG_DIRS, 1, 2),
          new Served(ApiKeys.ALTER_SHARE_GROUP_OFFSETS, 0, 0),
          new Served(ApiKeys.ALTER_USER_SCRAM_CREDENTIALS, 0, 0),
          new Served(ApiKeys.CONSUMER_GROUP_DESCRIBE, 0, 1),
          new Served(ApiKeys.CONSUMER_GROUP_HEARTBEAT, 0, 1),
          new Served(ApiKeys.CREATE_ACLS, 1, 3),
          new Served(ApiKeys.CREATE_DELEGATION_TOKEN, 1, 3),
          new Served(ApiKeys.CREATE_PARTITIONS, 0, 3),
          new Served(ApiKeys.CREATE_TOPICS, 2, 7),
          new Served(ApiKeys.DELETE_ACLS, 1, 3),
          new Served(ApiKeys.DELETE_GROUPS, 0, 3),
          new Served(ApiKeys.DELETE_RECORDS, 0, 2),
          new Served(ApiKeys.DELETE_SHARE_GROUP_OFFSETS, 0, 0),
          new Served(ApiKeys.DELETE_SHARE_GROUP_STATE, 0, 0),
          new Served(ApiKeys.DELETE_TOPICS, 1, 6),
          new Served(ApiKeys.DESCRIBE_ACLS, 1, 3),
          new Served(ApiKeys.DESCRIBE_CLIENT_QUOTAS, 0, 1),
          new Served(ApiKeys.DESCRIBE_CLUSTER, 0, 2),
          new Served(ApiKeys.DESCRIBE_CONFIGS, 1, 4),
          new Served(ApiKeys.DESCRIBE_DELEGATION_TOKEN, 1, 3),
          new Served(ApiKeys.DESCRIBE_GROUPS, 0, 6),
          new Served(ApiKeys.DESCRIBE_LOG_DIRS, 1, 5),
          new Served(ApiKeys.DESCRIBE_PRODUCERS, 0, 0),
          new Served(ApiKeys.DESCRIBE_QUORUM, 0, 2),
          new Served(ApiKeys.DESCRIBE_SHARE_GROUP_OFFSETS, 0, 1),
          new Served(ApiKeys.DESCRIBE_TOPIC_PARTITIONS, 0, 0),
          new Served(ApiKeys.DESCRIBE_TRANSACTIONS, 0, 0),
          new Served(ApiKeys.DESCRIBE_USER_SCRAM_CREDENTIALS, 0, 0),
          new Served(ApiKeys.ELECT_LEADERS, 0, 2),
          new Served(ApiKeys.END_TXN, 0, 5),
          new Served(ApiKeys.EXPIRE_DELEGATION_TOKEN, 1, 2),
          new Served(ApiKeys.FETCH, 4, 18),
          new Served(ApiKeys.FIND_COORDINATOR, 0, 6),
          new Served(ApiKeys.HEARTBEAT, 0, 4),
          new Served(ApiKeys.INCREMENTAL_ALTER_CONFIGS, 0, 1),
          new Served(ApiKeys.INITIALIZE_SHARE_GROUP_STATE, 0, 0),
          new Served(ApiKeys.INIT_PRODUCER_ID, 0, 5),
          new Served(ApiKeys.JOIN_GROUP, 0, 9),
          new Served(ApiKeys.LEAVE_GROUP, 0, 5),
          new Served(ApiKeys.LIST_CONFIG_RESOURCES, 0, 1),
          new Served(ApiKeys.LIST_GROUPS, 0, 5),
          new Served(ApiKeys.LIST_OFFSETS, 1, 11),
          new Served(ApiKeys.LIST_PARTITION_REASSIGNMENTS, 0, 0),
          new Served(ApiKeys.LIST_TRANSACTIONS, 0, 2),
          new Served(ApiKeys.METADATA, 0, 13),
          new Served(ApiKeys.OFFSET_COMMIT, 2, 10),
          new Served(ApiKeys.OFFSET_DELETE, 0, 0),
          new Served(ApiKeys.OFFSET_FETCH, 1, 10),
          new Served(ApiKeys.OFFSET_FOR_LEADER_EPOCH, 2, 4),
          new Served(ApiKeys.PRODUCE, 3, 13),
          new Served(ApiKeys.READ_SHARE_GROUP_STATE, 0, 0),
          new Served(ApiKeys.READ_SHARE_GROUP_STATE_SUMMARY, 0, 1),
          new Served(ApiKeys.REMOVE_RAFT_VOTER, 0, 0),
          new Served(ApiKeys.RENEW_DELEGATION_TOKEN, 1, 2),
          new Served(ApiKeys.SASL_AUTHENTICATE, 0, 2),
          new Served(ApiKeys.SASL_HANDSHAKE, 0, 1),
          new Served(ApiKeys.SHARE_ACKNOWLEDGE, 1, 2),
          new Served(ApiKeys.SHARE_FETCH, 1, 2),
          new Served(ApiKeys.SHARE_GROUP_DESCRIBE, 1, 1),
          new Served(ApiKeys.SHARE_GROUP_HEARTBEAT, 1, 1),
          new Served(ApiKeys.STREAMS_GROUP_DESCRIBE, 0, 1),
          new Served(ApiKeys.STREAMS_GROUP_HEARTBEAT, 0, 1),
          new Served(ApiKeys.STREAMS_GROUP_TOPOLOGY_DESCRIPTION_UPDATE, 0, 0),
          new Served(ApiKeys.SYNC_GROUP, 0, 5),
          new Served(ApiKeys.TXN_OFFSET_COMMIT, 0, 6),
          new Served(ApiKeys.UNREGISTER_BROKER, 0, 0),
          new Served(ApiKeys.UNREGISTER_CONTROLLER, 0, 0),
          new Served(ApiKeys.UPDATE_FEATURES, 0, 2),
          new Served(ApiKeys.WRITE_SHARE_GROUP_STATE, 0, 1),
          new Served(ApiKeys.WRITE_TXN_MARKERS, 1, 2));

  private StartupApis() {}

  /**
   * Returns the handlers for ApiVersions and the two SASL APIs. The connection itself performs the
   * authentication.
   */
  public static List<ApiHandler<?>> handlers(int nodeId) {
    return List.of(
        new ApiVersionsHandler(SERVED_LATER, Optional::empty, nodeId),
        new SaslHandshakeHandler(),
        new SaslAuthenticateHandler());
  }
}
