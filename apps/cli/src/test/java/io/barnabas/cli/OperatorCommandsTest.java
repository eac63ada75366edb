package io.barnabas.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.server.Node;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The commands for settings, quotas, tokens, features and disks, on one node with SASL. */
@Timeout(600)
@Tag("slow")
class OperatorCommandsTest {
  private static final String LOGIN = "org.apache.kafka.common.security.plain.PlainLoginModule";

  private static Process node;
  private static String address;
  private static Path first;
  private static Path second;
  private static Terminal admin;
  private static Terminal alice;

  @BeforeAll
  @Timeout(value = 600, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
  static void start(@TempDir Path directory) throws Exception {
    first = directory.resolve("first");
    second = directory.resolve("second");
    Path settings =
        Files.writeString(
            directory.resolve("node.properties"),
            """
            listeners=SASL_PLAINTEXT://127.0.0.1:0
            http.listener=
            sasl.enabled.mechanisms=PLAIN
            listener.name.sasl_plaintext.plain.sasl.jaas.config=%s required \
            user_admin="secret" user_alice="secret";
            log.dirs=%s,%s
            log.retention.ms=1000000
            delegation.token.secret.key=a key that only this test knows
            authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer
            super.users=User:admin
            """
                .formatted(LOGIN, first, second));
    // Only a process of its own has the loggers of a node.
    node =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-cp",
                System.getProperty("java.class.path"),
                Main.class.getName(),
                "start",
                "--config",
                settings.toString())
            .redirectError(directory.resolve("node.log").toFile())
            .start();
    String ready = node.inputReader(StandardCharsets.UTF_8).readLine();
    assertThat(ready).as(Files.readString(directory.resolve("node.log"))).startsWith("ready ");
    address = ready.replaceFirst(".*://([^ ]+) .*", "$1");
    admin = as("admin", directory);
    alice = as("alice", directory);
  }

  private static Terminal as(String user, Path directory) throws Exception {
    Path file =
        Files.writeString(
            directory.resolve(user + ".properties"),
            """
            security.protocol=SASL_PLAINTEXT
            sasl.mechanism=PLAIN
            sasl.jaas.config=%s required username="%s" password="secret";
            """
                .formatted(LOGIN, user));
    return new Terminal("-b %s --client-config %s".formatted(address, file));
  }

  @AfterAll
  static void stop() throws Exception {
    node.destroyForcibly().waitFor();
  }

  private static String retention() {
    return admin.output("cluster config get log.retention.ms --node 1 --json");
  }

  @Test
  void nodeValuesOverrideClusterValuesWhichOverrideTheFile() {
    assertThat(retention()).contains("\"value\":\"1000000\",\"from\":\"file\"");
    assertThat(admin.output("cluster config set log.retention.ms=1d"))
        .isEqualTo("Set log.retention.ms for the cluster.\n");
    assertThat(retention()).contains("\"value\":\"86400000\",\"from\":\"cluster\"");
    assertThat(admin.output("cluster config get")).containsPattern("log.retention.ms +86400000");
    assertThat(admin.output("cluster config set log.retention.ms=2h --node 1 --json"))
        .isEqualTo("{\"set\":[\"log.retention.ms\"]}\n");
    assertThat(retention()).contains("\"value\":\"7200000\",\"from\":\"node\"");
    admin.output("cluster config unset log.retention.ms --node 1");
    admin.output("cluster config unset log.retention.ms");
    assertThat(retention()).contains("\"from\":\"file\"");
    assertThat(admin.output("cluster config get --node 1"))
        .containsPattern("delegation.token.secret.key +\\(hidden\\)");
    assertThat(admin.errors(1, "cluster config set node.id=2 --node 1")).contains("node.id");
    assertThat(admin.output("cluster config get --node 1 leader.replication.throttled.rate"))
        .containsPattern("rate +9223372036854775807 +default");
    assertThat(admin.errors(1, "cluster config get --node 7")).contains("has no broker 7.");
  }

  @Test
  void aGroupHasSettingsOfItsOwn() {
    assertThat(admin.output("groups config set readers consumer.session.timeout.ms=50s"))
        .isEqualTo("Set consumer.session.timeout.ms for the group readers.\n");
    assertThat(admin.output("groups config get readers --own --json"))
        .isEqualTo(
            "[{\"setting\":\"consumer.session.timeout.ms\","
                + "\"value\":\"50000\",\"from\":\"group\"}]\n");
    admin.output("groups config unset readers consumer.session.timeout.ms");
    assertThat(admin.output("groups config get readers --own --json")).isEqualTo("[]\n");
  }

