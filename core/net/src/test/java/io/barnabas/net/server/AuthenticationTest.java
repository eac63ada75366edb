package io.barnabas.net.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.barnabas.net.Admission;
import io.barnabas.net.ConnectionLimits;
import io.barnabas.net.peers.PeerLimits;
import io.barnabas.net.peers.Peers;
import io.barnabas.net.peers.SaslNetwork;
import io.barnabas.net.sasl.SaslServers;
import io.barnabas.net.sasl.SaslSettings;
import io.barnabas.net.sasl.SaslSettings.Mechanism;
import io.barnabas.net.sasl.SaslUser;
import io.barnabas.net.sasl.ScramCredentials;
import io.barnabas.world.Connection;
import io.barnabas.world.World;
import io.barnabas.world.WorldThread;
import io.barnabas.world.simulated.RunEnd;
import io.barnabas.world.simulated.SimulatedWorld;
import io.barnabas.world.simulated.SimulationOptions;
import io.barnabas.world.simulated.fixtures.NodeLanguage;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import javax.security.sasl.SaslException;
import org.apache.kafka.common.config.types.Password;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.message.ListGroupsRequestData;
import org.apache.kafka.common.message.ListGroupsResponseData;
import org.apache.kafka.common.message.SaslAuthenticateRequestData;
import org.apache.kafka.common.message.SaslAuthenticateResponseData;
import org.apache.kafka.common.message.SaslHandshakeRequestData;
import org.apache.kafka.common.message.SaslHandshakeResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.security.scram.internals.ScramFormatter;
import org.apache.kafka.common.security.scram.internals.ScramMechanism;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Authentications by SASL, by clients that are right, wrong, slow and old. */
@ExtendWith(NodeLanguage.class)
class AuthenticationTest {
  private static final InetSocketAddress SERVER = InetSocketAddress.createUnresolved("local", 9092);
  private static final long SECOND_NANOS = TimeUnit.SECONDS.toNanos(1);
  private static final int SESSION_MS = 10_000;
  private static final Password PASSWORD = new Password("open sesame");

  private final SimulatedWorld world = new SimulatedWorld(1, SimulationOptions.defaults());

  /** The users whose requests reached a handler. */
  private final List<String> served = new ArrayList<>();

  /** Requests wait for this before the response. */
  private CompletableFuture<Void> goOn = CompletableFuture.completedFuture(null);

  private interface Body {
    void run(ClientServer server) throws Exception;
  }

  private void simulate(Body body) {
    RunEnd end =
        world.run(() -> {
          ListenerBinding binding =
              new ListenerBinding(
                  "SASL_PLAINTEXT",
                  new InetSocketAddress(9092),
                  Optional.empty(),
                  Optional.of(servers()));
          ClientServer server =
              ClientServer.startWithEarlyHandlers(
                  world,
                  new ConnectionLimits(5_000, 1 << 20, 64 << 20, 600_000),
                  BoundListeners.bind(world, List.of(binding)),
                  "SASL_PLAINTEXT",
                  Admission.UNLIMITED,
                  EarlyHandlers.always(
                      List.of(
                          versions(),
                          groups(),
                          unused(ApiKeys.SASL_HANDSHAKE, 1),
                          unused(ApiKeys.SASL_AUTHENTICATE, 2))));
          body.run(server);
          server.close();
          assertThat(server.usedBufferBytes()).isZero();
        });
    assertThat(end).isEqualTo(RunEnd.FINISHED);
  }

  private static SaslServers servers() {
    ScramCredentials credentials =
        (mechanism, user) ->
            user.equals("alice") || (user.equals("bob") && mechanism.equals("SCRAM-SHA-512"))
                ? Optional.of(credential(mechanism))
                : Optional.empty();
    return new SaslServers(
        new SaslSettings(
            List.of(
                new Mechanism("PLAIN", Map.of("alice", PASSWORD), Optional.empty(), 0),
                new Mechanism("SCRAM-SHA-256", Map.of(), Optional.empty(), 0),
                new Mechanism("SCRAM-SHA-512", Map.of(), Optional.empty(), SESSION_MS)),
            1 << 16),
        credentials);
  }

  private static org.apache.kafka.common.security.scram.ScramCredential credential(String name) {
    try {
      return new ScramFormatter(ScramMechanism.forMechanismName(name))
          .generateCredential(PASSWORD.value(), 4096);
    } catch (GeneralSecurityException e) {
      throw new AssertionError(e);
    }
  }

