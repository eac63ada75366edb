package io.barnabas.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.cli.options.PropertiesFile;
import io.barnabas.console.ConsoleSettings;
import io.barnabas.net.sasl.SaslUser;
import io.barnabas.security.settings.SecuritySettings;
import io.barnabas.settings.GivenSetting;
import io.barnabas.settings.NodeSettings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.apache.kafka.common.config.types.Password;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * The scripts of the container image that make a node's settings, in a folder instead of {@code /}.
 */
@Tag("slow")
class ImageScriptsTest {
  private static final String MOUNTED = "mnt/shared/config/server.properties";
  private static final String DATA = "/var/lib/kafka/data";

  @TempDir private Path root = Path.of("none");

  @BeforeEach
  void installed() throws IOException {
    Path image = Path.of("../../packaging/image").toAbsolutePath().normalize();
    copy(image.resolve("docker"), root.resolve("etc/kafka/docker"));
    copy(image.resolve("bin"), root.resolve("opt/kafka/bin"));
    Files.createDirectories(root.resolve("opt/kafka/config"));
  }

  private static void copy(Path from, Path to) throws IOException {
    Files.createDirectories(to);
    try (Stream<Path> files = Files.list(from)) {
      for (Path file : files.toList()) {
        Path copy = Files.copy(file, to.resolve(file.getFileName()));
        assertThat(copy.toFile().setExecutable(true)).isTrue();
      }
    }
  }

  private void write(String name, String text) throws IOException {
    Path file = root.resolve(name);
    Files.createDirectories(file.getParent());
    Files.writeString(file, text);
  }

  private Properties configure(Map<String, String> variables) throws Exception {
    ProcessBuilder script =
        new ProcessBuilder(root.resolve("etc/kafka/docker/configure").toString()).inheritIO();
    script.environment().keySet().removeIf(name -> name.startsWith("KAFKA_"));
    script.environment().putAll(variables);
    assertThat(script.start().waitFor()).isZero();
    return PropertiesFile.read(root.resolve("opt/kafka/config/server.properties"));
  }

  @Test
  void withoutVariablesTheDataIsOnTheVolumeAndClientsOfTheMachineConnect() throws Exception {
    assertThat(configure(Map.of()))
        .containsOnly(
            Map.entry("log.dirs", DATA),
            Map.entry("http.listener", "http://:9404"),
            Map.entry("listeners", "PLAINTEXT://:9092"),
            Map.entry("advertised.listeners", "PLAINTEXT://localhost:9092"));
  }

  @Test
  void variablesGoBeforeTheMountedFileAndLeaveTheOtherSettings() throws Exception {
    write(MOUNTED, "node.id=7\nnum.partitions=3");
    assertThat(
            configure(
                Map.of(
                    "KAFKA_NUM_PARTITIONS", "5",
                    "KAFKA_CFG_NODE_ID", "8",
                    "KAFKA_CFG_NUM_PARTITIONS", "6",
                    "KAFKA_HEAP_OPTS", "-Xmx1g",
                    "KAFKA_SERVICE_HOST", "10.0.0.1",
                    "KAFKA_PORT_9092_TCP", "tcp://10.0.0.1:9092")))
        .containsOnlyKeys(
            "log.dirs",
            "http.listener",
            "node.id",
            "num.partitions",
            "listeners",
            "advertised.listeners")
        .containsEntry("num.partitions", "5")
        .containsEntry("node.id", "8")
        .containsEntry("log.dirs", DATA);
  }

  @Test
  void variableNamesAreTranslatedToSettingNames() throws Exception {
    assertThat(
            configure(
                Map.of(
                    "KAFKA_LISTENER_NAME_OUT__SIDE_SSL_CLIENT_AUTH", "required",
                    "KAFKA_LISTENER_NAME_TC___0_SSL_CLIENT_AUTH", "none",
                    "KAFKA_LISTENER_NAME_SECURE_SCRAM-SHA-256_SASL_JAAS_CONFIG", "one\n=two;")))
        .containsEntry("listener.name.out_side.ssl.client.auth", "required")
        .containsEntry("listener.name.tc-0.ssl.client.auth", "none")
        .containsEntry("listener.name.secure.scram-sha-256.sasl.jaas.config", "one\n=two;");
  }

