package io.barnabas.clusters.quorum;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.barnabas.api.simulated.TestClient;
import io.barnabas.clusters.fixtures.SimulatedCluster;
import io.barnabas.world.simulated.RunEnd;
import io.barnabas.world.simulated.SimulatedWorld;
import io.barnabas.world.simulated.SimulationOptions;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.message.ApiVersionsResponseData.ApiVersionCollection;
import org.apache.kafka.common.message.DescribeQuorumRequestData;
import org.apache.kafka.common.message.DescribeQuorumRequestData.PartitionData;
import org.apache.kafka.common.message.DescribeQuorumRequestData.TopicData;
import org.apache.kafka.common.message.DescribeQuorumResponseData;
import org.apache.kafka.common.message.DescribeQuorumResponseData.ReplicaState;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.SaslAuthenticateRequestData;
import org.apache.kafka.common.message.SaslAuthenticateResponseData;
import org.apache.kafka.common.message.SaslHandshakeRequestData;
import org.apache.kafka.common.message.SaslHandshakeResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;

/** The responses of a node that cannot serve yet, or that has lost the other nodes. */
class EarlyResponsesTest {
  private static final int NODES = 3;

  private static void run(SimulatedCluster.Body body) {
    SimulatedWorld world = new SimulatedWorld(1, SimulationOptions.defaults());
    RunEnd end = world.run(() -> body.run(new SimulatedCluster(world, NODES)));
    assertThat(end).isEqualTo(RunEnd.FINISHED);
  }

  private static DescribeQuorumResponseData quorum(SimulatedCluster cluster, int node, int version)
      throws Exception {
    DescribeQuorumRequestData request = new DescribeQuorumRequestData();
    request
        .topics()
        .add(
            new TopicData()
                .setTopicName(Topic.CLUSTER_METADATA_TOPIC_NAME)
                .setPartitions(List.of(new PartitionData())));
    try (TestClient client = cluster.client(node)) {
      return client.call(
          ApiKeys.DESCRIBE_QUORUM, version, request, DescribeQuorumResponseData.class);
    }
  }

  private static DescribeQuorumResponseData.PartitionData partition(
      DescribeQuorumResponseData response) {
    return response.topics().getFirst().partitions().getFirst();
  }

  /**
   * The client sends its request for metadata at once, and gets the response when the node can
   * serve.
   */
  @Test
  void aNodeThatStartsSaysWhatItWaitsForAndServesWhoIsThereThen() {
    run(cluster -> {
      var _ = cluster.begin(1);
      cluster.await("its port is taken", 1_000, () -> responds(cluster, 1));
      DescribeQuorumResponseData response = quorum(cluster, 1, 2);
      assertThat(Errors.forCode(response.errorCode())).isEqualTo(Errors.BROKER_NOT_AVAILABLE);
      assertThat(response.errorMessage())
          .isEqualTo(
              "Node 1 is starting, and waits for an active controller."
                  + " It cannot reach the controllers 2@n2:9093, 3@n3:9093.");
      assertThat(partition(response).currentVoters())
          .extracting(ReplicaState::replicaId)
          .containsExactly(1, 2, 3);
      assertThat(partition(response).currentVoters())
          .extracting(voter -> voter.lastFetchTimestamp() < 0)
          .containsExactly(false, true, true);
      assertThat(quorum(cluster, 1, 0).errorCode()).isEqualTo(Errors.BROKER_NOT_AVAILABLE.code());
      try (TestClient early = cluster.client(1)) {
        early.send(ApiKeys.METADATA, 12, new MetadataRequestData().setTopics(List.of()));
        var _ = cluster.begin(2);
        var _ = cluster.begin(3);
        assertThat(early.receive(ApiKeys.METADATA, 12, MetadataResponseData.class).brokers())
            .isNotEmpty();
      }
      assertThat(quorum(cluster, 1, 2).errorCode()).isZero();
    });
  }

  private static boolean responds(SimulatedCluster cluster, int node) {
    try {
      quorum(cluster, node, 2);
      return true;
    } catch (Exception e) {
      return false;
    }
  }

  @Test
  void whoWaitsForLongMayFindAnotherNode() {
    run(cluster -> {
      var _ = cluster.begin(1);
      cluster.await("its port is taken", 1_000, () -> responds(cluster, 1));
      try (TestClient early = cluster.client(1)) {
        early.send(ApiKeys.METADATA, 12, new MetadataRequestData().setTopics(List.of()));
        assertThatThrownBy(() -> early.receive(ApiKeys.METADATA, 12, MetadataResponseData.class))
            .isInstanceOf(IOException.class);
      }
    });
  }

  private static void runWithSasl(SimulatedCluster.Body body) {
    String plain = "org.apache.kafka.common.security.plain.PlainLoginModule required";
    Map<String, String> logins =
        Map.of(
            "listener.security.protocol.map",
            "PLAINTEXT:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT,NODES:PLAINTEXT",
            "sasl.enabled.mechanisms",
            "PLAIN,SCRAM-SHA-256",
            "listener.name.plaintext.plain.sasl.jaas.config",
            plain + " user_alice=\"secret\";");
    SimulatedWorld world = new SimulatedWorld(1, SimulationOptions.defaults());
    RunEnd end =
        world.run(() -> {
          SimulatedCluster cluster = new SimulatedCluster(world, NODES, true, logins);
          var _ = cluster.begin(1);
          cluster.await("its port is taken", 1_000, () -> takesConnections(cluster));
          body.run(cluster);
        });
    assertThat(end).isEqualTo(RunEnd.FINISHED);
  }

