package io.barnabas.clusters.security;

import static io.barnabas.clusters.security.AuditTopicTest.awaitRecord;
import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.api.simulated.Requests;
import io.barnabas.api.simulated.TestClient;
import io.barnabas.clusters.fixtures.SimulatedCluster;
import io.barnabas.clusters.fixtures.TransactionalClient;
import io.barnabas.security.commands.CreateDelegationToken;
import io.barnabas.world.simulated.fixtures.NodeLanguage;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.message.CreateDelegationTokenRequestData;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitResponseData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData.Subtopology;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData.TopicInfo;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Every change of the cluster is audited, whichever request makes it. */
@ExtendWith(NodeLanguage.class)
class AuditedApisTest {
  /** A new API belongs into one of these three lists, or into {@link ChangingRequests}. */
  private static final String READING =
      "ApiVersions SaslHandshake SaslAuthenticate Fetch OffsetFetch OffsetForLeaderEpoch"
          + " ConsumerGroupDescribe StreamsGroupDescribe ShareGroupDescribe Describe.* List.*";

  /** The ordinary work of producers, consumers and nodes. */
  private static final String ROUTINE =
      "Produce AddPartitionsToTxn AddOffsetsToTxn TxnOffsetCommit EndTxn JoinGroup"
          + " SyncGroup Heartbeat LeaveGroup ConsumerGroupHeartbeat GetTelemetrySubscriptions"
          + " PushTelemetry Envelope BrokerRegistration BrokerHeartbeat ControllerRegistration"
          + " StreamsGroupTopologyDescriptionUpdate ShareGroupHeartbeat ShareFetch"
          + " ShareAcknowledge .*ShareGroupState ReadShareGroupStateSummary"
          + " AlterPartition AllocateProducerIds AssignReplicasToDirs";

  /** Each of these has a test below. */
  private static final String CHANGING_ON_THE_SIDE =
      "Metadata FindCoordinator OffsetCommit InitProducerId StreamsGroupHeartbeat";

  private static void run(SimulatedCluster.Body body) {
    Map<String, String> settings = new HashMap<>(AuditTopicTest.SETTINGS);
    settings.put("delegation.token.secret.key", "only for this test");
    settings.put("offsets.topic.num.partitions", "1");
    SimulatedCluster.run(1, 2, true, settings, body);
  }

  private static void send(TestClient client, ApiMessage request) throws IOException {
    ApiKeys api = ApiKeys.forId(request.apiKey());
    var _ = client.call(api, api.latestVersion(), request, ApiMessage.class);
  }

  /** The records so far, without quotation marks. */
  private static List<String> records(SimulatedCluster cluster) throws Exception {
    return AuditTopicTest.records(cluster).stream().map(each -> each.replace("\"", "")).toList();
  }

  private static List<String> served(TestClient client) throws IOException {
    var request =
        new ApiVersionsRequestData().setClientSoftwareName("test").setClientSoftwareVersion("1");
    return client
        .call(ApiKeys.API_VERSIONS, 4, request, ApiVersionsResponseData.class)
        .apiKeys()
        .stream()
        .map(api -> ApiKeys.forId(api.apiKey()).name)
        .toList();
  }

  @Test
  void eachApiThatChangesTheClusterHasARecord() {
    String others = String.join(" ", READING, ROUTINE, CHANGING_ON_THE_SIDE).replace(' ', '|');
    run(cluster -> {
      cluster.await(
          "tokens work",
          60_000,
          () -> CreateDelegationToken.isSupportedByCluster(cluster.newest()));
      try (TestClient admin = cluster.peer(cluster.other())) {
        var _ = Requests.createTopicOn(admin, "t", List.of(cluster.other()));
        for (ApiMessage request : ChangingRequests.all()) {
          send(admin, request);
        }
        awaitRecord(cluster, "DeleteTopics");

        List<String> records = records(cluster);
        assertThat(served(admin))
            .filteredOn(api -> !api.matches(others))
            .hasSameSizeAs(ChangingRequests.all())
            .allSatisfy(
                api -> assertThat(records).anyMatch(each -> each.contains("api:" + api + ",")));
        assertThat(String.join("\n", records))
            .contains(
                "topic t,outcome:DONE,detail:retention.ms from (default) to 7}",
                "detail:retention.ms from 7 to (default), segment.ms from (default) to 90000}",
                "resource:user u,outcome:DONE,detail:producer_byte_rate to 20000000}",
                "operation:ABORT,resource:producer 7,");
      }
    });
  }

