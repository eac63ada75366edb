package io.barnabas.clusters.plugins;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.barnabas.api.simulated.Requests;
import io.barnabas.api.simulated.TestClient;
import io.barnabas.clusters.fixtures.SimulatedCluster;
import io.barnabas.clusters.plugins.FakePlugins.FakeAuthorizer;
import io.barnabas.clusters.plugins.FakePlugins.FakeBuilder;
import io.barnabas.clusters.plugins.FakePlugins.FakeHandler;
import io.barnabas.clusters.plugins.FakePlugins.Fault;
import io.barnabas.net.Client;
import io.barnabas.reports.schemas.SchemaRequest;
import io.barnabas.reports.tags.OperationFields;
import java.io.EOFException;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatResponseData;
import org.apache.kafka.common.message.CreateAclsResponseData;
import org.apache.kafka.common.message.DescribeClusterResponseData;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.message.InitProducerIdResponseData;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData;
import org.apache.kafka.common.message.TxnOffsetCommitResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.resource.Resource;
import org.apache.kafka.common.security.authenticator.DefaultKafkaPrincipalBuilder;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A plug-in that throws, hangs or is slow allows nothing, stops no node, and is reported. */
@Tag("slow")
class PluginFaultsTest extends PluginFixture {
  @ParameterizedTest
  @EnumSource(names = {"THROWS", "THROWS_ERROR", "HANGS"})
  void aFailingAuthorizerAllowsNothingAndStopsNoNode(Fault fault) {
    run(cluster -> {
      int leader = cluster.other();
      Uuid topic = createLedBy(cluster, leader);
      script.inject(FakeAuthorizer.class, fault, cluster.world());

      // More clients than the plug-in has threads. None of them gets a denial, which would be
      // final.
      for (int i = 0; i < 18; i++) {
        try (TestClient alice = cluster.client(leader)) {
          assertThatThrownBy(() -> Requests.produce(alice, topic, 0, -1, 10))
              .isInstanceOf(EOFException.class);
        }
      }
      assertThat(reported(cluster, leader))
          .contains(
              "authorizer.class.name",
              fault == Fault.HANGS ? "no free thread" : "the server is gone");
      for (int node : List.of(leader, cluster.controller())) {
        try (TestClient alice = cluster.client(node)) {
          assertThat(Requests.tryCreateTopic(alice, "u")).isEqualTo(Errors.REQUEST_TIMED_OUT);
        }
      }
      assertNodesAreUnharmed(cluster, topic, leader);

      script.repair();
      sleep(cluster, 61);
      assertThat(reported(cluster, leader)).isEmpty();
      assertThat(cluster.newest().topicByName("u")).isEmpty();
      try (TestClient alice = cluster.client(leader)) {
        assertThat(Requests.fetchAll(alice, topic, 0)).hasSize(6);
      }
    });
  }

  @Test
  void aCallThatNeverReturnsStaysReportedWhileOthersSucceed() {
    run(cluster -> {
      Uuid topic = createLedBy(cluster, 1);
      script.inject(FakeAuthorizer.class, Fault.HANGS, cluster.world());
      try (TestClient alice = cluster.client(1)) {
        assertThatThrownBy(() -> Requests.produce(alice, topic, 0, -1, 10))
            .isInstanceOf(EOFException.class);
      }
      script.inject(FakeAuthorizer.class, Fault.NONE, cluster.world());
      sleep(cluster, 120);
      try (TestClient alice = cluster.client(1)) {
        assertThat(Requests.produce(alice, topic, 0, -1, 10)).isEqualTo(Errors.NONE);
      }
      assertThat(reported(cluster, 1)).contains("a call of authorizer.class.name", "does not end");
    });
  }

  @Test
  void aSlowAuthorizerDecidesOncePerRequestAndIsReported() {
    run(cluster -> {
      Uuid topic = createLedBy(cluster, 1);
      script.inject(FakeAuthorizer.class, Fault.IS_SLOW, cluster.world());
      try (TestClient alice = cluster.client(1)) {
        assertThat(Requests.produce(alice, topic, 0, -1, 10)).isEqualTo(Errors.NONE);
      }
      assertThat(script.calls).filteredOn(call -> call.endsWith("WRITE t")).hasSize(1);
      assertThat(reported(cluster, 1)).contains("took 3000 ms");
    });
  }

