package io.barnabas.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.barnabas.console.ConsoleSettings;
import io.barnabas.server.Node;
import io.barnabas.world.real.RealWorld;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.clients.admin.UserScramCredentialDeletion;
import org.apache.kafka.common.errors.PolicyViolationException;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Deletions that need --force, on a node with SCRAM. All users have the same password. */
@Timeout(600)
@Tag("slow")
class GuardedCommandsTest {
  private static final String JAAS =
      "org.apache.kafka.common.security.scram.ScramLoginModule required username=\"%s\""
          + " password=\"secret\";";

  @TempDir private static Path directory;
  private static Node node;

  @BeforeAll
  static void start() throws Exception {
    int quorumPort;
    try (ServerSocket free = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      quorumPort = free.getLocalPort();
    }
    Map<String, String> settings =
        Map.of(
            "node.id", "1",
            "listeners", "SASL_PLAINTEXT://127.0.0.1:0",
            "controller.quorum.voters", "1@127.0.0.1:" + quorumPort,
            "log.dirs", directory.resolve("data").toString(),
            "sasl.enabled.mechanisms", "SCRAM-SHA-256",
            "sasl.mechanism.inter.broker.protocol", "SCRAM-SHA-256",
            "listener.name.sasl_plaintext.scram-sha-256.sasl.jaas.config", JAAS.formatted("nodes"),
            "initial.scram.users",
                "nodes=secret;root=secret;ann=secret;bob=secret;eve=secret"
                    + ";gone=secret;self=secret",
            "super.users", "User:root;User:ann",
            "offsets.topic.num.partitions", "1");
    node = Node.start(RealWorld.create(), ConsoleSettings.CATALOG.parse(settings));
    assertThat(node.awaitReady()).isTrue();
  }

  @AfterAll
  static void stop() {
    node.close();
  }

  private static Terminal as(String user) throws Exception {
    Path file =
        Files.writeString(
            directory.resolve(user + ".properties"),
            "security.protocol=SASL_PLAINTEXT\nsasl.mechanism=SCRAM-SHA-256\nsasl.jaas.config="
                + JAAS.formatted(user));
    int port = node.addresses().getFirst().getPort();
    return new Terminal("-b 127.0.0.1:%s --client-config %s".formatted(port, file));
  }

  @Test
  void theUserOfTheNodesStaysAndSoDoTheOthersInTheCommand() throws Exception {
    assertThat(as("bob").errors(1, "users delete eve nodes"))
        .contains("Nodes authenticate as nodes", "--force");
    assertThat(as("bob").output("users list")).contains("eve", "nodes");
  }

  @Test
  void theUserOfTheNodesIsNoDrift() throws Exception {
    Path file =
        Files.writeString(
            directory.resolve("north.yaml"), "owns: {users: no}\nusers: {north: {absent: true}}");
    for (String option : new String[] {"--dry-run", "--prune"}) {
      assertThat(as("bob").output("apply %s %s".formatted(option, file)))
          .isEqualTo("The cluster matches the file.\n");
    }
  }

  @Test
  void theAuthenticatedUserStays() throws Exception {
    assertThat(as("bob").errors(1, "users delete bob")).contains("You are authenticated as bob");
  }

  @Test
  void theLastSuperUserNeedsForce() throws Exception {
    Terminal bob = as("bob");
    assertThat(bob.errors(1, "users delete root ann")).contains("no super user");
    assertThat(bob.output("users delete ann")).isEqualTo("Deleted ann.\n");
    assertThat(bob.errors(1, "users delete root")).contains("Without root, no super user");
    assertThat(bob.output("users delete root --force")).isEqualTo("Deleted root.\n");
  }

  @Test
  void anInternalTopicNeedsForce() throws Exception {
    Terminal bob = as("bob");
    bob.output("topics create t");
    bob.errors(1, "groups describe creates-the-offsets-topic");
    assertThat(bob.errors(1, "topics delete t __consumer_offsets")).contains("--force");
    assertThat(bob.output("topics delete t __consumer_offsets --force"))
        .isEqualTo("Deleted t.\nDeleted __consumer_offsets.\n");
  }

  @Test
  void forceDeletesTheStateOfTransactionsWithAnyClientId() throws Exception {
    Terminal bob = as("bob");
    Files.writeString(
        directory.resolve("bob.properties"), "\nclient.id=ops", StandardOpenOption.APPEND);
    bob.errors(1, "transactions describe creates-the-topic");
    assertThat(bob.output("topics delete __transaction_state --force"))
        .isEqualTo("Deleted __transaction_state.\n");
  }

  @Test
  void otherToolsCannotDeleteThePasswordThatTheNodesUse() throws Exception {
    Map<String, Object> settings =
        Map.of(
            "bootstrap.servers",
            "127.0.0.1:" + node.addresses().getFirst().getPort(),
            "security.protocol",
            "SASL_PLAINTEXT",
            "sasl.mechanism",
            "SCRAM-SHA-256",
            "sasl.jaas.config",
            JAAS.formatted("bob"));
    try (Admin admin = Admin.create(settings)) {
      var results =
          admin
              .alterUserScramCredentials(
                  List.of(
                      new UserScramCredentialDeletion("nodes", ScramMechanism.SCRAM_SHA_256),
                      new UserScramCredentialDeletion("gone", ScramMechanism.SCRAM_SHA_256)))
              .values();
      assertThatThrownBy(() -> Objects.requireNonNull(results.get("nodes")).get())
          .hasCauseInstanceOf(PolicyViolationException.class)
          .hasMessageContaining("--force");
      Objects.requireNonNull(results.get("gone")).get();
    }
  }

  @Test
  void aUserCanDeleteItselfWithForce() throws Exception {
    assertThat(as("self").output("users delete self --force")).startsWith("Deleted self.");
    assertThat(as("bob").output("users list")).doesNotContain("self");
  }
}
