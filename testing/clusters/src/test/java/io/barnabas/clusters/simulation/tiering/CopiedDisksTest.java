package io.barnabas.clusters.simulation.tiering;

import static io.barnabas.clusters.simulation.tiering.TieringCluster.BACKUP_MS;
import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.api.simulated.DirectoryCopy;
import io.barnabas.api.simulated.Requests;
import io.barnabas.api.simulated.TestClient;
import io.barnabas.metadata.Decision;
import io.barnabas.metadata.Features;
import io.barnabas.metadata.MetadataRecord;
import io.barnabas.reports.OperationRequest;
import io.barnabas.reports.tags.OperationFields;
import io.barnabas.reports.tiering.BucketOwnerQuery;
import io.barnabas.reports.tiering.BucketOwnerReport.Owner;
import io.barnabas.reports.tiering.ClaimBucketRequest;
import io.barnabas.reports.tiering.TieringQuery;
import io.barnabas.server.Node;
import io.barnabas.server.NodeCatalog;
import io.barnabas.tiering.s3.TieringDeclarations;
import io.barnabas.tiering.state.Namespaces;
import io.barnabas.tiering.state.OwnerToken;
import io.barnabas.world.simulated.RunEnd;
import io.barnabas.world.simulated.SimulatedBucket;
import io.barnabas.world.simulated.SimulatedMachine;
import io.barnabas.world.simulated.SimulatedWorld;
import io.barnabas.world.simulated.SimulationOptions;
import io.barnabas.world.simulated.filesystem.CrashMode;
import io.barnabas.world.tasks.BackgroundTask;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.DescribeClusterResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Clusters that start from copies of the same disks, and use the same bucket. */
@Tag("slow")
class CopiedDisksTest {
  private static final Path DATA = Path.of("/data");
  private static final String TOPIC = "events";

  private final SimulatedWorld world = new SimulatedWorld(1, SimulationOptions.defaults());

  /** A node on a machine of its own. */
  private final class Standalone implements AutoCloseable {
    final SimulatedMachine machine;
    final Node node;
    final TestClient client;

    Standalone(String name, Optional<DirectoryCopy> files) throws Exception {
      machine = world.machine(name);
      Map<String, String> settings =
          Map.of(
              "log.dirs", DATA.toString(), "advertised.listeners", "PLAINTEXT://" + name + ":9092");
      node =
          on(
              machine,
              () -> {
                if (files.isPresent()) {
                  files.get().restoreIn(machine.disk(), DATA);
                }
                return Node.start(
                    machine,
                    NodeCatalog.SETTINGS.parse(
                        TieringCluster.merged(TieringCluster.STORE, settings)));
              });
      node.awaitReady();
      client = TestClient.connect(world, InetSocketAddress.createUnresolved(name, 9092));
    }

    DirectoryCopy copy() throws Exception {
      return on(machine, () -> DirectoryCopy.of(machine.disk(), DATA));
    }

    Uuid topic() {
      return node.image().topicByName(TOPIC).orElseThrow().id();
    }

    /** Writes a record, and leaves time for its upload. */
    void write() throws IOException {
      assertThat(Requests.produce(client, topic(), 0, -1, 100)).isEqualTo(Errors.NONE);
      sleep(BACKUP_MS);
    }

    DescribeClusterResponseData send(OperationRequest<?> request) throws IOException {
      return client.call(
          ApiKeys.DESCRIBE_CLUSTER,
          2,
          OperationFields.toDescribeClusterRequest(request),
          DescribeClusterResponseData.class);
    }

    <R> R ask(OperationRequest<R> request) throws IOException {
      return OperationFields.response(send(request), request).orElseThrow();
    }

    Owner owner() throws IOException {
      return ask(new BucketOwnerQuery()).owner();
    }

    List<BackgroundTask> failingTasks() {
      return machine.tasks().outcomes().stream()
          .filter(it -> !it.failures().isEmpty())
          .map(it -> it.task())
          .toList();
    }

    @Override
    public void close() {
      client.close();
      on(
          machine,
          () -> {
            node.close();
            return true;
          });
    }
  }

  private static <T> T on(SimulatedMachine machine, Callable<T> work) {
    CompletableFuture<T> result = new CompletableFuture<>();
    machine
        .threads()
        .startPlatform(
            "operator",
            () -> {
              try {
                result.complete(work.call());
              } catch (Exception e) {
                result.completeExceptionally(e);
              }
            });
    return result.join();
  }