  @Test
  void anAuthorizerThatIsNotReadyAdmitsNoClient() {
    script.ready = new CompletableFuture<>();
    run(cluster -> {
      Uuid topic;
      try (TestClient admin = admin(cluster, 1)) {
        topic = Requests.createTopicOn(admin, "t", List.of(1, 2, 3));
      }
      assertNodesAreUnharmed(cluster, topic, 1);
      try (TestClient alice = cluster.client(1)) {
        assertThatThrownBy(() -> Requests.produce(alice, topic, 0, -1, 10))
            .isInstanceOf(EOFException.class);
      }
      assertThat(script.calls).noneMatch(call -> call.contains("WRITE"));
      assertThat(reported(cluster, 1)).contains("the start of authorizer.class.name");

      script.ready.complete(null);
      try (TestClient alice = cluster.client(1)) {
        assertThat(Requests.produce(alice, topic, 0, -1, 10)).isEqualTo(Errors.NONE);
      }
      assertThat(reported(cluster, 1)).isEmpty();
    });
  }

  @Test
  void aRevocationStopsAWaitingFetchWithoutAChangeOfTheMetadata() {
    run(cluster -> {
      Uuid topic = createLedBy(cluster, 1);
      cluster
          .world()
          .threads()
          .startVirtual(
              "revoke",
              () -> {
                sleep(cluster, 1);
                script.deniedNames.add("t");
                try (TestClient admin = admin(cluster, 1)) {
                  assertThat(Requests.produce(admin, topic, 0, -1, 10)).isEqualTo(Errors.NONE);
                } catch (Exception e) {
                  throw new IllegalStateException(e);
                }
              });
      try (TestClient alice = cluster.client(1)) {
        assertThat(Errors.forCode(Requests.fetch(alice, topic, 0, 0, 5_000).errorCode()))
            .isEqualTo(Errors.TOPIC_AUTHORIZATION_FAILED);
      }
      assertThat(script.calls).filteredOn(call -> call.endsWith("READ t")).hasSizeGreaterThan(1);
      assertThat(reported(cluster, 1)).isEmpty();
    });
  }

  @Test
  void theControllersAuthorizerGetsTheBuildersPrincipalOfAForwardedRequest() {
    run(cluster -> {
      script.deniedNames.addAll(List.of(Resource.CLUSTER_NAME, "theirs"));
      try (TestClient alice = cluster.client(cluster.other())) {
        assertThat(Requests.tryCreateTopic(alice, "mine")).isEqualTo(Errors.NONE);
        assertThat(Requests.tryCreateTopic(alice, "theirs"))
            .isEqualTo(Errors.TOPIC_AUTHORIZATION_FAILED);
      }
      assertThat(script.calls)
          .contains("n%s alice+%s CREATE mine".formatted(cluster.controller(), FakePlugins.SECRET));
    });
  }

  @Test
  void aRequestOfTheConsoleMustAlsoBeAllowedForTheBrowsersAddress() {
    run(cluster -> {
      script.deniedNames.add("10.1.2.3");
      try (TestClient alice = cluster.client(cluster.other())) {
        alice.useClientId(Client.CONSOLE_ID_PREFIX + "10.1.2.3");
        assertThat(Requests.tryCreateTopic(alice, "t"))
            .isEqualTo(Errors.TOPIC_AUTHORIZATION_FAILED);
        alice.useClientId(Client.CONSOLE_ID_PREFIX + "10.1.2.4");
        assertThat(Requests.tryCreateTopic(alice, "t")).isEqualTo(Errors.NONE);
      }
    });
  }

  @Test
  void theConsolesRequestForSchemasMustAlsoBeAllowedForTheBrowsersAddress() {
    moreSettings.put("schema.registry.listener", "http://:8081");
    run(cluster -> {
      script.deniedNames.add("10.1.2.3");
      assertThat(statusOfSchemasFor(cluster, "10.1.2.3")).isEqualTo(403);
      assertThat(statusOfSchemasFor(cluster, "10.1.2.4")).isEqualTo(404);
    });
  }

