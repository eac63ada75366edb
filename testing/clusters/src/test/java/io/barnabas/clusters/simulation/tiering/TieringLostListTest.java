package io.barnabas.clusters.simulation.tiering;

import static io.barnabas.clusters.simulation.tiering.TieringCluster.BACKUP_MS;
import static io.barnabas.clusters.simulation.tiering.TieringCluster.script;
import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.clusters.simulation.Nodes;
import io.barnabas.clusters.simulation.tools.SimpleProducer;
import io.barnabas.metadata.RemoteSegmentsTopic;
import io.barnabas.reports.tags.OperationFields;
import io.barnabas.reports.tiering.RelistRequest;
import io.barnabas.reports.tiering.TieredPartition;
import io.barnabas.reports.tiering.TieringQuery;
import io.barnabas.tiering.state.Namespaces;
import io.barnabas.world.Disk;
import io.barnabas.world.simulated.filesystem.CrashMode;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.DescribeClusterResponseData;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** {@code __remote_segments} loses entries of segments that have left the disk. */
@Tag("slow")
class TieringLostListTest {
  private static final Path LIST = Path.of(Nodes.DATA, RemoteSegmentsTopic.NAME + "-0");

  enum Loss {
    ALL,
    ALL_OF_A_LATER_GENERATION,
    ALL_BUT_THE_CLAIM,
    ALL_BUT_ONE_SEGMENT
  }

  @ParameterizedTest
  @EnumSource
  void theObjectsStayTheOperatorIsToldAndARestoreHasAllRecords(Loss loss) {
    script(
        1,
        Map.of(),
        cluster -> {
          List<String> objects = fillAndLose(cluster, loss);
          cluster.write(2);
          cluster.sleep(2 * BACKUP_MS);
          assertThat(cluster.objects()).containsAll(objects);
          assertThat(failures(cluster)).anyMatch(reason -> reason.contains("has lost entries"));

          String source = Namespaces.of(cluster.nodes().newest()).orElseThrow();
          cluster.destroy();
          TieringCluster restored = cluster.startOther(1, Map.of());
          assertThat(restored.client().restore(source, true).notes()).isEmpty();
          restored.sleep(5 * BACKUP_MS);
          // Uploads stop while listed segments lie before the gap.
          int uploaded = loss == Loss.ALL_BUT_ONE_SEGMENT ? 5 : 7;
          var writes = cluster.producer().acknowledged().subList(0, uploaded);
          assertThat(restored.assertHas(writes).start()).isZero();
        });
  }

  @ParameterizedTest
  @EnumSource
  void aCommandListsTheSegmentsAgainInPlace(Loss loss) {
    script(
        1,
        Map.of(),
        cluster -> {
          fillAndLose(cluster, loss);
          cluster.write(2);
          cluster.await(
              "the loss is reported",
              () -> failures(cluster).anyMatch(it -> it.contains("barnabas tiering relist")));

          assertThat(relist(cluster, 1))
              .singleElement()
              .matches(it -> it.startOffset() == 0 && !it.hasGap());

          assertHeals(cluster);
          assertThat(relist(cluster, 2)).as("a second time").isEmpty();
          cluster.nodes().crash(1, CrashMode.LOSE_UNFLUSHED, 100);
          cluster.write(1);
          assertHeals(cluster);
        });
  }

  @Test
  void aPartitionWithoutNewUploadsIsListedAgainAndANewReplicaCanLeadIt() {
    script(
        1,
        Map.of(),
        cluster -> {
          fillAndLose(
              cluster,
              Loss.ALL,
              Map.of(
                  "remote.copy.lag.ms",
                  "3600000",
                  "remote.copy.lag.bytes",
                  "1000000",
                  "local.retention.bytes",
                  "1000000"));
          assertThat(cluster.state().orElseThrow().remoteSegments()).isZero();

          assertThat(relist(cluster, 1)).singleElement().matches(it -> it.segments() == 4);

          cluster.write(1);
          int added = cluster.nodes().addBroker();
          cluster.nodes().start(added);
          cluster.await(
              "the broker is active",
              () -> cluster.nodes().newest().broker(added).filter(it -> it.isActive()).isPresent());
          cluster.client().move(List.of(added));
          cluster.awaitInSync(List.of(added));
          cluster.awaitState("all is readable", state -> state.logStartOffset() == 0);
          cluster.assertHasAllFrom(0);
        });
  }