  /** Kafka's image also takes a backslash as in a file of settings. */
  @Test
  void charactersWithAMeaningElsewhereStayInValues() throws Exception {
    String value = "a \"b\" 'c', $HOME ${x} $(id) `id` * & ; # ! = : \\\\ e";
    Properties settings =
        configure(
            Map.of(
                "KAFKA_A", value,
                "KAFKA_B", "ends with \\",
                "KAFKA_C", "ends with \\\\",
                "KAFKA_D", "of Windows\r\n lines\r\n",
                "KAFKA_E", "one,\\\r\n  two\\\\\n#three\rfour",
                "KAFKA_F", ""));
    assertThat(settings)
        .containsEntry("a", value.replace("\\\\", "\\"))
        .containsEntry("b", "ends with \\")
        .containsEntry("c", "ends with \\")
        .containsEntry("d", "of Windows\n lines")
        .containsEntry("e", "one,two\\\n#three\rfour")
        .containsEntry("f", "");
  }

  @Test
  void listenersOfAMountedFileMayHaveSeveralLinesAndBackslashes() throws Exception {
    write(
        MOUNTED,
        "# Comments do not go on. \\\r\nlisteners = A\\://0.0.0.0\\:1, \\\r\n  CONTROLLER://:2\r\n"
            + "process.roles=broker\r\nadvertised.listeners=A://a:1\\");
    assertThat(configure(Map.of("KAFKA_NODE_ID", "5")))
        .containsEntry("listeners", "A://0.0.0.0:1, CONTROLLER://:2")
        .containsEntry("advertised.listeners", "A://a:1\\")
        .containsEntry("node.id", "5");
  }

  @Test
  void theMissingOneOfTheListenersFollowsTheOther() throws Exception {
    assertThat(configure(Map.of("KAFKA_ADVERTISED_LISTENERS", "A://a:1,B://[::1]:2")))
        .containsEntry("listeners", "A://:1,B://:2");
    assertThat(
            configure(Map.of("KAFKA_LISTENERS", "A://0.0.0.0:1,B://b:2"))
                .get("advertised.listeners"))
        .asString()
        .matches("A://[^:0]+:1,B://b:2");
    assertThat(
            configure(
                Map.of("KAFKA_ADVERTISED_LISTENERS", "A://a:1,", "KAFKA_LISTENERS", "A://:1")))
        .containsEntry("advertised.listeners", "A://a:1");
  }

  @Test
  void nodesWithOneRoleHaveAddressesForOthers() throws Exception {
    Properties controller =
        configure(
            Map.of(
                "KAFKA_PROCESS_ROLES", "controller",
                "KAFKA_LISTENERS", "CONTROLLER://c:1",
                "KAFKA_INTER_BROKER_LISTENER_NAME", "CONTROLLER",
                "KAFKA_LISTENER_SECURITY_PROTOCOL_MAP", "CONTROLLER:PLAINTEXT"));
    assertThat(controller)
        .containsEntry("listeners", "CONTROLLER://c:1,PLAINTEXT://:9092")
        .containsEntry("inter.broker.listener.name", "PLAINTEXT")
        .containsEntry(
            "listener.security.protocol.map", "CONTROLLER:PLAINTEXT,PLAINTEXT:PLAINTEXT");
    assertThat(controller.getProperty("advertised.listeners"))
        .matches("CONTROLLER://c:1,PLAINTEXT://[^:]+:9092");
    Properties broker =
        configure(Map.of("KAFKA_PROCESS_ROLES", "broker", "KAFKA_ADVERTISED_LISTENERS", "A://a:1"));
    assertThat(broker.getProperty("listeners")).isEqualTo("A://:1,CONTROLLER://:9194");
    assertThat(broker.getProperty("advertised.listeners"))
        .matches("A://a:1,CONTROLLER://[^:]+:9194");
  }

