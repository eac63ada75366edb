package io.barnabas.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.api.ProduceChecks;
import io.barnabas.api.audit.AuditLog;
import io.barnabas.api.audit.AuditTrail;
import io.barnabas.api.audit.Auditor;
import io.barnabas.api.audit.Change;
import io.barnabas.api.simulated.ControlNode;
import io.barnabas.api.simulated.FakeCall;
import io.barnabas.api.simulated.FakeCoordinator;
import io.barnabas.api.verification.TransactionVerifier;
import io.barnabas.balancer.BalancerFeature;
import io.barnabas.cluster.configs.ConfigsFeature;
import io.barnabas.cluster.partitions.PartitionsFeature;
import io.barnabas.cluster.topics.TopicsFeature;
import io.barnabas.groups.GroupsFeature;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.records.RecordsFeature;
import io.barnabas.records.fetch.FetchLimits;
import io.barnabas.records.stream.StreamMode;
import io.barnabas.security.credentials.StoredCredentials;
import io.barnabas.security.handlers.SecurityFeature;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.AlterPartitionReassignmentsRequestData;
import org.apache.kafka.common.message.AlterPartitionReassignmentsRequestData.ReassignablePartition;
import org.apache.kafka.common.message.AlterPartitionReassignmentsRequestData.ReassignableTopic;
import org.apache.kafka.common.message.AlterPartitionReassignmentsResponseData;
import org.apache.kafka.common.message.AlterUserScramCredentialsRequestData;
import org.apache.kafka.common.message.AlterUserScramCredentialsRequestData.ScramCredentialDeletion;
import org.apache.kafka.common.message.AlterUserScramCredentialsResponseData;
import org.apache.kafka.common.message.CreateAclsRequestData;
import org.apache.kafka.common.message.CreateAclsRequestData.AclCreation;
import org.apache.kafka.common.message.CreateAclsResponseData;
import org.apache.kafka.common.message.CreateAclsResponseData.AclCreationResult;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.CreateTopicsResponseData;
import org.apache.kafka.common.message.CreateTopicsResponseData.CreatableTopicResult;
import org.apache.kafka.common.message.DeleteRecordsRequestData;
import org.apache.kafka.common.message.DeleteRecordsRequestData.DeleteRecordsPartition;
import org.apache.kafka.common.message.DeleteRecordsRequestData.DeleteRecordsTopic;
import org.apache.kafka.common.message.DeleteRecordsResponseData;
import org.apache.kafka.common.message.DeleteRecordsResponseData.DeleteRecordsPartitionResult;
import org.apache.kafka.common.message.DeleteRecordsResponseData.DeleteRecordsTopicResult;
import org.apache.kafka.common.message.ElectLeadersRequestData;
import org.apache.kafka.common.message.ElectLeadersResponseData;
import org.apache.kafka.common.message.ElectLeadersResponseData.PartitionResult;
import org.apache.kafka.common.message.ElectLeadersResponseData.ReplicaElectionResult;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData.AlterConfigsResource;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData.AlterableConfig;
import org.apache.kafka.common.message.IncrementalAlterConfigsResponseData;
import org.apache.kafka.common.message.OffsetDeleteRequestData;
import org.apache.kafka.common.message.OffsetDeleteResponseData;
import org.apache.kafka.common.message.OffsetDeleteResponseData.OffsetDeleteResponsePartition;
import org.apache.kafka.common.message.OffsetDeleteResponseData.OffsetDeleteResponseTopic;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourceType;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The changes that the features' auditors find in requests and their responses. */
class AuditorsTest {

  private static final short REFUSED = Errors.INVALID_REQUEST.code();

