package io.barnabas.clusters.security;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.api.simulated.Requests;
import io.barnabas.api.simulated.TestClient;
import io.barnabas.clusters.fixtures.SimulatedCluster;
import io.barnabas.net.server.EnclosedRequest;
import io.barnabas.net.tls.TlsEngines;
import io.barnabas.world.simulated.fixtures.Certificates;
import io.barnabas.world.simulated.fixtures.NodeLanguage;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.message.CreateAclsRequestData;
import org.apache.kafka.common.message.EnvelopeRequestData;
import org.apache.kafka.common.message.EnvelopeResponseData;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.security.authenticator.DefaultKafkaPrincipalBuilder;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** With ACLs, only super users can send the requests between nodes. */
@ExtendWith(NodeLanguage.class)
@Tag("slow")
class NodePrincipalsTest {
  private static final String AUTHORIZER =
      "org.apache.kafka.metadata.authorizer.StandardAuthorizer";

  @TempDir Path directory;

  /** Sends a request in an Envelope, in the name of a user. */
  private static Errors forward(TestClient client, String user, ApiMessage request)
      throws IOException {
    ApiKeys api = ApiKeys.forId(request.apiKey());
    EnvelopeRequestData envelope =
        new EnvelopeRequestData()
            .setRequestData(
                new EnclosedRequest(api, api.latestVersion(), 0, "test", request)
                    .write(api.latestVersion()))
            .setRequestPrincipal(
                new DefaultKafkaPrincipalBuilder(null, null)
                    .serialize(new KafkaPrincipal(KafkaPrincipal.USER_TYPE, user)))
            .setClientHostAddress(new byte[] {127, 0, 0, 1});
    return Errors.forCode(
        client.call(ApiKeys.ENVELOPE, 0, envelope, EnvelopeResponseData.class).errorCode());
  }

  @Test
  void clusterActionDoesNotMakeAUserANode() {
    SimulatedCluster.run(
        1,
        2,
        true,
        AuditTopicTest.SETTINGS,
        cluster -> {
          int controller = cluster.controller();
          try (TestClient admin = cluster.peer(controller);
              TestClient bob = cluster.client(controller)) {
            Requests.allow(admin, "User:bob", AclOperation.CLUSTER_ACTION);
            assertThat(AuditTopicTest.logIn(bob, "x")).isEqualTo(Errors.NONE);

            assertThat(forward(bob, "ANONYMOUS", Requests.allowing("User:bob", AclOperation.ALL)))
                .isEqualTo(Errors.CLUSTER_AUTHORIZATION_FAILED);
            assertThat(cluster.newest().security().acls()).hasSize(1);
            for (ApiKeys api :
                List.of(
                    ApiKeys.BROKER_REGISTRATION,
                    ApiKeys.BROKER_HEARTBEAT,
                    ApiKeys.CONTROLLER_REGISTRATION,
                    ApiKeys.ALTER_PARTITION,
                    ApiKeys.ALLOCATE_PRODUCER_IDS,
                    ApiKeys.ASSIGN_REPLICAS_TO_DIRS)) {
              ApiMessage request = api.messageType.newRequest();
              assertThat(bob.call(api, api.latestVersion(), request, ApiMessage.class))
                  .asString()
                  .contains("errorCode=" + Errors.CLUSTER_AUTHORIZATION_FAILED.code());
            }
            var _ = Requests.createTopicOn(admin, "t", List.of(controller, cluster.other()));
            assertThat(fetchAsFollower(bob, cluster.other()))
                .isEqualTo(Errors.TOPIC_AUTHORIZATION_FAILED);
          }
          AuditTopicTest.awaitRecord(
              cluster, "\"api\":\"Envelope\",\"operation\":\"CLUSTER_ACTION\"");
        });
  }

  private static Errors fetchAsFollower(TestClient client, int replica) throws IOException {
    FetchRequestData.FetchTopic topic = new FetchRequestData.FetchTopic().setTopic("t");
    topic.partitions().add(new FetchRequestData.FetchPartition().setPartitionMaxBytes(1_000));
    FetchRequestData request =
        new FetchRequestData().setReplicaId(replica).setTopics(List.of(topic));
    FetchResponseData response = client.call(ApiKeys.FETCH, 12, request, FetchResponseData.class);
    return Errors.forCode(response.responses().getFirst().partitions().getFirst().errorCode());
  }

  private Map<String, String> withCertificates(String superUser) throws Exception {
    Certificates certificates = new Certificates(directory);
    Map<String, String> settings = certificates.showing("node");
    settings.putAll(certificates.trustingIn("node"));
    settings.put("ssl.client.auth", "required");
    settings.put(
        "listener.security.protocol.map", "PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT,NODES:SSL");
    settings.put("authorizer.class.name", AUTHORIZER);
    settings.put("allow.everyone.if.no.acl.found", "true");
    settings.put("super.users", superUser);
    return settings;
  }

  @Test
  void nodesWhoseCertificatesAreNoSuperUsersStillFormTheirCluster() throws Exception {
    SimulatedCluster.run(1, 2, true, withCertificates("User:admin"), NodeListenerTest::replicate);
  }

  @Test
  void aClusterThatAllowsEveryoneNeedsNoSuperUser() {
    Map<String, String> settings =
        Map.of("authorizer.class.name", AUTHORIZER, "allow.everyone.if.no.acl.found", "true");
    SimulatedCluster.run(1, 2, true, settings, NodeListenerTest::replicate);
  }

  @Test
  void otherCertificatesAreNoNodesIfTheNodesAreSuperUsers() throws Exception {
    Certificates certificates = new Certificates(directory);
    Map<String, String> settings = withCertificates("User:CN=node");
    settings.putAll(certificates.trustingIn("node", "alice"));
    Map<String, String> ofAlice = certificates.showing("alice");
    ofAlice.putAll(certificates.trustingIn("node"));
    TlsEngines alice = NodeListenerTest.engines(ofAlice);
    SimulatedCluster.run(
        1,
        2,
        true,
        settings,
        cluster -> {
          try (TestClient client = cluster.peer(cluster.controller(), alice)) {
            assertThat(
                    forward(
                        client, "CN=node", Requests.allowing("User:CN=alice", AclOperation.ALL)))
                .isEqualTo(Errors.CLUSTER_AUTHORIZATION_FAILED);
          }
        });
  }

  /** The forwarding node repeats the request at the active controller after NOT_CONTROLLER. */
  @Test
  void aDeposedControllerRefusesNoRequestByItsOldAcls() {
    SimulatedCluster.run(
        1,
        3,
        true,
        AuditTopicTest.SETTINGS,
        cluster -> {
          int deposed = cluster.controller();
          CreateAclsRequestData request = Requests.allowing("User:eve", AclOperation.DESCRIBE);
          try (TestClient node = cluster.peer(deposed)) {
            assertThat(forward(node, "bob", request)).isEqualTo(Errors.NONE);
            assertThat(cluster.newest().security().acls()).isEmpty();
            cluster.silence(deposed);
            cluster.await(
                "another controller",
                60_000,
                () -> cluster.newest().activeController().id() != deposed);
            try (TestClient admin = cluster.peer(cluster.controller())) {
              Requests.allow(admin, "User:bob", AclOperation.ALTER);
            }

            assertThat(forward(node, "bob", request)).isEqualTo(Errors.NOT_CONTROLLER);
          }
        });
  }
}