  @ParameterizedTest
  @CsvSource({
    "controller, CONTROLLER://:1, 'CONTROLLER:SSL,INTERNAL:SSL', ''",
    "controller, controller://:1, 'internal:ssl, controller:sasl_plaintext', ''",
    "controller, CONTROLLER://:1, 'CONTROLLER:PLAINTEXT,INTERNAL:SSL', a.StandardAuthorizer",
    "broker,     INTERNAL://:1,   'CONTROLLER:SASL_SSL,INTERNAL:SSL', ''",
  })
  void aProtectedNodeGetsNoOtherPort(
      String role, String listeners, String protocols, String authorizer) throws Exception {
    assertThat(
            configure(
                Map.of(
                    "KAFKA_PROCESS_ROLES", role,
                    "KAFKA_LISTENERS", listeners,
                    "KAFKA_INTER_BROKER_LISTENER_NAME", "INTERNAL",
                    "KAFKA_AUTHORIZER_CLASS_NAME", authorizer,
                    "KAFKA_LISTENER_SECURITY_PROTOCOL_MAP", protocols)))
        .containsEntry("listeners", listeners)
        .containsEntry("inter.broker.listener.name", "INTERNAL")
        .containsEntry("listener.security.protocol.map", protocols);
  }

  @Test
  void variablesThatAreKnownToBeNoSettingsAreLeftOut() throws Exception {
    assertThat(
            configure(
                Map.of(
                    "KAFKA_KRAFT_MODE", "true",
                    "KAFKA_MAX_REQUEST_SIZE", "1",
                    "KAFKA_ENABLE_KRAFT", "yes",
                    "KAFKA_CLIENT_USERS", "unused",
                    "KAFKA_CLIENT_PASSWORDS", "without-sasl")))
        .containsOnlyKeys("log.dirs", "http.listener", "listeners", "advertised.listeners");
  }

  @Test
  void bitnamisVariablesGiveUsersAndAnId() throws Exception {
    Map<String, String> variables =
        new TreeMap<>(
            Map.of(
                "KAFKA_CFG_LISTENERS", "OUT://:1,IN://:2,CONTROLLER://:3",
                "KAFKA_CFG_ADVERTISED_LISTENERS", "OUT://h:1,IN://h:2",
                "KAFKA_CFG_LISTENER_SECURITY_PROTOCOL_MAP",
                    "OUT:SASL_PLAINTEXT,IN:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT",
                "KAFKA_CFG_INTER_BROKER_LISTENER_NAME", "IN",
                "KAFKA_CFG_SASL_MECHANISM_INTER_BROKER_PROTOCOL", "SCRAM-SHA-512",
                "KAFKA_CFG_CONTROLLER_QUORUM_VOTERS", "1@h:3"));
    variables.putAll(
        Map.of(
            "KAFKA_CLIENT_USERS", "alice,bob@example.org",
            "KAFKA_CLIENT_PASSWORDS", "a\"\\$b,c",
            "KAFKA_INTER_BROKER_PASSWORD", "n n",
            "KAFKA_KRAFT_CLUSTER_ID", "abcdefghijklmnopqrstuv",
            "KAFKA_TLS_CLIENT_AUTH", "requested",
            "KAFKA_TLS_IN_CLIENT_AUTH", "required"));
    Properties file = configure(variables);
    assertThat(file)
        .containsEntry("cluster.id", "abcdefghijklmnopqrstuv")
        .containsEntry("ssl.client.auth", "requested")
        .containsEntry("listener.name.in.ssl.client.auth", "required");
    NodeSettings settings = ConsoleSettings.CATALOG.parse(asMap(file));
    assertThat(settings.given()).allMatch(one -> one.use() == GivenSetting.Use.IN_USE);
    assertThat(
            SecuritySettings.of(settings).sasl("OUT").orElseThrow().mechanisms().getFirst().users())
        .containsOnly(
            Map.entry("alice", new Password("a\"\\$b")),
            Map.entry("bob@example.org", new Password("c")));
    assertThat(SecuritySettings.of(settings).firstUsers())
        .containsOnlyKeys("alice", "bob@example.org", "user");
    assertThat(((SaslUser) SecuritySettings.of(settings).nodesUser().orElseThrow()).password())
        .isEqualTo(new Password("n n"));
  }

