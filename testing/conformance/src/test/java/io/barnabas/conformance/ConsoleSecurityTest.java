package io.barnabas.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.conformance.ConsoleClient.Response;
import io.barnabas.world.simulated.fixtures.FreePorts;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.ScramCredentialInfo;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.clients.admin.UserScramCredentialDeletion;
import org.apache.kafka.clients.admin.UserScramCredentialUpsertion;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/** The console's users are subject to ACLs, quotas and the audit, as any client is. */
@Tag("slow")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ConsoleSecurityTest {
  private static final long LIMIT_MS = 60_000;
  private static final String RECORD = "{'record':{'value':'%s'}}";
  private static final String SETTINGS = "/topics/orders/settings";

  private final int port = FreePorts.one();
  private final SecuredNode node =
      SecuredNode.start(
          List.of("bob", "slow", "near", "far"),
          Map.of(
              "http.listener", "http://127.0.0.1:" + port,
              "sasl.enabled.mechanisms", "PLAIN,SCRAM-SHA-256",
              "listener.name.plaintext.scram-sha-256.sasl.jaas.config",
                  "org.apache.kafka.common.security.scram.ScramLoginModule required;",
              "barnabas.audit.topic", "audit"));
  private final Admin admin = Admin.create(node.login(SecuredNode.SUPER_USER));
  private final ConsoleClient console = ConsoleClient.of("http://127.0.0.1:%s/".formatted(port));

  ConsoleSecurityTest() throws Exception {}

  @BeforeAll
  void createTopic() throws Exception {
    admin.createTopics(List.of(new NewTopic("orders", 1, (short) 1))).all().get();
    as(SecuredNode.SUPER_USER).post("/topics/orders/records", RECORD.formatted("private")).ok();
  }

  @AfterAll
  void stop() {
    admin.close();
    node.close();
  }

  private ConsoleClient as(String user) {
    return console.as(user, SecuredNode.PASSWORD);
  }

  private void awaitAudit(String... parts) throws Exception {
    Await.until(
        "the audit topic has " + List.of(parts),
        LIMIT_MS,
        200,
        () ->
            as(SecuredNode.SUPER_USER)
                .get("/topics/audit/records/export")
                .body()
                .lines()
                .map(line -> line.replace("\\\"", "'"))
                .anyMatch(line -> List.of(parts).stream().allMatch(line::contains)));
  }

  @Test
  void aUserWithoutAclsIsRefusedAndAudited() throws Exception {
    for (Response response :
        List.of(
            as("bob").get("/topics/orders/records/export"),
            as("bob").post("/topics/orders/records/search", "{}"),
            as("bob").post("/topics/orders/records", RECORD.formatted("x")),
            as("bob").post("/topics", "{'topic':'bobs'}"))) {
      assertThat(response.status()).as(response.body()).isEqualTo(403);
      assertThat(response.body()).contains("TOPIC_AUTHORIZATION_FAILED").doesNotContain("private");
    }
    assertThat(node.refusals("bob")).contains("CREATE the TOPIC bobs");
    awaitAudit("'principal':'User:bob'", "'console':'127.0.0.1'", "topic bobs", "DENIED");
  }

  @Test
  void aChangeIsAuditedWithTheUserAndTheBrowser() throws Exception {
    as(SecuredNode.SUPER_USER).post("/topics", "{'topic':'bills'}").ok();
    assertThat(node.output())
        .contains("User:alice at 127.0.0.1 (console, for 127.0.0.1) created the topic bills");
  }

  @Test
  void aFailedSignInIsLoggedAndAuditedWithoutSecrets() throws Exception {
    assertThat(console.as("bob", "a-guess").get(SETTINGS).status()).isEqualTo(401);
    awaitAudit("'operation':'LOGIN'", "listener HTTP", "the password of the user bob is wrong");
    assertThat(node.output())
        .contains("A sign-in to the console from 127.0.0.1 failed")
        .doesNotContain("a-guess", SecuredNode.PASSWORD);
  }

  @Test
  void quotasApply() throws Exception {
    node.allow("slow", ResourceType.TOPIC, "orders", AclOperation.WRITE);
    ClientQuotaEntity user = new ClientQuotaEntity(Map.of(ClientQuotaEntity.USER, "slow"));
    List<ClientQuotaAlteration.Op> rate =
        List.of(new ClientQuotaAlteration.Op("producer_byte_rate", 20_000.0));
    admin.alterClientQuotas(List.of(new ClientQuotaAlteration(user, rate))).all().get();
    as("slow").post("/topics/orders/records", RECORD.formatted("x".repeat(400_000))).ok();
    HttpRequest metrics = HttpRequest.newBuilder(URI.create(console.url() + "metrics")).build();
    assertThat(console.http().send(metrics, HttpResponse.BodyHandlers.ofString()).body())
        .containsPattern("kafka_server_produce_throttle_time\\{user=\"slow\".*} [1-9]");
  }

  private void setPassword(String password) throws Exception {
    ScramCredentialInfo info = new ScramCredentialInfo(ScramMechanism.SCRAM_SHA_256, 4096);
    admin
        .alterUserScramCredentials(
            List.of(new UserScramCredentialUpsertion("carol", info, password)))
        .all()
        .get();
  }

  private ConsoleClient signedIn(String password) throws Exception {
    return console.after(
        console.post("/session", "{'user':'carol','password':'%s'}".formatted(password)));
  }

  @Test
  void aChangedPasswordAndADeletedUserEndTheSession() throws Exception {
    node.allow("carol", ResourceType.TOPIC, "orders", AclOperation.ALL);
    setPassword("first");
    ConsoleClient first = signedIn("first");
    first.get(SETTINGS).ok();
    setPassword("second");
    assertThat(first.get(SETTINGS).status()).isEqualTo(401);
    ConsoleClient second = signedIn("second");
    second.get(SETTINGS).ok();
    admin
        .alterUserScramCredentials(
            List.of(new UserScramCredentialDeletion("carol", ScramMechanism.SCRAM_SHA_256)))
        .all()
        .get();
    assertThat(second.get(SETTINGS).status()).isEqualTo(401);
  }

  private void allowFrom(String user, String host) throws Exception {
    AclBinding rule =
        new AclBinding(
            new ResourcePattern(ResourceType.TOPIC, "orders", PatternType.LITERAL),
            new AccessControlEntry(
                "User:" + user, host, AclOperation.ALL, AclPermissionType.ALLOW));
    admin.createAcls(List.of(rule)).all().get();
  }

  @Test
  void anAclForTheNodesAddressIsNotLentToOtherMachines() throws Exception {
    allowFrom("near", "127.0.0.1");
    as("near").get(SETTINGS).ok();
    Response proxied = as("near").with("X-Forwarded-Proto", "https").get(SETTINGS);
    assertThat(proxied.status()).isEqualTo(403);
    assertThat(proxied.body()).contains("ACLs for User:near name hosts");
    allowFrom("far", "10.0.0.0/8");
    assertThat(as("far").get("/session").ok())
        .contains("\"state\":false", "ACLs for User:far name hosts");
  }
}