  @Test
  void aUserWithoutAclsCausesOnlyRefusals() {
    run(cluster -> {
      for (int node = 1; node <= 2; node++) {
        try (TestClient admin = cluster.peer(node);
            TestClient bob = cluster.client(node)) {
          var _ = Requests.tryCreateTopic(admin, "t");
          assertThat(AuditTopicTest.logIn(bob, "x")).isEqualTo(Errors.NONE);
          for (ApiMessage request : ChangingRequests.all()) {
            // Each user may have delegation tokens.
            if (!(request instanceof CreateDelegationTokenRequestData)) {
              send(bob, request);
            }
          }
          assertThat(Requests.tryCreateTopic(admin, "last" + node)).isEqualTo(Errors.NONE);
          awaitRecord(cluster, "topic last" + node);
        }
      }

      assertThat(records(cluster))
          .filteredOn(each -> each.contains("User:bob"))
          .isNotEmpty()
          .allMatch(each ->
              each.matches(".*outcome:(DENIED|INVALID_REQUEST|UNKNOWN_TOPIC|DELEGATION).*"));
    });
  }

  private static MetadataRequestData askingFor(String topic) {
    return new MetadataRequestData()
        .setAllowAutoTopicCreation(true)
        .setTopics(List.of(new MetadataRequestData.MetadataRequestTopic().setName(topic)));
  }

  @Test
  void topicsCreatedOnDemandHaveRecords() {
    run(cluster -> {
      try (TestClient client = cluster.peer(cluster.other())) {
        send(client, askingFor("typo"));
        send(client, new FindCoordinatorRequestData().setCoordinatorKeys(List.of("app")));
      }
      awaitRecord(cluster, "topic typo");
      awaitRecord(cluster, "topic __consumer_offsets");
      cluster.await("the changelog exists", 60_000, () -> joinsStreamsGroup(cluster));
      awaitRecord(cluster, "topic app-changelog");

      assertThat(records(cluster))
          .anyMatch(each -> each.matches(".*User:ANONYMOUS.*topic typo,outcome:DONE}"))
          .anyMatch(each -> each.matches(".*User:ANONYMOUS.*app-changelog,outcome:DONE}"))
          .anyMatch(each -> each.matches(".*Node:[12].*__consumer_offsets,outcome:DONE}"));
    });
  }

  /** Asks both nodes. Returns whether the group's changelog topic exists. */
  private static boolean joinsStreamsGroup(SimulatedCluster cluster) {
    Subtopology part =
        new Subtopology()
            .setSubtopologyId("0")
            .setSourceTopics(List.of("typo"))
            .setStateChangelogTopics(List.of(new TopicInfo().setName("app-changelog")));
    var request =
        new StreamsGroupHeartbeatRequestData()
            .setGroupId("app")
            .setMemberId("member")
            .setProcessId("process")
            .setRebalanceTimeoutMs(10_000)
            .setActiveTasks(List.of())
            .setStandbyTasks(List.of())
            .setWarmupTasks(List.of())
            .setTopology(
                new StreamsGroupHeartbeatRequestData.Topology().setSubtopologies(List.of(part)));
    for (int node = 1; node <= 2; node++) {
      try (TestClient client = cluster.peer(node)) {
        send(client, request);
      } catch (Exception e) {
        throw new AssertionError(e);
      }
    }
    cluster.world().threads().sleep(TimeUnit.SECONDS.toNanos(1));
    return cluster.newest().topicByName("app-changelog").isPresent();
  }

