package io.barnabas.conformance.takeover;

import static io.barnabas.harness.TakeoverCluster.succeeded;
import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.harness.JavaProcess;
import io.barnabas.harness.KafkaRelease;
import io.barnabas.harness.TakeoverCluster;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.utils.Utils;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** One node is taken over in one step, under running clients, and given back. */
class TakeoverTest {
  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  private Path directory;

  @ParameterizedTest
  @EnumSource(names = {"KRAFT_4_4", "ZOOKEEPER_2_8"})
  void clientsGoOnAndKafkasFilesStayAsTheyWere(KafkaRelease release) throws Exception {
    try (TakeoverCluster cluster = Applications.startKafka(release, 1, directory, Map.of());
        Applications applications = new Applications(cluster, release)) {
      applications.begin();
      Map<String, Object> before = applications.describe();
      assertThat(succeeded(cluster.takeover("check", 1)))
          .contains("2 ACLs", "to rewrite", "Expect a pause");
      cluster.stopInTurn();
      Map<String, String> kafkas = FileDigests.of(cluster.data(1));

      JavaProcess.Result refused =
          cluster.command(List.of("start", cluster.settings(1).toString()));
      assertThat(refused.exitCode()).isEqualTo(1);
      assertThat(refused.output()).contains("type 'barnabas start --take-over");
      assertThat(FileDigests.of(cluster.data(1))).isEqualTo(kafkas);

      String[] options =
          release.hasZooKeeper()
              ? new String[] {"--take-over", "--zookeeper-data", cluster.zooKeeperData().toString()}
              : new String[] {"--take-over"};
      cluster.launchBarnabas(1, options);
      applications.assertRights();
      cluster.awaitReady(cluster.ids());
      assertThat(applications.describe()).isEqualTo(before);
      applications.assertTheyGoOn();
      assertThat(cluster.node(1).output())
          .doesNotContain("ERROR", "is read once", "rebuilt", "gap", "was restarted");
      assertSegments(cluster.data(1), release);

      cluster.node(1).stop();
      JavaProcess.Result unconfirmed = cluster.takeover("undo", 1);
      assertThat(unconfirmed.exitCode()).isEqualTo(1);
      assertThat(unconfirmed.output())
          .contains("orders-0, offsets 8 to 10", "ordinary-0, offsets 0 to 1")
          .doesNotContain("profiles");
      succeeded(cluster.takeover("undo", 1, "--accept-loss"));
      assertThat(FileDigests.of(cluster.data(1))).isEqualTo(kafkas);
    }
  }

  private static void assertSegments(Path data, KafkaRelease release) throws IOException {
    Path kept = data.resolve(".kafka");
    Path first = Path.of("payments-0", "0".repeat(20) + ".log");
    assertThat(Files.isSameFile(data.resolve(first), kept.resolve(first)))
        .as("a hard link")
        .isTrue();
    if (release == KafkaRelease.ZOOKEEPER_2_8) {
      assertThat(formats(kept.resolve("legacy-0"))).containsExactly(0, 1, 2);
      assertThat(formats(data.resolve("legacy-0"))).containsExactly(2);
    }
  }

  private static List<Integer> formats(Path folder) throws IOException {
    ByteBuffer segment =
        ByteBuffer.wrap(Files.readAllBytes(folder.resolve("0".repeat(20) + ".log")));
    return Utils.toList(MemoryRecords.readableRecords(segment).batches()).stream()
        .map(batch -> (int) batch.magic())
        .distinct()
        .toList();
  }
}
