package io.barnabas.net.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.net.Admission;
import io.barnabas.net.ConnectionLimits;
import io.barnabas.net.sasl.SaslServers;
import io.barnabas.net.sasl.SaslSettings;
import io.barnabas.net.sasl.SaslSettings.Mechanism;
import io.barnabas.net.sasl.TokenKeys;
import io.barnabas.net.sasl.TokenSettings;
import io.barnabas.world.simulated.RunEnd;
import io.barnabas.world.simulated.SimulatedWorld;
import io.barnabas.world.simulated.SimulationOptions;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.message.ListGroupsRequestData;
import org.apache.kafka.common.message.ListGroupsResponseData;
import org.apache.kafka.common.message.SaslAuthenticateRequestData;
import org.apache.kafka.common.message.SaslAuthenticateResponseData;
import org.apache.kafka.common.message.SaslHandshakeRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.RequestHeader;
import org.junit.jupiter.api.Test;

/** Authentications with tokens of an issuer whose keys are in a file. */
class TokenAuthenticationTest {
  private static final InetSocketAddress SERVER = InetSocketAddress.createUnresolved("local", 9092);
  private static final long SECOND_NANOS = TimeUnit.SECONDS.toNanos(1);
  private static final Path KEYS = Path.of("/keys.json");
  private static final TokenSettings SETTINGS =
      new TokenSettings(
          new TokenSettings.Claims(Issuer.NAME, Set.of(Issuer.AUDIENCE), "sub", "scope", 5),
          new TokenSettings.Keys(URI.create("file://" + KEYS), 3_600_000, 100, 1_000, Map.of()));

  private final SimulatedWorld world = new SimulatedWorld(1, SimulationOptions.defaults());
  private final Issuer issuer = new Issuer("first");

  /** The users whose requests reached a handler. */
  private final List<String> served = new ArrayList<>();

  private interface Body {
    void run() throws Exception;
  }

  private void simulate(Body body) {
    RunEnd end =
        world.run(() -> {
          TokenKeys keys = new TokenKeys(world, SETTINGS.keys());
          keys.start();
          SaslSettings sasl =
              new SaslSettings(
                  List.of(new Mechanism("OAUTHBEARER", Map.of(), Optional.of(SETTINGS), 0)),
                  1 << 16);
          ListenerBinding binding =
              new ListenerBinding(
                  "SASL_PLAINTEXT",
                  new InetSocketAddress(9092),
                  Optional.empty(),
                  Optional.of(
                      new SaslServers(sasl, (mechanism, user) -> Optional.empty(), _ -> keys)));
          ClientServer server =
              ClientServer.startWithEarlyHandlers(
                  world,
                  new ConnectionLimits(5_000, 1 << 20, 64 << 20, 600_000),
                  BoundListeners.bind(world, List.of(binding)),
                  "SASL_PLAINTEXT",
                  Admission.UNLIMITED,
                  EarlyHandlers.always(
                      List.of(
                          groups(),
                          unused(ApiKeys.SASL_HANDSHAKE),
                          unused(ApiKeys.SASL_AUTHENTICATE))));
          body.run();
          keys.close();
          server.close();
        });
    assertThat(end).isEqualTo(RunEnd.FINISHED);
  }

  private TestHandler<ListGroupsRequestData> groups() {
    return new TestHandler<>(
        ApiKeys.LIST_GROUPS,
        0,
        0,
        (request, call) -> {
          served.add(call.client().principal().toString());
          call.respond(new ListGroupsResponseData());
        });
  }

  /** The authentication handles these requests. */
  private static TestHandler<ApiMessage> unused(ApiKeys api) {
    return new TestHandler<>(api, 0, 1, (request, call) -> call.close("the login must answer"));
  }

  private static SaslAuthenticateResponseData authenticate(TestClient client, String token)
      throws IOException {
    return authenticate(client, token, "test");
  }

  private static SaslAuthenticateResponseData authenticate(
      TestClient client, String token, String clientId) throws IOException {
    client.send(
        TestClient.frame(
            ApiKeys.SASL_HANDSHAKE,
            (short) 1,
            1,
            new SaslHandshakeRequestData().setMechanism("OAUTHBEARER")));
    client.receive();
    byte[] first = "n,,\1auth=Bearer %s\1\1".formatted(token).getBytes(StandardCharsets.UTF_8);
    client.send(
        TestClient.frame(
            new RequestHeader(ApiKeys.SASL_AUTHENTICATE, (short) 1, clientId, 2),
            new SaslAuthenticateRequestData().setAuthBytes(first)));
    ByteBuffer response = client.receive().position(Integer.BYTES);
    return new SaslAuthenticateResponseData(TestClient.body(response), (short) 1);
  }

  private Errors result(String token) throws IOException {
    try (TestClient client = new TestClient(world, SERVER)) {
      return Errors.forCode(authenticate(client, token).errorCode());
    }
  }

