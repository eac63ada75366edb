package io.barnabas.clusters.plugins;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.api.simulated.Requests;
import io.barnabas.api.simulated.TestClient;
import io.barnabas.clusters.fixtures.MirroredPair;
import io.barnabas.clusters.fixtures.SimulatedCluster;
import io.barnabas.world.simulated.fixtures.Certificates;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.security.authenticator.DefaultLogin;
import org.apache.kafka.common.security.scram.ScramLoginModule;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Plug-ins at the listeners of nodes that authenticate with certificates or with SCRAM. */
@Tag("slow")
class PluginListenersTest {
  private static final String PROTOCOLS = "PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT,NODES:";

  @AutoClose private final FakePlugins script = new FakePlugins();
  @TempDir private Path directory = Path.of("target");

  private static void assertReplicates(SimulatedCluster cluster) throws IOException {
    try (TestClient alice = cluster.client(cluster.other())) {
      int leader = cluster.other();
      Uuid topic = Requests.createTopicOn(alice, "t", List.of(leader, cluster.controller()));
      cluster.world().threads().sleep(TimeUnit.SECONDS.toNanos(1));
      assertThat(Requests.produce(alice, topic, 0, -1, 10)).isEqualTo(Errors.NONE);
    }
    assertThat(MirroredPair.partition(cluster, "t").isr()).hasSize(2);
  }

  @Test
  void aBuilderMakesTheNodesCertificateASuperUser() throws Exception {
    var certificates = new Certificates(directory);
    Map<String, String> settings = certificates.showing("node");
    settings.putAll(certificates.trustingIn("node"));
    settings.put(FakePlugins.SETTING, script.id);
    settings.put("ssl.client.auth", "required");
    settings.put("ssl.endpoint.identification.algorithm", "");
    settings.put("listener.security.protocol.map", PROTOCOLS + "SSL");
    settings.put("principal.builder.class", FakePlugins.FakeBuilder.class.getName());
    settings.put("authorizer.class.name", FakePlugins.FakeAuthorizer.class.getName());
    settings.put("super.users", "User:tls-node");
    SimulatedCluster.run(1, 2, true, settings, PluginListenersTest::assertReplicates);
    assertThat(script.calls).contains("n1 builds tls-node", "n2 builds tls-node");
  }

  private Map<String, String> withScramHandler(String nodesPassword) {
    String prefix = "listener.name.nodes.scram-sha-256.";
    Map<String, String> settings = new TreeMap<>();
    settings.put(FakePlugins.SETTING, script.id);
    settings.put("listener.security.protocol.map", PROTOCOLS + "SASL_PLAINTEXT");
    settings.put("sasl.enabled.mechanisms", "SCRAM-SHA-256");
    settings.put("sasl.mechanism.inter.broker.protocol", "SCRAM-SHA-256");
    settings.put(
        prefix + "sasl.jaas.config",
        ScramLoginModule.class.getName()
            + " required username=node password="
            + nodesPassword
            + ";");
    settings.put(
        prefix + "sasl.server.callback.handler.class", FakePlugins.FakeHandler.class.getName());
    return settings;
  }

  @Test
  void aHandlerSuppliesScramCredentialsAndALoginThoseOfTheNodes() {
    Map<String, String> settings = withScramHandler("right");
    settings.put(
        "listener.name.nodes.scram-sha-256.sasl.login.class", DefaultLogin.class.getName());
    SimulatedCluster.run(1, 2, true, settings, PluginListenersTest::assertReplicates);
    assertThat(script.calls).contains("n1 checks node", "n2 checks node");
  }

  @Test
  void nodesWithScramNeedNoHandlerForTheirOwnPassword() {
    Map<String, String> settings = withScramHandler("own");
    SimulatedCluster.run(1, 2, true, settings, PluginListenersTest::assertReplicates);
    assertThat(script.calls).isEmpty();
  }
}