  private static TestHandler<ApiVersionsRequestData> versions() {
    ApiVersionsResponseData response = new ApiVersionsResponseData();
    response
        .apiKeys()
        .add(
            new ApiVersionsResponseData.ApiVersion()
                .setApiKey(ApiKeys.LIST_GROUPS.id)
                .setMaxVersion((short) 0));
    return new TestHandler<>(
        ApiKeys.API_VERSIONS, 0, 0, (request, call) -> call.respond(response.duplicate()));
  }

  /** A listener without SASL handles these requests; here the authentication does. */
  private static TestHandler<ApiMessage> unused(ApiKeys api, int newest) {
    return new TestHandler<>(
        api, 0, newest, (request, call) -> call.close("the login must answer this"));
  }

  private TestHandler<ListGroupsRequestData> groups() {
    return new TestHandler<>(
        ApiKeys.LIST_GROUPS,
        0,
        0,
        (request, call) -> {
          served.add(call.client().principal().toString());
          var _ = goOn.thenRun(() -> call.respond(new ListGroupsResponseData()));
        });
  }

  private static ByteBuffer listGroups(int correlationId) {
    return TestClient.frame(
        ApiKeys.LIST_GROUPS, (short) 0, correlationId, new ListGroupsRequestData());
  }

  private Connection authenticate(String mechanism, String user, String password)
      throws IOException {
    SaslUser as = new SaslUser(mechanism, user, new Password(password));
    return new SaslNetwork(world, world.network(), as).connect(SERVER, 5 * SECOND_NANOS);
  }

  private static ByteBuffer receive(Connection connection, int bytes) throws IOException {
    ByteBuffer target = ByteBuffer.allocate(bytes);
    while (target.hasRemaining()) {
      assertThat(connection.read(target)).isPositive();
    }
    return target.flip();
  }

  /** The correlation id of the next response. */
  private static int responded(Connection connection) throws IOException {
    return receive(connection, receive(connection, Integer.BYTES).getInt()).getInt();
  }

  @ParameterizedTest
  @ValueSource(strings = {"PLAIN", "SCRAM-SHA-256", "SCRAM-SHA-512"})
  void requestsHaveTheIdentityThatTheClientHasProved(String mechanism) {
    simulate(server -> {
      try (Connection connection = authenticate(mechanism, "alice", PASSWORD.value())) {
        connection.write(listGroups(7));
        assertThat(responded(connection)).isEqualTo(7);
      }
    });
    assertThat(served).containsExactly("User:alice");
  }

  @ParameterizedTest
  @ValueSource(strings = {"PLAIN", "SCRAM-SHA-256", "SCRAM-SHA-512"})
  void wrongPasswordsAndUnknownUsersLookTheSameToAClientAndTakeAMoment(String mechanism) {
    simulate(server -> {
      List<String> messages = new ArrayList<>();
      for (String user : List.of("alice", "nobody")) {
        long began = world.clock().nanoTime();
        assertThatThrownBy(() -> authenticate(mechanism, user, "guess"))
            .isInstanceOfSatisfying(
                SaslException.class, e -> messages.add(String.valueOf(e.getMessage())));
        assertThat(world.clock().nanoTime() - began).isGreaterThan(SECOND_NANOS / 10);
      }
      assertThat(messages).hasSize(2);
      assertThat(messages.getFirst()).isEqualTo(messages.getLast());
    });
    assertThat(world.counters().countsOf("failed-authentications").values()).containsExactly(2L);
  }

  @Test
  void manyRefusalsAtOnceTakeUpToASecondAndDelayNoOtherAuthentication() {
    List<Long> refusedAfterMs = new ArrayList<>();
    simulate(server -> {
      long began = world.clock().nanoTime();
      Runnable guess =
          () -> {
            assertThatThrownBy(() -> authenticate("PLAIN", "alice", "guess"))
                .isInstanceOf(SaslException.class);
            refusedAfterMs.add((world.clock().nanoTime() - began) / 1_000_000);
          };
      var guessers =
          Stream.generate(() -> world.threads().startVirtual("guess", guess)).limit(60).toList();
      world.threads().sleep(SECOND_NANOS / 5);
      authenticate("PLAIN", "alice", PASSWORD.value()).close();
      assertThat(refusedAfterMs).as("refusals before the right login").hasSizeBetween(1, 9);
      guessers.forEach(WorldThread::join);
    });
    assertThat(refusedAfterMs).hasSize(60);
    assertThat(refusedAfterMs.getLast()).isBetween(1_000L, 1_100L);
  }

  /** The library runs out of stack, which is no defect of this node that its log must explain. */
  @Test
  void aNameThatIsTooLongToBeReadIsRefusedAsAWrongOneIs() {
    simulate(server ->
        assertThatThrownBy(() -> authenticate("SCRAM-SHA-256", "a".repeat(60_000), "guess"))
            .isInstanceOf(SaslException.class)
            .hasMessageContaining("invalid credentials with SASL mechanism SCRAM-SHA-256"));
  }

