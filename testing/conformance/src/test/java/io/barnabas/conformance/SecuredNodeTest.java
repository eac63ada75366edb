package io.barnabas.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.harness.ClassPaths;
import io.barnabas.harness.JavaProcess;
import io.barnabas.world.simulated.fixtures.Certificates;
import java.io.File;
import java.io.IOException;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Properties;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Clients of all kinds authenticate with each mechanism that they have: with the right password,
 * token or certificate, and with a wrong one. A client is in if it sees a topic that only its user
 * may see. Kafka's tools take their credentials from a file.
 */
class SecuredNodeTest {
  private static final String USER = SecuredNode.SUPER_USER;
  private static final List<String> MECHANISMS = LoggingIn.MECHANISMS;

  /** A user without ACLs. */
  private static final String GUEST = "guest";

  private static final int LIMIT_SECONDS = 300;
  private static final Path TARGET = Path.of("target");
  private static final Path PROGRAMS = Path.of("src", "test");

  /** Has the tokens, keys and certificates. */
  @TempDir static Path secrets = TARGET;

  private static SecuredNode node;

  /** Knows its clients by their certificates. */
  private static SecuredNode tlsNode;

  @TempDir Path directory = TARGET;

  @BeforeAll
  static void start() throws Exception {
    node = SecuredNode.start(List.of(GUEST), saslSettings());
    tlsNode = SecuredNode.start(List.of(), tlsSettings());
    LoggingIn logins = new LoggingIn(arguments());
    for (String mechanism : List.of("PLAIN", "TLS")) {
      try (Admin admin = Admin.create(logins.settings(mechanism, true))) {
        admin.createTopics(List.of(new NewTopic(LoggingIn.TOPIC, 1, (short) 1))).all().get();
      }
    }
  }

  private static Map<String, String> saslSettings() throws Exception {
    SignedTokens tokens = new SignedTokens();
    Files.writeString(secrets.resolve(USER + ".token"), tokens.of(USER));
    Files.writeString(secrets.resolve(LoggingIn.STRANGER + ".token"), new SignedTokens().of(USER));
    Map<String, String> settings = new HashMap<>(tokens.nodeSettings(secrets));
    settings.put("sasl.enabled.mechanisms", "PLAIN,SCRAM-SHA-256,SCRAM-SHA-512,OAUTHBEARER");
    settings.put("initial.scram.users", USER + "=" + SecuredNode.PASSWORD);
    return settings;
  }

  private static Map<String, String> tlsSettings() throws Exception {
    Certificates certificates = new Certificates(secrets);
    for (String name : List.of("node", USER, LoggingIn.STRANGER)) {
      certificates.keyFile(name);
      certificates.certificateFile(name);
    }
    Map<String, String> settings = certificates.inPemFiles("node", "node", USER);
    settings.put("listener.security.protocol.map", "PLAINTEXT:SSL,CONTROLLER:PLAINTEXT");
    settings.put("ssl.client.auth", "required");
    settings.put("ssl.principal.mapping.rules", "RULE:^CN=(.*)$/$1/");
    return settings;
  }

  @AfterAll
  static void stop() {
    node.close();
    tlsNode.close();
  }

  /** The arguments of each program that authenticates. */
  private static List<String> arguments() {
    return List.of(
        node.bootstrapServers(),
        tlsNode.bootstrapServers(),
        USER,
        SecuredNode.PASSWORD,
        secrets.toString());
  }

  private List<String> run(String... command) throws Exception {
    List<String> whole = new ArrayList<>(List.of(command));
    whole.addAll(arguments());
    File output = directory.resolve("client.log").toFile();
    JavaProcess.Result result = JavaProcess.run(whole, LIMIT_SECONDS, output);
    assertThat(result.exitCode()).as(result.output()).isZero();
    return result.output().lines().filter(SecuredNodeTest::isOutcome).toList();
  }

  private static boolean isOutcome(String line) {
    return MECHANISMS.stream().anyMatch(each -> line.startsWith(each + " "));
  }

  /** What a program prints that gets in with the right secrets only. */
  private static List<String> allWell(boolean hasScram) {
    return MECHANISMS.stream()
        .flatMap(each ->
            Stream.of(
                each + " True " + (hasScram || !each.startsWith("SCRAM") ? "in" : "refused"),
                each + " False refused"))
        .toList();
  }

  @Test
  void java() throws Exception {
    // Kafka's SCRAM classes write numbers in the digits of the JVM's language.
    Locale.setDefault(Locale.ROOT);
    try {
      assertThat(new LoggingIn(arguments()).outcomes()).isEqualTo(allWell(true));
    } finally {
      Locale.setDefault(Locale.of(System.getProperty("user.language", "")));
    }
  }

