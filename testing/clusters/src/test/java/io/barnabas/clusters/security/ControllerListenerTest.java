package io.barnabas.clusters.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.barnabas.net.peers.SaslNetwork;
import io.barnabas.net.sasl.SaslUser;
import io.barnabas.net.tls.TlsEngines;
import io.barnabas.net.tls.TlsNetwork;
import io.barnabas.security.controller.ConnectionHandOver;
import io.barnabas.security.settings.SecuritySettings;
import io.barnabas.server.Node;
import io.barnabas.server.NodeCatalog;
import io.barnabas.settings.NodeSettings;
import io.barnabas.world.Connection;
import io.barnabas.world.Network;
import io.barnabas.world.World;
import io.barnabas.world.real.RealWorld;
import io.barnabas.world.simulated.fixtures.Certificates;
import io.barnabas.world.simulated.fixtures.FreePorts;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.ProtocolException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.FutureTask;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import javax.security.sasl.SaslException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.QuorumInfo;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.config.types.Password;
import org.apache.kafka.common.errors.ClusterAuthorizationException;
import org.apache.kafka.common.errors.SaslAuthenticationException;
import org.apache.kafka.common.errors.UnsupportedVersionException;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.quota.ClientQuotaFilter;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Real clusters from files as Apache Kafka has them: a controller's only listener is CONTROLLER,
 * and a broker has none of that name.
 */
@Timeout(180)
@Tag("soak")
class ControllerListenerTest {
  private static final int BROKER = 0;
  private static final long CONNECT_NANOS = 60_000_000_000L;
  private static final ConnectionHandOver AS_NODE =
      new ConnectionHandOver(false, 9, new UUID(9, 9));
  private static final String PLAIN = "org.apache.kafka.common.security.plain.PlainLoginModule";
  private static final String SCRAM = "org.apache.kafka.common.security.scram.ScramLoginModule";

  @TempDir static Path keys;
  @TempDir Path directory;

  private final World world = RealWorld.create();

  /** By node id. */
  private final List<Integer> ports = FreePorts.several(4);

  private final Map<Integer, Node> nodes = new ConcurrentHashMap<>();

  @AfterEach
  void stop() {
    // The broker first, while a controller can still let it go.
    new TreeMap<>(nodes).values().forEach(Node::close);
  }

  @Test
  void withSaslOnlyNodesReachTheQuorumAndTheBrokerFollowsAFailover() throws Exception {
    Map<String, String> all = new HashMap<>();
    all.put("sasl.enabled.mechanisms", "PLAIN");
    all.put("sasl.mechanism.controller.protocol", "PLAIN");
    all.put(
        "listener.name.controller.plain.sasl.jaas.config",
        PLAIN + " required username=node password=good user_node=good user_app=fine;");
    all.put("authorizer.class.name", "org.apache.kafka.metadata.authorizer.StandardAuthorizer");
    all.put("super.users", "User:node;User:ANONYMOUS");
    start(3, "SASL_PLAINTEXT", all, all);

    assertThat(takesBareGrpc(1)).isFalse();
    assertThatThrownBy(() -> handOver(world.network())).isInstanceOf(IOException.class);
    assertThatThrownBy(() -> handOver(as("node", "bad"))).isInstanceOf(SaslException.class);
    assertThatThrownBy(() -> handOver(as("app", "fine")))
        .isInstanceOf(ProtocolException.class)
        .hasMessageContaining("User:app is not in super.users");
    assertThat(handOver(as("node", "good"))).isEqualTo("node");
    try (Admin app = atControllers(login("SASL_PLAINTEXT", "PLAIN", PLAIN, "app", "fine"))) {
      assertThatThrownBy(() -> app.describeMetadataQuorum().quorumInfo().get())
          .hasCauseInstanceOf(ClusterAuthorizationException.class);
    }

    int leader = assertServes(3, login("SASL_PLAINTEXT", "PLAIN", PLAIN, "node", "good"));
    Objects.requireNonNull(nodes.remove(leader)).close();
    createTopic("after");
  }

