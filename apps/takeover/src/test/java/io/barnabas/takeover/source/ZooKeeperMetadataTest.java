package io.barnabas.takeover.source;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.barnabas.settings.SettingCatalog;
import io.barnabas.takeover.Outcome;
import io.barnabas.takeover.Takeover;
import io.barnabas.takeover.findings.Findings;
import io.barnabas.takeover.plan.NodeFile;
import io.barnabas.world.real.RealWorld;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.server.Request;
import org.apache.zookeeper.server.persistence.FileTxnLog;
import org.apache.zookeeper.txn.CreateTxn;
import org.apache.zookeeper.txn.TxnHeader;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Znodes that are refused, in a transaction log that ZooKeeper's library writes. */
class ZooKeeperMetadataTest {
  @TempDir Path directory = Path.of("");
  private final Findings findings = new Findings();

  @Test
  void aMigrationThatHasBegunIsAnObstacle() throws IOException {
    read("/migration", "{}");
    assertThat(findings.obstacles()).singleElement().asString().contains("A migration from");
  }

  @Test
  void anAclWithAnInvalidPatternIsAnObstacle() throws IOException {
    read(
        "/kafka-acl-extended/any/Topic/orders",
        """
        {"version": 1, "acls": [
          {"principal": "User:a", "host": "*", "operation": "Read", "permissionType": "Deny"}]}
        """);
    assertThat(findings.obstacles()).singleElement().asString().contains("cannot be imported");
  }

  @Test
  void aZnodeOfAnUnknownVersionIsRefused() {
    assertThatThrownBy(() -> read("/brokers/topics/orders", "{\"version\": 4}"))
        .hasMessage("The znode /brokers/topics/orders has an unknown version");
  }

  @Test
  void checkFindsFoldersOfTopicsThatZooKeeperLacks(@TempDir Path data) throws Exception {
    read("/brokers/ids/1", "{}");
    Files.writeString(data.resolve("meta.properties"), "version=0\nbroker.id=1\ncluster.id=a\n");
    Files.writeString(data.resolve("recovery-point-offset-checkpoint"), "0\n0\n");
    Files.createDirectory(data.resolve("stale-0"));
    NodeFile file =
        NodeFile.of(
            SettingCatalog.of(),
            Map.of(
                "broker.id",
                "1",
                "listeners",
                "PLAINTEXT://127.0.0.1:9092",
                "log.dirs",
                data.toString()));

    Outcome outcome =
        new Takeover(RealWorld.create(), file)
            .check(new Takeover.Sources(List.of(), List.of(directory)));

    assertThat(outcome.obstacles()).singleElement().asString().contains("lack the topics [stale]");
  }

  /** Reads a cluster that has only its ID and this znode. */
  private void read(String path, String json) throws IOException {
    Map<String, String> znodes = new LinkedHashMap<>();
    add(znodes, "/cluster/id", "{\"version\": 1, \"id\": \"a\"}");
    add(znodes, path, json);
    Path folder = Files.createDirectory(directory.resolve("version-2"));
    try (FileTxnLog log = new FileTxnLog(folder.toFile())) {
      long zxid = 0;
      for (var znode : znodes.entrySet()) {
        var header = new TxnHeader(1, 0, ++zxid, 0, ZooDefs.OpCode.create);
        var change =
            new CreateTxn(znode.getKey(), znode.getValue().getBytes(UTF_8), List.of(), false, -1);
        log.append(new Request(1, 0, header.getType(), header, change, zxid));
      }
      log.commit();
    }
    new ZooKeeperMetadata(RealWorld.create().disk(), Set.of(directory), "", findings).read();
  }

  private static void add(Map<String, String> znodes, String path, String json) {
    for (int end = path.indexOf('/', 1); end > 0; end = path.indexOf('/', end + 1)) {
      znodes.put(path.substring(0, end), "");
    }
    znodes.put(path, json);
  }
}