  @ParameterizedTest
  @EnumSource(names = {"ALL", "ALL_BUT_ONE_SEGMENT"})
  void aMissingObjectIsReportedAndTheCommandGoesOnOnceItIsBack(Loss loss) {
    script(
        1,
        Map.of(),
        cluster -> {
          String key = fillAndLose(cluster, loss).get(4);
          byte[] object = Objects.requireNonNull(cluster.bucket().objects().remove(key));

          assertThat(relist(cluster, 1)).singleElement().matches(it -> it.hasGap());
          cluster.await(
              "the rest of the loss is reported",
              () -> failures(cluster).anyMatch(reason -> reason.contains("has lost entries")));

          cluster.bucket().objects().put(key, object);
          assertThat(relist(cluster, 2)).singleElement().matches(it -> !it.hasGap());
          assertHeals(cluster);
        });
  }

  @Test
  void recordsThatWereGivenUpDoNotReturn() {
    script(
        1,
        Map.of(),
        cluster -> {
          fillAndLose(cluster, Loss.ALL);
          cluster.bucket().refuse((method, _) -> method.equals("delete"));
          long start = cluster.state().orElseThrow().localStartOffset() + 1;
          assertThat(cluster.client().deleteRecords(start)).isTrue();

          assertThat(relist(cluster, 1)).isEmpty();

          cluster.assertHasAllFrom(start);
        });
  }

  @Test
  void theSegmentsOfAnEarlierRestoreAreListedAgainToo() {
    script(
        1,
        Map.of(),
        old -> {
          old.create(List.of(1), Map.of());
          old.write(2);
          old.awaitUploaded();
          old.sleep(2 * BACKUP_MS);
          List<SimpleProducer.Write> restored = List.copyOf(old.producer().acknowledged());
          TieringCluster cluster = old.startOther(1, Map.of());
          String source = Namespaces.of(old.nodes().newest()).orElseThrow();
          assertThat(cluster.client().restore(source, false).notes()).isEmpty();
          old.write(1);
          cluster.write(2);
          cluster.awaitUploaded();
          cluster.nodes().changeFilesAtNextStart(11, (_, machine) -> truncate(machine.disk(), 0));
          cluster.nodes().stop(11);
          cluster.awaitState(
              "the old records are gone",
              it -> it.tieredEndOffset() >= 0 && it.logStartOffset() > 0);

          assertThat(relist(cluster, 1)).singleElement().matches(it -> it.startOffset() == 0);

          cluster.awaitState("all is readable", state -> state.logStartOffset() == 0);
          cluster.assertHas(restored);
          cluster.assertHasAllFrom(0);
        });
  }

  /** Repeats the request as the command does, until the only partition is finished. */
  private static List<RelistRequest.Outcome> relist(TieringCluster cluster, long id) {
    RelistRequest request = new RelistRequest(id, Optional.empty());
    return cluster
        .awaitResult(
            "the partition is finished",
            () ->
                cluster
                    .client()
                    .ask(
                        OperationFields.toDescribeClusterRequest(request),
                        DescribeClusterResponseData.class)
                    .flatMap(carrier -> OperationFields.response(carrier, request))
                    .filter(response -> response.finished() == response.partitions()))
        .outcomes();
  }

  private static void assertHeals(TieringCluster cluster) {
    cluster.awaitState("all is readable", state -> state.logStartOffset() == 0);
    cluster.awaitUploaded();
    cluster.awaitNoOrphans();
    cluster.await("nothing fails", () -> failures(cluster).findAny().isEmpty());
    cluster.assertHasAllFrom(0);
  }