  @Test
  void scramNeedsNoStoredUserAndTheBrokerNoKey() throws Exception {
    Map<String, String> trusting = new Certificates(keys).trustingIn("node");
    Map<String, String> broker = new HashMap<>(trusting);
    broker.put("sasl.mechanism.controller.protocol", "SCRAM-SHA-512");
    broker.put(
        "listener.name.controller.scram-sha-512.sasl.jaas.config",
        SCRAM + " required username=node password=good;");
    Map<String, String> controller = new HashMap<>(broker);
    controller.putAll(new Certificates(keys).showing("node"));
    controller.put("sasl.enabled.mechanisms", "PLAIN,SCRAM-SHA-512");
    start(1, "SASL_SSL", controller, broker);

    Map<String, String> client = login("SASL_SSL", "SCRAM-SHA-512", SCRAM, "node", "good");
    client.putAll(trusting);
    assertServes(1, client);
    assertThat(takesBareGrpc(1)).isFalse();
  }

  @Test
  void sslDemandsCertificatesWhereTheFileDoes() throws Exception {
    Map<String, String> all = new Certificates(keys).showing("node");
    Map<String, String> trusting = new Certificates(keys).trustingIn("node");
    all.putAll(trusting);
    all.put("ssl.client.auth", "required");
    start(2, "SSL", all, all);

    all.put("security.protocol", "SSL");
    assertServes(2, all);
    assertThat(takesBareGrpc(1)).isFalse();
    assertThatThrownBy(() -> handOver(world.network())).isInstanceOf(IOException.class);
    assertThatThrownBy(() -> handOver(withTls(trusting))).isInstanceOf(IOException.class);
    assertThat(handOver(withTls(all))).isEqualTo("CN=node");
  }

  @Test
  void sslWithoutClientAuthTakesABrokerWithoutAKey() throws Exception {
    Map<String, String> trusting = new Certificates(keys).trustingIn("node");
    Map<String, String> controller = new Certificates(keys).showing("node");
    controller.putAll(trusting);
    controller.put("ssl.endpoint.identification.algorithm", "");
    start(1, "SSL", controller, trusting);

    // One entry of the metadata log that takes many writes.
    List<ClientQuotaAlteration> quotas =
        IntStream.range(0, 2_000)
            .mapToObj(i -> new ClientQuotaEntity(Map.of("user", "u".repeat(150) + i)))
            .map(user ->
                new ClientQuotaAlteration(
                    user, List.of(new ClientQuotaAlteration.Op("producer_byte_rate", 1e6))))
            .toList();
    try (Admin admin = Admin.create(Map.of("bootstrap.servers", address(BROKER)))) {
      admin.alterClientQuotas(quotas).all().get();
      assertThat(admin.describeClientQuotas(ClientQuotaFilter.all()).entities().get().size())
          .isEqualTo(quotas.size());
    }
  }

