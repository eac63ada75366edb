package io.barnabas.console;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.net.tls.TlsConnection;
import io.barnabas.net.tls.TlsEngines;
import io.barnabas.net.tls.TlsNetwork;
import io.barnabas.net.tls.TlsSettings;
import io.barnabas.world.simulated.fixtures.Certificates;
import io.barnabas.world.simulated.fixtures.Page;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import javax.security.auth.callback.Callback;
import javax.security.auth.login.AppConfigurationEntry;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.security.auth.AuthenticateCallbackHandler;
import org.apache.kafka.common.security.plain.PlainAuthenticateCallback;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What a browser on another machine gets from a node, in simulated time. */
class RemoteAccessTest {
  private static final InetSocketAddress ADDRESS = InetSocketAddress.createUnresolved("n1", 9404);
  private static final String SIGNED_IN = "\"user\":\"alice\"";

  private static final Map<String, String> SASL =
      Map.of(
          "listener.security.protocol.map", "PLAINTEXT:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT",
          "sasl.enabled.mechanisms", "PLAIN",
          "sasl.mechanism.inter.broker.protocol", "PLAIN",
          "listener.name.plaintext.plain.sasl.jaas.config",
              "org.apache.kafka.common.security.plain.PlainLoginModule required username=\"bob\""
                  + " password=\"b\" user_alice=\"a\" user_bob=\"b\";");

  private static void run(
      Map<String, String> base, String name, String value, StartedNode.Body body) {
    Map<String, String> settings = new HashMap<>(base);
    settings.put(name, value);
    StartedNode.run(
        1,
        settings,
        node -> {
          node.complete();
          body.run(node);
        });
  }

  private static void withSignIn(StartedNode.Body body) {
    run(SASL, "console.plaintext.sign.in.enable", "true", body);
  }

  private static String send(
      StartedNode node, String method, String path, String body, String header) throws IOException {
    String line = method + " /api/v1" + path;
    return Page.exchange(
        node.world(),
        ADDRESS,
        Page.request(line, body, "Host: n1", "X-Barnabas-Request: 1", header));
  }

  private static String session(StartedNode node, String header) throws IOException {
    return send(node, "GET", "/session", "", header);
  }

  private static String signIn(StartedNode node, String user, String password) throws IOException {
    String body = "{\"user\":\"%s\",\"password\":\"%s\"}".formatted(user, password);
    return send(node, "POST", "/session", body, "Accept: */*");
  }

  private static String cookie(String response) {
    return response
        .lines()
        .filter(line -> line.startsWith("Set-Cookie: "))
        .map(line -> line.substring("Set-".length(), line.indexOf(';')))
        .findFirst()
        .orElseThrow();
  }

  private static String basic(String pair) {
    return "Authorization: Basic " + Base64.getEncoder().encodeToString(pair.getBytes(UTF_8));
  }

  /** An admitted request fails on its unknown parameter, before it needs a client. */
  private static List<Integer> statusOfEachKind(StartedNode node, String header)
      throws IOException {
    return List.of(
        Page.parse(send(node, "GET", "/explain/cluster?x", "", header)).status(),
        Page.parse(send(node, "GET", "/topics/t/records/export?x", "", header)).status(),
        Page.parse(send(node, "POST", "/topics?x", "", header)).status());
  }

  @ParameterizedTest
  @CsvSource({
    "none, 403, 403, 403",
    "state, 400, 403, 403",
    "records, 400, 400, 403",
    "changes, 400, 400, 400"
  })
  void withoutAuthenticationOnlyTheSettingOpensTheConsole(
      String access, int state, int records, int changes) {
    run(
        Map.of(),
        "console.anonymous.access",
        access,
        node -> {
          assertThat(statusOfEachKind(node, "Accept: */*"))
              .containsExactly(state, records, changes);
          assertThat(session(node, "Accept: */*"))
              .contains(
                  "{\"state\":%s,\"records\":%s,\"changes\":%s}"
                      .formatted(state != 403, records != 403, changes != 403),
                  changes == 403 ? "console.anonymous.access=" : "\"refusal\":null");
          assertThat(node.get("/metrics").status()).isEqualTo(200);
        });
  }

  @Test
  void aBrowserAtAContainersPublishedPortIsToldTheVariableToSet() {
    run(
        Map.of(),
        "console.anonymous.access",
        "none",
        node ->
            assertThat(
                    Page.exchange(
                        node.world(),
                        ADDRESS,
                        Page.request("GET /api/v1/session", "", "Host: localhost:9404")))
                .contains("\"state\":false", "KAFKA_CONSOLE_ANONYMOUS_ACCESS=changes"));
  }