  @Test
  void aLostSegmentThatLacksItsManifestKeepsItsRecords() {
    script(
        1,
        Map.of(),
        cluster -> {
          List<String> objects = new ArrayList<>(fillAndLose(cluster, Loss.ALL));
          assertThat(objects.get(2)).endsWith(".manifest");
          cluster.bucket().objects().remove(objects.remove(2));

          cluster.sleep(2 * BACKUP_MS);

          assertThat(cluster.objects()).containsAll(objects);
        });
  }

  @Test
  void deletingTheRecordsEndsTheFailureAndFreesTheirObjects() {
    script(
        1,
        Map.of(),
        cluster -> {
          fillAndLose(cluster, Loss.ALL_BUT_ONE_SEGMENT);
          long end = cluster.state().orElseThrow().localStartOffset();
          cluster.write(2);
          cluster.await(
              "the loss is reported",
              () -> failures(cluster).anyMatch(it -> it.endsWith("including offset " + end)));
          assertThat(cluster.client().deleteRecords(end + 1)).isTrue();
          cluster.awaitUploaded();
          cluster.awaitNoOrphans();
          cluster.await("nothing fails", () -> failures(cluster).findAny().isEmpty());
          cluster.assertHasAllFrom(end + 1);
        });
  }

  @ParameterizedTest
  @EnumSource(names = {"ALL", "ALL_BUT_THE_CLAIM"})
  void aLeaderThatOutlivesTheLossUploadsAgainWhatItHasOnDisk(Loss loss) {
    script(
        2,
        Map.of("remote.log.metadata.topic.replication.factor", "1"),
        cluster -> {
          cluster.create(List.of(1), Map.of("local.retention.bytes", "1000000"));
          cluster.awaitUploaded();
          int coordinator = cluster.leader(RemoteSegmentsTopic.NAME, 0).orElseThrow();
          List<Integer> other = List.of(3 - coordinator);
          cluster.client().move(other);
          cluster.awaitInSync(other);
          cluster.sleep(2 * BACKUP_MS);
          long keptBytes = loss == Loss.ALL ? 0 : listBytes(cluster, coordinator);
          cluster.write(3);
          cluster.awaitUploaded();
          int epoch = cluster.partition(TieringCluster.TOPIC, 0).orElseThrow().leaderEpoch();
          cluster
              .nodes()
              .changeFilesAtNextStart(
                  coordinator, (_, machine) -> truncate(machine.disk(), keptBytes));
          cluster.nodes().stop(coordinator);
          cluster.sleep(3_000);
          cluster.write(1);
          assertThat(cluster.awaitUploaded().remoteSegments()).isEqualTo(4);
          cluster.awaitNoOrphans();
          cluster.assertHasAllFrom(0);
          assertThat(cluster.partition(TieringCluster.TOPIC, 0).orElseThrow().leaderEpoch())
              .isEqualTo(epoch);
        });
  }

  @Test
  void aRestoreFromABackupBeforeTheLossHasAllRecords() {
    script(
        1,
        Map.of(),
        cluster -> {
          cluster
              .bucket()
              .refuse((method, key) ->
                  method.equals("put")
                      && key.contains("/segments-")
                      && !cluster.objects().isEmpty());
          fillAndLose(cluster, Loss.ALL);
          cluster.awaitUploaded();
          String source = Namespaces.of(cluster.nodes().newest()).orElseThrow();
          cluster.destroy();
          TieringCluster restored = cluster.startOther(1, Map.of());
          assertThat(restored.client().restore(source, false).notes()).isEmpty();
          assertThat(restored.assertHas(cluster.producer().acknowledged()).start()).isZero();
        });
  }

