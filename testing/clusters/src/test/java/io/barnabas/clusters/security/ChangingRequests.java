package io.barnabas.clusters.security;

import io.barnabas.api.simulated.Requests;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.AddRaftVoterRequestData;
import org.apache.kafka.common.message.AlterClientQuotasRequestData;
import org.apache.kafka.common.message.AlterConfigsRequestData;
import org.apache.kafka.common.message.AlterPartitionReassignmentsRequestData;
import org.apache.kafka.common.message.AlterPartitionReassignmentsRequestData.ReassignablePartition;
import org.apache.kafka.common.message.AlterPartitionReassignmentsRequestData.ReassignableTopic;
import org.apache.kafka.common.message.AlterReplicaLogDirsRequestData;
import org.apache.kafka.common.message.AlterReplicaLogDirsRequestData.AlterReplicaLogDir;
import org.apache.kafka.common.message.AlterReplicaLogDirsRequestData.AlterReplicaLogDirTopic;
import org.apache.kafka.common.message.AlterShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.AlterUserScramCredentialsRequestData;
import org.apache.kafka.common.message.AlterUserScramCredentialsRequestData.ScramCredentialDeletion;
import org.apache.kafka.common.message.CreateAclsRequestData;
import org.apache.kafka.common.message.CreateAclsRequestData.AclCreation;
import org.apache.kafka.common.message.CreateDelegationTokenRequestData;
import org.apache.kafka.common.message.CreatePartitionsRequestData;
import org.apache.kafka.common.message.CreatePartitionsRequestData.CreatePartitionsTopic;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.DeleteAclsRequestData;
import org.apache.kafka.common.message.DeleteAclsRequestData.DeleteAclsFilter;
import org.apache.kafka.common.message.DeleteGroupsRequestData;
import org.apache.kafka.common.message.DeleteRecordsRequestData;
import org.apache.kafka.common.message.DeleteRecordsRequestData.DeleteRecordsPartition;
import org.apache.kafka.common.message.DeleteRecordsRequestData.DeleteRecordsTopic;
import org.apache.kafka.common.message.DeleteShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.DeleteTopicsRequestData;
import org.apache.kafka.common.message.DeleteTopicsRequestData.DeleteTopicState;
import org.apache.kafka.common.message.ElectLeadersRequestData;
import org.apache.kafka.common.message.ExpireDelegationTokenRequestData;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData;
import org.apache.kafka.common.message.OffsetDeleteRequestData;
import org.apache.kafka.common.message.RemoveRaftVoterRequestData;
import org.apache.kafka.common.message.RenewDelegationTokenRequestData;
import org.apache.kafka.common.message.UnregisterBrokerRequestData;
import org.apache.kafka.common.message.UnregisterControllerRequestData;
import org.apache.kafka.common.message.UpdateFeaturesRequestData;
import org.apache.kafka.common.message.WriteTxnMarkersRequestData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourceType;

/**
 * One request of each API that changes the cluster. Most are about the topic "t". Those with a time
 * limit have 0 ms.
 */
final class ChangingRequests {
  private static final byte TOPIC = ConfigResource.Type.TOPIC.id();

  private ChangingRequests() {}

  private static ApiMessage resetOfShareGroup() {
    var request = new AlterShareGroupOffsetsRequestData().setGroupId("q");
    request
        .topics()
        .add(
            new AlterShareGroupOffsetsRequestData.AlterShareGroupOffsetsRequestTopic()
                .setTopicName("t")
                .setPartitions(
                    List.of(
                        new AlterShareGroupOffsetsRequestData
                            .AlterShareGroupOffsetsRequestPartition())));
    return request;
  }

  static List<ApiMessage> all() {
    return Stream.of(ofData(), ofSettings(), ofUsers(), ofNodes(), ofTopics())
        .flatMap(List::stream)
        .toList();
  }

  private static List<ApiMessage> ofTopics() {
    var create = new CreateTopicsRequestData().setTimeoutMs(0);
    create.topics().add(Requests.topic("new", 1, 1, Map.of()));
    var extend = new CreatePartitionsRequestData();
    extend.topics().add(new CreatePartitionsTopic().setName("t").setCount(2).setAssignments(null));
    var move = new ReassignableTopic().setName("t");
    move.partitions().add(new ReassignablePartition());
    var elect = new ElectLeadersRequestData().setTimeoutMs(0);
    elect
        .topicPartitions()
        .add(new ElectLeadersRequestData.TopicPartitions().setTopic("t").setPartitions(List.of(0)));
    Uuid id = new Uuid(7, 7);
    List<DeleteTopicState> deleted =
        List.of(
            new DeleteTopicState().setName("t"),
            new DeleteTopicState().setName("both").setTopicId(new Uuid(8, 8)),
            new DeleteTopicState().setName(null).setTopicId(id));
    return List.of(
        create,
        extend,
        new AlterPartitionReassignmentsRequestData().setTimeoutMs(0).setTopics(List.of(move)),
        elect,
        new DeleteTopicsRequestData().setTopics(deleted));
  }