  @Test
  void bitnamisClientsCannotAuthenticateAtAControllerListenerWithPlain() throws Exception {
    Properties file =
        configure(
            Map.of(
                "KAFKA_CFG_LISTENERS", "IN://:2,CONTROLLER://:3",
                "KAFKA_CFG_ADVERTISED_LISTENERS", "IN://h:2",
                "KAFKA_CFG_LISTENER_SECURITY_PROTOCOL_MAP",
                    "IN:SASL_PLAINTEXT,CONTROLLER:SASL_PLAINTEXT",
                "KAFKA_CFG_SASL_MECHANISM_INTER_BROKER_PROTOCOL", "PLAIN",
                "KAFKA_CFG_SASL_MECHANISM_CONTROLLER_PROTOCOL", "PLAIN",
                "KAFKA_CFG_INTER_BROKER_LISTENER_NAME", "IN",
                "KAFKA_CFG_CONTROLLER_QUORUM_VOTERS", "1@h:3",
                "KAFKA_CLIENT_PASSWORDS", "a",
                "KAFKA_INTER_BROKER_PASSWORD", "b",
                "KAFKA_CONTROLLER_PASSWORD", "c"));
    assertThat(
            SecuritySettings.of(ConsoleSettings.CATALOG.parse(asMap(file)))
                .controller()
                .sasl()
                .orElseThrow()
                .mechanisms())
        .singleElement()
        .satisfies(plain -> assertThat(plain.users()).containsOnlyKeys("controller_user"));
  }

  @Test
  void bitnamisKeyStoresComeWithItsDemandForCertificates() throws Exception {
    String folder = "opt/bitnami/kafka/config/certs/";
    write(folder + "kafka.keystore.pem", "a\ncertificate\n");
    write(folder + "kafka.keystore.key", "a\nkey\n");
    assertThat(configure(Map.of("KAFKA_TLS_CLIENT_AUTH", "none")))
        .containsEntry("ssl.keystore.key", "a\nkey")
        .containsEntry("ssl.client.auth", "none");
    write(folder + "kafka.keystore.jks", "");
    assertThat(configure(Map.of("KAFKA_CERTIFICATE_PASSWORD", "p")))
        .containsEntry(
            "ssl.truststore.location", root.toRealPath() + "/" + folder + "kafka.truststore.jks")
        .containsEntry("ssl.keystore.password", "p")
        .containsEntry("ssl.client.auth", "required");
  }

  @Test
  void newDataGoesToTheVolumeThatIsMeantForIt() throws Exception {
    write("tools/mountpoint", "#!/bin/sh\n[ \"${2#*/bitnami}\" = /kafka ]\n");
    assertThat(root.resolve("tools/mountpoint").toFile().setExecutable(true)).isTrue();
    Map<String, String> mounted = Map.of("PATH", root.resolve("tools") + ":/usr/bin:/bin");
    assertThat(configure(mounted)).containsEntry("log.dirs", "/bitnami/kafka/data");
    assertThat(configure(Map.of("KAFKA_LOG_DIR", "/own"))).containsEntry("log.dirs", "/own");
    write(DATA.substring(1) + "/meta.properties", "");
    assertThat(configure(mounted)).containsEntry("log.dirs", DATA);
  }

