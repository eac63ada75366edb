package io.barnabas.clusters.security;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.api.simulated.Requests;
import io.barnabas.api.simulated.TestClient;
import io.barnabas.clusters.fixtures.SimulatedCluster;
import io.barnabas.log.settings.LogDeclarations;
import io.barnabas.queues.settings.QueueDeclarations;
import io.barnabas.reports.OperationRequest;
import io.barnabas.reports.node.TasksQuery;
import io.barnabas.reports.tags.OperationFields;
import io.barnabas.reports.tiering.TieringQuery;
import io.barnabas.world.tasks.TaskBoard;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.AlterClientQuotasRequestData;
import org.apache.kafka.common.message.AlterClientQuotasResponseData;
import org.apache.kafka.common.message.AlterConfigsRequestData;
import org.apache.kafka.common.message.AlterConfigsResponseData;
import org.apache.kafka.common.message.AlterShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.AlterShareGroupOffsetsResponseData;
import org.apache.kafka.common.message.AlterUserScramCredentialsRequestData;
import org.apache.kafka.common.message.AlterUserScramCredentialsResponseData;
import org.apache.kafka.common.message.CreateAclsRequestData;
import org.apache.kafka.common.message.CreateAclsResponseData;
import org.apache.kafka.common.message.DescribeClusterResponseData;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.message.FindCoordinatorResponseData;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData;
import org.apache.kafka.common.message.IncrementalAlterConfigsResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.resource.ResourceType;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What one team can do to another team, and to the administrator. Bob is the tenant. */
@Tag("slow")
class TenantsTest {
  private static final String TARGET = "errors.deadletterqueue.topic.name";
  private static final String COPY = "errors.deadletterqueue.copy.record.enable";
  private static final String TTL = "share.record.ttl.ms";
  private static final String GROUP = "workers";

  private static void allowBob(
      SimulatedCluster cluster, AclOperation operation, ResourceType type, String name)
      throws Exception {
    CreateAclsRequestData request = Requests.allowing("User:bob", operation);
    request.creations().getFirst().setResourceType(type.code()).setResourceName(name);
    try (TestClient admin = cluster.peer(cluster.other())) {
      var response = admin.call(ApiKeys.CREATE_ACLS, 3, request, CreateAclsResponseData.class);
      assertThat(response.results().getFirst().errorCode()).isZero();
    }
  }

  /** Connects to a node that must forward changes to the active controller. */
  private static TestClient bob(SimulatedCluster cluster) throws Exception {
    TestClient client = cluster.client(cluster.other());
    assertThat(AuditTopicTest.logIn(client, "x")).isEqualTo(Errors.NONE);
    return client;
  }

  private static Errors set(TestClient client, String name, String value) throws IOException {
    return set(client, GROUP, name, value);
  }

  private static Errors set(TestClient client, String group, String name, String value)
      throws IOException {
    var resource =
        new IncrementalAlterConfigsRequestData.AlterConfigsResource()
            .setResourceType(ConfigResource.Type.GROUP.id())
            .setResourceName(group);
    resource
        .configs()
        .add(
            new IncrementalAlterConfigsRequestData.AlterableConfig().setName(name).setValue(value));
    var request = new IncrementalAlterConfigsRequestData();
    request.resources().add(resource);
    var response =
        client.call(
            ApiKeys.INCREMENTAL_ALTER_CONFIGS,
            1,
            request,
            IncrementalAlterConfigsResponseData.class);
    return Errors.forCode(response.responses().getFirst().errorCode());
  }

  private static Errors replace(TestClient client, Map<String, String> all) throws IOException {
    var resource =
        new AlterConfigsRequestData.AlterConfigsResource()
            .setResourceType(ConfigResource.Type.GROUP.id())
            .setResourceName(GROUP);
    new TreeMap<>(all)
        .forEach((name, value) ->
            resource
                .configs()
                .add(new AlterConfigsRequestData.AlterableConfig().setName(name).setValue(value)));
    var request = new AlterConfigsRequestData();
    request.resources().add(resource);
    var response = client.call(ApiKeys.ALTER_CONFIGS, 2, request, AlterConfigsResponseData.class);
    return Errors.forCode(response.responses().getFirst().errorCode());
  }