  private static void run(ControlNode.Body body) {
    ControlNode.run(
        NodeCatalog.SETTINGS,
        node -> {
          TransactionVerifier verifier =
              new TransactionVerifier(node.world(), FakeCoordinator.none());
          node.install(
              new RecordsFeature(
                  node.world(),
                  node::image,
                  node.replicas(),
                  node.quotas(),
                  verifier,
                  FetchLimits.of(node.settings().atStart(), Set.of()),
                  () -> StreamMode.NEVER,
                  ProduceChecks.NONE),
              new TopicsFeature(
                  node.world().randomness(),
                  node.settings(),
                  node::image,
                  node.writer(),
                  node.quotas()),
              new PartitionsFeature(
                  node.world(),
                  node.settings().atStart(),
                  node.controller(),
                  node.writer(),
                  Optional.empty()),
              new BalancerFeature(
                  node.world(),
                  node.settings(),
                  node.controller(),
                  node.client(),
                  _ -> Optional.empty()),
              new ConfigsFeature(
                  node.settings(),
                  node::image,
                  node.writer(),
                  (_, _) -> false,
                  _ -> CompletableFuture.completedFuture(Set.of())),
              new GroupsFeature(
                  node.world(),
                  node.settings().atStart(),
                  node.controller(),
                  node.replicas(),
                  node.client(),
                  verifier,
                  Optional.empty()),
              new SecurityFeature(
                  node.world(),
                  node.settings().atStart(),
                  node.controller(),
                  node.writer(),
                  new AuditLog(node.world().clock(), new AuditTrail(node.world(), 1, false)),
                  new StoredCredentials(),
                  Optional.empty(),
                  List.of()));
          body.run(node);
        });
  }

  /** The changes that the auditor of the request's route lists. */
  private static List<Change> changes(ApiMessage request, ApiMessage response) {
    List<Change> changes = new ArrayList<>();
    run(node -> {
      Auditor auditor = node.route(ApiKeys.forId(request.apiKey())).auditor().orElseThrow();
      if (auditor.covers(request, new FakeCall(0))) {
        changes.addAll(
            auditor.changesWithinLimits(request, response, ClusterImage.empty("cluster")));
      }
    });
    return changes;
  }

  private static List<String> told(ApiMessage request, ApiMessage response) {
    return changes(request, response).stream().map(Change::toString).toList();
  }

  @Test
  void manyRefusedPartitionsWithALongNameTakeLittleMemoryAndHideNoDeletion() {
    DeleteRecordsTopicResult unknown = new DeleteRecordsTopicResult().setName("x".repeat(32_000));
    for (int i = 0; i < 6_000; i++) {
      unknown
          .partitions()
          .add(new DeleteRecordsPartitionResult().setPartitionIndex(i).setErrorCode(REFUSED));
    }
    DeleteRecordsTopicResult known = new DeleteRecordsTopicResult().setName("orders");
    known.partitions().add(new DeleteRecordsPartitionResult().setLowWatermark(7));
    DeleteRecordsResponseData response = new DeleteRecordsResponseData();
    response.topics().addAll(List.of(unknown, known));
    List<String> told = told(new DeleteRecordsRequestData(), response);
    assertThat(told.size()).isEqualTo(5_001);
    assertThat(told.getFirst().length()).isLessThan(400);
    assertThat(told.getLast())
        .isEqualTo("deleted the records of the partition orders-0 before offset 7");
  }

  @Test
  void aMoveNamesOnlyItsFirstBrokers() {
    var partition = new AlterPartitionReassignmentsRequestData.ReassignablePartition();
    var topic = new AlterPartitionReassignmentsRequestData.ReassignableTopic().setName("t");
    topic.partitions().add(partition.setReplicas(Collections.nCopies(10_000, 7)));
    var result = new AlterPartitionReassignmentsResponseData.ReassignableTopicResponse();
    result
        .setName("t")
        .partitions()
        .add(new AlterPartitionReassignmentsResponseData.ReassignablePartitionResponse());
    assertThat(
            told(
                new AlterPartitionReassignmentsRequestData().setTopics(List.of(topic)),
                new AlterPartitionReassignmentsResponseData().setResponses(List.of(result))))
        .containsExactly(
            "ordered the move of the partition t-0 to the brokers " + Collections.nCopies(20, 7));
  }

  @Test
  void aDeletionThatWasNotReplicatedInTimeMayHaveHappened() {
    assertThat(new Change(Change.Deed.DELETE, "group g", Errors.COORDINATOR_NOT_AVAILABLE.code()))
        .hasToString("may have deleted the group g (COORDINATOR_NOT_AVAILABLE)");
  }

