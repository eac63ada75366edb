package io.barnabas.clusters.plugins;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.api.SharedDeclarations;
import io.barnabas.api.simulated.Requests;
import io.barnabas.api.simulated.TestClient;
import io.barnabas.clusters.fixtures.SimulatedCluster;
import io.barnabas.clusters.plugins.FakePlugins.FakeAuthorizer;
import io.barnabas.clusters.plugins.FakePlugins.FakeBuilder;
import io.barnabas.clusters.plugins.FakePlugins.FakeHandler;
import io.barnabas.clusters.plugins.FakePlugins.FakePolicy;
import io.barnabas.metadata.PartitionImage;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.SaslAuthenticateRequestData;
import org.apache.kafka.common.message.SaslAuthenticateResponseData;
import org.apache.kafka.common.message.SaslHandshakeRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.security.plain.PlainLoginModule;
import org.junit.jupiter.api.AutoClose;

/** A simulated cluster with every kind of plug-in, and what its tests ask of it. */
abstract class PluginFixture {
  static final String ADMIN_PASSWORD = "of-the-nodes";

  @AutoClose final FakePlugins script = new FakePlugins();

  /** The settings that a test adds before it runs the cluster. */
  final Map<String, String> moreSettings = new TreeMap<>();

  /**
   * Runs three nodes with every kind of plug-in. The clients of PLAINTEXT are alice, and the nodes
   * are the super user admin at their own listener.
   */
  void run(SimulatedCluster.Body body) {
    Map<String, String> settings = new TreeMap<>();
    settings.put(FakePlugins.SETTING, script.id);
    settings.put(
        "listener.security.protocol.map",
        "PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT,NODES:SASL_PLAINTEXT");
    settings.put("sasl.enabled.mechanisms", "PLAIN");
    settings.put("sasl.mechanism.inter.broker.protocol", "PLAIN");
    settings.put(
        "listener.name.nodes.plain.sasl.jaas.config",
        "%s required username=admin password=\"%s\";"
            .formatted(PlainLoginModule.class.getName(), ADMIN_PASSWORD));
    settings.put(
        "listener.name.nodes.plain.sasl.server.callback.handler.class",
        FakeHandler.class.getName());
    settings.put("principal.builder.class", FakeBuilder.class.getName());
    settings.put("authorizer.class.name", FakeAuthorizer.class.getName());
    settings.put("create.topic.policy.class.name", FakePolicy.class.getName());
    settings.put("alter.config.policy.class.name", FakePolicy.class.getName());
    settings.put("super.users", "User:admin");
    settings.put("offsets.topic.num.partitions", "1");
    settings.putAll(moreSettings);
    SimulatedCluster.run(
        1,
        3,
        true,
        settings,
        cluster -> {
          try {
            body.run(cluster);
          } finally {
            script.repair();
          }
        });
  }

  static Errors logIn(TestClient client, String user, String password) throws IOException {
    client.call(
        ApiKeys.SASL_HANDSHAKE,
        1,
        new SaslHandshakeRequestData().setMechanism("PLAIN"),
        ApiMessage.class);
    var request =
        new SaslAuthenticateRequestData()
            .setAuthBytes(("\0" + user + "\0" + password).getBytes(UTF_8));
    return Errors.forCode(
        client
            .call(ApiKeys.SASL_AUTHENTICATE, 2, request, SaslAuthenticateResponseData.class)
            .errorCode());
  }

  static TestClient admin(SimulatedCluster cluster, int node) throws Exception {
    TestClient client = cluster.peer(node);
    assertThat(logIn(client, "admin", ADMIN_PASSWORD)).isEqualTo(Errors.NONE);
    return client;
  }

  static Uuid createLedBy(SimulatedCluster cluster, int leader) throws IOException {
    List<Integer> replicas =
        Stream.concat(Stream.of(leader), cluster.voters().stream()).distinct().toList();
    Uuid topic = cluster.createTopic(Requests.topicOn("t", replicas, Map.of()));
    sleep(cluster, 1);
    return topic;
  }

  static PartitionImage partition(SimulatedCluster cluster, Uuid topic) {
    return Objects.requireNonNull(
        cluster.newest().topicById(topic).orElseThrow().partitions().get(0));
  }

  static void sleep(SimulatedCluster cluster, int seconds) {
    cluster.world().threads().sleep(TimeUnit.SECONDS.toNanos(seconds));
  }

  static String reported(SimulatedCluster cluster, int node) {
    return cluster.world().machine(SimulatedCluster.machine(node)).tasks().outcomes().stream()
        .filter(each -> each.task().equals(SharedDeclarations.PLUGINS) && each.isFailing())
        .map(each -> each.failures().toString())
        .collect(Collectors.joining());
  }

  /** Checks that no broker is fenced for a minute, and that a record then reaches all replicas. */
  static void assertNodesAreUnharmed(SimulatedCluster cluster, Uuid topic, int leader)
      throws Exception {
    int epoch = partition(cluster, topic).partitionEpoch();
    try (TestClient admin = admin(cluster, leader)) {
      for (int i = 0; i < 6; i++) {
        assertThat(Requests.produce(admin, topic, 0, -1, 10)).isEqualTo(Errors.NONE);
        sleep(cluster, 10);
      }
    }
    PartitionImage partition = partition(cluster, topic);
    assertThat(partition.isr()).hasSize(3);
    assertThat(partition.partitionEpoch()).isEqualTo(epoch);
  }
}