  @Test
  void theAdministratorCanStopATenantThatHasFilledItsPartOfTheHeap() {
    SimulatedCluster.run(
        7,
        3,
        true,
        AuditTopicTest.SETTINGS,
        cluster -> {
          for (int node = 1; node <= 3; node++) {
            cluster.stop(node);
            cluster.world().machine(SimulatedCluster.machine(node)).resizeHeap(128 << 20);
            cluster.begin(node).join();
          }
          allowBob(cluster, AclOperation.ALTER_CONFIGS, ResourceType.GROUP, "*");
          try (TestClient bob = bob(cluster);
              TestClient admin = cluster.peer(cluster.other())) {
            int stored = 0;
            // The shorter values use up what the longer ones have left.
            for (int length : List.of(30_000, 1_000, 1)) {
              while (set(bob, "g" + stored, TTL, "0".repeat(length)) == Errors.NONE) {
                stored++;
              }
            }
            assertThat(stored).isPositive();
            assertThat(set(bob, "g" + stored, TTL, "0")).isEqualTo(Errors.POLICY_VIOLATION);

            assertThat(limitBob(admin)).isEqualTo(Errors.NONE);
            assertThat(createUser(admin)).isEqualTo(Errors.NONE);
            CreateAclsRequestData denial = Requests.allowing("User:bob", AclOperation.ALL);
            denial
                .creations()
                .getFirst()
                .setResourceType(ResourceType.GROUP.code())
                .setResourceName("*")
                .setPermissionType(AclPermissionType.DENY.code());
            var denied = admin.call(ApiKeys.CREATE_ACLS, 3, denial, CreateAclsResponseData.class);
            assertThat(denied.results().getFirst().errorCode()).isZero();
            assertThat(set(bob, TTL, "0")).isEqualTo(Errors.GROUP_AUTHORIZATION_FAILED);
          }
        });
  }

  private static Errors limitBob(TestClient admin) throws IOException {
    var entry = new AlterClientQuotasRequestData.EntryData();
    entry
        .entity()
        .add(
            new AlterClientQuotasRequestData.EntityData()
                .setEntityType("user")
                .setEntityName("bob"));
    entry
        .ops()
        .add(new AlterClientQuotasRequestData.OpData().setKey("request_percentage").setValue(1));
    var request = new AlterClientQuotasRequestData().setEntries(List.of(entry));
    var response =
        admin.call(ApiKeys.ALTER_CLIENT_QUOTAS, 1, request, AlterClientQuotasResponseData.class);
    return Errors.forCode(response.entries().getFirst().errorCode());
  }

  private static Errors createUser(TestClient admin) throws IOException {
    var carol =
        new AlterUserScramCredentialsRequestData.ScramCredentialUpsertion()
            .setName("carol")
            .setMechanism(ScramMechanism.SCRAM_SHA_256.type())
            .setIterations(4096)
            .setSalt(new byte[16])
            .setSaltedPassword(new byte[32]);
    var response =
        admin.call(
            ApiKeys.ALTER_USER_SCRAM_CREDENTIALS,
            0,
            new AlterUserScramCredentialsRequestData().setUpsertions(List.of(carol)),
            AlterUserScramCredentialsResponseData.class);
    return Errors.forCode(response.results().getFirst().errorCode());
  }

  @Test
  void namingADeadLetterTopicNeedsWriteOnIt() {
    SimulatedCluster.run(
        1,
        3,
        true,
        AuditTopicTest.SETTINGS,
        cluster -> {
          allowBob(cluster, AclOperation.ALL, ResourceType.GROUP, GROUP);
          allowBob(cluster, AclOperation.WRITE, ResourceType.TOPIC, "dlq.bob");
          try (TestClient bob = bob(cluster)) {
            assertThat(set(bob, TARGET, "dlq.ann")).isEqualTo(Errors.TOPIC_AUTHORIZATION_FAILED);
            assertThat(replace(bob, Map.of(TARGET, "dlq.ann")))
                .isEqualTo(Errors.TOPIC_AUTHORIZATION_FAILED);
            assertThat(set(bob, TARGET, "dlq.bob")).isEqualTo(Errors.NONE);
            assertThat(set(bob, COPY, "true")).isEqualTo(Errors.NONE);
          }
          try (TestClient admin = cluster.peer(1)) {
            assertThat(set(admin, TARGET, "x".repeat(250))).isEqualTo(Errors.INVALID_CONFIG);
          }
        });
  }