  @Test
  void onlyAForcedAbortOfATransactionHasARecord() {
    Map<String, String> settings =
        Map.of("barnabas.audit.topic", "audit", "transaction.state.log.num.partitions", "1");
    SimulatedCluster.run(
        1,
        2,
        true,
        settings,
        cluster -> {
          var _ = cluster.createTopic("t", 2, 1);
          TransactionalClient producer = new TransactionalClient(cluster, "payments");
          producer.initialise();
          producer.write("t", 0, "a");
          producer.write("t", 1, "b");
          producer.endTransaction(false);
          producer.write("t", 0, "c");

          new TransactionalClient(cluster, "payments").initialise();

          awaitRecord(cluster, "ABORT");
          assertThat(records(cluster))
              .filteredOn(each -> !each.contains("api:CreateTopics"))
              .singleElement()
              .asString()
              .endsWith("operation:ABORT,resource:transactional id payments,outcome:DONE}");
        });
  }

  @Test
  void onlyTheOffsetCommitsOfToolsHaveRecords() {
    run(cluster -> {
      try (TestClient client = cluster.peer(cluster.other())) {
        var _ = Requests.createTopicOn(client, "t", List.of(cluster.other()));
        send(client, new FindCoordinatorRequestData().setCoordinatorKeys(List.of("app")));
      }
      cluster.await("a consumer commits", 60_000, () -> commits(cluster, "consumer-app", 5));
      cluster.await("a tool commits", 60_000, () -> commits(cluster, "barnabas-cli", 3));

      awaitRecord(cluster, "DONE\",\"detail\":\"for the partition t-0 to 3");
      assertThat(records(cluster))
          .filteredOn(each -> each.matches(".*api:OffsetCommit.*DONE.*"))
          .singleElement()
          .asString()
          .contains("operation:RESET_OFFSET,resource:group app,");
    });
  }

  @Test
  void aCommitThatMovesAnOffsetBackIsAResetWhateverItsClientId() {
    run(cluster -> {
      try (TestClient client = cluster.peer(cluster.other())) {
        var _ = Requests.createTopicOn(client, "t", List.of(cluster.other()));
        send(client, new FindCoordinatorRequestData().setCoordinatorKeys(List.of("app")));
      }
      for (long offset : List.of(5L, 9L, 3L)) {
        cluster.await("a commit", 60_000, () -> commits(cluster, "my-tool", offset));
      }

      awaitRecord(cluster, "DONE\",\"detail\":\"for the partition t-0 to 3");
      assertThat(records(cluster)).filteredOn(each -> each.contains("api:OffsetCommit")).hasSize(1);
    });
  }

  /** Asks both nodes. Returns whether one of them took the offset. */
  private static boolean commits(SimulatedCluster cluster, String clientId, long offset) {
    var topic =
        new OffsetCommitRequestData.OffsetCommitRequestTopic()
            .setTopicId(cluster.newest().topicByName("t").orElseThrow().id())
            .setPartitions(
                List.of(
                    new OffsetCommitRequestData.OffsetCommitRequestPartition()
                        .setCommittedOffset(offset)));
    var request = new OffsetCommitRequestData().setGroupId("app").setTopics(List.of(topic));
    for (int node = 1; node <= 2; node++) {
      try (TestClient client = cluster.peer(node)) {
        client.useClientId(clientId);
        var response =
            client.call(ApiKeys.OFFSET_COMMIT, 10, request, OffsetCommitResponseData.class);
        if (response.topics().getFirst().partitions().getFirst().errorCode() == 0) {
          return true;
        }
      } catch (Exception e) {
        throw new AssertionError(e);
      }
    }
    return false;
  }

  /** The quota lets 11 partitions through at once, and the first topic takes 20. */
  @ParameterizedTest
  @ValueSource(strings = {"", "1@n1:9093"})
  void topicsCreatedOnDemandCountForTheClientsQuota(String voters) {
    SimulatedCluster.run(
        1,
        1,
        Map.of(
            "num.partitions",
            "20",
            "controller.quorum.voters",
            voters,
            "cluster.id",
            SimulatedCluster.ID),
        cluster -> {
          try (TestClient client = cluster.client(1)) {
            Requests.setQuota(client, "client-id", "test", "controller_mutation_rate", 1);
            send(client, askingFor("first"));
            cluster.await(
                "it exists", 5_000, () -> cluster.newest().topicByName("first").isPresent());

            assertThat(Requests.tryCreateTopic(client, "second"))
                .isEqualTo(Errors.THROTTLING_QUOTA_EXCEEDED);
          }
        });
  }
}
