package io.barnabas.clusters.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.barnabas.api.simulated.Requests;
import io.barnabas.api.simulated.TestClient;
import io.barnabas.clusters.fixtures.SimulatedCluster;
import io.barnabas.net.tls.TlsEngines;
import io.barnabas.security.settings.SecuritySettings;
import io.barnabas.server.NodeCatalog;
import io.barnabas.world.simulated.fixtures.Certificates;
import io.barnabas.world.simulated.fixtures.NodeLanguage;
import java.io.EOFException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.message.ApiVersionsResponseData.ApiVersionCollection;
import org.apache.kafka.common.message.EnvelopeRequestData;
import org.apache.kafka.common.message.EnvelopeResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** Nodes with a listener of their own accept requests between nodes only there. */
@ExtendWith(NodeLanguage.class)
@Tag("slow")
class NodeListenerTest {
  private static final List<ApiKeys> OF_NODES =
      List.of(
          ApiKeys.ALTER_PARTITION,
          ApiKeys.ENVELOPE,
          ApiKeys.BROKER_REGISTRATION,
          ApiKeys.BROKER_HEARTBEAT,
          ApiKeys.ALLOCATE_PRODUCER_IDS,
          ApiKeys.CONTROLLER_REGISTRATION,
          ApiKeys.ASSIGN_REPLICAS_TO_DIRS);

  @TempDir Path directory;

  /**
   * A partition with two records and two replicas.
   *
   * @param topic the topic, which has no other partition
   */
  record Led(Uuid topic, int leader) {}

  private static void run(SimulatedCluster.Body body) {
    run(Map.of(), body);
  }

  private static void run(Map<String, String> settings, SimulatedCluster.Body body) {
    SimulatedCluster.run(1, 2, true, settings, body);
  }

  private static ApiVersionCollection advertised(TestClient client) throws Exception {
    ApiVersionsRequestData request =
        new ApiVersionsRequestData().setClientSoftwareName("test").setClientSoftwareVersion("1");
    return client.call(ApiKeys.API_VERSIONS, 4, request, ApiVersionsResponseData.class).apiKeys();
  }

  @Test
  void clientsCannotActAsNodes() {
    run(cluster -> {
      for (ApiKeys api : OF_NODES) {
        ApiMessage request = api.messageType.newRequest();
        try (TestClient client = cluster.client(cluster.controller())) {
          assertThat(advertised(client).find(api.id)).as("%s", api).isNull();
          assertThatThrownBy(() -> client.call(api, api.latestVersion(), request, ApiMessage.class))
              .as("%s", api)
              .isInstanceOf(EOFException.class);
        }
      }
    });
  }

  @Test
  void nodesCan() {
    run(cluster -> {
      try (TestClient node = cluster.peer(cluster.controller())) {
        for (ApiKeys api : OF_NODES) {
          assertThat(advertised(node).find(api.id)).as("%s", api).isNotNull();
        }
        EnvelopeRequestData envelope =
            new EnvelopeRequestData()
                .setRequestPrincipal(new byte[0])
                .setClientHostAddress(new byte[] {127, 0, 0, 1});
        EnvelopeResponseData response =
            node.call(ApiKeys.ENVELOPE, 0, envelope, EnvelopeResponseData.class);
        assertThat(Errors.forCode(response.errorCode()))
            .isEqualTo(Errors.PRINCIPAL_DESERIALIZATION_FAILURE);
      }
    });
  }

  @Test
  void whatClientsAskAnyNodeForStillGoesToTheController() {
    run(cluster -> replicate(cluster));
  }

  /** So an open cluster gains authentication while it serves. */
  @Test
  void nodesMoveToAListenerWithSaslOneAfterTheOther() {
    Map<String, String> settings = new TreeMap<>();
    settings.put(
        "listener.security.protocol.map",
        "PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT,NODES:SASL_PLAINTEXT");
    settings.put("inter.broker.listener.name", "PLAINTEXT");
    settings.put("sasl.enabled.mechanisms", "SCRAM-SHA-256");
    settings.put("sasl.mechanism.inter.broker.protocol", "SCRAM-SHA-256");
    settings.put(
        "listener.name.nodes.scram-sha-256.sasl.jaas.config",
        "org.apache.kafka.common.security.scram.ScramLoginModule required username=\"admin\""
            + " password=\"secret\";");
    settings.put("initial.scram.users", "admin=secret");
    settings.put(
        "authorizer.class.name", "org.apache.kafka.metadata.authorizer.StandardAuthorizer");
    settings.put("super.users", "User:admin;User:ANONYMOUS");
    run(
        settings,
        cluster -> {
          Led led = replicate(cluster);
          cluster.change("inter.broker.listener.name", "NODES");
          restartEach(cluster, led);
          cluster.change("super.users", "User:admin");
          restartEach(cluster, led);
        });
  }

