package io.barnabas.net.server;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.net.Access;
import io.barnabas.net.Admission;
import io.barnabas.net.Client;
import io.barnabas.net.ConnectionLimits;
import io.barnabas.net.sasl.SaslServers;
import io.barnabas.net.sasl.SaslSettings;
import io.barnabas.net.sasl.SaslSettings.Mechanism;
import io.barnabas.world.simulated.RunEnd;
import io.barnabas.world.simulated.SimulatedWorld;
import io.barnabas.world.simulated.SimulationOptions;
import io.barnabas.world.simulated.fixtures.NodeLanguage;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.config.types.Password;
import org.apache.kafka.common.message.ListGroupsRequestData;
import org.apache.kafka.common.message.SaslAuthenticateRequestData;
import org.apache.kafka.common.message.SaslHandshakeRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** What the node's log and audit hear of failed authentications. */
@ExtendWith(NodeLanguage.class)
class FailedAuthenticationTest {
  private static final InetSocketAddress SERVER = InetSocketAddress.createUnresolved("local", 9092);

  private final SimulatedWorld world = new SimulatedWorld(1, SimulationOptions.defaults());
  private final List<String> failures = new ArrayList<>();

  private final class Recording implements Admission {
    @Override
    public Errors admit(Client client, String clientId, ApiKeys api) {
      return Errors.NONE;
    }

    @Override
    public Access access(Client client, ApiKeys api) {
      return Access.UNLIMITED;
    }

    @Override
    public void loginFailed(Client client, String reason) {
      failures.add(client.principal() + ": " + reason);
    }
  }

  private interface Body {
    void run(TestClient client) throws Exception;
  }

  private static TestHandler<ApiMessage> neverResponding(ApiKeys api) {
    return new TestHandler<>(api, 0, 1, (_, _) -> {});
  }

  private void simulate(Body body) {
    SaslSettings sasl =
        new SaslSettings(
            List.of(
                new Mechanism("PLAIN", Map.of("alice", new Password("right")), Optional.empty(), 0),
                new Mechanism("SCRAM-SHA-256", Map.of(), Optional.empty(), 0)),
            1 << 16);
    ListenerBinding binding =
        new ListenerBinding(
            "CLIENTS",
            new InetSocketAddress(9092),
            Optional.empty(),
            Optional.of(new SaslServers(sasl, (_, _) -> Optional.empty())));
    RunEnd end =
        world.run(() -> {
          ClientServer server =
              ClientServer.startWithEarlyHandlers(
                  world,
                  new ConnectionLimits(10, 1 << 20, 64 << 20, 600_000),
                  BoundListeners.bind(world, List.of(binding)),
                  "CLIENTS",
                  new Recording(),
                  EarlyHandlers.always(
                      List.of(
                          neverResponding(ApiKeys.LIST_GROUPS),
                          neverResponding(ApiKeys.SASL_HANDSHAKE),
                          neverResponding(ApiKeys.SASL_AUTHENTICATE))));
          try (TestClient client = new TestClient(world, SERVER)) {
            body.run(client);
            world.threads().sleep(TimeUnit.SECONDS.toNanos(5));
          }
          server.close();
        });
    assertThat(end).isEqualTo(RunEnd.FINISHED);
  }

  private static void authenticate(TestClient client, String mechanism, String token)
      throws IOException {
    client.send(
        TestClient.frame(
            ApiKeys.SASL_HANDSHAKE,
            (short) 1,
            1,
            new SaslHandshakeRequestData().setMechanism(mechanism)));
    client.send(
        TestClient.frame(
            ApiKeys.SASL_AUTHENTICATE,
            (short) 1,
            2,
            new SaslAuthenticateRequestData().setAuthBytes(token.getBytes(UTF_8))));
  }

  @Test
  void theReasonRepeatsLittleOfTheClientsText() {
    simulate(client -> authenticate(client, "SCRAM-SHA-256", "x\nforged" + "x".repeat(60_000)));

    assertThat(failures).singleElement().asString().matches("\\P{Cntrl}{50,200}");
  }

  /** The refusal waits behind the earlier request, so the client never reads it. */
  @Test
  void aFailedReauthenticationIsReportedAndIsTheLastTry() {
    simulate(client -> {
      authenticate(client, "PLAIN", "\0alice\0right");
      client.send(TestClient.frame(ApiKeys.LIST_GROUPS, (short) 0, 3, new ListGroupsRequestData()));
      authenticate(client, "PLAIN", "\0alice\0guess");
      authenticate(client, "PLAIN", "\0alice\0another guess");
    });

    assertThat(failures)
        .singleElement()
        .asString()
        .startsWith("User:alice: it failed to authenticate");
  }
}