  private static int statusOfSchemasFor(SimulatedCluster cluster, String browser)
      throws IOException {
    try (TestClient alice = cluster.client(1)) {
      alice.useClientId(Client.CONSOLE_ID_PREFIX + browser);
      alice.call(
          ApiKeys.API_VERSIONS, 0, new ApiVersionsRequestData(), ApiVersionsResponseData.class);
      var request = new SchemaRequest("GET", "/subjects/t-value/versions/1", "");
      var response =
          alice.call(
              ApiKeys.DESCRIBE_CLUSTER,
              1,
              OperationFields.toDescribeClusterRequest(request),
              DescribeClusterResponseData.class);
      return OperationFields.response(response, request).orElseThrow().status();
    }
  }

  @Test
  void theTransactionCoordinatorNeverWaitsForTheCheckOfOffsets() {
    run(cluster -> {
      createLedBy(cluster, 1);
      cluster.createTopic(Requests.topicOn(Topic.GROUP_METADATA_TOPIC_NAME, List.of(1), Map.of()));
      cluster.createTopic(
          Requests.topicOn(
              Topic.TRANSACTION_STATE_TOPIC_NAME,
              List.of(1, 2, 3),
              Map.of("cleanup.policy", "compact")));
      sleep(cluster, 3);
      try (TestClient alice = cluster.client(1);
          TestClient admin = admin(cluster, 1)) {
        InitProducerIdResponseData producer = initProducer(alice, "mine");
        var offset = new TxnOffsetCommitRequestData.TxnOffsetCommitRequestPartition();
        var ofTopic =
            new TxnOffsetCommitRequestData.TxnOffsetCommitRequestTopic()
                .setName("t")
                .setPartitions(List.of(offset));

        // The commit waits 3 s each for the transactional ID, the group and the topic.
        script.inject(FakeAuthorizer.class, Fault.IS_SLOW, cluster.world());
        alice.send(
            ApiKeys.TXN_OFFSET_COMMIT,
            5,
            new TxnOffsetCommitRequestData()
                .setTransactionalId("mine")
                .setGroupId("g")
                .setProducerId(producer.producerId())
                .setProducerEpoch(producer.producerEpoch())
                .setTopics(List.of(ofTopic)));
        sleep(cluster, 7);
        assertThat(script.calls.getLast()).endsWith("READ t");
        long beganNanos = cluster.world().clock().nanoTime();
        initProducer(admin, "other");
        assertThat(cluster.world().clock().nanoTime() - beganNanos)
            .isLessThan(TimeUnit.SECONDS.toNanos(1));

        var committed =
            alice.receive(ApiKeys.TXN_OFFSET_COMMIT, 5, TxnOffsetCommitResponseData.class);
        assertThat(committed.topics().getFirst().partitions().getFirst().errorCode()).isZero();
      }
    });
  }

  private static InitProducerIdResponseData initProducer(TestClient client, String id)
      throws IOException {
    var request =
        new InitProducerIdRequestData().setTransactionalId(id).setTransactionTimeoutMs(60_000);
    var response =
        client.call(ApiKeys.INIT_PRODUCER_ID, 5, request, InitProducerIdResponseData.class);
    assertThat(Errors.forCode(response.errorCode())).isEqualTo(Errors.NONE);
    return response;
  }

  @Test
  void aRegularExpressionFollowsTheAuthorizerWithoutAChangeOfTheMetadata() {
    moreSettings.put("group.consumer.regex.refresh.interval.ms", "10000");
    run(cluster -> {
      Uuid topic = createLedBy(cluster, 1);
      cluster.createTopic(Requests.topicOn(Topic.GROUP_METADATA_TOPIC_NAME, List.of(1), Map.of()));
      script.deniedNames.add("t");
      sleep(cluster, 1);
      try (TestClient alice = cluster.client(1)) {
        ConsumerGroupHeartbeatResponseData joined = heartbeat(alice, "g", 0);
        assertThat(joined.assignment().topicPartitions()).isEmpty();

        script.deniedNames.clear();
        sleep(cluster, 11);
        ConsumerGroupHeartbeatResponseData grown = heartbeat(alice, "g", joined.memberEpoch());
        assertThat(grown.assignment()).isNotNull();
        assertThat(grown.assignment().topicPartitions())
            .extracting(each -> each.topicId())
            .containsExactly(topic);

        script.calls.clear();
        assertThat(heartbeat(alice, "g", grown.memberEpoch()).errorCode()).isZero();
        assertThat(script.calls).noneMatch(call -> call.endsWith("DESCRIBE t"));
      }
    });
  }