  @Test
  void aNodeThatNoOtherCanJoinNeedsNoQuorum() throws Exception {
    String data = root.resolve("data").toString();
    assertThat(voters("1@localhost:9094", data)).isEqualTo("no line");
    assertThat(voters("1@kafka1:9094", data)).isEqualTo("1@kafka1:9094");
    write("data/raft/file", "");
    assertThat(voters("1@localhost:9094", data)).isEqualTo("1@localhost:9094");
  }

  private String voters(String variable, String data) throws Exception {
    return configure(Map.of("KAFKA_CONTROLLER_QUORUM_VOTERS", variable, "KAFKA_LOG_DIRS", data))
        .getProperty("controller.quorum.voters", "no line");
  }

  @Test
  void secretsAreFiles() throws Exception {
    write("etc/kafka/secrets/password", "a\\b\n");
    assertThat(
            configure(
                Map.of(
                    "KAFKA_SSL_KEYSTORE_FILENAME", "keys.jks",
                    "KAFKA_SSL_KEYSTORE_CREDENTIALS", "password")))
        .containsEntry("ssl.keystore.location", root.toRealPath() + "/etc/kafka/secrets/keys.jks")
        .containsEntry("ssl.keystore.password", "a\\b");
  }

  @Test
  void theToolsAreOfTheReleaseThatTestsUse() throws IOException {
    String version =
        Files.readString(Path.of("../../pom.xml"))
            .replaceFirst("(?s).*<kafka.version>([0-9.]+)<.*", "$1");
    assertThat(Files.readString(Path.of("../../packaging/image/kafka-tools.xml")))
        .containsOnlyOnce("<artifactId>kafka-tools</artifactId>\n      <version>" + version + "<")
        .containsOnlyOnce("<artifactId>kafka_2.13</artifactId>\n      <version>" + version + "<");
  }

  @Test
  void theToolsIncludeThoseForShareGroups() throws Exception {
    assertThat(runTool("kafka-run-class.sh --tools", 0).lines())
        .contains(
            "kafka-share-groups", "kafka-console-share-consumer", "kafka-share-consumer-perf-test");
  }

  @Test
  void cubWaitsForTheNumberOfBrokers() throws Exception {
    write(
        "opt/kafka/bin/kafka-cluster.sh",
        """
        #!/bin/sh
        echo "$*" >"$0.arguments"
        printf '%s\\n' 'ID HOST PORT' '1  a    9092' '20 b    9092'
        """);
    Path tool = root.resolve("opt/kafka/bin/kafka-cluster.sh");
    assertThat(tool.toFile().setExecutable(true)).isTrue();
    write("client", "bootstrap.servers=b:9092\n");

    runTool("cub kafka-ready -b a:9092 2 60", 0);
    runTool("cub kafka-ready 1 60 --config=client", 0);
    assertThat(Path.of(tool + ".arguments"))
        .hasContent("list-endpoints --bootstrap-server b:9092 --command-config client");
    assertThat(runTool("cub kafka-ready -b a:9092 3 2", 1))
        .startsWith("The cluster at a:9092 does not have 3 broker(s) after 2 s.");
  }

  @ParameterizedTest
  @CsvSource({"zk-ready z:2181 5", "kafka-ready -z z:2181 1 5", "kafka-ready 1 5 -b", "''"})
  void cubNamesWhatItSupports(String arguments) throws Exception {
    assertThat(runTool("cub " + arguments, 2)).contains("cub kafka-ready [-b HOST:PORT]");
  }

  /** Runs a program of {@code /opt/kafka/bin}, checks its exit code, and returns its output. */
  private String runTool(String commandLine, int exitCode) throws Exception {
    Process tool =
        new ProcessBuilder("sh", "-c", "opt/kafka/bin/" + commandLine)
            .directory(root.toFile())
            .redirectErrorStream(true)
            .start();
    String output = tool.inputReader().readAllAsString();
    assertThat(tool.waitFor()).as(output).isEqualTo(exitCode);
    return output;
  }

