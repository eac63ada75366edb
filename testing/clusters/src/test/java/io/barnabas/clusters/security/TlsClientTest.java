package io.barnabas.clusters.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.barnabas.api.StartupException;
import io.barnabas.api.simulated.TestClient;
import io.barnabas.net.ApiHandler;
import io.barnabas.net.Call;
import io.barnabas.net.Client;
import io.barnabas.net.ConnectionLimits;
import io.barnabas.net.server.ClientServer;
import io.barnabas.net.server.ListenerBinding;
import io.barnabas.net.tls.TlsEngines;
import io.barnabas.net.tls.TlsNetwork;
import io.barnabas.server.Node;
import io.barnabas.server.NodeCatalog;
import io.barnabas.settings.NodeSettings;
import io.barnabas.world.simulated.RunEnd;
import io.barnabas.world.simulated.SimulatedMachine;
import io.barnabas.world.simulated.SimulatedWorld;
import io.barnabas.world.simulated.SimulationOptions;
import io.barnabas.world.simulated.fixtures.Certificates;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Clients of a listener with TLS, and listeners that cannot have it. */
@Tag("slow")
class TlsClientTest {
  private static final int PORT = 9092;
  private static final long MINUTE_NANOS = 60_000_000_000L;
  private static final InetSocketAddress THERE = InetSocketAddress.createUnresolved("n1", PORT);
  private static final ConnectionLimits LIMITS =
      new ConnectionLimits(10, 1 << 20, 10 << 20, 60_000);

  @TempDir Path directory;

  /** Responds with an empty message, and notes the clients. */
  private record Asked(List<Client> clients) implements ApiHandler<MetadataRequestData> {
    @Override
    public ApiKeys api() {
      return ApiKeys.METADATA;
    }

    @Override
    public short oldestVersion() {
      return 12;
    }

    @Override
    public short newestVersion() {
      return 12;
    }

    @Override
    public void handle(MetadataRequestData request, Call call) {
      clients.add(call.client());
      call.respond(new MetadataResponseData());
    }
  }

  @Test
  void handlersKnowWhoHasProvedToBeWhom() throws Exception {
    Certificates certificates = new Certificates(directory);
    Map<String, String> settings = certificates.inPemFiles("node", "alice");
    settings.put("ssl.client.auth", "requested");
    TlsEngines node = NodeListenerTest.engines(settings);
    TlsEngines alice = NodeListenerTest.engines(certificates.inPemFiles("alice", "node"));
    Map<String, String> silent = certificates.showing("silent");
    silent.putAll(certificates.trustingIn("node"));
    TlsEngines nobody = NodeListenerTest.engines(silent);
    List<Client> clients = new ArrayList<>();
    SimulatedWorld world = new SimulatedWorld(1, SimulationOptions.defaults());
    world.run(() -> {
      SimulatedMachine machine = world.machine("n1");
      ListenerBinding binding =
          new ListenerBinding(
              "SSL", new InetSocketAddress(PORT), Optional.of(new TlsNetwork(machine, node)));
      ClientServer.start(
          machine, LIMITS, List.of(binding), Map.of(ApiKeys.METADATA, new Asked(clients)));
      for (int i = 0; i < 2; i++) {
        ask(world, alice);
      }
      // The client does not trust the node, so the node never asks for the client's
      // certificate.
      ask(world, nobody);
    });
    KafkaPrincipal proved = new KafkaPrincipal(KafkaPrincipal.USER_TYPE, "CN=alice");
    assertThat(clients)
        .extracting(Client::principal)
        .containsExactly(proved, proved, KafkaPrincipal.ANONYMOUS);
    assertThat(clients).extracting(Client::listenerName).containsOnly("SSL");
  }

  @Test
  void newCertificatesNeedNoRestart() throws Exception {
    Certificates certificates = new Certificates(directory);
    Map<String, String> settings = certificates.inPemFiles("node", "node");
    Path keys = Path.of(settings.getOrDefault("ssl.keystore.location", ""));
    settings.put("listeners", "SSL://:" + PORT);
    settings.put("advertised.listeners", "SSL://n1:" + PORT);
    String renewed = Files.readString(Path.of(keysOf(certificates, "renewed")));
    TlsEngines old = NodeListenerTest.engines(certificates.inPemFiles("old", "node"));
    TlsEngines young = NodeListenerTest.engines(certificates.inPemFiles("young", "renewed"));
    SimulatedWorld world = new SimulatedWorld(1, SimulationOptions.defaults());
    RunEnd end =
        world.run(() -> {
          try (Node _ = Node.start(world.machine("n1"), NodeCatalog.SETTINGS.parse(settings))) {
            ask(world, old);
            replace(keys, "no key");
            world.threads().sleep(MINUTE_NANOS);
            ask(world, old);
            replace(keys, renewed);
            world.threads().sleep(MINUTE_NANOS);
            ask(world, young);
            assertThatThrownBy(() -> ask(world, old)).isInstanceOf(IOException.class);
          }
        });
    assertThat(end).isEqualTo(RunEnd.FINISHED);
  }

  private static String keysOf(Certificates certificates, String who) throws Exception {
    return certificates.inPemFiles(who, who).getOrDefault("ssl.keystore.location", "");
  }

  /** Needed because a file that is written twice within a moment could have the same time. */
  private static void replace(Path file, String text) throws IOException {
    FileTime before = Files.getLastModifiedTime(file);
    Files.writeString(file, text);
    Files.setLastModifiedTime(file, FileTime.fromMillis(before.toMillis() + 1_000));
  }

  private static void ask(SimulatedWorld world, TlsEngines engines) throws IOException {
    try (TestClient client = TestClient.connect(new TlsNetwork(world, engines), THERE)) {
      client.call(ApiKeys.METADATA, 12, new MetadataRequestData(), MetadataResponseData.class);
    }
  }

  @Test
  void aNodeWithoutItsKeysSaysSoAndLeavesNothing() throws Exception {
    NodeSettings settings =
        NodeCatalog.SETTINGS.parse(
            Map.of(
                "log.dirs", "/data",
                "listeners", "SSL://127.0.0.1:9092",
                "ssl.keystore.type", "PEM",
                "ssl.keystore.location", directory.resolve("nowhere.pem").toString()));
    SimulatedWorld world = new SimulatedWorld(1, SimulationOptions.defaults());
    world.run(() -> {
      assertThatThrownBy(() -> Node.start(world, settings))
          .isInstanceOf(StartupException.class)
          .hasMessageContaining("stores of the listener SSL cannot be used")
          .hasMessageContaining("nowhere.pem");
      assertThat(world.disk().exists(Path.of("/data"))).isFalse();
    });
  }
}