  @Test
  void quotasAreSetListedAndRemoved() {
    assertThat(
            admin.output(
                "quotas set --user bob --default-client-id"
                    + " producer_byte_rate=1MiB request_percentage=12.5"))
        .isEqualTo("Set producer_byte_rate, request_percentage for user bob, default client-id.\n");
    admin.output("quotas set --ip 192.0.2.7 connection_creation_rate=5");
    assertThat(admin.output("quotas list"))
        .isEqualTo(
            """
            FOR                          QUOTA                       VALUE
            ip 192.0.2.7                 connection_creation_rate        5
            user bob, default client-id  producer_byte_rate        1048576
            user bob, default client-id  request_percentage           12.5
            """);
    admin.output("quotas unset --ip 192.0.2.7 connection_creation_rate");
    admin.output("quotas unset --user bob --default-client-id producer_byte_rate");
    assertThat(admin.output("quotas list --json"))
        .isEqualTo(
            "[{\"entity\":{\"user\":\"bob\",\"client-id\":null},"
                + "\"quotas\":{\"request_percentage\":12.5}}]\n");
    assertThat(admin.errors(2, "quotas set producer_byte_rate=1")).contains("Say for which");
    assertThat(admin.errors(2, "quotas set --user a --default-user producer_byte_rate=1"))
        .contains("not both");
    assertThat(admin.errors(2, "quotas set --user a request_percentage=NaN"))
        .contains("not a number");
    assertThat(admin.errors(1, "quotas set --user a speed=1")).contains("speed");
  }

  @Test
  void anOwnerRenewsATokenAndAnOperatorEndsIt() {
    String created = alice.output("tokens create --renewer scheduler --lifetime 2d");
    String id = created.lines().findFirst().orElseThrow().replaceFirst("ID +", "");
    String hmac = created.lines().toList().get(1).replaceFirst("HMAC +", "");
    assertThat(hmac).hasSize(88);
    assertThat(admin.output("tokens list"))
        .contains(id + "  alice  scheduler")
        .doesNotContain(hmac);
    assertThat(alice.output("tokens renew " + id)).startsWith("The token " + id + " expires at ");
    assertThat(admin.output("tokens expire " + id)).startsWith("The token " + id + " expired at ");
    assertThat(alice.errors(1, "tokens renew " + id)).contains("There is no token " + id);
    assertThat(alice.errors(1, "tokens create --owner bob")).contains("AUTHORIZATION_FAILED");
  }

  @Test
  void subscriptionsToClientsMetricsAreCreatedAndDeleted() {
    admin.output(
        "cluster client-metrics subscribe producers org.apache.kafka.producer."
            + " --match client_id=orders.* --interval 1m");
    admin.output("cluster client-metrics subscribe all *");
    assertThat(admin.output("cluster client-metrics list"))
        .containsPattern("all +\\* +all +300000")
        .containsPattern("producers +org.apache.kafka.producer. +client_id=orders.\\* +60000");
    admin.output("cluster client-metrics unsubscribe producers");
    admin.output("cluster client-metrics unsubscribe all");
    assertThat(admin.output("cluster client-metrics list --json")).isEqualTo("[]\n");
    assertThat(admin.errors(1, "cluster client-metrics unsubscribe all"))
        .contains("There is no subscription all.");
  }

  @Test
  void aFeatureGoesDownAndUpAgain() {
    assertThat(admin.output("cluster features downgrade group.version=0"))
        .isEqualTo("The cluster is at group.version 0.\n");
    assertThat(admin.output("cluster features list")).containsPattern("group.version +0 +0 +1");
    admin.output("cluster features upgrade group.version=1");
    assertThat(admin.output("cluster features list --json"))
        .contains("{\"feature\":\"group.version\",\"level\":1,\"lowest\":0,\"highest\":1}");
    assertThat(admin.errors(1, "cluster features upgrade group.version=9"))
        .contains("group.version");
    assertThat(admin.errors(2, "cluster features upgrade group.version=0")).contains("1 or more");
  }

  @Test
  void aLoggerGetsAnotherLevel() {
    String logger = Node.class.getName();
    assertThat(admin.output("cluster log-level 1 " + logger + "=warn"))
        .isEqualTo(logger + "=WARN\n");
    assertThat(admin.output("cluster log-level 1")).contains(logger + "=WARN\n");
    assertThat(admin.errors(1, "cluster log-level 1 " + logger + "=loud")).contains("LOUD");
  }

  @Test
  void aDiskIsEmptied() {
    admin.output("topics create spread --partitions 4");
    admin.output("produce spread pom.xml");
    String records = admin.output("consume spread");
    admin.output("cluster config set --node 1 cordoned.log.dirs=" + second);
    assertThat(admin.output("cluster disks")).containsPattern("second .* cordoned\n");
    assertThat(admin.errors(1, "cluster move-to-disk 1 %s --topic spread".formatted(second)))
        .contains("cordoned.log.dirs");
    assertThat(admin.errors(1, "cluster move-to-disk 1 /nowhere --topic spread"))
        .contains("no data directory /nowhere, only " + first);
    assertThat(admin.errors(2, "cluster move-to-disk 1 " + first)).contains("Say which replicas");
    assertThat(admin.output("cluster move-to-disk 1 %s --from %s".formatted(first, second)))
        .isEqualTo("Began to move 2 replicas to %s.\n".formatted(first));
    admin.await("cluster moves", "No replica is being moved.\n"::equals);
    assertThat(admin.output("cluster disks --topics"))
        .contains(first.toString())
        .doesNotContain(second.toString());
    assertThat(admin.output("consume spread").lines())
        .containsExactlyInAnyOrderElementsOf(records.lines().toList());
  }
}
