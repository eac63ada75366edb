package io.barnabas.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.conformance.ConsoleClient.Response;
import io.barnabas.harness.TlsStores;
import io.barnabas.world.simulated.fixtures.Certificates;
import io.barnabas.world.simulated.fixtures.FreePorts;
import java.net.http.HttpClient;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.security.ssl.DefaultSslEngineFactory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Which listener the console's clients use, and as which principal, for each layout of listeners.
 */
@Tag("soak")
class ConsoleListenersTest {
  private static final String ACLS = "org.apache.kafka.metadata.authorizer.StandardAuthorizer";
  private static final String MODULES = "org.apache.kafka.common.security.";

  @TempDir Path directory = Path.of("target");

  private static void writesAndReads(ConsoleClient client, int replicas) throws Exception {
    client.post("/topics", "{'topic':'t','replicas':%s}".formatted(replicas)).ok();
    // Another broker may not know the topic yet.
    Await.until(
        "a record is written",
        60_000,
        () -> client.post("/topics/t/records", "{'record':{'value':'hello'}}").status() == 200);
    assertThat(client.get("/topics/t/records/export").ok()).contains("hello");
  }

  private static void isRefused(ConsoleClient client, int status, String advice) throws Exception {
    Response response = client.get("/topics/t/settings");
    assertThat(response.status()).as(response.body()).isEqualTo(status);
    assertThat(response.body()).contains(advice);
  }

  private static HttpClient.Builder trusting(Map<String, String> settings) {
    try (DefaultSslEngineFactory factory = new DefaultSslEngineFactory()) {
      factory.configure(new ConfigDef().withClientSslSupport().parse(settings));
      return HttpClient.newBuilder().sslContext(factory.sslContext());
    }
  }

  /** The open listener and the node's certificate would both make the console a super user. */
  @Test
  void aStandaloneNodeWithTokensServesItsUsersAlthoughItCannotReachItsAdvertisedAddress()
      throws Exception {
    SignedTokens tokens = new SignedTokens();
    Certificates certificates = new Certificates(directory);
    Map<String, String> settings =
        Map.of(
            "listeners", "PLAINTEXT://127.0.0.1:0,SASL_SSL://127.0.0.1:0",
            "advertised.listeners",
                "PLAINTEXT://127.0.0.1:0,SASL_SSL://127.0.0.1:" + FreePorts.one(),
            "listener.name.sasl_ssl.ssl.client.auth", "requested",
            "sasl.enabled.mechanisms", "OAUTHBEARER",
            "listener.name.sasl_ssl.oauthbearer.sasl.jaas.config",
                MODULES + "oauthbearer.OAuthBearerLoginModule required;",
            "authorizer.class.name", ACLS,
            "super.users", "User:alice;User:ANONYMOUS;User:CN=elsewhere");
    try (ConsoleNode node =
        ConsoleNode.begin(
            directory.resolve("data"),
            settings,
            tokens.nodeSettings(directory),
            certificates.showing("elsewhere"),
            certificates.trustingIn("elsewhere"))) {
      ConsoleClient client = ConsoleClient.of(node.awaitUrl());
      assertThat(client.get("/session").ok()).contains("\"methods\":[\"token\"]");
      isRefused(client, 401, "Sign in");
      Response signIn = client.post("/session", "{'token':'%s'}".formatted(tokens.of("alice")));
      assertThat(signIn.text("user")).isEqualTo("alice");
      writesAndReads(client.after(signIn), 1);
      isRefused(
          client.with("Authorization", "Bearer " + tokens.of("bob")), 403, "AUTHORIZATION_FAILED");
      isRefused(
          client.with("Authorization", "Bearer " + new SignedTokens().of("alice")),
          401,
          "not valid");
      isRefused(client.with("Authorization", "Bearer " + tokens.expired("alice")), 401, "expired");
    }
  }

  @Test
  void listenersThatRequireCertificatesLeaveNoWayIn() throws Exception {
    TlsStores stores = TlsStores.create(directory.resolve("keys"));
    Map<String, String> settings =
        Map.of(
            "listeners", "PLAINTEXT://127.0.0.1:0,SSL://127.0.0.1:0,SASL_SSL://127.0.0.1:0",
            "ssl.client.auth", "required",
            "listener.name.sasl_ssl.ssl.client.auth", "required",
            "sasl.enabled.mechanisms", "PLAIN",
            "listener.name.sasl_ssl.plain.sasl.jaas.config",
                MODULES + "plain.PlainLoginModule required user_alice=\"a\";");
    try (ConsoleNode node =
        ConsoleNode.begin(directory.resolve("a"), settings, stores.settings(stores))) {
      isRefused(
          ConsoleClient.of(node.awaitUrl()).as("alice", "a"),
          403,
          "give this node a SASL listener");
    }
    Map<String, String> mutual =
        Map.of("listeners", "SSL://127.0.0.1:0", "ssl.client.auth", "required");
    try (ConsoleNode node =
        ConsoleNode.begin(directory.resolve("b"), mutual, stores.settings(stores))) {
      isRefused(ConsoleClient.of(node.awaitUrl()), 403, "give this node a SASL listener");
    }
    Map<String, String> encrypted = Map.of("listeners", "SSL://127.0.0.1:0");
    try (ConsoleNode node =
        ConsoleNode.begin(directory.resolve("c"), encrypted, stores.showing())) {
      writesAndReads(ConsoleClient.of(node.awaitUrl()), 1);
    }
  }