  private void sleep(long ms) {
    world.threads().sleep(TimeUnit.MILLISECONDS.toNanos(ms));
  }

  /** Uploads two segments, and stops the node. */
  private DirectoryCopy fillAndCopy() throws Exception {
    Standalone first = new Standalone("first", Optional.empty());
    sleep(BACKUP_MS);
    Requests.createTopic(first.client, TOPIC, 1, TieringCluster.TIERED);
    sleep(BACKUP_MS);
    first.write();
    first.write();
    sleep(BACKUP_MS);
    first.close();
    assertThat(keys(".log")).hasSize(2);
    return first.copy();
  }

  private List<String> keys(String part) {
    return world.bucket().objects().keySet().stream().filter(key -> key.contains(part)).toList();
  }

  @ParameterizedTest
  @ValueSource(ints = {BACKUP_MS / 2, 5 * BACKUP_MS})
  void aCopyLeavesTheObjectsAndBackupsOfARunningOriginalAlone(int delayMs) {
    RunEnd end =
        world.run(() -> {
          DirectoryCopy files = fillAndCopy();
          List<String> segments = keys(".log");
          try (Standalone original = new Standalone("original", Optional.of(files))) {
            sleep(delayMs);
            try (Standalone copy = new Standalone("copy", Optional.of(files))) {
              sleep(4 * BACKUP_MS);
              List<String> lists = keys("/segments-");
              copy.write();
              Requests.deleteTopic(copy.client, TOPIC);
              sleep(4 * BACKUP_MS);

              assertThat(keys(".log")).isEqualTo(segments);
              assertThat(keys("/segments-")).isNotEmpty().isEqualTo(lists);
              assertThat(copy.failingTasks()).contains(TieringDeclarations.BUCKET_OWNER);
              assertThat(copy.ask(new TieringQuery(Optional.empty())).partitions())
                  .anyMatch(it -> it.failure().orElseThrow().reason().contains("tiering claim"));
              assertThat(copy.send(new ClaimBucketRequest()).errorMessage())
                  .startsWith("The other cluster has just used the bucket.");
              original.write();
              assertThat(keys(".log")).hasSize(3);
              assertThat(original.failingTasks()).isEmpty();
              assertThat(keys("/owner-")).hasSizeBetween(1, 2);
            }
          }
        });
    assertThat(end).isEqualTo(RunEnd.FINISHED);
  }

  @Test
  void olderDisksTakeTheBucketOverWithOneCommandAndTheOriginalThenYields() {
    RunEnd end =
        world.run(() -> {
          DirectoryCopy older = fillAndCopy();
          DirectoryCopy newer = older;
          // Each start raises the leader epochs, by which backups are sorted.
          for (String name : List.of("second", "third")) {
            Standalone original = new Standalone(name, Optional.of(newer));
            sleep(4 * BACKUP_MS);
            original.close();
            newer = original.copy();
          }
          List<String> backups = keys("/metadata/");
          try (Standalone restored = new Standalone("restored", Optional.of(older))) {
            restored.write();
            sleep(4 * BACKUP_MS);
            assertThat(keys(".log")).hasSize(2);
            assertThat(keys("/metadata/")).isEqualTo(backups);
            assertThat(restored.owner()).isEqualTo(Owner.OTHER_CLUSTER);

            restored.ask(new ClaimBucketRequest());
            sleep(4 * BACKUP_MS);

            assertThat(restored.ask(new ClaimBucketRequest()).owner())
                .isEqualTo(Owner.THIS_CLUSTER);
            assertThat(restored.failingTasks()).isEmpty();
            assertThat(keys(".log")).hasSize(3);
            assertThat(keys("/metadata/")).isNotEmpty().doesNotContainAnyElementsOf(backups);
            try (Standalone original = new Standalone("original", Optional.of(newer))) {
              sleep(4 * BACKUP_MS);
              assertThat(original.owner()).isEqualTo(Owner.OTHER_CLUSTER);
              assertThat(restored.owner()).isEqualTo(Owner.THIS_CLUSTER);
            }
          }
        });
    assertThat(end).isEqualTo(RunEnd.FINISHED);
  }

