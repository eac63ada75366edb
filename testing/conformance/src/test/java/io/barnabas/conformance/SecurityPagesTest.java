package io.barnabas.conformance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.barnabas.harness.ClientAccess;
import io.barnabas.world.simulated.fixtures.FreePorts;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AccessControlEntryFilter;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.errors.SaslAuthenticationException;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.quota.ClientQuotaFilter;
import org.apache.kafka.common.resource.ResourcePatternFilter;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** The console's pages for clients, users, ACLs and quotas, on a node that enforces ACLs. */
@Tag("soak")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Execution(ExecutionMode.SAME_THREAD)
class SecurityPagesTest {
  private static final String MARKUP = "<img src=x onerror=alert(1)>/../?a#b";

  private final int port = FreePorts.one();
  private final String console = "http://127.0.0.1:" + port + "/";

  private Browser browser;
  private SecuredNode node;
  private Admin admin;

  @BeforeAll
  void start() throws Exception {
    browser = Browser.start();
    node =
        SecuredNode.start(
            List.of("bob", "carol", "ops"),
            Map.of(
                "http.listener",
                "http://127.0.0.1:" + port,
                "sasl.enabled.mechanisms",
                "PLAIN,SCRAM-SHA-512"));
    admin = Admin.create(node.login(SecuredNode.SUPER_USER));
    admin
        .createTopics(
            List.of(new NewTopic("orders", 1, (short) 1), new NewTopic("invoices", 1, (short) 1)))
        .all()
        .get();
    node.allow("bob", ResourceType.TOPIC, "orders", AclOperation.READ, AclOperation.WRITE);
  }

  @AfterAll
  void stop() {
    try (var _ = browser;
        var _ = node;
        var _ = admin) {
      // Closes those that have started.
    }
  }

  @AfterEach
  void thePageHadNoError() {
    assertThat(browser.errors()).isEmpty();
  }

  private void openAs(String user, String page) throws Exception {
    browser.open(console);
    browser.script(
        """
        return fetch('api/v1/session', {
          method: 'POST',
          headers: {'X-Barnabas-Request': '1', 'Content-Type': 'application/json'},
          body: JSON.stringify({user: arguments[0], password: arguments[1]}),
        }).then((response) => response.status)
        """,
        user,
        SecuredNode.PASSWORD);
    browser.open(console + "#/" + page);
    browser.awaitLoaded();
  }

  private Map<String, Object> client(String user, String clientId) {
    Map<String, Object> settings = new HashMap<>(node.login(user));
    settings.put("client.id", clientId);
    return settings;
  }