  private Map<String, Object> claims() {
    return Issuer.claims(world.clock().wallTimeMillis());
  }

  private static ByteBuffer listGroups() {
    return TestClient.frame(ApiKeys.LIST_GROUPS, (short) 0, 3, new ListGroupsRequestData());
  }

  @Test
  void aTokenWithAnEmptyScopeAuthenticates() {
    simulate(() -> {
      issuer.publish(world, KEYS);
      for (Object scope : List.of("", List.of(""), List.of("a", "a"))) {
        Map<String, Object> claims = claims();
        claims.put("scope", scope);
        assertThat(result(issuer.token(claims))).isEqualTo(Errors.NONE);
      }
    });
  }

  @Test
  void anAuthenticationLastsAsLongAsItsToken() {
    simulate(() -> {
      issuer.publish(world, KEYS);
      try (TestClient client = new TestClient(world, SERVER)) {
        SaslAuthenticateResponseData response = authenticate(client, issuer.token(claims()));
        assertThat(response.errorCode()).isZero();
        assertThat(response.sessionLifetimeMs()).isBetween(50_000L, 61_000L);
        client.send(listGroups());
        client.receive();
        world.threads().sleep(40 * SECOND_NANOS);
        assertThat(authenticate(client, issuer.token(claims())).errorCode()).isZero();
        world.threads().sleep(40 * SECOND_NANOS);
        client.send(listGroups());
        client.receive();
        world.threads().sleep(40 * SECOND_NANOS);
        client.send(listGroups());
        assertThat(client.isClosedByServer()).isTrue();
      }
    });
    assertThat(served).containsExactly("User:alice", "User:alice");
  }

  @Test
  void onlySignedTokensOfTheIssuerForThisAudienceCount() {
    simulate(() -> {
      issuer.publish(world, KEYS);
      assertThat(result(issuer.token(claims()))).isEqualTo(Errors.NONE);
      Map<String, Object> wrong =
          Map.of("iss", "https://other", "aud", "other", "sub", " ", "exp", 1_000, "iat", "x");
      wrong.forEach((claim, value) -> {
        Map<String, Object> claims = claims();
        claims.put(claim, value);
        assertRefused(claim, issuer.token(claims));
        claims.remove(claim);
        assertRefused("without " + claim, issuer.token(claims));
      });
      assertRefused("another one's key", new Issuer("first").token(claims()));
      String[] parts = issuer.token(claims()).split("\\.", -1);
      String unsigned =
          Base64.getUrlEncoder()
              .withoutPadding()
              .encodeToString("{\"alg\":\"none\"}".getBytes(StandardCharsets.UTF_8));
      assertRefused("no signature", "%s.%s.".formatted(unsigned, parts[1]));
      assertRefused("no token", "abc");
    });
  }

  private void assertRefused(String what, String token) {
    try {
      assertThat(result(token)).as(what).isEqualTo(Errors.SASL_AUTHENTICATION_FAILED);
    } catch (IOException e) {
      throw new AssertionError(what, e);
    }
  }

  /** Its clients would give up for good, although the key is there. */
  @Test
  void theFirstTokenWithANewKeyWaitsForTheKey() {
    simulate(() -> {
      issuer.publish(world, KEYS);
      assertThat(result(issuer.token(claims()))).isEqualTo(Errors.NONE);
      Issuer renewed = new Issuer("second");
      renewed.publish(world, KEYS);
      assertThat(result(renewed.token(claims()))).isEqualTo(Errors.NONE);
      assertThat(result(issuer.token(claims()))).isEqualTo(Errors.SASL_AUTHENTICATION_FAILED);
    });
  }

  /** Others need the memory that its request takes. */
  @Test
  void anAuthenticationWithALongRequestWaitsForNoKey() {
    simulate(() -> {
      issuer.publish(world, KEYS);
      assertThat(result(issuer.token(claims()))).isEqualTo(Errors.NONE);
      long begin = world.clock().nanoTime();
      try (TestClient client = new TestClient(world, SERVER)) {
        String token = new Issuer("unknown").token(claims());
        assertThat(authenticate(client, token, "x".repeat(Short.MAX_VALUE)).errorCode())
            .isEqualTo(Errors.SASL_AUTHENTICATION_FAILED.code());
      }
      assertThat(world.clock().nanoTime() - begin).isLessThan(SECOND_NANOS);
    });
  }

  @Test
  void keysThatComeLateOrAreDamagedDoNotStopTheAuthentications() {
    simulate(() -> {
      world.threads().sleep(10 * SECOND_NANOS);
      issuer.publish(world, KEYS);
      assertThat(result(issuer.token(claims()))).isEqualTo(Errors.NONE);
      world.disk().delete(KEYS);
      world.threads().sleep(60 * SECOND_NANOS);
      assertThat(result(issuer.token(claims()))).isEqualTo(Errors.NONE);
    });
  }
}
