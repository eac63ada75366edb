package io.barnabas.clusters.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.barnabas.api.simulated.Requests;
import io.barnabas.api.simulated.TestClient;
import io.barnabas.clusters.fixtures.SimulatedCluster;
import io.barnabas.metadata.TopicImage;
import io.barnabas.net.server.EnclosedRequest;
import io.barnabas.security.commands.ExpireDelegationToken;
import io.barnabas.world.simulated.fixtures.NodeLanguage;
import java.io.IOException;
import java.time.Instant;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import javax.security.auth.callback.Callback;
import javax.security.auth.callback.NameCallback;
import javax.security.auth.callback.PasswordCallback;
import javax.security.sasl.SaslClient;
import org.apache.kafka.common.message.AlterUserScramCredentialsRequestData;
import org.apache.kafka.common.message.AlterUserScramCredentialsResponseData;
import org.apache.kafka.common.message.CreateDelegationTokenRequestData;
import org.apache.kafka.common.message.CreateDelegationTokenResponseData;
import org.apache.kafka.common.message.DescribeDelegationTokenRequestData;
import org.apache.kafka.common.message.DescribeDelegationTokenResponseData;
import org.apache.kafka.common.message.EnvelopeRequestData;
import org.apache.kafka.common.message.EnvelopeResponseData;
import org.apache.kafka.common.message.ExpireDelegationTokenRequestData;
import org.apache.kafka.common.message.ExpireDelegationTokenResponseData;
import org.apache.kafka.common.message.RenewDelegationTokenRequestData;
import org.apache.kafka.common.message.RenewDelegationTokenResponseData;
import org.apache.kafka.common.message.SaslAuthenticateRequestData;
import org.apache.kafka.common.message.SaslAuthenticateResponseData;
import org.apache.kafka.common.message.SaslHandshakeRequestData;
import org.apache.kafka.common.message.SaslHandshakeResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ResponseHeader;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.security.authenticator.DefaultKafkaPrincipalBuilder;
import org.apache.kafka.common.security.scram.ScramExtensionsCallback;
import org.apache.kafka.common.security.scram.internals.ScramMechanism;
import org.apache.kafka.common.security.scram.internals.ScramSaslClient;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Delegation tokens in a cluster of three nodes. */
@ExtendWith(NodeLanguage.class)
class DelegationTokenClusterTest {
  private static final String KEY = "delegation.token.secret.key";
  private static final long PERIOD_MS = 10_000;
  private static final Errors NOT_ALLOWED = Errors.DELEGATION_TOKEN_REQUEST_NOT_ALLOWED;
  private static final Errors NOT_FOUND = Errors.DELEGATION_TOKEN_NOT_FOUND;
  private static final Login ALICE = new Login("alice", "secret", false);

  private static final Map<String, String> SETTINGS =
      Map.of(
          KEY,
          "key",
          "delegation.token.expiry.time.ms",
          Long.toString(PERIOD_MS),
          "delegation.token.expiry.check.interval.ms",
          "5000",
          "barnabas.audit.topic",
          "audit",
          "authorizer.class.name",
          "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
          "super.users",
          "User:ANONYMOUS;User:alice",
          "listener.security.protocol.map",
          "PLAINTEXT:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT,NODES:PLAINTEXT",
          "sasl.enabled.mechanisms",
          "SCRAM-SHA-256",
          "initial.scram.users",
          "alice=secret");

  /** The credentials of a client. */
  private record Login(String name, String password, boolean isToken) {
    static Login with(CreateDelegationTokenResponseData token) {
      return new Login(token.tokenId(), Base64.getEncoder().encodeToString(token.hmac()), true);
    }

