package io.barnabas.conformance;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import io.barnabas.world.simulated.fixtures.FreePorts;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.openqa.selenium.Keys;

/** What a browser gets from the console of a node with authentication and ACLs. */
@Tag("slow")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Execution(ExecutionMode.SAME_THREAD)
class ConsoleAccessTest {
  private final int port = FreePorts.one();
  private final String console = "http://127.0.0.1:" + port + "/";

  private Browser browser;
  private SecuredNode node;

  @BeforeAll
  void start() throws Exception {
    browser = Browser.start();
    node =
        SecuredNode.start(
            List.of("bob", "carol"), Map.of("http.listener", "http://127.0.0.1:" + port));
    try (Admin admin = Admin.create(node.login(SecuredNode.SUPER_USER))) {
      admin.createTopics(List.of(topic("salaries"), topic("menus"))).all().get();
    }
    try (var producer =
        new KafkaProducer<>(
            node.login(SecuredNode.SUPER_USER), new StringSerializer(), new StringSerializer())) {
      producer.send(new ProducerRecord<>("menus", "soup")).get();
    }
    node.allow("bob", ResourceType.TOPIC, "menus", AclOperation.DESCRIBE);
  }

  private static NewTopic topic(String name) {
    return new NewTopic(name, 1, (short) 1);
  }

  @AfterAll
  void stop() {
    try (var _ = browser;
        var _ = node) {
      // Closes those that have started.
    }
  }

  @Test
  void aUserSeesOnlyWhatTheAclsAllow() throws Exception {
    openSignedOut("topics");
    signIn("bob", "wrong");
    browser.awaitText("[role=alert]", "");
    assertThat(browser.texts("nav")).isEmpty();

    signIn("bob", SecuredNode.PASSWORD);
    browser.awaitText("tbody", "menus");
    assertThat(browser.text()).doesNotContain("salaries");
    browser.click("Events");
    browser.awaitText(".timeline", "menus-0");
    assertThat(browser.text()).doesNotContain("salaries", "Broker");
    for (String route : List.of("nodes/1", "topics/salaries", "topics/menus/records", "acls")) {
      browser.open(console + "#/" + route);
      browser.awaitText("main", "Not authorized");
      assertThat(browser.text()).doesNotContain("soup");
    }

    browser.click("Sign out");
    browser.awaitText("h1", "Sign in");
    assertThat(browser.errors()).isEmpty();
  }

  @Test
  void aReaderOfOneTopicLandsOnTheTopicsAndIsOfferedNoChange() throws Exception {
    node.allow("carol", ResourceType.TOPIC, "menus", AclOperation.READ, AclOperation.ALTER);
    openSignedOut("");
    signIn("carol", SecuredNode.PASSWORD);
    browser.awaitText("h1", "Topics");
    browser.click("menus");
    browser.click("Records");
    browser.awaitText("tbody", "soup");
    browser.awaitText(".actions", "Add partitions");
    assertThat(browser.texts("button")).doesNotContain("Delete topic", "Delete records", "Produce");
    browser.click("ACLs");
    browser.awaitText("main", "Describe on the cluster");
    assertThat(browser.texts("button")).doesNotContain("Create ACL");
    browser.click("Cluster");
    browser.awaitText("main", "Describe on the cluster");
  }

  @Test
  void anUnattendedPageMarksItsPolls() throws Exception {
    openSignedOut("topics");
    signIn(SecuredNode.SUPER_USER, SecuredNode.PASSWORD);
    browser.awaitText("tbody", "salaries");
    browser.script(
        """
        const [real, now] = [fetch, Date.now];
        window.fetch = (url, options) => (window.sent = options.headers, real(url, options));
        Date.now = () => now() + 60_000;
        return 1;
        """);
    String isMarked = "return 'X-Barnabas-Unattended' in (window.sent ?? {})";
    browser.await("its polls are marked", () -> browser.script(isMarked).equals(true));
    browser.await(
        "they are not marked while keys are pressed",
        () -> {
          browser.press("x");
          return browser.script(isMarked).equals(false);
        });
  }

  @Test
  void aForeignHostGetsNoConsole() {
    browser.open("http://%s:%s/".formatted(Browser.FOREIGN_HOST, port));
    assertThat(browser.texts("#app")).isEmpty();
    assertThat(browser.text()).contains("does not know this host name");
    assertThat(browser.errors()).allMatch(error -> error.contains("Failed to load resource"));
  }

  /** Another port is another origin but the same site, so the browser sends the cookie along. */
  @Test
  void aPageOfAnotherOriginCannotUseTheSession() throws Exception {
    openSignedOut("topics");
    signIn(SecuredNode.SUPER_USER, SecuredNode.PASSWORD);
    browser.awaitText("tbody", "salaries");
    String attempts =
        """
        const [topics, name] = [`${arguments[0]}api/v1/topics`, arguments[1]];
        const ask = (options) =>
          fetch(topics, { credentials: 'include', ...options }).then((it) => it.status, () => 0);
        const post = { method: 'POST', body: JSON.stringify({ topic: name }) };
        const headers = { 'X-Barnabas-Request': '1', 'Content-Type': 'application/json' };
        return Promise.all([{}, { ...post, headers }, { ...post, mode: 'no-cors' }].map(ask));
        """;
    assertThat(browser.script(attempts, console, "own")).isEqualTo(List.of(200L, 200L, 403L));

    HttpServer other = otherOrigin("<iframe src='%s'></iframe>".formatted(console));
    try {
      browser.open("http://127.0.0.1:%s/".formatted(other.getAddress().getPort()));
      assertThat(browser.script(attempts, console, "foreign")).isEqualTo(List.of(0L, 0L, 0L));
      assertThat(browser.errors()).anyMatch(error -> error.contains("frame-ancestors"));
    } finally {
      other.stop(0);
    }
    try (Admin admin = Admin.create(node.login(SecuredNode.SUPER_USER))) {
      assertThat(admin.listTopics().names().get()).contains("own").doesNotContain("foreign");
    }
  }

  @Test
  @Order(Integer.MAX_VALUE)
  void whenTheNodeIsGoneThePageSaysHowOldItIs() throws Exception {
    openSignedOut("topics");
    signIn(SecuredNode.SUPER_USER, SecuredNode.PASSWORD);
    browser.awaitText("tbody", "salaries");
    node.close();
    browser.awaitText(".banner", "does not respond");
    assertThat(browser.text()).containsPattern("the state of .* ago").contains("salaries");
  }

  private void openSignedOut(String route) throws Exception {
    browser.open(console + "#/" + route);
    browser.awaitLoaded();
    if (!browser.texts("nav").isEmpty()) {
      browser.click("Sign out");
    }
    browser.awaitText("h1", "Sign in");
  }

  private void signIn(String user, String password) throws Exception {
    browser.fill("User", user);
    browser.fill("Password", password);
    browser.press(Keys.ENTER);
  }

  private static HttpServer otherOrigin(String page) throws Exception {
    InetSocketAddress address = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
    HttpServer server = HttpServer.create(address, 0);
    server.createContext(
        "/",
        exchange -> {
          try (exchange) {
            exchange.getResponseHeaders().set("Content-Type", "text/html");
            exchange.sendResponseHeaders(200, 0);
            exchange.getResponseBody().write(page.getBytes(UTF_8));
          }
        });
    server.start();
    return server;
  }
}