  @Test
  void aPasswordInAHandlersExceptionIsNotReported() {
    run(cluster -> {
      script.deniedNames.add("bobs-password");
      try (TestClient bob = cluster.peer(1)) {
        assertThatThrownBy(() -> logIn(bob, "bob", "bobs-password"))
            .isInstanceOf(EOFException.class);
      }
      assertThat(reported(cluster, 1)).contains("cannot look up").doesNotContain("bobs-password");
    });
  }

  @Test
  void anAuthorizerWithoutAclsSaysSoAndIsNotReported() {
    run(cluster -> {
      try (TestClient admin = admin(cluster, cluster.other())) {
        var request = Requests.allowing("User:bob", AclOperation.DESCRIBE);
        var result =
            admin
                .call(ApiKeys.CREATE_ACLS, 3, request, CreateAclsResponseData.class)
                .results()
                .getFirst();
        assertThat(Errors.forCode(result.errorCode())).isEqualTo(Errors.UNKNOWN_SERVER_ERROR);
        assertThat(result.errorMessage()).contains("cannot list or change ACLs", "no ACLs here");
      }
      assertThat(cluster.newest().security().acls()).isEmpty();
      assertThat(reported(cluster, cluster.controller())).isEmpty();
    });
  }

  private static ConsumerGroupHeartbeatResponseData heartbeat(
      TestClient client, String group, int epoch) throws IOException {
    var request =
        new ConsumerGroupHeartbeatRequestData()
            .setGroupId(group)
            .setMemberId("m")
            .setMemberEpoch(epoch);
    if (epoch == 0) {
      request
          .setRebalanceTimeoutMs(60_000)
          .setSubscribedTopicRegex("t.*")
          .setTopicPartitions(List.of());
    }
    return client.call(
        ApiKeys.CONSUMER_GROUP_HEARTBEAT, 1, request, ConsumerGroupHeartbeatResponseData.class);
  }

  @Test
  void aRegularExpressionGetsOnlyVisibleTopicsAndTheCoordinatorNeverWaits() {
    run(cluster -> {
      Uuid first = createLedBy(cluster, 1);
      cluster.createTopic(Requests.topicOn(Topic.GROUP_METADATA_TOPIC_NAME, List.of(1), Map.of()));
      cluster.createTopic("t-hidden", 1, 1);
      script.deniedNames.add("t-hidden");
      sleep(cluster, 1);
      try (TestClient alice = cluster.client(1);
          TestClient admin = admin(cluster, 1)) {
        ConsumerGroupHeartbeatResponseData joined = heartbeat(alice, "g", 0);
        assertThat(joined.assignment().topicPartitions())
            .extracting(each -> each.topicId())
            .containsExactly(first);
        Uuid second = cluster.createTopic("t-new", 1, 1);
        sleep(cluster, 2);

        // Alice's heartbeat waits 3 s for the group, and then 3 s for the new topic.
        script.inject(FakeAuthorizer.class, Fault.IS_SLOW, cluster.world());
        var request =
            new ConsumerGroupHeartbeatRequestData()
                .setGroupId("g")
                .setMemberId("m")
                .setMemberEpoch(joined.memberEpoch());
        alice.send(ApiKeys.CONSUMER_GROUP_HEARTBEAT, 1, request);
        sleep(cluster, 4);
        long beganNanos = cluster.world().clock().nanoTime();
        assertThat(heartbeat(admin, "other", 0).errorCode()).isZero();
        assertThat(cluster.world().clock().nanoTime() - beganNanos)
            .isLessThan(TimeUnit.SECONDS.toNanos(1));

        var grown =
            alice.receive(
                ApiKeys.CONSUMER_GROUP_HEARTBEAT, 1, ConsumerGroupHeartbeatResponseData.class);
        assertThat(grown.assignment().topicPartitions())
            .extracting(each -> each.topicId())
            .containsExactlyInAnyOrder(first, second);
      }
    });
  }