  /** Files of earlier releases have no ssl.client.auth, and rely on the certificates. */
  @Test
  void aControllerWithFurtherListenersAlwaysDemandsACertificate() throws Exception {
    Map<String, String> trusting = new Certificates(keys).trustingIn("node");
    Map<String, String> all = new Certificates(keys).showing("node");
    all.putAll(trusting);
    Map<String, String> combined = new HashMap<>(all);
    combined.put("process.roles", "broker,controller");
    combined.put("listeners", "INSIDE://%s,CONTROLLER://%s".formatted(address(2), address(1)));
    start(1, "SSL", combined, all);
    assertThat(Objects.requireNonNull(nodes.get(BROKER)).image().broker(BROKER)).isPresent();
    assertThatThrownBy(() -> handOver(withTls(trusting))).isInstanceOf(IOException.class);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aControllerWritesItsAuditRecordsOverTheBrokersConnection(boolean brokerHasListener)
      throws Exception {
    Map<String, String> all = Map.of("barnabas.audit.topic", "audit");
    Map<String, String> ofBroker = new HashMap<>(all);
    if (brokerHasListener) {
      ofBroker.put(
          "listeners", "INSIDE://%s,CONTROLLER://%s".formatted(address(BROKER), address(2)));
    }
    start(1, "PLAINTEXT", all, ofBroker);
    assertThat(takesBareGrpc(1)).isTrue();
    try (Admin broker = Admin.create(Map.of("bootstrap.servers", address(BROKER)));
        Admin controller = atControllers(Map.of());
        Admin mistaken = Admin.create(Map.of("bootstrap.servers", address(1)))) {
      assertThatThrownBy(() -> mistaken.listTopics().names().get())
          .hasCauseInstanceOf(UnsupportedVersionException.class);
      broker.createTopics(List.of(new NewTopic("audit", 1, (short) 1))).all().get();
      var topic = new ConfigResource(ConfigResource.Type.TOPIC, "audit");
      var entry = new ConfigEntry("retention.ms", "123456789");
      controller
          .incrementalAlterConfigs(
              Map.of(topic, List.of(new AlterConfigOp(entry, AlterConfigOp.OpType.SET))))
          .all()
          .get();
    }
    awaitAuditRecord("retention.ms");
  }

  @Test
  void aStandaloneNodeDescribesItselfAtItsControllerListener() throws Exception {
    startStandalone("PLAINTEXT", Map.of());
    try (Admin admin = atControllers(Map.of())) {
      assertThat(admin.describeMetadataQuorum().quorumInfo().get().leaderId()).isEqualTo(1);
      assertThatThrownBy(() -> admin.unregisterBroker(1).all().get())
          .hasCauseInstanceOf(UnsupportedVersionException.class);
    }
  }

  @Test
  void aStandaloneNodeProtectsItsControllerListenerAsTheFileAsks() throws Exception {
    Map<String, String> file = new Certificates(keys).showing("node");
    file.put("sasl.enabled.mechanisms", "PLAIN");
    file.put("sasl.mechanism.controller.protocol", "PLAIN");
    file.put(
        "listener.name.controller.plain.sasl.jaas.config",
        PLAIN + " required username=node password=good user_node=good user_app=fine;");
    file.put("authorizer.class.name", "org.apache.kafka.metadata.authorizer.StandardAuthorizer");
    file.put("super.users", "User:node");
    startStandalone("SASL_SSL", file);
    try (Admin node = withTlsAs("node", "good");
        Admin stranger = withTlsAs("node", "bad");
        Admin app = withTlsAs("app", "fine")) {
      assertThat(node.describeMetadataQuorum().quorumInfo().get().leaderId()).isEqualTo(1);
      assertThatThrownBy(() -> stranger.describeCluster().clusterId().get())
          .hasCauseInstanceOf(SaslAuthenticationException.class);
      assertThatThrownBy(() -> app.describeCluster().clusterId().get())
          .hasCauseInstanceOf(ClusterAuthorizationException.class);
    }
  }

  /** Earlier releases took such files, because they never opened that port. */
  @ParameterizedTest
  @ValueSource(strings = {"SSL", "SASL_PLAINTEXT"})
  void aStandaloneNodeWithoutKeysOrCredentialsLeavesItsControllerListenerClosed(String protocol)
      throws Exception {
    startStandalone(protocol, Map.of());
    assertThatThrownBy(() -> connect(world.network(), 1)).isInstanceOf(ConnectException.class);
  }

  private void startStandalone(String protocol, Map<String, String> more) throws Exception {
    Map<String, String> file = new HashMap<>(more);
    file.put("node.id", "1");
    file.put("log.dirs", directory.toString());
    file.put("listeners", "PLAINTEXT://%s,CONTROLLER://%s".formatted(address(BROKER), address(1)));
    file.put("listener.security.protocol.map", "PLAINTEXT:PLAINTEXT,CONTROLLER:" + protocol);
    file.put("controller.quorum.bootstrap.servers", address(1));
    nodes.put(1, Node.start(world, NodeCatalog.SETTINGS.parse(file)));
  }

  private Admin withTlsAs(String user, String password) throws Exception {
    Map<String, String> client = login("SASL_SSL", "PLAIN", PLAIN, user, password);
    client.putAll(new Certificates(keys).trustingIn("node"));
    return atControllers(client);
  }

  private void start(
      int controllers, String protocol, Map<String, String> controller, Map<String, String> broker)
      throws Exception {
    List<FutureTask<Node>> starts = new ArrayList<>();
    for (int id = 0; id <= controllers; id++) {
      Map<String, String> file = new HashMap<>();
      file.put("node.id", Integer.toString(id));
      file.put("process.roles", id == BROKER ? "broker" : "controller");
      file.put("listeners", (id == BROKER ? "INSIDE://" : "CONTROLLER://") + address(id));
      file.put("listener.security.protocol.map", "INSIDE:PLAINTEXT,CONTROLLER:" + protocol);
      file.put("inter.broker.listener.name", "INSIDE");
      file.put(
          "controller.quorum.voters",
          IntStream.rangeClosed(1, controllers)
              .mapToObj(voter -> voter + "@" + address(voter))
              .collect(Collectors.joining(",")));
      file.put("log.dirs", directory.resolve("node-" + id).toString());
      file.putAll(id == BROKER ? broker : controller);
      NodeSettings settings = NodeCatalog.SETTINGS.parse(file);
      FutureTask<Node> start = new FutureTask<>(() -> Node.start(world, settings));
      world.threads().startPlatform("start-" + id, start);
      starts.add(start);
    }
    for (FutureTask<Node> start : starts) {
      nodes.put(start.get().nodeId(), start.get());
    }
  }

  /** Returns the active controller. */
  private int assertServes(int controllers, Map<String, String> client) throws Exception {
    createTopic("first");
    try (Admin admin = atControllers(client)) {
      QuorumInfo quorum = admin.describeMetadataQuorum().quorumInfo().get();
      assertThat(quorum.voters()).hasSize(controllers);
      assertThat(quorum.observers()).extracting(each -> each.replicaId()).containsExactly(BROKER);
      assertThat(admin.describeCluster().nodes().get())
          .isNotEmpty()
          .allMatch(node -> node.id() != BROKER && node.port() == ports.get(node.id()));
      return quorum.leaderId();
    }
  }

  /** The broker responds once the controller has decided, and the quorum has told the broker. */
  private void createTopic(String name) throws Exception {
    try (Admin admin = Admin.create(Map.of("bootstrap.servers", address(BROKER)))) {
      admin.createTopics(List.of(new NewTopic(name, 1, (short) 1))).all().get();
    }
    assertThat(Objects.requireNonNull(nodes.get(BROKER)).image().topicByName(name)).isPresent();
  }

  private void awaitAuditRecord(String text) {
    Map<String, Object> config =
        Map.of("bootstrap.servers", address(BROKER), "auto.offset.reset", "earliest");
    try (var consumer =
        new KafkaConsumer<>(config, new StringDeserializer(), new StringDeserializer())) {
      consumer.assign(List.of(new TopicPartition("audit", 0)));
      List<String> records = new ArrayList<>();
      while (records.stream().noneMatch(record -> record.contains(text))) {
        var more = consumer.poll(Duration.ofMinutes(1));
        assertThat(more).as("records after %s", records).isNotEmpty();
        for (ConsumerRecord<String, String> record : more) {
          records.add(record.value());
        }
      }
    }
  }

  private String address(int node) {
    return "127.0.0.1:" + ports.get(node);
  }

  private Admin atControllers(Map<String, String> client) {
    Map<String, Object> config = new HashMap<>(client);
    config.put("bootstrap.controllers", address(1));
    return Admin.create(config);
  }

  private static Map<String, String> login(
      String protocol, String mechanism, String module, String user, String password) {
    return new HashMap<>(
        Map.of(
            "security.protocol", protocol,
            "sasl.mechanism", mechanism,
            "sasl.jaas.config",
                "%s required username=%s password=%s;".formatted(module, user, password)));
  }

  private Network as(String user, String password) {
    return new SaslNetwork(
        world, world.network(), new SaslUser("PLAIN", user, new Password(password)));
  }

  private Network withTls(Map<String, String> stores) throws Exception {
    Map<String, String> broker = new HashMap<>(stores);
    broker.put("node.id", "9");
    broker.put("process.roles", "broker");
    broker.put("controller.quorum.voters", "1@" + address(1));
    broker.put("listener.security.protocol.map", "PLAINTEXT:PLAINTEXT,CONTROLLER:SSL");
    broker.remove("security.protocol");
    return new TlsNetwork(
        world,
        TlsEngines.load(
            SecuritySettings.of(NodeCatalog.SETTINGS.parse(broker))
                .controller()
                .tls()
                .orElseThrow()));
  }

  private Connection connect(Network network, int node) throws IOException {
    return network.connect(
        InetSocketAddress.createUnresolved("127.0.0.1", ports.get(node)), CONNECT_NANOS);
  }

  private String handOver(Network network) throws IOException {
    try (Connection open = connect(network, 1)) {
      return AS_NODE.sendAndAwaitAcceptance(open);
    }
  }

  private boolean takesBareGrpc(int node) throws IOException {
    try (Connection open = connect(world.network(), node)) {
      open.write(StandardCharsets.US_ASCII.encode("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n"));
      try {
        return open.read(ByteBuffer.allocate(1)) > 0;
      } catch (IOException reset) {
        return false;
      }
    }
  }
}
