package io.barnabas.conformance;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.AlterConfigOp.OpType;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.AddOffsetsToTxnRequestData;
import org.apache.kafka.common.message.AlterClientQuotasRequestData;
import org.apache.kafka.common.message.AlterConfigsRequestData;
import org.apache.kafka.common.message.AlterPartitionReassignmentsRequestData;
import org.apache.kafka.common.message.AlterReplicaLogDirsRequestData;
import org.apache.kafka.common.message.AlterUserScramCredentialsRequestData;
import org.apache.kafka.common.message.ConsumerGroupDescribeRequestData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData;
import org.apache.kafka.common.message.CreateAclsRequestData;
import org.apache.kafka.common.message.CreatePartitionsRequestData;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.DeleteAclsRequestData;
import org.apache.kafka.common.message.DeleteGroupsRequestData;
import org.apache.kafka.common.message.DeleteRecordsRequestData;
import org.apache.kafka.common.message.DeleteTopicsRequestData;
import org.apache.kafka.common.message.DescribeAclsRequestData;
import org.apache.kafka.common.message.DescribeClientQuotasRequestData;
import org.apache.kafka.common.message.DescribeClusterRequestData;
import org.apache.kafka.common.message.DescribeConfigsRequestData;
import org.apache.kafka.common.message.DescribeGroupsRequestData;
import org.apache.kafka.common.message.DescribeLogDirsRequestData;
import org.apache.kafka.common.message.DescribeProducersRequestData;
import org.apache.kafka.common.message.DescribeQuorumRequestData;
import org.apache.kafka.common.message.DescribeTopicPartitionsRequestData;
import org.apache.kafka.common.message.DescribeTransactionsRequestData;
import org.apache.kafka.common.message.DescribeUserScramCredentialsRequestData;
import org.apache.kafka.common.message.ElectLeadersRequestData;
import org.apache.kafka.common.message.EndTxnRequestData;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.message.HeartbeatRequestData;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.message.JoinGroupRequestData;
import org.apache.kafka.common.message.LeaveGroupRequestData;
import org.apache.kafka.common.message.ListConfigResourcesRequestData;
import org.apache.kafka.common.message.ListGroupsRequestData;
import org.apache.kafka.common.message.ListPartitionReassignmentsRequestData;
import org.apache.kafka.common.message.ListTransactionsRequestData;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetDeleteRequestData;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData;
import org.apache.kafka.common.message.StreamsGroupDescribeRequestData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData;
import org.apache.kafka.common.message.StreamsGroupTopologyDescriptionUpdateRequestData;
import org.apache.kafka.common.message.SyncGroupRequestData;
import org.apache.kafka.common.message.UnregisterBrokerRequestData;
import org.apache.kafka.common.message.UnregisterControllerRequestData;
import org.apache.kafka.common.message.UpdateFeaturesRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.requests.ListOffsetsRequest;
import org.apache.kafka.common.requests.MetadataRequest;

/** One harmless request or more of each API that clients use, all about the same resources. */
final class AclProbes {
  static final String GROUP = "acl-group";
  static final String TRANSACTION = "acl-transaction";
  static final String USER = "acl-user";

  private static final byte ANY = 1;
  private static final int NOWHERE = 99;

  private final Subject.Topic topic;
  private final List<Probe> all = new ArrayList<>();

  /** One request. */
  record Probe(String name, ApiKeys api, int version, ApiMessage request) {}

  private AclProbes(Subject.Topic topic) {
    this.topic = topic;
  }

  /** The requests about a topic that exists. */
  static List<Probe> of(Subject.Topic topic) {
    AclProbes probes = new AclProbes(topic);
    probes.records();
    probes.metadata();
    probes.groups();
    probes.transactions();
    probes.topics();
    probes.configs();
    probes.cluster();
    probes.security();
    return probes.all;
  }

  private void add(ApiKeys api, ApiMessage request) {
    add(api, api.latestVersion(), request);
  }

  private void add(ApiKeys api, int version, ApiMessage request) {
    all.add(
        new Probe("%s v%s #%s".formatted(api.name, version, all.size()), api, version, request));
  }