  @ParameterizedTest
  @EnumSource(names = {"THROWS", "HANGS"})
  void aFailingHandlerAdmitsNoClientButARestartedNode(Fault fault) {
    run(cluster -> {
      int leader = cluster.controller();
      Uuid topic = createLedBy(cluster, leader);
      for (String password : List.of("right", "wrong")) {
        try (TestClient bob = cluster.peer(leader)) {
          assertThat(logIn(bob, "bob", password))
              .isEqualTo(
                  password.equals("right") ? Errors.NONE : Errors.SASL_AUTHENTICATION_FAILED);
        }
      }
      assertThat(reported(cluster, leader)).isEmpty();

      script.inject(FakeHandler.class, fault, cluster.world());
      for (String user : List.of("bob", "admin")) {
        try (TestClient client = cluster.peer(leader)) {
          assertThatThrownBy(() -> logIn(client, user, "right")).isInstanceOf(EOFException.class);
        }
      }
      assertThat(reported(cluster, leader)).contains("sasl.server.callback.handler.class");
      restartAFollower(cluster, topic);
      assertNodesAreUnharmed(cluster, topic, leader);
    });
  }

  private static void restartAFollower(SimulatedCluster cluster, Uuid topic) {
    int follower = cluster.other();
    cluster.stop(follower);
    cluster.begin(follower).join();
    cluster.await("it is in sync", 30_000, () -> partition(cluster, topic).isr().size() == 3);
  }

  @ParameterizedTest
  @EnumSource(names = {"THROWS", "HANGS"})
  void aFailingBuilderAdmitsNoClientButAKnownNode(Fault fault) {
    run(cluster -> {
      int leader = cluster.controller();
      Uuid topic = createLedBy(cluster, leader);
      admin(cluster, leader).close();

      script.inject(FakeBuilder.class, fault, cluster.world());
      try (TestClient alice = cluster.client(leader)) {
        assertThatThrownBy(() -> Requests.produce(alice, topic, 0, -1, 10))
            .isInstanceOf(IOException.class);
      }
      try (TestClient bob = cluster.peer(leader)) {
        assertThatThrownBy(() -> logIn(bob, "bob", "right")).isInstanceOf(EOFException.class);
      }
      assertThat(reported(cluster, leader))
          .contains("principal.builder.class at PLAINTEXT", "principal.builder.class at NODES");
      restartAFollower(cluster, topic);
      assertNodesAreUnharmed(cluster, topic, leader);
    });
  }

  @Test
  void aBuilderMayRefuseEvenAKnownSuperUser() {
    run(cluster -> {
      admin(cluster, 1).close();
      script.deniedNames.add("admin");
      try (TestClient client = cluster.peer(1)) {
        assertThat(logIn(client, "admin", ADMIN_PASSWORD))
            .isEqualTo(Errors.SASL_AUTHENTICATION_FAILED);
      }
      assertThat(reported(cluster, 1)).isEmpty();
    });
  }

  @Test
  void noRequestCanNameAPlugin() {
    run(cluster -> {
      try (TestClient admin = admin(cluster, 1)) {
        for (String name :
            List.of(
                "principal.builder.class",
                "listener.name.plaintext.principal.builder.class",
                "authorizer.class.name",
                "plugin.path")) {
          assertThat(Requests.alterBroker(admin, "1", name, FakeBuilder.class.getName()))
              .as(name)
              .isNotEqualTo(Errors.NONE);
        }
        assertThat(
                Requests.alterBroker(
                    admin,
                    "1",
                    "principal.builder.class",
                    DefaultKafkaPrincipalBuilder.class.getName()))
            .isEqualTo(Errors.NONE);
      }
    });
  }
}