  @Test
  void aMechanismThatIsNotEnabledIsRefusedWithThoseThatAre() {
    simulate(server -> {
      try (TestClient client = new TestClient(world, SERVER)) {
        client.send(handshake("GSSAPI", 1));
        ByteBuffer response = client.receive().position(Integer.BYTES);
        SaslHandshakeResponseData refusal =
            new SaslHandshakeResponseData(TestClient.body(response), (short) 1);
        assertThat(refusal.errorCode()).isEqualTo(Errors.UNSUPPORTED_SASL_MECHANISM.code());
        assertThat(refusal.mechanisms()).contains("PLAIN", "SCRAM-SHA-256", "SCRAM-SHA-512");
        assertThat(client.isClosedByServer()).isTrue();
      }
    });
  }

  private static ByteBuffer handshake(String mechanism, int version) {
    return TestClient.frame(
        ApiKeys.SASL_HANDSHAKE,
        (short) version,
        1,
        new SaslHandshakeRequestData().setMechanism(mechanism));
  }

  @Test
  void nothingElseIsServedBeforeAuthentication() {
    simulate(server -> {
      try (TestClient client = new TestClient(world, SERVER)) {
        client.send(
            TestClient.frame(ApiKeys.API_VERSIONS, (short) 0, 1, new ApiVersionsRequestData()));
        client.receive();
        client.send(listGroups(2));
        assertThat(client.isClosedByServer()).isTrue();
      }
      try (TestClient client = new TestClient(world, SERVER)) {
        client.send(ByteBuffer.allocate(Integer.BYTES).putInt(0, 1 << 17));
        assertThat(client.isClosedByServer()).isTrue();
      }
    });
    assertThat(served).isEmpty();
  }

  @Test
  void clientsThatBeginToAuthenticateAndStopAreDisconnectedAfterHalfAMinute() {
    simulate(server -> {
      List<TestClient> clients = new ArrayList<>();
      for (int i = 0; i < 50; i++) {
        TestClient client = new TestClient(world, SERVER);
        clients.add(client);
        client.send(handshake("SCRAM-SHA-256", 1));
        client.send(ByteBuffer.allocate(Integer.BYTES + 5_000).putInt(0, 1 << 13));
      }
      world.threads().sleep(20 * SECOND_NANOS);
      assertThat(server.connectionCount()).isEqualTo(clients.size());
      try (Connection connection = authenticate("PLAIN", "alice", PASSWORD.value())) {
        world.threads().sleep(20 * SECOND_NANOS);
        assertThat(server.connectionCount()).isEqualTo(1);
        connection.write(listGroups(1));
        assertThat(responded(connection)).isEqualTo(1);
      }
      clients.forEach(TestClient::close);
    });
  }

  @Test
  void strangersDoNotHoldTheMemoryThatOthersNeed() {
    simulate(server -> {
      List<TestClient> strangers = new ArrayList<>();
      for (int i = 0; i < 200; i++) {
        TestClient stranger = new TestClient(world, SERVER);
        strangers.add(stranger);
        stranger.send(ByteBuffer.allocate(Integer.BYTES + 50_000).putInt(0, 60_000));
      }
      world.threads().sleep(SECOND_NANOS);
      try (Connection connection = authenticate("PLAIN", "alice", PASSWORD.value())) {
        ByteBuffer request = listGroups(1);
        ByteBuffer padded = ByteBuffer.allocate(40_000).put(request).clear();
        long began = world.clock().nanoTime();
        connection.write(padded.putInt(0, padded.capacity() - Integer.BYTES));
        assertThat(responded(connection)).isEqualTo(1);
        assertThat(world.clock().nanoTime() - began).isLessThan(SECOND_NANOS / 10);
      }
      strangers.forEach(TestClient::close);
    });
  }

  @Test
  void strangersThatWaitForPlacesDoNotEndTheSlowRequestOfAUser() {
    simulate(server -> {
      List<TestClient> strangers = new ArrayList<>();
      try (Connection connection = authenticate("PLAIN", "alice", PASSWORD.value())) {
        ByteBuffer padded = ByteBuffer.allocate(40_000).put(listGroups(1)).clear();
        connection.write(padded.putInt(0, padded.capacity() - Integer.BYTES).limit(30_000));
        for (int i = 0; i < 600; i++) {
          TestClient stranger = new TestClient(world, SERVER);
          strangers.add(stranger);
          stranger.send(ByteBuffer.allocate(Integer.BYTES + 5_000).putInt(0, 60_000));
        }
        world.threads().sleep(15 * SECOND_NANOS);
        connection.write(padded.limit(padded.capacity()));
        assertThat(responded(connection)).isEqualTo(1);
      }
      strangers.forEach(TestClient::close);
    });
  }