  private void records() {
    add(ApiKeys.PRODUCE, 12, Requests.produce(topic, 0, 1, Requests.batch("x")));
    add(ApiKeys.PRODUCE, 13, Requests.produce(topic, 0, 1, Requests.batch("x")));
    add(ApiKeys.FETCH, 12, Requests.fetch(topic, 0, 0));
    add(ApiKeys.FETCH, 17, Requests.fetch(topic, 0, 0));
    add(
        ApiKeys.LIST_OFFSETS,
        10,
        Requests.listOffsets(topic.name(), 0, -1, ListOffsetsRequest.LATEST_TIMESTAMP));
    OffsetForLeaderEpochRequestData epochs = new OffsetForLeaderEpochRequestData().setReplicaId(-1);
    epochs
        .topics()
        .add(
            new OffsetForLeaderEpochRequestData.OffsetForLeaderTopic()
                .setTopic(topic.name())
                .setPartitions(
                    List.of(new OffsetForLeaderEpochRequestData.OffsetForLeaderPartition())));
    add(ApiKeys.OFFSET_FOR_LEADER_EPOCH, epochs);
    add(
        ApiKeys.DELETE_RECORDS,
        new DeleteRecordsRequestData()
            .setTimeoutMs(5_000)
            .setTopics(
                List.of(
                    new DeleteRecordsRequestData.DeleteRecordsTopic()
                        .setName(topic.name())
                        .setPartitions(
                            List.of(new DeleteRecordsRequestData.DeleteRecordsPartition())))));
    DescribeProducersRequestData producers = new DescribeProducersRequestData();
    producers
        .topics()
        .add(
            new DescribeProducersRequestData.TopicRequest()
                .setName(topic.name())
                .setPartitionIndexes(List.of(0)));
    add(ApiKeys.DESCRIBE_PRODUCERS, producers);
    add(ApiKeys.INIT_PRODUCER_ID, 5, new InitProducerIdRequestData().setTransactionalId(null));
  }

  private void metadata() {
    MetadataRequestData named =
        new MetadataRequestData()
            .setAllowAutoTopicCreation(false)
            .setIncludeTopicAuthorizedOperations(true)
            .setTopics(MetadataRequest.convertToMetadataRequestTopic(List.of(topic.name(), "no")));
    add(ApiKeys.METADATA, named);
    add(ApiKeys.METADATA, 9, named.duplicate().setIncludeClusterAuthorizedOperations(true));
    add(
        ApiKeys.METADATA,
        named
            .duplicate()
            .setTopics(
                List.of(
                    new MetadataRequestData.MetadataRequestTopic()
                        .setName(null)
                        .setTopicId(topic.id()))));
    add(ApiKeys.METADATA, named.duplicate().setTopics(null));
    add(
        ApiKeys.DESCRIBE_TOPIC_PARTITIONS,
        new DescribeTopicPartitionsRequestData()
            .setTopics(
                List.of(
                    new DescribeTopicPartitionsRequestData.TopicRequest().setName(topic.name()))));
    add(ApiKeys.DESCRIBE_TOPIC_PARTITIONS, new DescribeTopicPartitionsRequestData());
    add(
        ApiKeys.DESCRIBE_CLUSTER,
        new DescribeClusterRequestData().setIncludeClusterAuthorizedOperations(true));
  }

  private void groups() {
    for (int version : new int[] {9, 10}) {
      add(
          ApiKeys.OFFSET_COMMIT,
          version,
          new OffsetCommitRequestData()
              .setGroupId(GROUP)
              .setTopics(
                  List.of(
                      new OffsetCommitRequestData.OffsetCommitRequestTopic()
                          .setName(topic.name())
                          .setTopicId(topic.id())
                          .setPartitions(
                              List.of(
                                  new OffsetCommitRequestData.OffsetCommitRequestPartition())))));
      add(ApiKeys.OFFSET_FETCH, version, fetchOffsets(true));
    }
    add(ApiKeys.OFFSET_FETCH, 9, fetchOffsets(false));
    for (byte type = 0; type <= 1; type++) {
      add(
          ApiKeys.FIND_COORDINATOR,
          4,
          new FindCoordinatorRequestData().setKeyType(type).setCoordinatorKeys(List.of(GROUP)));
    }
    members();
    add(
        ApiKeys.DESCRIBE_GROUPS,
        new DescribeGroupsRequestData()
            .setGroups(List.of(GROUP))
            .setIncludeAuthorizedOperations(true));
    add(ApiKeys.LIST_GROUPS, new ListGroupsRequestData());
    add(ApiKeys.DELETE_GROUPS, 2, new DeleteGroupsRequestData().setGroupsNames(List.of("no")));
    OffsetDeleteRequestData deletion = new OffsetDeleteRequestData().setGroupId(GROUP);
    deletion
        .topics()
        .add(
            new OffsetDeleteRequestData.OffsetDeleteRequestTopic()
                .setName(topic.name())
                .setPartitions(
                    List.of(
                        new OffsetDeleteRequestData.OffsetDeleteRequestPartition()
                            .setPartitionIndex(NOWHERE))));
    add(ApiKeys.OFFSET_DELETE, deletion);
  }