  @Test
  void aSlowFirstListingDoesNotShortenTheWaitForAnOriginalsToken() {
    RunEnd end =
        world.run(() -> {
          DirectoryCopy files = fillAndCopy();
          List<String> tokens = keys("/owner-");
          world.bucket().hold((_, key) -> key.contains("/owner-"));
          try (Standalone _ = new Standalone("copy", Optional.of(files))) {
            sleep(3 * BACKUP_MS);
            world.bucket().hold(SimulatedBucket.Requests.NONE);
            sleep(BACKUP_MS);
            assertThat(keys("/owner-")).isEqualTo(tokens);
            sleep(3 * BACKUP_MS);
            assertThat(keys("/owner-")).isNotEqualTo(tokens);
          }
        });
    assertThat(end).isEqualTo(RunEnd.FINISHED);
  }

  @Test
  void aBucketWithoutTokensAsOfAnEarlierReleaseNeedsNoClaim() {
    RunEnd end =
        world.run(() -> {
          DirectoryCopy files = fillAndCopy();
          keys("/owner-").forEach(world.bucket().objects()::remove);
          List<String> backups = keys("/metadata/");
          try (Standalone node = new Standalone("upgraded", Optional.of(files))) {
            sleep(2 * BACKUP_MS);
            assertThat(node.owner()).isEqualTo(Owner.THIS_CLUSTER);
            assertThat(keys("/owner-")).isNotEmpty();
            assertThat(keys("/metadata/")).isNotEmpty().doesNotContainAnyElementsOf(backups);
          }
        });
    assertThat(end).isEqualTo(RunEnd.FINISHED);
  }

  @Test
  void beforeItIsFinalizedAClusterWritesNoTokenButYieldsToOneAndCanClaimTheBucket() {
    TieringCluster.script(
        3,
        Map.of("barnabas.version.raise.delay.ms", "-1"),
        cluster -> {
          int controller = cluster.nodes().quorum().leader().orElseThrow();
          var level = new MetadataRecord.FeatureLevelSet(Features.RELEASE, (short) 3);
          cluster
              .nodes()
              .parts(controller)
              .controller()
              .submit((_, _) -> new Decision<>(List.of(level), true))
              .join();
          cluster.create(List.of(1), Map.of());
          cluster.write(1);
          cluster.awaitUploaded();
          cluster.sleep(2 * BACKUP_MS);
          assertThat(cluster.bucket().objects().keySet()).noneMatch(key -> key.contains("/owner-"));
          assertThat(OwnerToken.knownIn(cluster.nodes().newest())).isEmpty();

          String namespace = Namespaces.of(cluster.nodes().newest()).orElseThrow();
          String token = namespace + "/_meta/owner-" + new OwnerToken(7, 0, 0);
          cluster.bucket().objects().put(token, new byte[1]);
          cluster.sleep(2 * BACKUP_MS);
          cluster.write(1);
          cluster.awaitState("uploads stop", state -> state.failure().isPresent());
          var claim = new ClaimBucketRequest();
          cluster
              .client()
              .ask(
                  controller % 3 + 1,
                  OperationFields.toDescribeClusterRequest(claim),
                  DescribeClusterResponseData.class);

          cluster.awaitUploaded();
          cluster.awaitNoOrphans();
          assertThat(OwnerToken.knownIn(cluster.nodes().newest())).isEmpty();
        });
  }

  @Test
  void failoversBetweenATokensCommitAndItsWriteLockNoClusterOut() {
    TieringCluster.script(
        3,
        Map.of(),
        cluster -> {
          cluster.create(List.of(1, 2, 3), Map.of());
          cluster.write(1);
          cluster.awaitUploaded();
          for (int failover = 0; failover < 3; failover++) {
            cluster
                .bucket()
                .refuse((method, key) -> method.equals("put") && key.contains("/owner-"));
            cluster.sleep(3 * BACKUP_MS);
            int controller = cluster.nodes().quorum().leader().orElseThrow();
            cluster.nodes().crash(controller, CrashMode.LOSE_UNFLUSHED, 500);
          }
          Set<String> before = Set.copyOf(cluster.bucket().objects().keySet());
          cluster.bucket().refuse(SimulatedBucket.Requests.NONE);
          cluster.sleep(5 * BACKUP_MS);

          cluster.write(1);
          cluster.awaitUploaded();
          cluster.awaitNoOrphans();
          assertThat(cluster.bucket().objects().keySet())
              .filteredOn(key -> key.contains("/owner-") || key.contains("/metadata/"))
              .isNotEmpty()
              .doesNotContainAnyElementsOf(before);
        });
  }
}