  @Test
  void passwordsAreNotTakenInClearTextAndAnonymousAccessDoesNotReplaceThem() {
    run(
        SASL,
        "console.anonymous.access",
        "changes",
        node -> {
          assertThat(session(node, "Accept: */*")).contains("\"methods\":[]", "without TLS");
          assertThat(signIn(node, "alice", "a"))
              .startsWith("HTTP/1.1 403")
              .doesNotContain("Set-Cookie");
          assertThat(statusOfEachKind(node, basic("alice:a"))).containsOnly(403);
          assertThat(statusOfEachKind(node, "X-Forwarded-Proto: https")).containsOnly(403);
          assertThat(node.get("/ready").status()).isEqualTo(200);
        });
  }

  @Test
  void aUserSignsInAndOut() {
    withSignIn(node -> {
      assertThat(session(node, "Accept: */*"))
          .contains(
              "\"signInRequired\":true,\"user\":null,\"methods\":[\"password\"]",
              "\"refusal\":null");
      for (String header :
          List.of(
              "Accept: */*",
              "Cookie: barnabas-session-1=x",
              basic("alice:b"),
              basic("alice"),
              "Authorization: Bearer x")) {
        assertThat(statusOfEachKind(node, header)).as(header).containsOnly(401);
      }
      assertThat(statusOfEachKind(node, basic("alice:a"))).containsOnly(400);
      String response = signIn(node, "alice", "a");
      assertThat(response)
          .contains("; HttpOnly; SameSite=Strict\r\n", SIGNED_IN)
          .doesNotContain("Path=");
      assertThat(statusOfEachKind(node, cookie(response))).containsOnly(400);
      assertThat(send(node, "DELETE", "/session", "", cookie(response))).contains("Max-Age=0");
      assertThat(statusOfEachKind(node, cookie(response))).containsOnly(401);
    });
  }

  @Test
  void sessionsExpireAndOneUserDisplacesOnlyItsOwn() {
    withSignIn(node -> {
      String idle = cookie(signIn(node, "alice", "a"));
      String used = cookie(signIn(node, "alice", "a"));
      List<String> ofBob = new ArrayList<>();
      for (int i = 0; i < 200; i++) {
        ofBob.add(cookie(signIn(node, "bob", "b")));
      }
      assertThat(session(node, ofBob.getFirst())).contains("\"user\":null");
      assertThat(session(node, ofBob.getLast())).contains("\"user\":\"bob\"");
      assertThat(session(node, idle)).contains(SIGNED_IN);
      node.pass(20 * 60);
      assertThat(session(node, used)).contains(SIGNED_IN);
      node.pass(20 * 60);
      assertThat(session(node, used)).contains(SIGNED_IN);
      assertThat(session(node, idle)).doesNotContain(SIGNED_IN);
    });
  }

  /** A plug-in that accepts the passwords for which its directory has a file. */
  public static final class PasswordFiles implements AuthenticateCallbackHandler {
    private Path directory = Path.of("");

    @Override
    public void configure(
        Map<String, ?> configs, String mechanism, List<AppConfigurationEntry> entries) {
      directory = Path.of(String.valueOf(configs.get("passwords.directory")));
    }

    @Override
    public void handle(Callback[] callbacks) throws IOException {
      if (Files.exists(directory.resolve("outage"))) {
        throw new IOException("The passwords cannot be read");
      }
      var asked = (PlainAuthenticateCallback) callbacks[1];
      asked.authenticated(Files.exists(directory.resolve(new String(asked.password()))));
    }

    @Override
    public void close() {}
  }

  @Test
  void aSessionEndsWhenAPluginRefusesItsPasswordButOutlastsAnOutage(@TempDir Path passwords)
      throws IOException {
    Files.createFile(passwords.resolve("a"));
    Files.createFile(passwords.resolve("b"));
    Map<String, String> settings = new HashMap<>(SASL);
    settings.put("console.plaintext.sign.in.enable", "true");
    settings.put("passwords.directory", passwords.toString());
    run(
        settings,
        "listener.name.plaintext.plain.sasl.server.callback.handler.class",
        PasswordFiles.class.getName(),
        node -> {
          String cookie = cookie(signIn(node, "alice", "a"));
          Files.createFile(passwords.resolve("outage"));
          node.pass(31);
          assertThat(session(node, cookie)).contains(SIGNED_IN, "\"state\":true");

          Files.delete(passwords.resolve("outage"));
          Files.delete(passwords.resolve("a"));
          assertThat(session(node, cookie)).as("before the next check").contains(SIGNED_IN);
          node.pass(31);
          assertThat(statusOfEachKind(node, cookie)).containsOnly(401);
          Files.createFile(passwords.resolve("a"));
          assertThat(session(node, cookie)).doesNotContain(SIGNED_IN);
        });
  }