  private void members() {
    add(
        ApiKeys.JOIN_GROUP,
        new JoinGroupRequestData()
            .setGroupId(GROUP)
            .setProtocolType("consumer")
            .setSessionTimeoutMs(1));
    add(
        ApiKeys.SYNC_GROUP,
        new SyncGroupRequestData()
            .setGroupId(GROUP)
            .setMemberId("x")
            .setProtocolType("consumer")
            .setProtocolName("x"));
    add(ApiKeys.HEARTBEAT, new HeartbeatRequestData().setGroupId(GROUP).setMemberId("x"));
    add(
        ApiKeys.LEAVE_GROUP,
        new LeaveGroupRequestData()
            .setGroupId(GROUP)
            .setMembers(List.of(new LeaveGroupRequestData.MemberIdentity().setMemberId("x"))));
    add(
        ApiKeys.CONSUMER_GROUP_HEARTBEAT,
        new ConsumerGroupHeartbeatRequestData()
            .setGroupId(GROUP)
            .setMemberId("x")
            .setMemberEpoch(5)
            .setSubscribedTopicNames(List.of(topic.name())));
    add(
        ApiKeys.CONSUMER_GROUP_DESCRIBE,
        new ConsumerGroupDescribeRequestData().setGroupIds(List.of(GROUP)));
    ofStreamsGroups();
  }

  private void ofStreamsGroups() {
    // The topic's ACLs are checked before the epoch, which is wrong for a member that joins.
    var reader =
        new StreamsGroupHeartbeatRequestData.Subtopology()
            .setSubtopologyId("0")
            .setSourceTopics(List.of(topic.name()));
    add(
        ApiKeys.STREAMS_GROUP_HEARTBEAT,
        new StreamsGroupHeartbeatRequestData()
            .setGroupId(GROUP)
            .setMemberId("x")
            .setMemberEpoch(5)
            .setTopology(
                new StreamsGroupHeartbeatRequestData.Topology().setSubtopologies(List.of(reader))));
    add(
        ApiKeys.STREAMS_GROUP_DESCRIBE,
        new StreamsGroupDescribeRequestData().setGroupIds(List.of(GROUP)));
    var update = new StreamsGroupTopologyDescriptionUpdateRequestData().setGroupId(GROUP);
    add(ApiKeys.STREAMS_GROUP_TOPOLOGY_DESCRIPTION_UPDATE, update.setMemberId("x"));
  }

  private OffsetFetchRequestData fetchOffsets(boolean ofTopic) {
    OffsetFetchRequestData.OffsetFetchRequestGroup group =
        new OffsetFetchRequestData.OffsetFetchRequestGroup().setGroupId(GROUP);
    return new OffsetFetchRequestData()
        .setGroups(
            List.of(
                group.setTopics(
                    ofTopic
                        ? List.of(
                            new OffsetFetchRequestData.OffsetFetchRequestTopics()
                                .setName(topic.name())
                                .setTopicId(topic.id())
                                .setPartitionIndexes(List.of(0)))
                        : null)));
  }

