package io.barnabas.clusters.simulation.tiering;

import static io.barnabas.clusters.simulation.tiering.TieringCluster.script;
import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.clusters.simulation.Client;
import io.barnabas.metadata.RemoteSegmentsTopic;
import io.barnabas.reports.tags.OperationFields;
import io.barnabas.reports.tiering.RestoreQuery;
import io.barnabas.reports.tiering.TieringStats;
import io.barnabas.tiering.state.SegmentSettings;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.DescribeClusterResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What tiered storage waits for, and what it does not. All times are simulated. */
@Tag("slow")
class TieringPaceTest {
  private static final int PARTITIONS = 300;
  private static final int REPORT_PLACES = 64;

  @Test
  void anIdleSegmentLeavesAllDisksWithoutARetentionCheck() {
    script(
        3,
        Map.of("log.retention.check.interval.ms", "86400000"),
        cluster -> {
          cluster.create(List.of(1, 2, 3), Map.of("local.retention.ms", "1"));
          cluster.write(1);
          cluster.awaitUploaded();
          for (int id : cluster.nodes().ids()) {
            cluster.await(
                "the disk is empty",
                () -> cluster.replica(id).orElseThrow().log().sizeBytes() == 0);
          }
          cluster.assertHasAllFrom(0);
        });
  }

  @ParameterizedTest
  @CsvSource({"1000, 0", "11000, 1"})
  void recordsBeyondTheLocalRetentionMakeFewSegments(int pauseMs, int segments) {
    script(
        1,
        Map.of("log.retention.check.interval.ms", "86400000"),
        cluster -> {
          cluster.create(
              List.of(1), Map.of("local.retention.bytes", "0", "segment.ms", "86400000"));
          for (int ms = 0; ms < 20_000; ms += pauseMs) {
            cluster.write(1);
            cluster.sleep(pauseMs);
          }
          assertThat(cluster.state().orElseThrow().remoteSegments()).isEqualTo(segments);
        });
  }

  @Test
  void aFailedUploadCountsTowardsTheRate() {
    script(
        1,
        Map.of("remote.log.manager.copy.max.bytes.per.second", "1"),
        cluster -> {
          cluster
              .bucket()
              .refuse((method, key) -> method.equals("delete") || key.endsWith(".manifest"));
          cluster.create(List.of(1), Map.of());
          cluster.write(1);
          cluster.sleep(3_000);
          assertThat(cluster.objects()).filteredOn(key -> key.endsWith(".log")).hasSize(1);
        });
  }

  @Test
  void repeatedReportsDownloadABackupOnce() {
    script(
        1,
        Map.of(),
        cluster -> {
          cluster.create(List.of(1), Map.of());
          cluster.sleep(3 * TieringCluster.BACKUP_MS);
          cluster.destroy();
          TieringClient client = cluster.startOther(1, Map.of()).client();
          int node = client.raw().anyNode();
          var sources = client.query(node, new RestoreQuery()).sources();
          cluster
              .bucket()
              .refuse((method, key) -> method.equals("get") && key.contains("/metadata/"));
          assertThat(client.query(node, new RestoreQuery()).sources())
              .hasSize(1)
              .isEqualTo(sources);
        });
  }

  @Test
  void uploadsKeepToTheirRateUntilItIsRaised() {
    String rate = "remote.log.manager.copy.max.bytes.per.second";
    script(
        1,
        Map.of(rate, "1"),
        cluster -> {
          cluster.create(List.of(1), Map.of());
          cluster.write(4);
          cluster.sleep(3_000);
          assertThat(cluster.state().orElseThrow().remoteSegments()).isOne();
          cluster.client().configure(SegmentSettings.CLUSTER, Map.of(rate, "1000000"));
          assertThat(cluster.awaitUploaded().remoteSegments()).isEqualTo(4);
        });
  }

  @Test
  void hundredsOfPartitionsClaimAndCommitWhileReportsHang() {
    script(
        3,
        Map.of(),
        cluster -> {
          cluster.create(List.of(1), Map.of());
          cluster.awaitUploaded();
          int coordinator = cluster.leader(RemoteSegmentsTopic.NAME, 0).orElseThrow();
          int leader = coordinator % 3 + 1;
          cluster.client().create("many", PARTITIONS, List.of(leader), Map.of());
          for (int i = 0; i < PARTITIONS; i++) {
            var partition = new TopicPartition("many", i);
            cluster.await("a write", () -> cluster.producer().write(partition));
          }
          cluster.bucket().hold((method, prefix) -> method.equals("list") && prefix.isEmpty());
          var slow = OperationFields.toDescribeClusterRequest(new RestoreQuery());
          for (int i = 0; i < REPORT_PLACES; i++) {
            // One user cannot take all places, so each query comes from another host.
            new Client(cluster, "watcher-" + i)
                .tell(coordinator, ApiKeys.DESCRIBE_CLUSTER, 2, slow);
          }

          cluster
              .client()
              .configure(
                  new ConfigResource(ConfigResource.Type.TOPIC, "many"), TieringCluster.TIERED);
          TieringStats stats = cluster.nodes().parts(leader).tiering().orElseThrow();
          cluster.await(
              "all have committed",
              () ->
                  stats.partitions().stream().filter(it -> it.remoteSegments() > 0).count()
                      == PARTITIONS);
          assertThat(
                  cluster
                      .client()
                      .ask(coordinator, slow, DescribeClusterResponseData.class)
                      .map(response -> Errors.forCode(response.errorCode())))
              .as("the reports still have all places")
              .contains(Errors.THROTTLING_QUOTA_EXCEEDED);
        });
  }
}