  @Test
  void guessesAreSlowedDownButSessionsGoOn() {
    withSignIn(node -> {
      String cookie = cookie(signIn(node, "alice", "a"));
      for (int i = 0; i < 10; i++) {
        assertThat(signIn(node, "alice", "guess"))
            .startsWith("HTTP/1.1 401")
            .endsWith("The user name or the password is wrong.\"}\n");
      }
      assertThat(signIn(node, "alice", "a")).startsWith("HTTP/1.1 429");
      assertThat(statusOfEachKind(node, basic("alice:a"))).containsOnly(429);
      assertThat(session(node, cookie)).contains(SIGNED_IN);
      node.pass(4);
      assertThat(signIn(node, "alice", "a")).contains(SIGNED_IN);
    });
  }

  @Test
  void wrongPasswordsAndTokensOfOneUserLockOutNoOtherAtTheSameAddress() {
    withSignIn(node -> {
      for (int i = 0; i < 100; i++) {
        signIn(node, "alice", "guess" + i);
        session(node, "Authorization: Bearer expired");
      }
      assertThat(signIn(node, "alice", "a")).startsWith("HTTP/1.1 429");
      assertThat(statusOfEachKind(node, "Authorization: Bearer expired")).containsOnly(429);
      assertThat(signIn(node, "bob", "b")).startsWith("HTTP/1.1 200");
      assertThat(statusOfEachKind(node, "Authorization: Bearer other")).containsOnly(401);
    });
  }

  @Test
  void guessesAtManyNamesAreSlowedDownToo() {
    withSignIn(node -> {
      List<Integer> statuses = new ArrayList<>();
      for (int i = 0; i < 100; i++) {
        statuses.add(Page.parse(signIn(node, "user" + i, "guess")).status());
      }
      assertThat(statuses).filteredOn(status -> status == 401).hasSizeBetween(50, 55);
      assertThat(statuses).containsOnly(401, 429);
      node.pass(2);
      assertThat(signIn(node, "alice", "a")).contains(SIGNED_IN);
    });
  }

  @Test
  void thePollsOfAnUnattendedPageDoNotKeepItsSession() {
    withSignIn(node -> {
      String poll = cookie(signIn(node, "alice", "a")) + "\r\nX-Barnabas-Unattended: 1";
      node.pass(20 * 60);
      assertThat(session(node, poll)).contains(SIGNED_IN);
      node.pass(11 * 60);
      assertThat(statusOfEachKind(node, poll)).containsOnly(401);
    });
  }

  @Test
  @Tag("slow")
  void httpsTakesItsOwnCertificateAndReloadsIt(@TempDir Path directory) throws Exception {
    Certificates certificates = new Certificates(directory);
    Map<String, String> own = new HashMap<>();
    certificates
        .showing("first")
        .forEach((name, value) -> own.put("listener.name.https." + name, value));
    Map<String, Object> client =
        new ConfigDef().withClientSslSupport().parse(certificates.trustingIn("first", "second"));
    client.values().removeIf(Objects::isNull);
    TlsEngines engines = TlsEngines.load(new TlsSettings("browser", client));
    run(
        own,
        "http.listener",
        "https://:9404",
        node -> {
          TlsNetwork browser = new TlsNetwork(node.world(), engines);
          assertThat(subject(browser)).isEqualTo("CN=first");
          Files.copy(
              directory.resolve("second.p12"),
              directory.resolve("first.p12"),
              StandardCopyOption.REPLACE_EXISTING);
          node.pass(60);
          TlsEngines fresh = TlsEngines.load(new TlsSettings("browser", client));
          assertThat(subject(new TlsNetwork(node.world(), fresh))).isEqualTo("CN=second");
        });
  }

  private static String subject(TlsNetwork browser) throws IOException {
    try (TlsConnection connection =
        (TlsConnection) browser.connect(ADDRESS, TimeUnit.SECONDS.toNanos(10))) {
      return connection.certificates().getFirst().getSubjectX500Principal().getName();
    }
  }
}
