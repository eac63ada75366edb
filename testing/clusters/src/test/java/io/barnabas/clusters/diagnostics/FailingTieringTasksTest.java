package io.barnabas.clusters.diagnostics;

import static io.barnabas.clusters.diagnostics.TaskFaults.LIMIT_MS;
import static io.barnabas.clusters.diagnostics.TaskFaults.await;
import static io.barnabas.clusters.diagnostics.TaskFaults.disk;
import static io.barnabas.clusters.diagnostics.TaskFaults.failing;
import static io.barnabas.clusters.diagnostics.TaskFaults.fails;
import static io.barnabas.clusters.diagnostics.TaskFaults.outcomes;
import static io.barnabas.clusters.diagnostics.TaskFaults.recovers;
import static io.barnabas.clusters.diagnostics.TaskFaults.run;
import static io.barnabas.clusters.diagnostics.TaskFaults.sleep;
import static io.barnabas.tiering.s3.TieringDeclarations.BUCKET_OWNER;
import static io.barnabas.tiering.s3.TieringDeclarations.REMOTE_SEGMENT_LISTS;
import static io.barnabas.tiering.s3.TieringDeclarations.RESTORE;
import static io.barnabas.tiering.s3.TieringDeclarations.STORE_CHECK;
import static io.barnabas.tiering.s3.TieringDeclarations.SWEEP;
import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.api.simulated.Requests;
import io.barnabas.api.simulated.TestClient;
import io.barnabas.clusters.fixtures.SimulatedCluster;
import io.barnabas.reports.tiering.RestoreQuery;
import io.barnabas.world.simulated.DiskOperation;
import io.barnabas.world.simulated.SimulatedBucket;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** As {@link FailingTasksTest}, for the tasks of tiered storage. */
@Tag("slow")
class FailingTieringTasksTest {
  /** The simulated bucket takes the place of S3, so nothing connects to the endpoint. */
  private static final Map<String, String> TIERING =
      Map.of(
          "remote.log.storage.system.enable", "true",
          "remote.storage.s3.bucket", "bucket",
          "remote.storage.s3.endpoint", "http://127.0.0.1:1",
          "remote.storage.s3.credentials", "environment",
          "remote.log.metadata.topic.num.partitions", "1",
          "remote.storage.sweep.interval.ms", "120000");

  @Test
  void aRestartedNodeCannotCheckTheStore() {
    run(
        3,
        TIERING,
        cluster -> {
          createTiered(cluster);
          cluster.world().bucket().refuse((_, key) -> key.contains("/probe-"));
          int restarted = cluster.other();
          cluster.kill(restarted);
          cluster.begin(restarted).join();
          fails(STORE_CHECK, cluster, "the store refused");
          cluster.world().bucket().refuse(SimulatedBucket.Requests.NONE);
          recovers(cluster, 10);
        });
  }

  @Test
  void theOwnersTokenCannotBeWritten() {
    run(
        1,
        TIERING,
        cluster -> {
          createTiered(cluster);
          cluster.world().bucket().refuse((_, key) -> key.contains("/owner-"));
          fails(BUCKET_OWNER, cluster, "the store refused");
          cluster.world().bucket().refuse(SimulatedBucket.Requests.NONE);
          recovers(cluster, 10);
        });
  }

  private static void createTiered(SimulatedCluster cluster) throws IOException {
    Map<String, String> tiered = Map.of("remote.storage.enable", "true", "segment.ms", "100");
    Uuid id = cluster.createTopic(Requests.topicOn("t", List.of(1), tiered));
    sleep(cluster, 5_000);
    try (TestClient client = cluster.client(1)) {
      assertThat(Requests.produce(client, id, 0, -1, 1_000)).isEqualTo(Errors.NONE);
    }
    sleep(cluster, 20_000);
  }

  @Test
  void aDeletedTopicCannotBeMarked() {
    run(
        1,
        TIERING,
        cluster -> {
          createTiered(cluster);
          disk(cluster, 1)
              .refuseAlways(
                  DiskOperation.APPEND, path -> path.toString().contains("__remote_segments"));
          try (TestClient client = cluster.client(1)) {
            Requests.deleteTopic(client, "t");
          }
          fails(REMOTE_SEGMENT_LISTS, cluster, "deletions");
          disk(cluster, 1).heal();
          recovers(cluster, 65);
        });
  }

  @Test
  void aSweepThatFailsOnceIsNoProblemAndIsRepeatedSoon() {
    run(
        1,
        TIERING,
        cluster -> {
          createTiered(cluster);
          cluster.world().bucket().refuse((_, key) -> key.matches("[^/]+/"));
          await(
              cluster,
              LIMIT_MS,
              _ ->
                  outcomes(cluster)
                      .anyMatch(it -> it.task().equals(SWEEP) && it.failedAttempts() > 0));
          assertThat(failing(cluster)).isEmpty();
          await(cluster, 40_000, all -> !all.isEmpty());
          cluster.world().bucket().refuse(SimulatedBucket.Requests.NONE);
          recovers(cluster, 65);
        });
  }

  @Test
  void aRestoreCannotReadTheStore() {
    run(
        1,
        TIERING,
        cluster -> {
          sleep(cluster, 5_000);
          cluster.world().bucket().refuse((_, _) -> true);
          try (TestClient client = cluster.client(1)) {
            assertThat(
                    Requests.alterBroker(
                        client, "", RestoreQuery.FROM, SimulatedCluster.OTHER_ID + "-0"))
                .isEqualTo(Errors.NONE);
          }
          fails(RESTORE, cluster, "the store refused");
          cluster.world().bucket().refuse(SimulatedBucket.Requests.NONE);
          recovers(cluster, 10);
        });
  }
}