  private KafkaProducer<String, String> producer(String user, String clientId) {
    Map<String, Object> settings = client(user, clientId);
    settings.put("enable.idempotence", false);
    return new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer());
  }

  private static void send(KafkaProducer<String, String> producer, String topic) throws Exception {
    producer.send(new ProducerRecord<>(topic, "a record")).get();
  }

  private void confirm(String effect, String button) throws Exception {
    browser.awaitText("dialog .effect", effect);
    browser.click(button);
    browser.await("the dialog closes", () -> browser.texts("dialog").isEmpty());
  }

  private Collection<AclBinding> aclsOf(String user) throws Exception {
    var entries =
        new AccessControlEntryFilter("User:" + user, null, AclOperation.ANY, AclPermissionType.ANY);
    return admin
        .describeAcls(new AclBindingFilter(ResourcePatternFilter.ANY, entries))
        .values()
        .get();
  }

  @Test
  void clientsShowWithTheirTopicsAndRefusalsAndOnlyToThoseAllowed() throws Exception {
    try (var producer = producer("bob", MARKUP);
        var foreign = producer(SecuredNode.SUPER_USER, "invoicing");
        var consumer =
            new KafkaConsumer<>(
                client("bob", "shipping"), new StringDeserializer(), new StringDeserializer());
        Admin stranger = scram("stranger", "wrong").admin()) {
      send(producer, "orders");
      send(foreign, "invoices");
      assertThatThrownBy(() -> send(producer, "invoices"))
          .hasCauseInstanceOf(TopicAuthorizationException.class);
      assertThatThrownBy(stranger.describeCluster().nodes()::get)
          .hasCauseInstanceOf(SaslAuthenticationException.class);
      consumer.assign(List.of(new TopicPartition("orders", 0)));
      consumer.seekToBeginning(List.of());
      Await.until("a record", 120_000, () -> !consumer.poll(Duration.ofMillis(100)).isEmpty());

      openAs(SecuredNode.SUPER_USER, "topics/orders/clients");
      browser.awaitText("table[aria-label=Producers]", MARKUP + " User:bob 127.0.0.1");
      browser.awaitText("table[aria-label=Consumers]", "shipping");
      assertThat(browser.text()).doesNotContain("invoicing");
      browser.click(MARKUP);
      browser.awaitText("h1", MARKUP);
      browser.awaitText("User:bob is denied the operation describe on the topic invoices.");
      browser.awaitText("table[aria-label=Refusals]", "No ACL allows it");
      browser.awaitText("table[aria-label='Time per request']", "Produce");
      assertThat(browser.texts("main img")).isEmpty();
      browser.click("Clients");
      browser.awaitText("table[aria-label=Clients]", "invoicing");
      browser.awaitText("table[aria-label='Failed connections']", "Authentication failed");

      openAs("bob", "clients");
      browser.awaitText("table[aria-label=Clients]", "shipping");
      assertThat(browser.text())
          .contains("your own principal")
          .doesNotContain("invoic", "Failed connections");
    }
  }

  @Test
  void aUserWithoutAclsOnTheClusterIsRefused() throws Exception {
    for (String page : List.of("users", "acls", "quotas")) {
      openAs("bob", page);
      browser.awaitText("Not authorized");
    }
    for (String request :
        List.of(
            "PUT users {\"user\":\"x\",\"password\":\"y\",\"force\":true}",
            "PUT quotas {\"entity\":[{\"type\":\"user\"}],\"set\":{\"request_percentage\":\"1\"}}",
            "POST acls {\"force\":true,\"create\":[%s]}".formatted(alterCluster("bob")))) {
      assertThat(status(request)).as(request).isEqualTo(403L);
    }
  }

  private static String alterCluster(String user) {
    return ("{'principal':'%s','permission':'allow','operation':'alter','resourceType':'CLUSTER',"
            + "'resourceName':'kafka-cluster','patternType':'LITERAL','host':'*'}")
        .formatted(user)
        .replace('\'', '"');
  }

  /** Sends a method, a path and perhaps a body from the page. */
  private Object status(String request) {
    return browser.script(
        """
        const [method, path, body] = arguments[0].split(' ');
        const headers = {'X-Barnabas-Request': '1', 'Content-Type': 'application/json'};
        return fetch('api/v1/' + path, {method, headers, body}).then((it) => it.status)
        """,
        request);
  }

  private void isRefusedWithoutForce(String request) {
    assertThat(status(request)).isEqualTo(422L);
    assertThat(browser.errors()).singleElement().asString().contains("422");
  }

  private ClientAccess scram(String user, String password) {
    return ClientAccess.withLogin(node.bootstrapServers(), ClientAccess.SCRAM, user, password);
  }

  private void savePassword(String password, String effect) throws Exception {
    browser.fill("Password", password);
    browser.fill("Repeat the password", password);
    browser.click("Show the effect");
    confirm(effect, effect.endsWith("created") ? "Save user" : "Save password");
  }

  @Test
  void usersAreCreatedChangedAndDeleted() throws Exception {
    openAs(SecuredNode.SUPER_USER, "users");
    browser.click("Create user");
    browser.fill("User", "dave");
    savePassword("first", "dave will be created");
    browser.click("Change the password of dave");
    savePassword("second", "The password of dave will be replaced");
    try (Admin dave = scram("dave", "second").admin()) {
      assertThat(dave.describeCluster().nodes().get()).hasSize(1);
      browser.click("Delete dave");
      confirm("1 client is connected as this user", "Delete user");
    }
    assertThat(admin.describeUserScramCredentials().users().get()).isEmpty();

    browser.click("Create user");
    browser.fill("User", SecuredNode.SUPER_USER);
    savePassword(SecuredNode.PASSWORD, "alice will be created");
    isRefusedWithoutForce("DELETE users?user=alice");
    browser.click("Delete alice");
    browser.fill("Type alice to confirm", "alice");
    confirm("no super user has a SCRAM password", "Delete user");
    assertThat(admin.describeUserScramCredentials().users().get()).isEmpty();
  }

  @Test
  void aclsAreCreatedChangedAndDeletedAfterTheirEffectIsShown() throws Exception {
    openAs(SecuredNode.SUPER_USER, "acls");
    browser.click("Create ACL");
    browser.fill("User", "carol");
    browser.fill("Name", "invoices");
    browser.click("write");
    browser.click("Show the effect");
    confirm("No principal loses an operation", "Create");
    try (var producer = producer("carol", "billing")) {
      send(producer, "invoices");
      browser.click("Change allow User:carol write invoices");
      browser.click("write");
      browser.click("read");
      browser.click("Show the effect");
      browser.awaitText("dialog .effect", "User:carol: write on topic invoices");
      assertThat(aclsOf("carol"))
          .extracting(each -> each.entry().operation())
          .containsExactly(AclOperation.WRITE);
      confirm("billing (User:carol at 127.0.0.1) produces to invoices", "Change ACL");
      assertThatThrownBy(() -> send(producer, "invoices"))
          .hasCauseInstanceOf(TopicAuthorizationException.class);
    }
    browser.click("Delete allow User:carol read invoices");
    confirm("read and describe on topic invoices", "Delete ACL");
    assertThat(aclsOf("carol")).isEmpty();

    browser.click("Grant to a program");
    browser.choose("Program", "Kafka Streams");
    browser.fill("User", "wordcount");
    browser.fill("application.id", "words");
    browser.click("Show the effect");
    confirm("Topic prefix words-", "Create");
    assertThat(aclsOf("wordcount")).hasSize(6);
    browser.awaitText("table", "wordcount");
  }

  @Test
  void lockingOneselfOutOfTheAclsNeedsAConfirmation() throws Exception {
    node.allow("ops", ResourceType.CLUSTER, "kafka-cluster", AclOperation.ALTER);
    openAs("ops", "acls");
    isRefusedWithoutForce("POST acls {\"delete\":[%s]}".formatted(alterCluster("ops")));
    assertThat(aclsOf("ops")).hasSize(1);
    browser.click("Delete allow User:ops alter kafka-cluster");
    browser.fill("Type lock me out to confirm", "lock me out");
    confirm("you can no longer manage ACLs", "Delete ACL");
    browser.awaitText("Not authorized");
    assertThat(aclsOf("ops")).isEmpty();
  }

  private Collection<Map<String, Double>> quotas() throws Exception {
    return admin.describeClientQuotas(ClientQuotaFilter.all()).entities().get().values();
  }

  @Test
  void quotasAreSetChangedAndDeleted() throws Exception {
    openAs(SecuredNode.SUPER_USER, "quotas");
    try (var producer = producer("bob", "checkout")) {
      send(producer, "orders");
      browser.click("Set quotas");
      browser.fill("User", "bob");
      browser.fill("producer_byte_rate", "10MiB");
      browser.click("Show the effect");
      confirm("checkout (User:bob at 127.0.0.1): produce no limit → 10 MiB/s", "Save quotas");
    }
    assertThat(quotas()).containsExactly(Map.of("producer_byte_rate", 10.0 * (1 << 20)));

    browser.click("Change the quotas of user bob");
    browser.fill("producer_byte_rate", "");
    browser.fill("request_percentage", "12.5");
    browser.click("Show the effect");
    confirm("Remove producer_byte_rate", "Save quotas");
    assertThat(quotas()).containsExactly(Map.of("request_percentage", 12.5));
    browser.awaitText("table", "12.5%");

    browser.click("Delete the quotas of user bob");
    confirm("Remove request_percentage", "Delete quotas");
    assertThat(quotas()).isEmpty();
  }
}