  private static List<ApiMessage> ofData() {
    var records = new DeleteRecordsTopic().setName("t");
    records.partitions().add(new DeleteRecordsPartition());
    var offsets = new OffsetDeleteRequestData().setGroupId("g");
    var directory = new AlterReplicaLogDir().setPath("/other");
    directory.topics().add(new AlterReplicaLogDirTopic().setName("t").setPartitions(List.of(0)));
    var directories = new AlterReplicaLogDirsRequestData();
    directories.dirs().add(directory);
    var marker = new WriteTxnMarkersRequestData.WritableTxnMarker().setProducerId(7);
    marker
        .topics()
        .add(
            new WriteTxnMarkersRequestData.WritableTxnMarkerTopic()
                .setName("t")
                .setPartitionIndexes(List.of(0)));
    return List.of(
        new DeleteRecordsRequestData().setTopics(List.of(records)),
        offsets,
        resetOfShareGroup(),
        new DeleteShareGroupOffsetsRequestData()
            .setGroupId("q")
            .setTopics(
                List.of(
                    new DeleteShareGroupOffsetsRequestData.DeleteShareGroupOffsetsRequestTopic()
                        .setTopicName("t"))),
        new DeleteGroupsRequestData().setGroupsNames(List.of("g")),
        directories,
        new WriteTxnMarkersRequestData().setMarkers(List.of(marker)));
  }

  /** The first sets retention.ms to 7, the second replaces it with segment.ms. */
  private static List<ApiMessage> ofSettings() {
    var some =
        new IncrementalAlterConfigsRequestData.AlterConfigsResource()
            .setResourceType(TOPIC)
            .setResourceName("t");
    some.configs()
        .add(
            new IncrementalAlterConfigsRequestData.AlterableConfig()
                .setName("retention.ms")
                .setValue("7"));
    var incremental = new IncrementalAlterConfigsRequestData();
    incremental.resources().add(some);
    var all =
        new AlterConfigsRequestData.AlterConfigsResource()
            .setResourceType(TOPIC)
            .setResourceName("t");
    all.configs()
        .add(new AlterConfigsRequestData.AlterableConfig().setName("segment.ms").setValue("90000"));
    var replacing = new AlterConfigsRequestData();
    replacing.resources().add(all);
    return List.of(incremental, replacing);
  }

  private static List<ApiMessage> ofUsers() {
    var quota = new AlterClientQuotasRequestData.EntryData();
    quota
        .entity()
        .add(
            new AlterClientQuotasRequestData.EntityData().setEntityType("user").setEntityName("u"));
    quota
        .ops()
        .add(new AlterClientQuotasRequestData.OpData().setKey("producer_byte_rate").setValue(2e7));
    AclCreation acl =
        new AclCreation()
            .setResourceType(ResourceType.GROUP.code())
            .setResourceName("g")
            .setResourcePatternType(PatternType.LITERAL.code())
            .setPrincipal("User:u")
            .setHost("*")
            .setOperation(AclOperation.READ.code())
            .setPermissionType(AclPermissionType.ALLOW.code());
    DeleteAclsFilter filter =
        new DeleteAclsFilter()
            .setResourceTypeFilter(acl.resourceType())
            .setResourceNameFilter(acl.resourceName())
            .setPrincipalFilter(acl.principal())
            .setHostFilter(acl.host())
            .setOperation(acl.operation())
            .setPermissionType(acl.permissionType());
    return List.of(
        new AlterClientQuotasRequestData().setEntries(List.of(quota)),
        new CreateAclsRequestData().setCreations(List.of(acl)),
        new DeleteAclsRequestData().setFilters(List.of(filter)),
        new AlterUserScramCredentialsRequestData()
            .setDeletions(List.of(new ScramCredentialDeletion().setName("u"))),
        new CreateDelegationTokenRequestData(),
        new RenewDelegationTokenRequestData(),
        new ExpireDelegationTokenRequestData());
  }

  private static List<ApiMessage> ofNodes() {
    var features = new UpdateFeaturesRequestData().setTimeoutMs(0);
    features.featureUpdates().add(new UpdateFeaturesRequestData.FeatureUpdateKey().setFeature("f"));
    return List.of(
        features,
        new UnregisterBrokerRequestData().setBrokerId(9),
        new UnregisterControllerRequestData().setControllerId(9),
        new AddRaftVoterRequestData().setVoterId(9),
        new RemoveRaftVoterRequestData().setVoterId(9));
  }
}
