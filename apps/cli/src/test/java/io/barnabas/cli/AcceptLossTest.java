package io.barnabas.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.log.LogDirectory;
import io.barnabas.log.PartitionLog;
import io.barnabas.log.settings.LogConfig;
import io.barnabas.log.settings.LogDirectoryOptions;
import io.barnabas.world.real.RealWorld;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.security.scram.ScramLoginModule;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** An operator follows the steps of {@code explain} after a truncation of acknowledged records. */
@Tag("slow")
class AcceptLossTest {
  private static final String RECORDS =
      """
      {"partition":1,"timestamp":1001,"keyBase64":"/wA=","valueBase64":"AAr/",\
      "headers":[{"name":"h","valueBase64":"gA=="},{"name":"h","value":null}]}
      {"partition":1,"timestamp":1002,"key":"","value":null}
      {"partition":1,"timestamp":1003,"value":"two\\nlines \\u001b \\u202e \\ud83d\\ude00"}
      """;

  @TempDir private Path directory;

  /** Writes the records and truncates them, as a follower does. Returns them as they were read. */
  private String loseRecords() throws Exception {
    String consumed;
    try (ServedNode node = ServedNode.start(directory.resolve("data"), Map.of())) {
      Terminal terminal = node.terminal();
      terminal.output("topics create t --partitions 2 -c retention.ms=-1");
      terminal.output(
          "produce t -z gzip --format json " + Files.writeString(directory.resolve("in"), RECORDS));
      for (String user : List.of("root", "ann")) {
        terminal.output(
            "users create %s --password-file %s"
                .formatted(user, Files.writeString(directory.resolve("password"), "secret")));
      }
      consumed = terminal.output("consume t --json");
    }
    try (LogDirectory logs =
        LogDirectory.open(
            RealWorld.create(), directory.resolve("data"), LogDirectoryOptions.defaults())) {
      TopicIdPartition id =
          logs.storedPartitions().stream()
              .map(stored -> stored.id())
              .filter(it -> it.topic().equals("t") && it.partition() == 1)
              .findFirst()
              .orElseThrow();
      PartitionLog log = logs.openOrCreate(id, LogConfig.of(Map.of("retention.ms", "-1")));
      log.watchHighWatermark(() -> 3);
      log.truncateTo(0, Integer.MAX_VALUE);
    }
    return consumed;
  }

  private static String command(String explanation, String name) {
    String prompt = "$ barnabas ";
    return explanation
        .lines()
        .map(String::strip)
        .filter(line -> line.startsWith(prompt + name))
        .findFirst()
        .orElseThrow()
        .substring(prompt.length());
  }

  @Test
  void theRecordsAreProducedAgainAndTheLossIsAccepted() throws Exception {
    String before = loseRecords();
    try (ServedNode node = ServedNode.start(directory.resolve("data"), Map.of())) {
      Terminal terminal = node.terminal();
      terminal.await(3, "cluster status", "t-1 has lost", "node 1", "0 to 2", "accept-loss t:1");
      assertThat(node.get("/api/v1/explain/cluster")).contains("RECORDS_LOST");
      Alerts.assertFiring(node, directory, "BarnabasRecordsLost");
      assertThat(node.get("/metrics")).containsPattern("unaccepted_losses\\{.*} 1\n");
      String explained = terminal.run("explain partition t 1").output();

      String exported = new Terminal("--json").output(command(explained, "log export"));
      assertThat(exported).isEqualTo(before).hasLineCount(3);
      terminal.output(
          "produce t --format json " + Files.writeString(directory.resolve("out"), exported));
      assertThat(terminal.output("consume t --json")).isEqualTo(before);

      assertThat(terminal.errors(1, "cluster accept-loss t:2")).contains("no partition 2");
      assertThat(terminal.output("cluster accept-loss t:0")).doesNotContain("Accepted");
      assertThat(terminal.run("cluster status").exitCode()).isEqualTo(3);
      assertThat(command(explained, "cluster accept-loss")).startsWith("cluster accept-loss t:1");
      assertThat(terminal.output("cluster accept-loss t:1")).contains("Accepted the loss in t-1.");
      assertThat(terminal.output("cluster accept-loss t --json").strip())
          .isEqualTo("{\"accepted\":[],\"unlisted\":0,\"missing\":[]}");
      terminal.output("cluster status");
      assertThat(terminal.output("explain topic t")).contains("has set aside");
      assertThat(node.get("/metrics")).containsPattern("unaccepted_losses\\{.*} 0\n");
    }
  }

  private Terminal as(String user, ServedNode node) throws Exception {
    Path file =
        Files.writeString(
            directory.resolve(user + ".properties"),
            "security.protocol=SASL_PLAINTEXT\nsasl.mechanism=SCRAM-SHA-256\nsasl.jaas.config="
                + ScramLoginModule.class.getName()
                + " required username=\"%s\" password=\"secret\";".formatted(user));
    return new Terminal("-b %s --client-config %s".formatted(node.address(), file));
  }

  @Test
  void itNeedsAlterOnTheClusterAndIsAudited() throws Exception {
    Map<String, String> settings =
        Map.of(
            "listeners", "SASL_PLAINTEXT://127.0.0.1:0",
            "sasl.enabled.mechanisms", "SCRAM-SHA-256",
            "super.users", "User:root",
            "authorizer.class.name", "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
            "barnabas.audit.topic", "audit");
    String _ = loseRecords();
    try (ServedNode node = ServedNode.start(directory.resolve("data"), settings)) {
      Terminal root = as("root", node);
      Terminal ann = as("ann", node);
      root.output("acls create --user ann --topic t describe");
      root.output("acls create --user ann --cluster describe");
      ann.await(3, "cluster status", "t-1 has lost");
      assertThat(ann.errors(1, "cluster accept-loss t")).contains("needs ALTER on the cluster");
      ann.await(3, "cluster status", "t-1 has lost");

      root.output("acls create --user ann --cluster alter");
      ann.output("cluster accept-loss t");
      root.await(0, "consume audit", "User:ann", "ACCEPT_LOSS", "partition t-1");
      assertThat(root.output("consume audit")).containsOnlyOnce("ACCEPT_LOSS");
    }
  }
}