  private void transactions() {
    add(
        ApiKeys.INIT_PRODUCER_ID,
        5,
        new InitProducerIdRequestData()
            .setTransactionalId(TRANSACTION)
            .setProducerId(1)
            .setProducerEpoch((short) -1));
    add(ApiKeys.ADD_PARTITIONS_TO_TXN, 3, TransactionRequests.addPartitions(topic, TRANSACTION));
    add(ApiKeys.ADD_PARTITIONS_TO_TXN, 5, TransactionRequests.verify(topic, TRANSACTION));
    add(
        ApiKeys.ADD_OFFSETS_TO_TXN,
        new AddOffsetsToTxnRequestData().setTransactionalId(TRANSACTION).setGroupId(GROUP));
    add(ApiKeys.END_TXN, 4, new EndTxnRequestData().setTransactionalId(TRANSACTION));
    add(ApiKeys.TXN_OFFSET_COMMIT, 4, TransactionRequests.commit(topic, TRANSACTION, GROUP));
    add(ApiKeys.WRITE_TXN_MARKERS, 1, TransactionRequests.markerNowhere());
    add(ApiKeys.LIST_TRANSACTIONS, new ListTransactionsRequestData());
    add(
        ApiKeys.DESCRIBE_TRANSACTIONS,
        new DescribeTransactionsRequestData().setTransactionalIds(List.of(TRANSACTION, "no")));
  }

  private void topics() {
    CreateTopicsRequestData creation =
        new CreateTopicsRequestData().setTimeoutMs(5_000).setValidateOnly(true);
    for (String name : List.of("acl-new", "other-new")) {
      creation
          .topics()
          .add(
              new CreateTopicsRequestData.CreatableTopic()
                  .setName(name)
                  .setNumPartitions(1)
                  .setReplicationFactor((short) 1));
    }
    add(ApiKeys.CREATE_TOPICS, creation);
    add(
        ApiKeys.DELETE_TOPICS,
        new DeleteTopicsRequestData()
            .setTimeoutMs(5_000)
            .setTopics(
                List.of(
                    new DeleteTopicsRequestData.DeleteTopicState().setName("acl-no"),
                    new DeleteTopicsRequestData.DeleteTopicState()
                        .setName(null)
                        .setTopicId(new Uuid(1, 2)))));
    CreatePartitionsRequestData partitions =
        new CreatePartitionsRequestData().setTimeoutMs(5_000).setValidateOnly(true);
    partitions
        .topics()
        .add(
            new CreatePartitionsRequestData.CreatePartitionsTopic()
                .setName(topic.name())
                .setCount(3)
                .setAssignments(null));
    add(ApiKeys.CREATE_PARTITIONS, partitions);
  }

  private void configs() {
    List<ConfigResource> resources =
        List.of(
            new ConfigResource(ConfigResource.Type.TOPIC, topic.name()),
            new ConfigResource(ConfigResource.Type.BROKER, ""),
            new ConfigResource(ConfigResource.Type.GROUP, GROUP));
    add(
        ApiKeys.DESCRIBE_CONFIGS,
        new DescribeConfigsRequestData()
            .setResources(
                resources.stream()
                    .map(each ->
                        new DescribeConfigsRequestData.DescribeConfigsResource()
                            .setResourceType(each.type().id())
                            .setResourceName(each.name()))
                    .collect(Collectors.toList())));
    IncrementalAlterConfigsRequestData changes =
        new IncrementalAlterConfigsRequestData().setValidateOnly(true);
    AlterConfigsRequestData old = new AlterConfigsRequestData().setValidateOnly(true);
    for (ConfigResource each : resources) {
      IncrementalAlterConfigsRequestData.AlterConfigsResource change =
          new IncrementalAlterConfigsRequestData.AlterConfigsResource()
              .setResourceType(each.type().id())
              .setResourceName(each.name());
      change
          .configs()
          .add(
              new IncrementalAlterConfigsRequestData.AlterableConfig()
                  .setName("nothing")
                  .setConfigOperation(OpType.DELETE.id())
                  .setValue(null));
      changes.resources().add(change);
      old.resources()
          .add(
              new AlterConfigsRequestData.AlterConfigsResource()
                  .setResourceType(each.type().id())
                  .setResourceName(each.name()));
    }
    add(ApiKeys.INCREMENTAL_ALTER_CONFIGS, changes);
    add(ApiKeys.ALTER_CONFIGS, old);
    add(ApiKeys.LIST_CONFIG_RESOURCES, new ListConfigResourcesRequestData());
  }