  @Test
  void anIdIsForNewDataOnly() throws Exception {
    Map<String, String> variables =
        Map.of(
            "CLUSTER_ID",
            "4L6g3nShT-eMCtK--X86sw",
            "KAFKA_LOG_DIRS",
            root.resolve("data").toString());
    assertThat(configure(variables)).containsEntry("cluster.id", "4L6g3nShT-eMCtK--X86sw");
    write("data/meta.properties", "");
    assertThat(configure(variables)).doesNotContainKey("cluster.id");
  }

  @ParameterizedTest
  @CsvSource({"/tmp/kafka-logs", "/tmp/kraft-combined-logs"})
  void dataInADefaultDirectoryOfKafkaIsNotPassedOver(String directory) throws Exception {
    write(directory.substring(1) + "/meta.properties", "");
    assertThat(configure(Map.of())).containsEntry("log.dirs", directory);
    assertThat(configure(Map.of("KAFKA_LOG_DIRS", "/own"))).containsEntry("log.dirs", "/own");
  }

  @Test
  void dataDirectoriesMayHaveBlanksInTheirNames() throws Exception {
    write("my data/meta.properties", "");
    Map<String, String> variables =
        Map.of("CLUSTER_ID", "x", "KAFKA_LOG_DIRS", root + "/new, " + root.resolve("my data"));
    assertThat(configure(variables)).doesNotContainKey("cluster.id");
  }

  /** As Kafka's own tool reads them. */
  @Test
  void firstUsersHaveThePasswordsThatWereGiven() throws Exception {
    String password = "\\ \"b\" ]'$HOME`id`*&#!=:\nc\\";
    write("settings", "initial.scram.users=old=a\\\\b");
    assertThat(
            format(
                "SCRAM-SHA-512=[name=alice,password=" + password + "]",
                "SCRAM-SHA-256=[password=\"x]\",name=\"b c\"]",
                "SCRAM-SHA-256=[name=carol,password= d ]"))
        .isZero();
    assertThat(SecuritySettings.of(ConsoleSettings.CATALOG.parse(settings())).firstUsers())
        .containsOnly(
            Map.entry("old", new Password("a\\b")),
            Map.entry("alice", new Password(password)),
            Map.entry("b c", new Password("x]")),
            Map.entry("carol", new Password(" d ")));
  }

  @Test
  void firstUsersThatCannotBeKeptAreRefused() throws Exception {
    write("settings", "");
    for (String wrong :
        List.of(
            "SCRAM-SHA-512=[name=a,password=b;c=d]",
            "SCRAM-SHA-512=[name=a=b,password=c]",
            "SCRAM-SHA-512=[name=a,password=\"b,c\"]",
            "SCRAM-SHA-512=[name=a]",
            "SCRAM-SHA-1=[name=a,password=b]")) {
      assertThat(format(wrong)).as(wrong).isEqualTo(1);
    }
    assertThat(settings()).isEmpty();
  }

  private int format(String... users) throws Exception {
    List<String> command =
        new ArrayList<>(
            List.of(
                root.resolve("opt/kafka/bin/kafka-storage.sh").toString(),
                "format",
                "--cluster-id=x",
                "--standalone",
                "--initial-controllers=1@h:1:a",
                "--config=" + root.resolve("settings")));
    for (String user : users) {
      command.addAll(List.of("--add-scram", user));
    }
    return new ProcessBuilder(command).inheritIO().start().waitFor();
  }

  private Map<String, String> settings() {
    return asMap(PropertiesFile.read(root.resolve("settings")));
  }

  private static Map<String, String> asMap(Properties file) {
    Map<String, String> settings = new TreeMap<>();
    file.forEach((name, value) -> settings.put(String.valueOf(name), String.valueOf(value)));
    return settings;
  }
}