  private static void restartEach(SimulatedCluster cluster, Led led) {
    for (int id = 1; id <= 2; id++) {
      int restarted = id;
      cluster.stop(restarted);
      cluster.begin(restarted).join();
      cluster.await("it takes part", 10_000, () -> cluster.takesPart(restarted));
      cluster.await("it is in sync", 10_000, () -> areInSync(cluster, led.topic()));
    }
  }

  private static boolean areInSync(SimulatedCluster cluster, Uuid topic) {
    return cluster.newest().topicById(topic).orElseThrow().partitions().values().stream()
        .allMatch(partition -> partition.isr().size() == 2);
  }

  @Test
  void nodesReachEachOtherOverTlsAndNobodyElseReachesThemThere() throws Exception {
    Certificates certificates = new Certificates(directory);
    Map<String, String> settings = certificates.showing("node");
    settings.putAll(certificates.trustingIn("node"));
    settings.put("ssl.client.auth", "required");
    settings.put(
        "listener.security.protocol.map", "PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT,NODES:SSL");
    Map<String, String> strangers = certificates.showing("stranger");
    strangers.putAll(certificates.trustingIn("node"));
    TlsEngines stranger = engines(strangers);
    TlsEngines friend = engines(settings("node", certificates));
    run(
        settings,
        cluster -> {
          replicate(cluster);
          try (TestClient plain = cluster.peer(cluster.controller())) {
            assertThatThrownBy(() -> advertised(plain)).isInstanceOf(IOException.class);
          }
          assertThatThrownBy(
                  () -> {
                    try (TestClient client = cluster.peer(cluster.controller(), stranger)) {
                      advertised(client);
                    }
                  })
              .isInstanceOf(IOException.class);
          try (TestClient client = cluster.peer(cluster.controller(), friend)) {
            assertThat(advertised(client)).isNotEmpty();
          }
        });
  }

  /** The keys and trusted certificates of a node with these settings and one protected listener. */
  static TlsEngines engines(Map<String, String> settings) throws Exception {
    Map<String, String> all = new TreeMap<>(settings);
    all.put("listeners", "SSL://n1:9092");
    return TlsEngines.load(
        SecuritySettings.of(NodeCatalog.SETTINGS.parse(all)).tls("SSL").orElseThrow());
  }

  private static Map<String, String> settings(String who, Certificates certificates)
      throws Exception {
    Map<String, String> settings = certificates.showing(who);
    settings.putAll(certificates.trustingIn("node"));
    return settings;
  }

  /** A topic is made by the controller, and a record is acknowledged by all its replicas. */
  static Led replicate(SimulatedCluster cluster) throws Exception {
    Uuid id;
    try (TestClient client = cluster.client(cluster.other())) {
      id =
          Requests.createTopic(
              client, Requests.topic("t", 1, 2, Map.of("min.insync.replicas", "2")));
    }
    cluster.await(
        "all know the topic",
        10_000,
        () ->
            cluster.image(1).topicById(id).isPresent()
                && cluster.image(2).topicById(id).isPresent());
    int leader =
        Objects.requireNonNull(cluster.image(1).topicById(id).orElseThrow().partitions().get(0))
            .leader();
    try (TestClient client = cluster.client(leader)) {
      // The node may know the topic a little before it leads it.
      cluster.await("it is written", 10_000, () -> isWritten(client, id));
    }
    return new Led(id, leader);
  }

  private static boolean isWritten(TestClient client, Uuid topic) {
    try {
      return Requests.produce(client, topic, 0, -1, -1, List.of("a", "b")).errorCode() == 0;
    } catch (IOException e) {
      throw new AssertionError(e);
    }
  }
}