  /** Before release 3.9.1 they cannot authenticate with the newest JDK, also at Apache Kafka. */
  @ParameterizedTest
  @ValueSource(strings = {"2.8", "3.9"})
  void javaOfOldReleases(String release) throws Exception {
    ForeignClient.OLD_JAVA.mustBeInstalled();
    String classPath =
        ClassPaths.ofBuild().withJarsOf(TARGET.resolve("old-clients").resolve(release));
    Path program = PROGRAMS.resolve("java/io/barnabas/conformance/LoggingIn.java");
    assertThat(
            run(
                ForeignClient.oldJava(),
                "-Xmx256m",
                "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=1",
                "-cp",
                classPath,
                program.toString()))
        .isEqualTo(allWell(true));
  }

  @ParameterizedTest
  @CsvSource({
    "KAFKAJS, node, javascript/login_kafkajs.js",
    "KAFKA_PYTHON, /usr/bin/python3, python/login_kafka_python.py"
  })
  void otherLanguages(ForeignClient client, String command, String program) throws Exception {
    client.mustBeInstalled();
    assertThat(run(command, PROGRAMS.resolve(program).toString())).isEqualTo(allWell(true));
  }

  /**
   * Before version 2.6.1 librdkafka has a defect in SCRAM, for which Apache Kafka refuses it since
   * 4.0, too. The node's log says so.
   */
  @ParameterizedTest
  @CsvSource({"CONFLUENT_PYTHON, python/login_confluent.py", "KCAT, python/login_kcat.py"})
  void librdkafka(ForeignClient client, String program) throws Exception {
    client.mustBeInstalled();
    // With -B Python leaves no compiled files among the sources.
    List<String> outcomes = run(ForeignClient.PYTHON, "-B", PROGRAMS.resolve(program).toString());
    boolean hasScram = outcomes.contains("SCRAM-SHA-256 True in");
    List<String> expected = new ArrayList<>(allWell(hasScram));
    if (client == ForeignClient.KCAT) {
      // kcat cannot be given a signed token.
      expected.removeIf(line -> line.startsWith("OAUTHBEARER"));
    }
    assertThat(outcomes).isEqualTo(expected);
    if (!hasScram) {
      assertThat(node.output()).contains("as librdkafka has before 2.6.1");
    }
  }

  private Tools.Result tool(String name, String user, String... arguments) throws IOException {
    List<String> all = new ArrayList<>(List.of("--bootstrap-server", node.bootstrapServers()));
    all.addAll(List.of("--command-config", node.loginFile(user).toString()));
    all.addAll(List.of(arguments));
    return Tools.run(name, all);
  }

  @Test
  void aNewUserIsToldWhereNoPasswordIsAskedFor() throws Exception {
    assertThat(createUser("PLAIN", "carol").errors()).isEmpty();
    assertThat(createUser("TLS", "dave").errors()).startsWith("This listener asks for no password");
  }

  private static CommandLine.Result createUser(String mechanism, String user) throws Exception {
    Properties login = new Properties();
    login.putAll(new LoggingIn(arguments()).settings(mechanism, true));
    Path file = secrets.resolve("creates-" + user + ".properties");
    try (Writer text = Files.newBufferedWriter(file)) {
      login.store(text, null);
    }
    List<String> command = new ArrayList<>(List.of("users", "create", user));
    command.addAll(List.of("--bootstrap", login.getProperty("bootstrap.servers")));
    command.addAll(List.of("--client-config", file.toString()));
    CommandLine.Result result =
        CommandLine.run("secret\n".getBytes(StandardCharsets.UTF_8), command);
    assertThat(result.output())
        .as(result.errors())
        .isEqualTo(user + " can authenticate with the new password.\n");
    return result;
  }

  @Test
  void toolsTakeTheirCredentialsFromAFile() throws Exception {
    String topics = "org.apache.kafka.tools.TopicCommand";
    assertThat(tool(topics, USER, "--create", "--topic", "orders").exitCode()).isZero();
    assertThat(tool(topics, USER, "--list").output()).contains("orders");
    assertThat(tool(topics, GUEST, "--list").output()).doesNotContain("orders");
    assertThat(tool(topics, GUEST, "--delete", "--topic", "orders").exitCode()).isNotZero();
    assertThat(
            tool("org.apache.kafka.tools.AclCommand", USER, "--list", "--topic", "orders")
                .exitCode())
        .isZero();
    assertThat(
            tool(
                    "org.apache.kafka.tools.ConfigCommand",
                    USER,
                    "--describe",
                    "--entity-type",
                    "users")
                .output())
        .contains("SCRAM-SHA-256");
    assertThat(
            tool("org.apache.kafka.tools.consumer.group.ConsumerGroupCommand", USER, "--list")
                .exitCode())
        .isZero();
  }
}
