package io.barnabas.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.console.ConsoleSettings;
import io.barnabas.server.Node;
import io.barnabas.world.real.RealWorld;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What commands say to a user without any right. */
@Timeout(600)
class RefusedCommandsTest {
  private static Node node;

  @BeforeAll
  static void start(@TempDir Path directory) throws Exception {
    node =
        Node.start(
            RealWorld.create(),
            ConsoleSettings.CATALOG.parse(
                Map.of(
                    "listeners", "PLAINTEXT://127.0.0.1:0",
                    "log.dirs", directory.toString(),
                    "authorizer.class.name",
                        "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
                    "super.users", "User:admin")));
    assertThat(node.awaitReady()).isTrue();
  }

  @AfterAll
  static void stop() {
    node.close();
  }

  private static String refusal(String command) {
    return new Terminal("-b 127.0.0.1:" + node.addresses().getFirst().getPort()).errors(1, command);
  }

  @Test
  void anAclErrorNamesTheOperationAndTheTestCommand() {
    assertThat(refusal("topics delete orders"))
        .contains(
            """
            orders: Topic authorization failed (TOPIC_AUTHORIZATION_FAILED).
            The command needs the operation delete on the topic orders.
            An administrator sees which ACL decides with \
            'barnabas acls test --user NAME --topic orders delete'.
            """);
  }

  @ParameterizedTest
  @CsvSource({
    "topics create orders, --topic orders create",
    "topics create orders bills, --topic TOPIC create",
    "topics config set orders retention.ms=1, --topic orders alter-configs",
    "produce orders pom.xml, --topic orders write",
    "consume orders, --topic orders read",
    "groups delete billing, --group billing delete",
    "transactions describe payments, --transactional-id payments describe",
    "users list, --cluster describe",
    "acls list --json, --cluster describe",
    "cluster status, --cluster describe",
    "cluster elect-leaders, --cluster alter",
    "cluster config set log.retention.ms=1, --cluster alter-configs",
    "cluster features upgrade group.version=1, --cluster alter",
    "cluster unregister 2, --cluster alter",
    "groups config get billing, --group billing describe-configs",
    "quotas list, --cluster describe-configs"
  })
  void eachCommandNamesItsOperation(String command, String operation) {
    assertThat(refusal(command)).contains("'barnabas acls test --user NAME " + operation + "'");
  }
}