  @Test
  void eachTopicIsNamedWithItsOutcome() {
    CreateTopicsResponseData response = new CreateTopicsResponseData();
    response.topics().add(new CreatableTopicResult().setName("a"));
    response.topics().add(new CreatableTopicResult().setName("b").setErrorCode((short) 36));
    response.topics().add(new CreatableTopicResult().setName("c").setErrorCode((short) 7));
    assertThat(told(new CreateTopicsRequestData(), response))
        .containsExactly(
            "created the topic a",
            "could not create the topic b (TOPIC_ALREADY_EXISTS)",
            "may have created the topic c (REQUEST_TIMED_OUT)");
    assertThat(told(new CreateTopicsRequestData().setValidateOnly(true), response)).isEmpty();
  }

  @Test
  void eachPartitionOfAMoveIsNamedWithItsOutcome() {
    AlterPartitionReassignmentsRequestData request = new AlterPartitionReassignmentsRequestData();
    request
        .topics()
        .add(
            new ReassignableTopic()
                .setName("a")
                .setPartitions(
                    List.of(
                        new ReassignablePartition().setPartitionIndex(0).setReplicas(List.of(1, 2)),
                        new ReassignablePartition().setPartitionIndex(1).setReplicas(List.of(9)),
                        new ReassignablePartition().setPartitionIndex(2).setReplicas(null))));
    AlterPartitionReassignmentsResponseData response =
        new AlterPartitionReassignmentsResponseData();
    response
        .responses()
        .add(
            new AlterPartitionReassignmentsResponseData.ReassignableTopicResponse()
                .setName("a")
                .setPartitions(
                    List.of(
                        new AlterPartitionReassignmentsResponseData.ReassignablePartitionResponse()
                            .setPartitionIndex(0),
                        new AlterPartitionReassignmentsResponseData.ReassignablePartitionResponse()
                            .setPartitionIndex(1)
                            .setErrorCode(REFUSED),
                        new AlterPartitionReassignmentsResponseData.ReassignablePartitionResponse()
                            .setPartitionIndex(2))));
    assertThat(told(request, response))
        .containsExactly(
            "ordered the move of the partition a-0 to the brokers [1, 2]",
            "could not order the move of the partition a-1 to the brokers [9] (INVALID_REQUEST)",
            "cancelled the move of the partition a-2");
  }

  @Test
  void electionsAreNamed() {
    ElectLeadersResponseData response = new ElectLeadersResponseData();
    response
        .replicaElectionResults()
        .add(
            new ReplicaElectionResult()
                .setTopic("a")
                .setPartitionResult(
                    List.of(
                        new PartitionResult().setPartitionId(0),
                        new PartitionResult().setPartitionId(1).setErrorCode(REFUSED))));
    assertThat(told(new ElectLeadersRequestData().setElectionType((byte) 1), response))
        .containsExactly(
            "elected a leader of the partition a-0, in sync or not",
            "could not elect a leader of the partition a-1, in sync or not (INVALID_REQUEST)");
  }