  @Test
  void anUnreadableManifestKeepsOnlyItsOwnSegmentAndACorruptOneGoesWithItsRecords() {
    script(
        1,
        Map.of(),
        cluster -> {
          cluster.create(List.of(1), Map.of());
          cluster.write(3);
          cluster.awaitUploaded();
          List<String> manifests =
              cluster.objects().stream().filter(key -> key.endsWith(".manifest")).toList();
          cluster.bucket().refuse((_, key) -> key.equals(manifests.getFirst()));
          cluster.bucket().objects().put(manifests.get(1), new byte[100]);
          assertThat(cluster.client().deleteRecords(cluster.logEnd())).isTrue();
          cluster.await("one segment stays", () -> cluster.objects().size() == 3);
          assertThat(cluster.objects()).contains(manifests.getFirst());
        });
  }

  /** Writes five batches, and returns their objects. Only the last batch stays on disk. */
  private static List<String> fillAndLose(TieringCluster cluster, Loss loss) {
    return fillAndLose(cluster, loss, TieringCluster.TIERED);
  }

  /** The same, and gives the topic other settings just before the loss. */
  private static List<String> fillAndLose(
      TieringCluster cluster, Loss loss, Map<String, String> settings) {
    cluster.create(List.of(1), Map.of());
    if (loss == Loss.ALL_OF_A_LATER_GENERATION) {
      cluster.client().switchOff();
      cluster.client().configure(TieringCluster.TIERED);
    }
    cluster.sleep(2 * BACKUP_MS);
    long claimBytes = listBytes(cluster, 1);
    cluster.write(1);
    long keptBytes =
        switch (loss) {
          case ALL, ALL_OF_A_LATER_GENERATION -> 0;
          case ALL_BUT_THE_CLAIM -> claimBytes;
          case ALL_BUT_ONE_SEGMENT -> listBytes(cluster, 1);
        };
    cluster.write(2);
    cluster.awaitUploaded();
    cluster.client().configure(Map.of("segment.ms", "3600000"));
    cluster.write(2);
    cluster.client().configure(TieringCluster.TIERED);
    assertThat(cluster.awaitUploaded().remoteSegments()).isEqualTo(4);
    cluster.client().configure(settings);
    // As on a replica whose segments have other bounds than the uploader's.
    cluster
        .replica(1)
        .orElseThrow()
        .log()
        .raiseStartOffset(cluster.producer().acknowledged().getLast().offset());
    List<String> objects = cluster.objects();
    cluster.nodes().changeFilesAtNextStart(1, (_, machine) -> truncate(machine.disk(), keptBytes));
    cluster.nodes().stop(1);
    cluster.awaitState(
        "the old records are gone", it -> it.tieredEndOffset() >= 0 && it.logStartOffset() > 0);
    return objects;
  }

  private static long listBytes(TieringCluster cluster, int node) {
    cluster.awaitUploaded();
    var list = new TopicPartition(RemoteSegmentsTopic.NAME, 0);
    return cluster.nodes().parts(node).replicas().get(list).orElseThrow().log().sizeBytes();
  }

  private static void truncate(Disk disk, long keptBytes) throws IOException {
    // With these files, the node would notice the loss and keep the list offline.
    disk.delete(Path.of(Nodes.DATA, "replication-offset-checkpoint"));
    disk.delete(Path.of(Nodes.DATA, "recovery-point-offset-checkpoint"));
    for (Path name : disk.list(LIST)) {
      if (name.toString().endsWith(".log")) {
        try (var file = disk.openForAppend(LIST.resolve(name))) {
          file.truncate(keptBytes);
        }
      } else if (name.toString().startsWith("0")) {
        disk.delete(LIST.resolve(name));
      }
    }
  }

  private static Stream<String> failures(TieringCluster cluster) {
    return cluster.client().query(1, new TieringQuery(Optional.empty())).partitions().stream()
        .flatMap(it -> it.failure().stream())
        .map(TieredPartition.Failure::reason);
  }
}