    /** Authenticates, and gives the node's last response. */
    SaslAuthenticateResponseData at(TestClient client) throws Exception {
      SaslHandshakeRequestData begin = new SaslHandshakeRequestData().setMechanism("SCRAM-SHA-256");
      var _ = client.call(ApiKeys.SASL_HANDSHAKE, 1, begin, SaslHandshakeResponseData.class);
      SaslClient scram = new ScramSaslClient(ScramMechanism.SCRAM_SHA_256, this::handle);
      SaslAuthenticateResponseData first = send(client, scram.evaluateChallenge(new byte[0]));
      return first.errorCode() == 0
          ? send(client, scram.evaluateChallenge(first.authBytes()))
          : first;
    }

    private static SaslAuthenticateResponseData send(TestClient client, byte[] bytes)
        throws IOException {
      SaslAuthenticateRequestData request = new SaslAuthenticateRequestData().setAuthBytes(bytes);
      return client.call(ApiKeys.SASL_AUTHENTICATE, 2, request, SaslAuthenticateResponseData.class);
    }

    private void handle(Callback... callbacks) {
      for (Callback callback : callbacks) {
        switch (callback) {
          case NameCallback asked -> asked.setName(name);
          case PasswordCallback asked -> asked.setPassword(password.toCharArray());
          case ScramExtensionsCallback asked ->
              asked.extensions(Map.of("tokenauth", Boolean.toString(isToken)));
          default -> throw new AssertionError(callback);
        }
      }
    }
  }

  private static TestClient connect(SimulatedCluster cluster, int node, Login login)
      throws Exception {
    TestClient client = cluster.client(node);
    assertThat(login.at(client).errorCode()).isZero();
    return client;
  }

  private static void assertRefused(SimulatedCluster cluster, int node, Login login)
      throws Exception {
    try (TestClient client = cluster.client(node)) {
      assertThat(Errors.forCode(login.at(client).errorCode()))
          .isEqualTo(Errors.SASL_AUTHENTICATION_FAILED);
    }
  }

  private static CreateDelegationTokenResponseData create(
      TestClient client, CreateDelegationTokenRequestData request) throws IOException {
    return client.call(
        ApiKeys.CREATE_DELEGATION_TOKEN, 3, request, CreateDelegationTokenResponseData.class);
  }

  private static CreateDelegationTokenResponseData create(TestClient client) throws IOException {
    return create(client, new CreateDelegationTokenRequestData());
  }

  private static RenewDelegationTokenResponseData renew(TestClient client, byte[] hmac)
      throws IOException {
    RenewDelegationTokenRequestData request =
        new RenewDelegationTokenRequestData().setHmac(hmac).setRenewPeriodMs(Long.MAX_VALUE);
    return client.call(
        ApiKeys.RENEW_DELEGATION_TOKEN, 2, request, RenewDelegationTokenResponseData.class);
  }

  private static ExpireDelegationTokenResponseData expire(TestClient client, byte[] hmac)
      throws IOException {
    ExpireDelegationTokenRequestData request =
        new ExpireDelegationTokenRequestData().setHmac(hmac).setExpiryTimePeriodMs(-1);
    return client.call(
        ApiKeys.EXPIRE_DELEGATION_TOKEN, 2, request, ExpireDelegationTokenResponseData.class);
  }

  /** Asks in the oldest version, which has no requesters. */
  private static DescribeDelegationTokenResponseData describe(TestClient client)
      throws IOException {
    DescribeDelegationTokenRequestData request =
        new DescribeDelegationTokenRequestData().setOwners(null);
    return client.call(
        ApiKeys.DESCRIBE_DELEGATION_TOKEN, 1, request, DescribeDelegationTokenResponseData.class);
  }

  /** The errors of all four APIs. */
  private static List<Errors> errors(TestClient client, byte[] hmac) throws IOException {
    return List.of(
        Errors.forCode(create(client).errorCode()),
        Errors.forCode(renew(client, hmac).errorCode()),
        Errors.forCode(expire(client, hmac).errorCode()),
        Errors.forCode(describe(client).errorCode()));
  }