  @Test
  void settingsThatExposeAGroupsRecordsNeedReadOnTheGroup() {
    SimulatedCluster.run(
        2,
        3,
        true,
        AuditTopicTest.SETTINGS,
        cluster -> {
          allowBob(cluster, AclOperation.ALTER_CONFIGS, ResourceType.GROUP, GROUP);
          allowBob(cluster, AclOperation.ALL, ResourceType.TOPIC, "dlq.bob");
          Errors refused = Errors.GROUP_AUTHORIZATION_FAILED;
          try (TestClient bob = bob(cluster);
              TestClient admin = cluster.peer(1)) {
            assertThat(set(bob, TARGET, "dlq.bob")).isEqualTo(refused);
            assertThat(set(bob, TTL, "60000")).isEqualTo(Errors.NONE);

            assertThat(set(admin, TARGET, "dlq.ann")).isEqualTo(Errors.NONE);
            assertThat(set(bob, COPY, " TRUE ")).isEqualTo(refused);
            assertThat(set(bob, TTL, "1")).isEqualTo(refused);
            assertThat(replace(bob, Map.of(TARGET, "dlq.ann", TTL, "1"))).isEqualTo(refused);

            // A tool that writes all settings back keeps working, and may expose less.
            assertThat(set(admin, COPY, "true")).isEqualTo(Errors.NONE);
            assertThat(replace(bob, Map.of(TARGET, "dlq.ann", COPY, "true", TTL, "60000")))
                .isEqualTo(Errors.NONE);
            assertThat(set(bob, TTL, "90000")).isEqualTo(Errors.NONE);
            assertThat(set(bob, TTL, "0")).isEqualTo(Errors.NONE);
            assertThat(set(bob, TARGET, "")).isEqualTo(Errors.NONE);
          }
        });
  }

  /** Nodes that are no super users may describe neither the group nor its topic. */
  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void exposingAGroupsRecordsNeedsReadOnItsTopics(boolean areNodesSuperUsers) {
    Map<String, String> settings = new HashMap<>(AuditTopicTest.SETTINGS);
    if (!areNodesSuperUsers) {
      settings.put("super.users", "User:root");
      settings.put("allow.everyone.if.no.acl.found", "true");
    }
    SimulatedCluster.run(
        5,
        3,
        true,
        settings,
        cluster -> {
          try (TestClient bob = bob(cluster);
              TestClient admin = cluster.peer(1)) {
            var _ = Requests.createTopicOn(admin, "payroll", List.of(1));
            var lookUp = new FindCoordinatorRequestData().setCoordinatorKeys(List.of(GROUP));
            var _ =
                admin.call(ApiKeys.FIND_COORDINATOR, 6, lookUp, FindCoordinatorResponseData.class);
            cluster.await(
                "the group reads the topic", 60_000, () -> startsReading(cluster, "payroll"));
            allowBob(cluster, AclOperation.ALL, ResourceType.GROUP, "*");
            allowBob(cluster, AclOperation.ALL, ResourceType.TOPIC, "dlq.bob");
            allowBob(cluster, AclOperation.DESCRIBE, ResourceType.TOPIC, "payroll");

            assertThat(set(bob, TARGET, "dlq.bob")).isEqualTo(Errors.TOPIC_AUTHORIZATION_FAILED);
            allowBob(cluster, AclOperation.READ, ResourceType.TOPIC, "payroll");
            assertThat(set(bob, TARGET, "dlq.bob")).isEqualTo(Errors.NONE);
          }
        });
  }

  /** Asks each node to give the group a start offset. Returns whether one has done so. */
  private static boolean startsReading(SimulatedCluster cluster, String topic) {
    var offsets =
        new AlterShareGroupOffsetsRequestData.AlterShareGroupOffsetsRequestTopic()
            .setTopicName(topic);
    offsets
        .partitions()
        .add(new AlterShareGroupOffsetsRequestData.AlterShareGroupOffsetsRequestPartition());
    var request = new AlterShareGroupOffsetsRequestData().setGroupId(GROUP);
    request.topics().add(offsets);
    return IntStream.rangeClosed(1, 3)
        .anyMatch(node -> {
          try (TestClient admin = cluster.peer(node)) {
            return admin
                    .call(
                        ApiKeys.ALTER_SHARE_GROUP_OFFSETS,
                        0,
                        request,
                        AlterShareGroupOffsetsResponseData.class)
                    .errorCode()
                == 0;
          } catch (Exception e) {
            throw new AssertionError(e);
          }
        });
  }

