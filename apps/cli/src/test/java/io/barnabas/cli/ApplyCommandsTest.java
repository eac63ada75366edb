package io.barnabas.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.barnabas.admin.client.Reports;
import io.barnabas.cli.apply.StartupApplication;
import io.barnabas.console.ConsoleSettings;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.reports.users.PasswordsQuery;
import io.barnabas.server.Node;
import io.barnabas.settings.NodeSettings;
import io.barnabas.world.real.RealWorld;
import io.barnabas.world.simulated.fixtures.FreePorts;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.ClusterAuthorizationException;
import org.apache.kafka.common.security.scram.ScramLoginModule;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code apply}, {@code export} and a starting node, with real files and real authentication. */
@Tag("slow")
class ApplyCommandsTest {
  private static final Map<String, String> SECURED =
      Map.of(
          "listeners", "SASL_PLAINTEXT://127.0.0.1:0",
          "sasl.enabled.mechanisms", "SCRAM-SHA-512",
          "initial.scram.users", "root=secret",
          "delegation.token.secret.key", "key",
          "authorizer.class.name", "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
          "super.users", "User:root");

  @TempDir private Path directory = Path.of("target");

  private Path write(String name, String text) {
    try {
      return Files.writeString(directory.resolve(name), text);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private Path login(String user, String password) {
    return write(
        user + ".properties",
        "security.protocol=SASL_PLAINTEXT\nsasl.mechanism=SCRAM-SHA-512\n"
            + "sasl.username=%s\nsasl.password=%s".formatted(user, password));
  }

  private Terminal as(ServedNode node, String user, String password) {
    return new Terminal(
        "-b %s --client-config %s".formatted(node.address(), login(user, password)));
  }

  private NodeSettings settings(Map<String, String> given) throws Exception {
    Map<String, String> all = new HashMap<>(given);
    all.put("log.dirs", directory.resolve("data").toString());
    return ConsoleSettings.CATALOG.parse(all);
  }

  @Test
  void aPreviewHasItsOwnExitCodeAndTheLinesOfTheApplication() throws Exception {
    write("order.avsc", "\ufeff{\"type\": \"string\"}\r\n");
    Path file =
        write(
            "shop.yaml",
            """
            topics: {orders: {partitions: 2}}
            users: {ann: {acls: [{allow: read, topic: orders}]}}
            schemas: {orders-value: {file: order.avsc}}
            """);
    Map<String, String> registry = Map.of("schema.registry.listener", "http://127.0.0.1:0");
    try (ServedNode node = ServedNode.start(directory.resolve("data"), registry)) {
      Terminal terminal = node.terminal();
      Terminal.Result preview = terminal.run("apply --dry-run " + file);
      assertThat(preview.exitCode()).as("%s", preview).isEqualTo(3);
      String[] parts = preview.output().split("Nothing is changed yet.* --plan ", -1);
      assertThat(parts[0]).contains("Create the topic orders", "enforces them only with");
      assertThat(terminal.run("apply --dry-run --json " + file).output())
          .startsWith("{\"plan\":\"%s\",".formatted(parts[1].strip()))
          .contains("\"action\":\"CREATE_TOPIC\"");

      assertThat(terminal.errors(1, "apply --plan 0 " + file)).contains("Nothing was changed");
      assertThat(terminal.output("apply --plan %s %s".formatted(parts[1].strip(), file)))
          .isEqualTo(parts[0] + "Made 3 changes. The cluster matches the file.\n");
      for (String export : new String[] {"export", "export --json", "export --only topics"}) {
        assertThat(terminal.output("apply --dry-run " + write("e", terminal.output(export))))
            .isEqualTo("The cluster matches the file.\n");
      }
    }
  }

  @Test
  void anExportHasUnitsOnlyInYaml() throws Exception {
    String file =
        """
        topics: {orders: {config: {retention.ms: 8d}}}
        users: {ann: {quotas: {producer_byte_rate: 1MiB}}}
        """;
    try (ServedNode node = ServedNode.start(directory.resolve("data"), Map.of())) {
      Terminal terminal = node.terminal();
      terminal.output("apply " + write("units.yaml", file));
      assertThat(terminal.output("export")).contains("8d", "1MiB");
      assertThat(terminal.output("export --json"))
          .contains("\"retention.ms\":\"691200000\"", "\"producer_byte_rate\":1048576");
    }
  }

  @Test
  void passwordsWorkAndCallersKeepTheirAccess() throws Exception {
    write("ann.txt", "hunter2\r\n");
    String ann = "users:\n  ann:\n    password: {file: ann.txt}\n    acls:\n";
    String onTopics = "      - {allow: all, topic: ann., prefixed: true}\n";
    Path file = write("ann.yaml", ann + onTopics + "      - {allow: alter, cluster: true}\n");
    try (ServedNode node = ServedNode.start(directory.resolve("data"), SECURED)) {
      Terminal root = as(node, "root", "secret");
      assertThat(root.output("apply --json " + file)).contains("ann").doesNotContain("hunter2");
      Terminal own = as(node, "ann", "hunter2");
      assertThat(own.errors(1, "apply " + write("less.yaml", ann + onTopics)))
          .contains("less.yaml:2: users > ann: With these ACLs, User:ann could no longer");
      assertThat(own.errors(1, "apply " + write("gone.yaml", "users: {root: {absent: true}}")))
          .contains("no super user has a SCRAM password");
      assertThat(own.errors(1, "apply " + write("gone.yaml", "users: {ann: {absent: true}}")))
          .contains("You are authenticated as ann.");
      assertThat(own.errors(1, "apply " + write("t.yaml", "topics: {ann.a: , bob.a: }")))
          .contains("topics > bob.a: ", "TOPIC_AUTHORIZATION_FAILED");
      assertThat(root.output("topics list")).contains("no topics");

      write("ann.txt", "hunter3");
      assertThat(root.errors(1, "apply --replace-password bob " + file)).contains("of bob");
      root.output("apply --replace-password ann " + file);
      as(node, "ann", "hunter3").output("apply " + write("t.yaml", "topics: {ann.a: }"));

      as(node, "ann", "hunter3").output("tokens create");
      root.output("apply " + write("gone.yaml", "users: {ann: {absent: true}}"));
      assertThat(root.output("tokens list --json") + root.output("export"))
          .doesNotContain("ann:", "\"ann\"");
    }
  }

  @Test
  void aReaderWithoutSecretsPreviewsThePlanThatAWriterApplies() throws Exception {
    Map<String, String> settings = new HashMap<>(SECURED);
    settings.put("schema.registry.listener", "http://127.0.0.1:0");
    try (ServedNode node = ServedNode.start(directory.resolve("data"), settings)) {
      Terminal root = as(node, "root", "secret");
      Terminal reader = as(node, "ci", "reads");
      createTopicsAndReader(root);
      String change =
          """
          topics:
            kept: {partitions: 2, config: {retention.ms: 1d}}
            gone: {absent: true}
            new: {readers: [ann]}
          users:
            old: {password: {file: old.txt}, acls: [{allow: describe, cluster: true}]}
            ann: {password: {file: ann.txt}, quotas: {producer_byte_rate: 1MiB}}
          schemas: {new-value: {type: avro, schema: '"int"'}}
          """;
      Path file = write("change.yaml", change);
      Terminal.Result preview = reader.run("apply --dry-run " + file);
      assertThat(preview.exitCode()).as("%s", preview).isEqualTo(3);
      assertThat(preview.output())
          .contains(
              "retention.ms: the default 604800000 (7 d) -> 86400000 (1 d)",
              "Data loss: Records older than 1 d",
              "producer_byte_rate: none -> 1048576 (1.0 MiB/s)",
              "Not validated: For this, you need the operation create on this topic.",
              "Not validated: For this, you need the operation alter-configs on this topic.",
              "Not validated: For this, you need the operation delete on this topic.",
              "Not validated: For this, you need the operation alter on the cluster.",
              "The password is not compared for old.");
      assertThat(
              reader.errors(1, "apply --dry-run " + write("bad.yaml", change.replace(".ms", ".m"))))
          .contains("bad.yaml:2: topics > kept > config > retention.m: ");
      assertThat(reader.errors(1, "apply --allow-data-loss " + file))
          .contains("topics > kept: For this, you need the operation alter-configs on this topic.");
      assertThat(root.run("apply --dry-run " + file).output())
          .containsOnlyOnce("Not validated: The file cannot be read");

      write("ann.txt", "new");
      String options = preview.output().substring(preview.output().indexOf("--plan")).strip();
      assertThat(root.output("apply %s %s".formatted(file, options)))
          .endsWith("Made 9 changes. The cluster matches the file.\n");
      assertReaderCannotGuessPasswords(node);
    }
  }

  private void createTopicsAndReader(Terminal root) throws IOException {
    write("old.txt", "old");
    write("ci.txt", "reads");
    String setup =
        """
        topics: {kept: {partitions: 1}, gone: }
        users:
          old: {password: {file: old.txt}}
          ci:
            password: {file: ci.txt}
            acls:
              - {allow: [describe, describe-configs], topic: "*"}
              - {allow: [describe, describe-configs], cluster: true}
        """;
    root.output("apply " + write("setup.yaml", setup));
  }

  private static void assertReaderCannotGuessPasswords(ServedNode node) {
    Properties client = new Properties();
    client.put("bootstrap.servers", node.address());
    client.put("security.protocol", "SASL_PLAINTEXT");
    client.put("sasl.mechanism", "SCRAM-SHA-512");
    client.put(
        "sasl.jaas.config",
        ScramLoginModule.class.getName() + " required username=ci password=reads;");
    try (Reports reports = new Reports(client)) {
      var guess = new PasswordsQuery("SCRAM-SHA-512", List.of("root"), Map.of());
      assertThatThrownBy(reports.askAny(guess)::firstOrThrow)
          .isInstanceOf(ClusterAuthorizationException.class);
    }
  }

  @Test
  void aTopicIsCreatedByAUserThatMayNotReadItsSettings() throws Exception {
    write("ann.txt", "hunter2");
    String ann =
        "users: {ann: {password: {file: ann.txt}, acls: {allow: [create, read], topic: t}}}";
    try (ServedNode node = ServedNode.start(directory.resolve("data"), SECURED)) {
      Terminal root = as(node, "root", "secret");
      root.output("apply " + write("ann.yaml", ann));
      assertThat(as(node, "ann", "hunter2").output("apply " + write("t.yaml", "topics: {t: }")))
          .contains("Create the topic t", "Made 1 change. The result cannot be read back.");
      root.output("topics describe t");
    }
  }

  @Test
  void aUserThatCannotTellTheAuditTopicPrunesNoTopic() throws Exception {
    write("ann.txt", "hunter2");
    String setup =
        """
        topics: {t.a: , t.b: }
        users: {ann: {password: {file: ann.txt}, acls: {allow: all, topic: t., prefixed: true}}}
        """;
    try (ServedNode node = ServedNode.start(directory.resolve("data"), SECURED)) {
      as(node, "root", "secret").output("apply " + write("setup.yaml", setup));
      Terminal ann = as(node, "ann", "hunter2");
      Path file = write("t.yaml", "owns: {topics: t.}\ntopics: {t.a: }");
      assertThat(ann.errors(1, "apply --prune --allow-data-loss " + file))
          .contains("audit topic", "describe-configs on the cluster");
      assertThat(ann.output("apply " + file)).contains("audit topic", "Drift: The topic t.b");
    }
  }

  @Test
  void driftFailsOnlyADryRunAndADirectoryIsPlannedAsOne() throws Exception {
    Path teams = directory.resolve("teams");
    Files.createDirectories(teams.resolve(".github"));
    Files.createDirectories(teams.resolve("shop"));
    write("teams/.github/ci.yml", "jobs:");
    write("teams/shop/order.json", "{}");
    write("teams/shop/shop.YAML", "owns: {topics: shop.}\ntopics: {shop.a: {readers: bill}}");
    write("teams/billing.yml", "owns: {topics: bill., users: bill}\nusers: {bill: }");
    NodeSettings settings = settings(Map.of("listeners", "PLAINTEXT://127.0.0.1:0"));
    try (Node node = Node.start(RealWorld.create(), settings)) {
      assertThat(node.awaitReady()).isTrue();
      Terminal terminal = new Terminal("-b 127.0.0.1:" + node.addresses().getFirst().getPort());
      terminal.output("topics create shop.rogue");
      assertThat(appliesAtFirstAttempt(node, settings, teams)).isTrue();
      assertThat(terminal.output("apply " + teams))
          .contains("Drift: The topic shop.rogue", "differs from the file in 1 place.");
      Terminal.Result preview = terminal.run("apply --dry-run --json " + teams);
      assertThat(preview.exitCode()).isEqualTo(3);
      assertThat(preview.output())
          .contains("\"drift\":[{\"kind\":\"TOPIC\",\"name\":\"shop.rogue\"");

      assertThat(terminal.errors(1, "apply --owns shop " + teams)).contains("billing.yml:1: owns");
      assertThat(terminal.errors(2, "apply --owns= --prune " + teams)).contains("not empty");
      assertThat(terminal.errors(1, "apply --prune " + teams)).contains("--allow-data-loss");
      terminal.output("apply --prune --allow-data-loss " + teams);
      assertThat(terminal.output("apply --dry-run " + teams))
          .isEqualTo("The cluster matches the file.\n");
      assertThat(node.image().topicIds()).containsOnlyKeys("shop.a");
    }
  }

  /** As in a container whose port is published under another number. */
  @Test
  void aStartingNodeThatCannotReachItsAdvertisedAddressAppliesAFile() throws Exception {
    NodeSettings settings =
        settings(
            Map.of(
                "listeners",
                "PLAINTEXT://127.0.0.1:0",
                "advertised.listeners",
                "PLAINTEXT://127.0.0.1:" + FreePorts.one()));
    Path file = write("f.yaml", "topics: {f: {replicas: 2}}");
    String list = "a:2:1:compact,many:1:3,b:3:1,a:5:1";
    StartupApplication application =
        StartupApplication.prepare(
                RealWorld.create(), settings, Optional.of(file), list, Optional.empty())
            .orElseThrow();
    try (Node node = Node.start(RealWorld.create(), settings)) {
      assertThat(node.awaitReady()).isTrue();
      AtomicInteger attempts = new AtomicInteger();
      boolean isApplied =
          application.run(
              node.addresses(),
              () -> {
                if (attempts.incrementAndGet() == 2) {
                  write("f.yaml", "topics: {f: }\nusers: {u: {acls: {allow: read, topic: f}}}");
                }
                return attempts.get() > 2;
              });
      assertThat(isApplied).isTrue();
      assertThat(attempts).hasValue(2);
      ClusterImage image = node.image();
      assertThat(image.topicIds()).containsOnlyKeys("a", "b", "f");
      assertThat(image.topicByName("a").orElseThrow().partitions()).hasSize(2);
      assertThat(image.configsOf(new ConfigResource(ConfigResource.Type.TOPIC, "a")))
          .containsEntry("cleanup.policy", "compact");
      assertThat(image.security().acls()).hasSize(1);
    }
  }

  @Test
  void aRestartWithTheSameFileKeepsWhatAnOperatorHasChanged() throws Exception {
    NodeSettings settings = settings(Map.of("listeners", "PLAINTEXT://127.0.0.1:0"));
    String user = "users: {u: {acls: {allow: read, topic: f}}}\n";
    Path file = write("f.yaml", user + "topics: {f: {partitions: 1}}");
    try (Node node = Node.start(RealWorld.create(), settings)) {
      assertThat(appliesAtFirstAttempt(node, settings, file)).isTrue();
      assertThat(node.image().security().acls()).hasSize(1);
      new Terminal("-b 127.0.0.1:" + node.addresses().getFirst().getPort())
          .output("apply " + write("hand.yaml", "users: {u: }\ntopics: {f: {partitions: 2}}"));
    }
    try (Node node = Node.start(RealWorld.create(), settings)) {
      assertThat(appliesAtFirstAttempt(node, settings, file)).isTrue();
      assertThat(node.image().security().acls()).isEmpty();

      write("f.yaml", user + "topics: {f: {partitions: 2}}");
      assertThat(appliesAtFirstAttempt(node, settings, file)).isTrue();
      assertThat(node.image().security().acls()).hasSize(1);
    }
  }

  /** The standalone node stands in for the only broker that a new cluster has so far. */
  @Test
  void aStartingNodeOfThreeCreatesNoTopicWithTheDefaultOfOneBroker() throws Exception {
    NodeSettings ofThree =
        settings(
            Map.of(
                "node.id", "1",
                "listeners", "PLAINTEXT://127.0.0.1:9092,CONTROLLER://127.0.0.1:9093",
                "controller.quorum.voters", "1@127.0.0.1:9093,2@127.0.0.1:9193,3@127.0.0.1:9293"));
    Optional<Path> file = Optional.of(write("f.yaml", "topics: {f: }"));
    var world = RealWorld.create();
    try (Node node = Node.start(world, settings(Map.of("listeners", "PLAINTEXT://127.0.0.1:0")))) {
      assertThat(node.awaitReady()).isTrue();
      for (String list : new String[] {"", "a:1"}) {
        AtomicInteger polls = new AtomicInteger();
        StartupApplication application =
            StartupApplication.prepare(world, ofThree, file, list, Optional.empty()).orElseThrow();
        assertThat(application.run(node.addresses(), () -> polls.incrementAndGet() > 2)).isFalse();
      }
      assertThat(node.image().topicIds()).isEmpty();

      write("f.yaml", "topics: {f: {replicas: 1}}");
      assertThat(appliesAtFirstAttempt(node, ofThree, file.get())).isTrue();
    }
  }

  private static boolean appliesAtFirstAttempt(Node node, NodeSettings settings, Path file) {
    assertThat(node.awaitReady()).isTrue();
    AtomicInteger attempts = new AtomicInteger();
    return StartupApplication.prepare(
            RealWorld.create(), settings, Optional.of(file), "", Optional.empty())
        .orElseThrow()
        .run(node.addresses(), () -> attempts.incrementAndGet() > 1);
  }

  @Test
  void aStartingNodeWithSaslNeedsTheSettingsOfAClient() throws Exception {
    NodeSettings settings = settings(SECURED);
    Optional<Path> file = Optional.of(write("f.yaml", "topics: {f: }"));
    var world = RealWorld.create();
    assertThatThrownBy(
            () -> StartupApplication.prepare(world, settings, file, "", Optional.empty()))
        .hasMessageContaining("BARNABAS_CLIENT_CONFIG");
    try (Node node = Node.start(world, settings)) {
      assertThat(node.awaitReady()).isTrue();
      AtomicInteger attempts = new AtomicInteger();
      StartupApplication.prepare(world, settings, file, "", Optional.of(login("root", "secret")))
          .orElseThrow()
          .run(node.addresses(), () -> attempts.incrementAndGet() > 1);
      assertThat(node.image().topicIds()).containsOnlyKeys("f");
    }
  }
}