  /** More of them than there are places before authentication, so each must give its place back. */
  @Test
  void longRequestsBeforeAuthenticationGetResponsesOnConnectionsThatStay() {
    simulate(server -> {
      List<TestClient> clients = new ArrayList<>();
      for (int i = 0; i < 40; i++) {
        TestClient client = new TestClient(world, SERVER);
        clients.add(client);
        ByteBuffer padded = ByteBuffer.allocate(40_000).put(handshake("PLAIN", 1)).clear();
        client.send(padded.putInt(0, padded.capacity() - Integer.BYTES));
        client.receive();
      }
      assertThat(server.connectionCount()).isEqualTo(clients.size());
      clients.forEach(TestClient::close);
    });
  }

  /** Clients of the time before Kafka 1.0 do that, and some libraries still. */
  @Test
  void tokensMayComeWithoutRequestsAroundThem() {
    simulate(server -> {
      try (TestClient client = new TestClient(world, SERVER)) {
        client.send(handshake("PLAIN", 0));
        client.receive();
        byte[] token = ("\0alice\0" + PASSWORD.value()).getBytes(StandardCharsets.UTF_8);
        ByteBuffer sized = ByteBuffer.allocate(Integer.BYTES + token.length);
        client.send(sized.putInt(token.length).put(token).flip());
        assertThat(client.receive().remaining()).isZero();
        client.send(listGroups(3));
        assertThat(client.receive().getInt()).isEqualTo(3);
      }
    });
    assertThat(served).containsExactly("User:alice");
  }

  private static SaslAuthenticateResponseData authenticate(TestClient client, String user)
      throws IOException {
    byte[] token = "\0%s\0%s".formatted(user, PASSWORD.value()).getBytes(StandardCharsets.UTF_8);
    client.send(
        TestClient.frame(
            ApiKeys.SASL_AUTHENTICATE,
            (short) 1,
            9,
            new SaslAuthenticateRequestData().setAuthBytes(token)));
    ByteBuffer response = client.receive();
    assertThat(response.getInt()).isEqualTo(9);
    return new SaslAuthenticateResponseData(TestClient.body(response), (short) 1);
  }

  @Test
  void aSecondAuthenticationKeepsTheResponsesThatWait() {
    simulate(server -> {
      try (TestClient client = new TestClient(world, SERVER)) {
        client.send(handshake("PLAIN", 1));
        client.receive();
        assertThat(authenticate(client, "alice").errorCode()).isZero();
        goOn = new CompletableFuture<>();
        client.send(listGroups(5), handshake("PLAIN", 1));
        world.threads().sleep(SECOND_NANOS);
        goOn.complete(null);
        assertThat(client.receive().getInt()).isEqualTo(5);
        assertThat(client.receive().getInt()).isEqualTo(1);
        assertThat(authenticate(client, "alice").errorCode()).isZero();
        client.send(listGroups(6));
        assertThat(client.receive().getInt()).isEqualTo(6);
      }
    });
  }

  @Test
  void anAuthenticationThatHasExpiredServesNothing() {
    simulate(server -> {
      try (Connection connection = authenticate("SCRAM-SHA-512", "alice", PASSWORD.value())) {
        world.threads().sleep(TimeUnit.MILLISECONDS.toNanos(SESSION_MS) + SECOND_NANOS);
        connection.write(listGroups(1));
        assertThat(connection.read(ByteBuffer.allocate(1))).isNegative();
      }
    });
    assertThat(served).isEmpty();
  }

  @Test
  @Tag("slow")
  void nodesAuthenticateAgainBeforeTheirAuthenticationEnds() {
    simulate(server -> {
      SaslUser bob = new SaslUser("SCRAM-SHA-512", "bob", PASSWORD);
      World asBob = new OtherNetwork(world, new SaslNetwork(world, world.network(), bob));
      try (Peers peers = new Peers(asBob, "test", PeerLimits.forControl())) {
        for (int i = 0; i < 50; i++) {
          peers
              .send(SERVER, ApiKeys.LIST_GROUPS, (short) 0, new ListGroupsRequestData(), 5_000)
              .join();
          world.threads().sleep(SECOND_NANOS / 2);
        }
      }
    });
    assertThat(served).hasSize(50).containsOnly("User:bob");
  }
}