  private void cluster() {
    AlterReplicaLogDirsRequestData moves = new AlterReplicaLogDirsRequestData();
    AlterReplicaLogDirsRequestData.AlterReplicaLogDir move =
        new AlterReplicaLogDirsRequestData.AlterReplicaLogDir().setPath("/nowhere");
    move.topics()
        .add(
            new AlterReplicaLogDirsRequestData.AlterReplicaLogDirTopic()
                .setName(topic.name())
                .setPartitions(List.of(0)));
    moves.dirs().add(move);
    add(ApiKeys.ALTER_REPLICA_LOG_DIRS, moves);
    add(ApiKeys.DESCRIBE_LOG_DIRS, new DescribeLogDirsRequestData().setTopics(null));
    ElectLeadersRequestData election = new ElectLeadersRequestData().setTimeoutMs(5_000);
    election
        .topicPartitions()
        .add(
            new ElectLeadersRequestData.TopicPartitions()
                .setTopic(topic.name())
                .setPartitions(List.of(0)));
    add(ApiKeys.ELECT_LEADERS, election);
    add(
        ApiKeys.ALTER_PARTITION_REASSIGNMENTS,
        new AlterPartitionReassignmentsRequestData()
            .setTopics(
                List.of(
                    new AlterPartitionReassignmentsRequestData.ReassignableTopic()
                        .setName(topic.name())
                        .setPartitions(
                            List.of(
                                new AlterPartitionReassignmentsRequestData.ReassignablePartition()
                                    .setReplicas(null))))));
    add(
        ApiKeys.LIST_PARTITION_REASSIGNMENTS,
        new ListPartitionReassignmentsRequestData().setTopics(null));
    add(ApiKeys.UPDATE_FEATURES, new UpdateFeaturesRequestData().setValidateOnly(true));
    add(ApiKeys.UNREGISTER_BROKER, new UnregisterBrokerRequestData().setBrokerId(NOWHERE));
    var unregister = new UnregisterControllerRequestData().setControllerId(NOWHERE);
    add(ApiKeys.UNREGISTER_CONTROLLER, unregister);
    add(
        ApiKeys.DESCRIBE_QUORUM,
        new DescribeQuorumRequestData()
            .setTopics(
                List.of(
                    new DescribeQuorumRequestData.TopicData()
                        .setTopicName("__cluster_metadata")
                        .setPartitions(List.of(new DescribeQuorumRequestData.PartitionData())))));
  }

  private void security() {
    add(
        ApiKeys.DESCRIBE_ACLS,
        new DescribeAclsRequestData()
            .setResourceTypeFilter(ANY)
            .setPatternTypeFilter(ANY)
            .setOperation(ANY)
            .setPermissionType(ANY)
            .setPrincipalFilter("User:no"));
    add(
        ApiKeys.DELETE_ACLS,
        new DeleteAclsRequestData()
            .setFilters(
                List.of(
                    new DeleteAclsRequestData.DeleteAclsFilter()
                        .setResourceTypeFilter(ANY)
                        .setPatternTypeFilter(ANY)
                        .setOperation(ANY)
                        .setPermissionType(ANY)
                        .setPrincipalFilter("User:no"))));
    add(
        ApiKeys.CREATE_ACLS,
        new CreateAclsRequestData()
            .setCreations(
                List.of(
                    new CreateAclsRequestData.AclCreation()
                        .setResourceType((byte) 2)
                        .setResourceName("")
                        .setPrincipal("User:no")
                        .setHost("*")
                        .setOperation((byte) 3)
                        .setPermissionType((byte) 3))));
    add(ApiKeys.DESCRIBE_CLIENT_QUOTAS, new DescribeClientQuotasRequestData());
    add(
        ApiKeys.ALTER_CLIENT_QUOTAS,
        new AlterClientQuotasRequestData()
            .setValidateOnly(true)
            .setEntries(
                List.of(
                    new AlterClientQuotasRequestData.EntryData()
                        .setEntity(
                            List.of(
                                new AlterClientQuotasRequestData.EntityData()
                                    .setEntityType("user")
                                    .setEntityName(USER))))));
    add(ApiKeys.DESCRIBE_USER_SCRAM_CREDENTIALS, new DescribeUserScramCredentialsRequestData());
    add(
        ApiKeys.ALTER_USER_SCRAM_CREDENTIALS,
        new AlterUserScramCredentialsRequestData()
            .setDeletions(
                List.of(
                    new AlterUserScramCredentialsRequestData.ScramCredentialDeletion()
                        .setName(USER)
                        .setMechanism((byte) 1))));
  }

  /** The partition that the requests are about. */
  static TopicPartition partition(Subject.Topic topic) {
    return new TopicPartition(topic.name(), 0);
  }
}