  /** Sends a request in its newest version in an Envelope, and gives the error of its response. */
  private static Errors inEnvelope(
      TestClient sender, KafkaPrincipal user, String clientId, ApiMessage request)
      throws IOException {
    ApiKeys api = ApiKeys.forId(request.apiKey());
    short version = api.latestVersion();
    EnvelopeRequestData envelope =
        new EnvelopeRequestData()
            .setRequestData(new EnclosedRequest(api, version, 0, clientId, request).write(version))
            .setRequestPrincipal(new DefaultKafkaPrincipalBuilder(null, null).serialize(user))
            .setClientHostAddress(new byte[] {127, 0, 0, 1});
    EnvelopeResponseData response =
        sender.call(ApiKeys.ENVELOPE, 0, envelope, EnvelopeResponseData.class);
    if (response.errorCode() != 0) {
      return Errors.forCode(response.errorCode());
    }
    ResponseHeader.parse(response.responseData(), api.responseHeaderVersion(version));
    // The responses of all four APIs begin with their error.
    return Errors.forCode(response.responseData().getShort());
  }

  /** Asks for a token in an Envelope, in the name of alice. */
  private static Errors createInEnvelope(TestClient sender, boolean hasToken) throws IOException {
    KafkaPrincipal alice = new KafkaPrincipal(KafkaPrincipal.USER_TYPE, ALICE.name(), hasToken);
    return inEnvelope(sender, alice, "test", new CreateDelegationTokenRequestData());
  }

  private static Errors expireInEnvelope(
      TestClient sender, String user, String clientId, byte[] hmac) throws IOException {
    return inEnvelope(
        sender,
        new KafkaPrincipal(KafkaPrincipal.USER_TYPE, user),
        clientId,
        new ExpireDelegationTokenRequestData().setHmac(hmac).setExpiryTimePeriodMs(-1));
  }

  private static void pass(SimulatedCluster cluster, long millis) {
    cluster.world().threads().sleep(TimeUnit.MILLISECONDS.toNanos(millis));
  }

  private static String audit(SimulatedCluster cluster) {
    TopicImage topic = cluster.newest().topicByName("audit").orElseThrow();
    int leader = cluster.newest().partition(topic.id(), 0).orElseThrow().leader();
    try (TestClient client = cluster.peer(leader)) {
      return Requests.fetchAll(client, topic.id(), 0).stream()
          .map(Requests.Fetched::value)
          .toList()
          .toString()
          .replaceAll("\"address\":\"[^\"]*\",", "");
    } catch (Exception e) {
      throw new AssertionError(e);
    }
  }

  @Test
  void aSessionEndsWithItsTokenAndTheAuditNamesTheToken() {
    SimulatedCluster.run(
        1,
        3,
        true,
        SETTINGS,
        cluster -> {
          int node = cluster.other();
          try (TestClient alice = connect(cluster, node, ALICE);
              TestClient job = cluster.client(node)) {
            CreateDelegationTokenResponseData token = create(alice);
            Login login = Login.with(token);
            assertThat(describe(alice).tokens().getFirst().hmac()).isEqualTo(token.hmac());
            assertThat(login.at(job).sessionLifetimeMs()).isBetween(PERIOD_MS / 2, PERIOD_MS);
            pass(cluster, PERIOD_MS * 3 / 4);
            long renewedMs = renew(alice, token.hmac()).expiryTimestampMs();
            assertThat(login.at(job).sessionLifetimeMs()).isBetween(PERIOD_MS / 2, PERIOD_MS);
            pass(cluster, PERIOD_MS / 2);
            assertThat(Requests.tryCreateTopic(job, "orders")).isEqualTo(Errors.NONE);
            assertThat(expire(alice, token.hmac()).errorCode()).isZero();
            assertThatThrownBy(() -> describe(job)).isInstanceOf(IOException.class);
            assertRefused(cluster, node, login);
            pass(cluster, PERIOD_MS);
            String named =
                "\"resource\":\"delegation token %s\",\"outcome\":\"DONE\""
                    .formatted(token.tokenId());
            assertThat(audit(cluster))
                .contains("\"CREATE\"," + named + ",\"detail\":\"for User:alice\"")
                .contains(
                    "\"RENEW\"," + named + ",\"detail\":\"until " + Instant.ofEpochMilli(renewedMs))
                .contains("\"EXPIRE\"," + named)
                .doesNotContain(login.password());
          }
        });
  }