  @Test
  void deletedPasswordsAreNotCalledChanged() {
    AlterUserScramCredentialsRequestData request = new AlterUserScramCredentialsRequestData();
    request
        .upsertions()
        .add(new AlterUserScramCredentialsRequestData.ScramCredentialUpsertion().setName("alice"));
    request.deletions().add(new ScramCredentialDeletion().setName("bob"));
    AlterUserScramCredentialsResponseData response = new AlterUserScramCredentialsResponseData();
    response
        .results()
        .add(
            new AlterUserScramCredentialsResponseData.AlterUserScramCredentialsResult()
                .setUser("alice"));
    response
        .results()
        .add(
            new AlterUserScramCredentialsResponseData.AlterUserScramCredentialsResult()
                .setUser("bob"));
    assertThat(told(request, response))
        .containsExactly("set a password of the user alice", "deleted a password of the user bob");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "TOPIC | retention.ms | NONE | retention.ms from (default) to 7",
        "TOPIC | retention.ms | INVALID_CONFIG | retention.ms (INVALID_CONFIG)",
        "BROKER | log.retention.ms | NONE | log.retention.ms from (default) to 7",
        "BROKER | ssl.key.password | NONE | ssl.key.password",
        "BROKER | listener.name.a.plain.sasl.jaas.config | NONE |"
            + " listener.name.a.plain.sasl.jaas.config",
        "BROKER_LOGGER | root | NONE | root to 7"
      })
  void settingsHaveTheirValuesUnlessTheyMayBeSecret(
      ConfigResource.Type type, String name, Errors error, String words) {
    AlterConfigsResource resource =
        new AlterConfigsResource().setResourceType(type.id()).setResourceName("1");
    resource.configs().add(new AlterableConfig().setName(name).setValue("7"));
    IncrementalAlterConfigsRequestData request = new IncrementalAlterConfigsRequestData();
    request.resources().add(resource);
    IncrementalAlterConfigsResponseData response = new IncrementalAlterConfigsResponseData();
    response
        .responses()
        .add(
            new IncrementalAlterConfigsResponseData.AlterConfigsResourceResponse()
                .setResourceType(type.id())
                .setResourceName("1")
                .setErrorCode(error.code()));

    assertThat(told(request, response)).singleElement().asString().endsWith(" 1: " + words);
  }

  @Test
  void rulesAreNamedAsTheRequestHasThem() {
    CreateAclsRequestData request = new CreateAclsRequestData();
    for (PatternType kind : List.of(PatternType.LITERAL, PatternType.PREFIXED)) {
      request
          .creations()
          .add(
              new AclCreation()
                  .setPermissionType(AclPermissionType.ALLOW.code())
                  .setPrincipal("User:bob")
                  .setHost(kind == PatternType.LITERAL ? "*" : "10.0.0.7")
                  .setOperation(AclOperation.READ.code())
                  .setResourceType(ResourceType.TOPIC.code())
                  .setResourcePatternType(kind.code())
                  .setResourceName("a"));
    }
    CreateAclsResponseData response =
        new CreateAclsResponseData()
            .setResults(
                List.of(new AclCreationResult().setErrorCode(REFUSED), new AclCreationResult()));
    assertThat(told(request, response))
        .containsExactly(
            "could not create the ACL ALLOW User:bob READ TOPIC a (INVALID_REQUEST)",
            "created the ACL ALLOW User:bob READ PREFIXED TOPIC a from 10.0.0.7");
  }

  private static List<Change> deletedRecords(Errors error, String... topics) {
    DeleteRecordsRequestData request = new DeleteRecordsRequestData();
    DeleteRecordsResponseData response = new DeleteRecordsResponseData();
    for (String topic : topics) {
      DeleteRecordsPartition asked = new DeleteRecordsPartition().setOffset(7);
      request.topics().add(new DeleteRecordsTopic().setName(topic).setPartitions(List.of(asked)));
      DeleteRecordsTopicResult result = new DeleteRecordsTopicResult().setName(topic);
      result.partitions().add(new DeleteRecordsPartitionResult().setErrorCode(error.code()));
      response.topics().add(result);
    }
    return changes(request, response);
  }

  /** The leader has deleted the records, also if too few replicas are in the ISR. */
  @Test
  void deletedRecordsAreNamedWithTheirOffset() {
    assertThat(
            Stream.of(Errors.NONE, Errors.NOT_ENOUGH_REPLICAS_AFTER_APPEND)
                .map(error -> deletedRecords(error, "a").getFirst().toString()))
        .containsExactly(
            "deleted the records of the partition a-0 before offset 7",
            "may have deleted the records of the partition a-0 before offset 7"
                + " (NOT_ENOUGH_REPLICAS_AFTER_APPEND)");
  }

  @Test
  void aDeletedOffsetIsNamedWithItsGroupAndPartition() {
    OffsetDeleteResponseTopic topic = new OffsetDeleteResponseTopic().setName("a");
    topic.partitions().add(new OffsetDeleteResponsePartition().setPartitionIndex(3));
    OffsetDeleteResponseData response = new OffsetDeleteResponseData();
    response.topics().add(topic);
    assertThat(told(new OffsetDeleteRequestData().setGroupId("g"), response))
        .containsExactly("deleted the offset of the group g for the partition a-3");
  }
}