  /** Node 1 is only a controller. The others are only brokers, with these listeners. */
  private ConsoleNode member(
      int id, int quorumPort, Map<String, String> shared, String listeners, Map<String, String> own)
      throws Exception {
    Map<String, String> role =
        Map.of(
            "node.id",
            "" + id,
            "process.roles",
            id == 1 ? "controller" : "broker",
            "controller.quorum.voters",
            "1@127.0.0.1:" + quorumPort,
            "controlled.shutdown.enable",
            "false",
            "listeners",
            id == 1 ? "CONTROLLER://127.0.0.1:" + quorumPort : listeners);
    return ConsoleNode.begin(directory.resolve("node-" + id), role, shared, own);
  }

  @Test
  void aClusterWithSaslAndTlsIsServedOverHttpsByItsBrokers() throws Exception {
    TlsStores stores = TlsStores.create(directory.resolve("keys"));
    Map<String, String> shared = new HashMap<>(stores.settings(stores));
    shared.put("listener.security.protocol.map", "CLIENTS:SASL_SSL,CONTROLLER:SSL");
    shared.put("listener.name.controller.ssl.client.auth", "required");
    shared.put("sasl.enabled.mechanisms", "SCRAM-SHA-512");
    shared.put("sasl.mechanism.inter.broker.protocol", "SCRAM-SHA-512");
    shared.put(
        "listener.name.clients.scram-sha-512.sasl.jaas.config",
        MODULES + "scram.ScramLoginModule required username=\"admin\" password=\"a\";");
    shared.put("initial.scram.users", "admin=a;bob=b");
    shared.put("authorizer.class.name", ACLS);
    shared.put("super.users", "User:admin;User:CN=node");
    shared.put("http.listener", "https://127.0.0.1:0");
    int port = FreePorts.one();
    String listeners = "CLIENTS://127.0.0.1:0";
    try (ConsoleNode controller = member(1, port, shared, "", Map.of());
        ConsoleNode broker = member(2, port, shared, listeners, Map.of());
        ConsoleNode other = member(3, port, shared, listeners, Map.of())) {
      other.awaitUrl();
      ConsoleClient client = ConsoleClient.of(trusting(stores.trusting()), broker.awaitUrl());
      Response signIn = client.post("/session", "{'user':'admin','password':'a'}");
      assertThat(signIn.cookie()).endsWith("; Secure");
      ConsoleClient admin = client.after(signIn);
      Await.until(
          "both brokers answer",
          60_000,
          () -> admin.get("/explain/cluster").body().contains("\"healthy\":true"));
      writesAndReads(admin, 2);
      isRefused(client.as("bob", "b"), 403, "AUTHORIZATION_FAILED");
      ConsoleClient ofController =
          ConsoleClient.of(trusting(stores.trusting()), controller.awaitUrl());
      isRefused(ofController.as("admin", "a"), 403, "Open the console of a broker.");
    }
  }

  @Test
  void anOpenClusterIsServedByItsControllerAndWithoutAQuorumByItsBrokers() throws Exception {
    int port = FreePorts.one();
    String listeners = "PLAINTEXT://127.0.0.1:0";
    try (ConsoleNode broker = member(2, port, Map.of(), listeners, Map.of())) {
      ConsoleClient ofBroker = ConsoleClient.of(broker.url());
      isRefused(ofBroker, 503, "UNAVAILABLE");
      try (ConsoleNode controller = member(1, port, Map.of(), "", Map.of())) {
        broker.awaitUrl();
        writesAndReads(ConsoleClient.of(controller.awaitUrl()), 1);
        Map<String, String> mapped =
            Map.of("advertised.listeners", "PLAINTEXT://127.0.0.1:" + FreePorts.one());
        try (ConsoleNode hidden = member(3, port, Map.of(), listeners, mapped)) {
          isRefused(ConsoleClient.of(hidden.awaitUrl()), 503, "advertised address");
        }
      }
      Await.until(
          "the broker serves the record",
          60_000,
          () -> ofBroker.get("/topics/t/records/export").body().contains("hello"));
    }
  }
}