  @Test
  void aTokenOutlivesItsControllerAndTheNextOneRemovesIt() {
    SimulatedCluster.run(
        2,
        3,
        true,
        SETTINGS,
        cluster -> {
          int first = cluster.controller();
          int node = cluster.other();
          try (TestClient alice = connect(cluster, node, ALICE)) {
            CreateDelegationTokenResponseData token = create(alice);
            cluster.kill(first);
            cluster.await("another controller", PERIOD_MS, () -> cluster.hasOtherController(first));
            assertThat(renew(alice, token.hmac()).errorCode()).isZero();
            cluster.begin(first).join();
            connect(cluster, first, Login.with(token)).close();
            cluster.await(
                "the token is removed",
                2 * PERIOD_MS,
                () -> cluster.image(node).security().delegationTokens().isEmpty());
            assertThat(cluster.world().clock().wallTimeMillis())
                .isGreaterThan(token.expiryTimestampMs());
          }
        });
  }

  @Test
  void onlyTheRightHmacOfAValidTokenAuthenticates() {
    SimulatedCluster.run(
        3,
        3,
        true,
        SETTINGS,
        cluster -> {
          try (TestClient alice = connect(cluster, 1, ALICE)) {
            Login token = Login.with(create(alice));
            assertRefused(cluster, 1, new Login(token.name(), "wrong", true));
            assertRefused(cluster, 1, new Login(token.name(), token.password(), false));
            assertRefused(cluster, 1, new Login(ALICE.name(), ALICE.password(), true));
            Login brief =
                Login.with(
                    create(alice, new CreateDelegationTokenRequestData().setMaxLifetimeMs(1)));
            pass(cluster, 1);
            assertRefused(cluster, 1, brief);
            assertThat(cluster.image(1).security().delegationTokens()).containsKey(brief.name());
          }
        });
  }

  @Test
  void onlyAClientWithAnIdentityOfItsOwnMayAsk() {
    SimulatedCluster.run(
        4,
        3,
        true,
        SETTINGS,
        cluster -> {
          int controller = cluster.controller();
          try (TestClient alice = connect(cluster, controller, ALICE);
              TestClient plain = cluster.peer(controller)) {
            CreateDelegationTokenResponseData token = create(alice);
            assertThat(errors(plain, token.hmac())).containsOnly(NOT_ALLOWED);
            assertThat(createInEnvelope(plain, false)).isEqualTo(Errors.NONE);
            assertThat(createInEnvelope(plain, true)).isEqualTo(NOT_ALLOWED);
            try (TestClient job = connect(cluster, controller, Login.with(token))) {
              assertThat(errors(job, token.hmac())).containsOnly(NOT_ALLOWED);
              assertThat(createInEnvelope(job, false)).isEqualTo(NOT_ALLOWED);
            }
            CreateDelegationTokenRequestData forGroup =
                new CreateDelegationTokenRequestData()
                    .setOwnerPrincipalType("Group")
                    .setOwnerPrincipalName("admin");
            assertThat(Errors.forCode(create(alice, forGroup).errorCode()))
                .isEqualTo(Errors.INVALID_PRINCIPAL_TYPE);
            assertThat(Errors.forCode(renew(alice, new byte[65]).errorCode())).isEqualTo(NOT_FOUND);
            pass(cluster, PERIOD_MS);
            assertThat(audit(cluster))
                .contains(refusal("ANONYMOUS", "Create", NOT_ALLOWED))
                .contains(refusal("alice", "Describe", NOT_ALLOWED))
                .contains(refusal("alice", "Renew", NOT_FOUND));
          }
        });
  }