  @Test
  void failingTasksNameOnlyWhatTheUserMayDescribe() {
    SimulatedCluster.run(
        4,
        3,
        true,
        AuditTopicTest.SETTINGS,
        cluster -> {
          allowBob(cluster, AclOperation.DESCRIBE, ResourceType.CLUSTER, "kafka-cluster");
          allowBob(cluster, AclOperation.DESCRIBE, ResourceType.TOPIC, "orders");
          allowBob(cluster, AclOperation.DESCRIBE, ResourceType.GROUP, GROUP);
          TaskBoard tasks =
              cluster.world().machine(SimulatedCluster.machine(cluster.other())).tasks();
          tasks
              .of(LogDeclarations.COMPACTION)
              .failed("/data", "orders-0 and /data/pay-roll-1/x fail");
          tasks.of(QueueDeclarations.SHARE_STATE_CHANGES).failed(GROUP, "timeout");
          tasks.of(QueueDeclarations.SHARE_STATE_CHANGES).failed("auditors", "auditors timed out");
          try (TestClient bob = bob(cluster);
              TestClient admin = cluster.peer(cluster.other())) {
            assertThat(ask(bob, new TasksQuery()))
                .contains("orders-0", GROUP)
                .doesNotContain("pay-", "auditors");
            assertThat(ask(admin, new TasksQuery())).contains("pay-roll-1", "auditors");
          }
        });
  }

  @Test
  void theObjectStoresErrorsNeedDescribeOnTheCluster() {
    Map<String, String> settings = new HashMap<>(AuditTopicTest.SETTINGS);
    // Each node has a directory of its own, so the check of the store fails.
    settings.put("remote.log.storage.system.enable", "true");
    settings.put("remote.storage.directory", "/store");
    SimulatedCluster.run(
        6,
        3,
        true,
        settings,
        cluster -> {
          allowBob(cluster, AclOperation.DESCRIBE, ResourceType.TOPIC, "orders");
          var query = new TieringQuery(Optional.empty());
          try (TestClient bob = bob(cluster);
              TestClient admin = cluster.peer(cluster.other())) {
            var tiered = Map.of("remote.storage.enable", "true", "segment.bytes", "1048576");
            Uuid topic =
                Requests.createTopic(
                    admin, Requests.topicOn("orders", List.of(cluster.other()), tiered));
            cluster.world().threads().sleep(TimeUnit.SECONDS.toNanos(1));
            for (int i = 0; i < 3; i++) {
              assertThat(Requests.produce(admin, topic, 0, 1, 600_000)).isEqualTo(Errors.NONE);
            }
            cluster.world().threads().sleep(TimeUnit.SECONDS.toNanos(70));
            assertThat(ask(admin, query)).contains("object store");
            assertThat(ask(bob, query))
                .contains("orders", "needs DESCRIBE")
                .doesNotContain("store");
          }
        });
  }

  /** The text of the report. */
  private static String ask(TestClient client, OperationRequest<?> query) throws IOException {
    var response =
        client.call(
            ApiKeys.DESCRIBE_CLUSTER,
            2,
            OperationFields.toDescribeClusterRequest(query),
            DescribeClusterResponseData.class);
    return OperationFields.response(response, query).orElseThrow().toString();
  }

  @ParameterizedTest
  @ValueSource(strings = {"__transaction_state", "__share_group_state"})
  void onlyTheOwnCommandDeletesTheStateOfTransactionsAndQueues(String topic) {
    SimulatedCluster.run(
        3,
        3,
        cluster -> {
          try (TestClient client = cluster.client(cluster.other())) {
            var lookUp = new FindCoordinatorRequestData();
            if (topic.contains("share")) {
              lookUp.setKeyType((byte) 2).setCoordinatorKeys(List.of("g:" + new Uuid(1, 1) + ":0"));
            } else {
              lookUp.setKeyType((byte) 1).setCoordinatorKeys(List.of("t"));
            }
            var _ =
                client.call(ApiKeys.FIND_COORDINATOR, 6, lookUp, FindCoordinatorResponseData.class);
            cluster.await(
                "the topic", 30_000, () -> cluster.newest().topicByName(topic).isPresent());
            assertThat(AuditTopicTest.delete(client, topic)).isEqualTo(Errors.POLICY_VIOLATION);
            client.useClientId("barnabas-cli");
            assertThat(AuditTopicTest.delete(client, topic)).isEqualTo(Errors.NONE);
          }
        });
  }
}