  private static boolean takesConnections(SimulatedCluster cluster) {
    try (TestClient _ = cluster.client(1)) {
      return true;
    } catch (IOException e) {
      return false;
    }
  }

  private static ApiVersionCollection versions(TestClient client) throws IOException {
    ApiVersionsRequestData request =
        new ApiVersionsRequestData().setClientSoftwareName("test").setClientSoftwareVersion("1");
    return client.call(ApiKeys.API_VERSIONS, 4, request, ApiVersionsResponseData.class).apiKeys();
  }

  private static Errors begin(TestClient client, String mechanism) throws IOException {
    SaslHandshakeRequestData request = new SaslHandshakeRequestData().setMechanism(mechanism);
    return Errors.forCode(
        client
            .call(ApiKeys.SASL_HANDSHAKE, 1, request, SaslHandshakeResponseData.class)
            .errorCode());
  }

  /** Many clients ask once for the versions, so the response must also be true later. */
  @Test
  void aClientThatAuthenticatesAtAStartingNodeGetsAResponseAtOnce() {
    runWithSasl(cluster -> {
      long beganNanos = cluster.world().clock().nanoTime();
      ApiVersionCollection early;
      try (TestClient client = cluster.client(1)) {
        early = versions(client);
        assertThat(begin(client, "PLAIN")).isEqualTo(Errors.NONE);
        SaslAuthenticateRequestData login =
            new SaslAuthenticateRequestData()
                .setAuthBytes("\0alice\0secret".getBytes(StandardCharsets.UTF_8));
        assertThat(
                client
                    .call(ApiKeys.SASL_AUTHENTICATE, 2, login, SaslAuthenticateResponseData.class)
                    .errorCode())
            .isZero();
        assertThat(
                client
                    .call(
                        ApiKeys.DESCRIBE_QUORUM,
                        2,
                        new DescribeQuorumRequestData(),
                        DescribeQuorumResponseData.class)
                    .errorCode())
            .isEqualTo(Errors.BROKER_NOT_AVAILABLE.code());
      }
      assertThat(cluster.world().clock().nanoTime() - beganNanos).isLessThan(2_000_000_000);
      var _ = cluster.begin(2);
      cluster.begin(3).join();
      cluster.await("it serves", 10_000, () -> cluster.takesPart(1));
      try (TestClient client = cluster.client(1)) {
        assertThat(versions(client)).isEqualTo(early);
      }
    });
  }

  /** A refusal would be final for a client whose password is right. */
  @Test
  void anAuthenticationThatANodeCannotJudgeYetIsEndedAtOnce() {
    runWithSasl(cluster -> {
      long beganNanos = cluster.world().clock().nanoTime();
      try (TestClient client = cluster.client(1)) {
        assertThat(versions(client)).isNotEmpty();
        assertThatThrownBy(() -> begin(client, "SCRAM-SHA-256")).isInstanceOf(IOException.class);
      }
      assertThat(cluster.world().clock().nanoTime() - beganNanos).isLessThan(1_000_000_000);
      var _ = cluster.begin(2);
      cluster.begin(3).join();
      cluster.await("it serves", 10_000, () -> cluster.takesPart(1));
      try (TestClient client = cluster.client(1)) {
        assertThat(begin(client, "SCRAM-SHA-256")).isEqualTo(Errors.NONE);
      }
    });
  }

  @Test
  void aNodeThatIsLeftAloneNamesTheControllersThatAreGone() {
    run(cluster -> {
      cluster.startAll();
      assertThat(quorum(cluster, 1, 2).errorCode()).isZero();
      cluster.crash(2);
      cluster.crash(3);
      cluster.await("it knows of no leader", 10_000, () -> cluster.quorum().leader().isEmpty());
      DescribeQuorumResponseData response = quorum(cluster, 1, 2);
      assertThat(Errors.forCode(response.errorCode())).isEqualTo(Errors.NOT_CONTROLLER);
      assertThat(response.errorMessage())
          .isEqualTo(
              "Node 1 knows of no active controller."
                  + " It cannot reach the controllers 2@n2:9093, 3@n3:9093.");
      assertThat(partition(response).leaderEpoch()).isPositive();
      assertThat(response.nodes()).hasSize(NODES);
    });
  }

  /** Such a node hears of no election, and would wait for the last controller that it knows. */
  @Test
  void aNodeWithoutAVoteNamesThemSoonToo() {
    run(cluster -> {
      cluster.startAll();
      int broker = NODES + 1;
      cluster.begin(broker).join();
      for (int id = 1; id <= NODES; id++) {
        cluster.crash(id);
      }
      long beganNanos = cluster.world().clock().nanoTime();
      assertThat(quorum(cluster, broker, 2).errorMessage())
          .isEqualTo(
              "Node 4 knows of no active controller."
                  + " It cannot reach the controllers 1@n1:9093, 2@n2:9093, 3@n3:9093.");
      assertThat(cluster.world().clock().nanoTime() - beganNanos).isLessThan(1_000_000_000);
    });
  }
}