  /** A refusal at the gate as {@link #audit} has it, without the client's address. */
  private static String refusal(String user, String verb, Errors error) {
    return ("User:%s\",\"api\":\"%sDelegationToken\",\"operation\":\"%s\","
            + "\"resource\":\"delegation token\",\"outcome\":\"%s\"")
        .formatted(user, verb, verb.toUpperCase(Locale.ROOT), error.name());
  }

  @Test
  void anOperatorEndsTheTokenOfAnotherUser() {
    SimulatedCluster.run(
        6,
        3,
        true,
        SETTINGS,
        cluster -> {
          try (TestClient alice = connect(cluster, cluster.other(), ALICE);
              TestClient active = cluster.peer(cluster.controller());
              TestClient other = cluster.peer(cluster.other())) {
            byte[] hmac = create(alice).hmac();
            String tool = ExpireDelegationToken.OPERATOR_CLIENT_ID;
            Errors mismatch = Errors.DELEGATION_TOKEN_OWNER_MISMATCH;
            assertThat(expireInEnvelope(active, "bob", tool, hmac)).isEqualTo(mismatch);
            assertThat(expireInEnvelope(active, "ANONYMOUS", "test", hmac)).isEqualTo(mismatch);
            assertThat(expireInEnvelope(active, "ANONYMOUS", tool, hmac)).isEqualTo(Errors.NONE);
            assertThat(Errors.forCode(renew(alice, hmac).errorCode())).isEqualTo(NOT_FOUND);
            assertThat(expireInEnvelope(other, "alice", "test", new byte[64]))
                .as("only the active controller can say that a token does not exist")
                .isEqualTo(Errors.NOT_CONTROLLER);
          }
        });
  }

  @Test
  void tokensAreOffUntilTheControllerHasTheKey() {
    Map<String, String> settings = new HashMap<>(SETTINGS);
    settings.remove(KEY);
    SimulatedCluster.run(
        5,
        3,
        true,
        settings,
        cluster -> {
          int node = cluster.other();
          try (TestClient alice = connect(cluster, node, ALICE)) {
            assertThat(errors(alice, new byte[1]))
                .containsOnly(Errors.DELEGATION_TOKEN_AUTH_DISABLED);
          }
          cluster.stop(node);
          cluster.change(KEY, "key");
          cluster.begin(node).join();
          try (TestClient alice = connect(cluster, node, ALICE)) {
            assertThat(describe(alice).errorCode()).isZero();
            assertThat(Errors.forCode(create(alice).errorCode()))
                .isEqualTo(Errors.DELEGATION_TOKEN_AUTH_DISABLED);
          }
        });
  }

  @Test
  void aDeletedUserLosesItsConnectionsAndGetsNoFurtherToken() {
    SimulatedCluster.run(
        1,
        1,
        true,
        SETTINGS,
        cluster -> {
          try (TestClient alice = connect(cluster, 1, ALICE);
              TestClient command = connect(cluster, 1, ALICE);
              TestClient admin = cluster.peer(1)) {
            assertThat(create(alice).errorCode()).isZero();
            for (byte mechanism = 1; mechanism <= 2; mechanism++) {
              var request = new AlterUserScramCredentialsRequestData();
              request
                  .deletions()
                  .add(
                      new AlterUserScramCredentialsRequestData.ScramCredentialDeletion()
                          .setName("alice")
                          .setMechanism(mechanism));
              var _ =
                  admin.call(
                      ApiKeys.ALTER_USER_SCRAM_CREDENTIALS,
                      0,
                      request,
                      AlterUserScramCredentialsResponseData.class);
            }
            assertThat(cluster.newest().security().scramCredentials()).isEmpty();
            assertThatThrownBy(() -> create(alice)).isInstanceOf(IOException.class);

            // A command that has deleted its own user then expires that user's tokens.
            byte[] hmac = describe(command).tokens().getFirst().hmac();
            assertThat(expire(command, hmac).errorCode()).isZero();
            cluster.world().threads().sleep(TimeUnit.SECONDS.toNanos(31));
            assertThatThrownBy(() -> describe(command)).isInstanceOf(IOException.class);
          }
        });
  }
}
