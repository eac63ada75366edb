package io.barnabas.clusters.simulation.tiering;

import static io.barnabas.clusters.simulation.tiering.TieringCluster.PARTITION;
import static io.barnabas.clusters.simulation.tiering.TieringCluster.TOPIC;
import static io.barnabas.clusters.simulation.tiering.TieringCluster.script;
import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.clusters.simulation.Nodes;
import io.barnabas.clusters.simulation.tools.SimpleProducer;
import io.barnabas.metadata.Mirror;
import io.barnabas.metadata.MirrorSource;
import io.barnabas.metadata.RemoteSegmentsTopic;
import io.barnabas.mirror.commands.MirrorRequest;
import io.barnabas.reports.tiering.TieredPartition;
import io.barnabas.reports.tiering.TieringQuery;
import io.barnabas.reports.tiering.TieringStats;
import io.barnabas.world.simulated.DelayRange;
import io.barnabas.world.simulated.SimulatedBucket.Faults;
import io.barnabas.world.simulated.SimulatedDisk;
import io.barnabas.world.simulated.filesystem.CrashMode;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.message.AlterPartitionReassignmentsRequestData;
import org.apache.kafka.common.message.AlterPartitionReassignmentsResponseData;
import org.apache.kafka.common.message.AlterReplicaLogDirsRequestData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Uploads and retention in the situations in which other implementations have failed. */
@Tag("slow")
class TieringTest {
  private static final Map<String, String> NO_SWEEP =
      Map.of("remote.storage.sweep.interval.ms", "3600000");
  private static final Faults SLOW = new Faults(DelayRange.ofMicros(100_000, 100_001), 0, 0, 0);

  @Test
  void failedUploadsDoNotCountTowardRetention() {
    script(
        1,
        NO_SWEEP,
        cluster -> {
          cluster.create(List.of(1), Map.of("retention.bytes", "1200"));
          cluster.write(3);
          cluster.awaitUploaded();
          cluster.bucket().setFaults(new Faults(Faults.NONE.delay(), 0, 1, 0));
          cluster.write(3);
          TieringStats stats = cluster.nodes().parts(1).tiering().orElseThrow();
          cluster.await("uploads fail often", () -> stats.copies().errors() >= 15);
          cluster.bucket().setFaults(Faults.NONE);
          assertThat(cluster.awaitUploaded().remoteBytes())
              .isEqualTo(cluster.client().readAll().sizeBytes());
          cluster.assertHasAllFrom(0);
        });
  }

  @Test
  void ofTwoLeadersThatUploadTheSameRecordsOnlyOneCounts() {
    script(
        3,
        Map.of(),
        cluster -> {
          cluster.create(List.of(1, 2, 3), Map.of());
          cluster.bucket().setFaults(SLOW);
          cluster.write(1);
          cluster.await("an upload has begun", () -> !cluster.objects().isEmpty());
          cluster.nodes().on(1).pause();
          cluster.bucket().setFaults(Faults.NONE);
          cluster.write(2);
          TieredPartition before = cluster.awaitUploaded();
          cluster.nodes().on(1).resume();
          TieringStats old = cluster.nodes().parts(1).tiering().orElseThrow();
          cluster.await("the old leader's upload is complete", () -> old.copies().bytes() > 0);
          cluster.awaitNoOrphans();
          assertThat(cluster.awaitUploaded().remoteSegments()).isEqualTo(before.remoteSegments());
          cluster.write(1);
          assertThat(cluster.awaitUploaded().remoteBytes())
              .isEqualTo(cluster.client().readAll().sizeBytes());
          cluster.assertHasAllFrom(0);
        });
  }

  @Test
  void anUncleanLeaderContinuesBehindTheBucket() {
    script(
        3,
        Map.of(),
        cluster -> {
          cluster.create(
              List.of(1, 2),
              Map.of("min.insync.replicas", "1", "unclean.leader.election.enable", "true"));
          cluster.write(2);
          cluster.nodes().kill(2, CrashMode.KEEP_ALL);
          cluster.write(3);
          long end = cluster.awaitUploaded().tieredEndOffset();
          cluster.nodes().kill(1, CrashMode.KEEP_ALL);
          cluster.nodes().start(2);
          cluster.write(1);
          assertThat(cluster.producer().acknowledged().getLast().offset()).isEqualTo(end);
          cluster.nodes().start(1);
          cluster.awaitInSync(List.of(1, 2));
          cluster.awaitUploaded();
          cluster.assertHasAllFrom(0);
        });
  }

  @Test
  void aNewLeaderDoesNotAnnounceWhatRetentionHasBegunToDelete() {
    script(
        3,
        Map.of(),
        cluster -> {
          cluster.create(List.of(1, 2, 3), Map.of());
          cluster.write(8);
          cluster.awaitUploaded();
          cluster.awaitNoOrphans();
          int objects = cluster.objects().size();
          cluster.bucket().setFaults(SLOW);
          cluster.client().configure(Map.of("retention.bytes", "300"));
          cluster.await("an object is deleted", () -> cluster.objects().size() < objects);
          cluster.nodes().kill(1, CrashMode.LOSE_UNFLUSHED);
          assertThat(cluster.awaitResult("a new leader", cluster.client()::logStart)).isPositive();
          cluster.bucket().setFaults(Faults.NONE);
          cluster.awaitState("retention goes on", state -> state.remoteBytes() < 450);
          cluster.awaitNoOrphans();
          assertThat(cluster.assertHas(cluster.producer().acknowledged()).sizeBytes())
              .isGreaterThanOrEqualTo(300);
        });
  }

  @Test
  void anIdlePartitionIsUploadedAndAHugeRetentionTimeDoesNotOverflow() {
    script(
        1,
        Map.of(),
        cluster -> {
          cluster.create(
              List.of(1),
              Map.of(
                  "segment.ms",
                  "604800000",
                  "local.retention.bytes",
                  "-2",
                  "local.retention.ms",
                  "500",
                  "retention.ms",
                  "" + Long.MAX_VALUE));
          cluster.write(2);
          cluster.awaitState(
              "the disk is empty", state -> state.localStartOffset() == cluster.logEnd());
          cluster.assertHasAllFrom(0);
          cluster.client().configure(Map.of("retention.bytes", "0"));
          cluster.await("retention by size still deletes", () -> cluster.objects().isEmpty());
        });
  }

  @Test
  void uploadsGoOnAfterAMoveToAnotherDisk() {
    script(
        1,
        Nodes.TWO_DIRECTORIES,
        cluster -> {
          cluster.create(List.of(1), Map.of());
          cluster.write(3);
          long end = cluster.awaitUploaded().tieredEndOffset();
          SimulatedDisk disk = cluster.nodes().on(1).disk();
          String other =
              disk.exists(Path.of(Nodes.DATA, PARTITION.toString())) ? Nodes.MORE_DATA : Nodes.DATA;
          var directory = new AlterReplicaLogDirsRequestData.AlterReplicaLogDir().setPath(other);
          directory
              .topics()
              .add(
                  new AlterReplicaLogDirsRequestData.AlterReplicaLogDirTopic()
                      .setName(TOPIC)
                      .setPartitions(List.of(0)));
          var request = new AlterReplicaLogDirsRequestData();
          request.dirs().add(directory);
          assertThat(cluster.client().ask(request, ApiMessage.class)).isPresent();
          cluster.await(
              "the replica has moved", () -> disk.exists(Path.of(other, PARTITION.toString())));
          cluster.write(3);
          cluster.awaitState(
              "new segments leave the disk", state -> state.localStartOffset() > end);
          cluster.assertHasAllFrom(0);
        });
  }

  @Test
  void anUploadThatARestartInterruptsIsRepeatedWithoutNewWrites() {
    script(
        1,
        Map.of(),
        cluster -> {
          cluster.create(List.of(1), Map.of());
          cluster.bucket().setFaults(SLOW);
          cluster.write(1);
          cluster.await(
              "the batches are there",
              () -> cluster.objects().stream().anyMatch(key -> key.endsWith(".log")));
          assertThat(cluster.objects()).noneMatch(key -> key.endsWith(".manifest"));
          cluster.nodes().crash(1, CrashMode.LOSE_UNFLUSHED, 0);
          cluster.bucket().setFaults(Faults.NONE);
          assertThat(cluster.awaitUploaded().remoteSegments()).isOne();
          cluster.awaitNoOrphans();
          cluster.assertHasAllFrom(0);
        });
  }

  @Test
  void uploadsGoOnAfterTheLogStartHasPassedThemAndRetentionHasEmptiedTheBucket() {
    script(
        1,
        Map.of(),
        cluster -> {
          cluster.create(List.of(1), Map.of());
          cluster.write(2);
          long start = cluster.awaitUploaded().tieredEndOffset() + 1;
          cluster.bucket().setFaults(Faults.DOWN);
          assertThat(cluster.producer().write(PARTITION)).isTrue();
          cluster.write(2);
          assertThat(cluster.client().deleteRecords(start)).isTrue();
          cluster.bucket().setFaults(Faults.NONE);
          long end = cluster.awaitUploaded().tieredEndOffset();
          cluster.assertHasAllFrom(start);
          cluster.client().configure(Map.of("retention.ms", "1"));
          cluster.await("the bucket is empty", () -> cluster.objects().isEmpty());
          cluster.client().configure(Map.of("retention.ms", "-1"));
          cluster.write(2);
          assertThat(cluster.awaitUploaded().remoteSegments()).isEqualTo(2);
          cluster.assertHasAllFrom(end);
        });
  }

  @Test
  void whileTheStoreIsDownTheLagGrowsAndFetchesWait() {
    script(
        1,
        Map.of(),
        cluster -> {
          cluster.create(List.of(1), Map.of());
          cluster.write(3);
          cluster.awaitState("a segment has left the disk", state -> state.localStartOffset() > 0);
          cluster.bucket().setFaults(Faults.DOWN);
          cluster.write(2);
          long lagBytes =
              cluster.awaitState("a failure", state -> state.failure().isPresent()).lagBytes();
          cluster.nodes().crash(1, CrashMode.KEEP_ALL, 0);
          cluster.write(3);
          cluster.awaitState("the failure is back", state -> state.failure().isPresent());
          TieredPartition reported =
              cluster.client().query(1, new TieringQuery(Optional.empty())).partitions().getFirst();
          assertThat(reported.lagBytes()).isGreaterThan(lagBytes);
          assertThat(reported.failure().orElseThrow().reason()).contains("the store refused");
          assertThat(cluster.client().read(0).orElseThrow().values()).isEmpty();
          cluster.bucket().setFaults(Faults.NONE);
          assertThat(cluster.awaitUploaded().lagBytes()).isZero();
          cluster.assertHasAllFrom(0);
        });
  }

  @Test
  void aLeaderWithoutItsSegmentListSaysSoAndMakesClientsBackOff() {
    script(
        3,
        Map.of("remote.log.metadata.topic.replication.factor", "1"),
        cluster -> {
          cluster.create(List.of(1, 2, 3), Map.of());
          cluster.write(3);
          int coordinator = cluster.leader(RemoteSegmentsTopic.NAME, 0).orElseThrow();
          int next = coordinator == 2 ? 3 : 2;
          cluster.nodes().kill(coordinator, CrashMode.KEEP_ALL);
          cluster.await(
              "another leader",
              () -> {
                cluster.client().move(List.of(next, 1, 5 - next));
                return cluster.leader(TOPIC, 0).equals(Optional.of(next));
              });
          TieredPartition state =
              cluster.awaitState("a failure", each -> each.failure().isPresent());
          assertThat(state.tieredEndOffset()).isEqualTo(-1);
          assertThat(state.failure().orElseThrow().reason()).contains(RemoteSegmentsTopic.NAME);
          assertThat(cluster.client().fetch(0).orElseThrow().errorCode())
              .isEqualTo(Errors.NOT_LEADER_OR_FOLLOWER.code());
          cluster.nodes().start(coordinator);
          cluster.assertHasAllFrom(0);
        });
  }

  @Test
  void disksThatAnOutageHasFilledDrainWhenTheStoreIsBack() {
    script(
        3,
        Map.of(),
        cluster -> {
          cluster.create(List.of(1, 2, 3), Map.of());
          cluster.write(1);
          cluster.bucket().setFaults(Faults.DOWN);
          for (int bytes = 1 << 18; bytes > 0; bytes >>= 3) {
            int size = bytes;
            cluster.await("the disks are full", () -> !cluster.client().writeOnce(size));
          }
          assertThat(cluster.nodes().ids()).anyMatch(id -> cluster.nodes().parts(id).isDiskFull());
          cluster.sleep(2_000);
          cluster.bucket().setFaults(Faults.NONE);
          cluster.await(
              "there is space again",
              () -> cluster.client().writeOnce(1 << 18),
              () -> cluster.state() + " " + cluster.nodes().newest().topics());
          assertThat(cluster.client().logStart()).contains(0L);
        });
  }

  @Test
  void aNewReplicaCopiesOnlyWhatIsNotUploaded() {
    script(
        3,
        Map.of(),
        cluster -> {
          cluster.create(List.of(1), Map.of("local.retention.bytes", "-2"));
          cluster.write(4);
          long end = cluster.awaitUploaded().tieredEndOffset();
          cluster.client().move(List.of(2));
          cluster.awaitInSync(List.of(2));
          assertThat(cluster.awaitUploaded().localStartOffset()).isEqualTo(end);
          cluster.write(1);
          cluster.assertHasAllFrom(0);
        });
  }

  @Test
  void switchingOffDeletesTheRemoteSegmentsEvenIfItIsSwitchedOnAtOnce() {
    script(
        3,
        Map.of(),
        cluster -> {
          cluster.create(List.of(1, 2, 3), Map.of("local.retention.ms", "1"));
          cluster.write(3);
          long end =
              cluster
                  .awaitState(
                      "the disk is empty", state -> state.localStartOffset() == cluster.logEnd())
                  .tieredEndOffset();
          cluster.client().switchOff();
          cluster.client().configure(TieringCluster.TIERED);
          cluster.await("the bucket is empty", () -> cluster.objects().isEmpty());
          cluster.write(2);
          assertThat(cluster.awaitUploaded().remoteSegments()).isEqualTo(2);
          cluster.assertHasAllFrom(end);
          cluster.client().switchOff();
          cluster.await("the bucket is empty again", () -> cluster.objects().isEmpty());
        });
  }

  @Test
  void withoutCopyingTheBucketStaysReadable() {
    script(
        1,
        Map.of(),
        cluster -> {
          cluster.create(List.of(1), Map.of());
          cluster.write(4);
          long end = cluster.awaitUploaded().tieredEndOffset();
          cluster
              .client()
              .configure(Map.of("remote.log.copy.disable", "true", "local.retention.bytes", "-2"));
          cluster.write(4);
          assertThat(cluster.state().orElseThrow().tieredEndOffset()).isEqualTo(end);
          assertThat(cluster.state().orElseThrow().localStartOffset()).isPositive();
          cluster.assertHasAllFrom(0);
        });
  }

  @Test
  void aMirrorCreatesItsTopicsTieredIfTheNodesSaySo() {
    script(
        1,
        Map.of("mirror.remote.storage.enable", "true"),
        cluster -> {
          TieringCluster source = cluster.startOther(1, Map.of());
          source.client().create(TOPIC, source.nodes().ids(), Map.of("segment.ms", "100"));
          MirrorSource from =
              new MirrorSource(
                  Nodes.machine(source.nodes().ids().getFirst()) + ":" + Nodes.PORT, Map.of());
          ask(
              cluster,
              new MirrorRequest.Create(
                  new Mirror("move", from, Mirror.ALL_TOPICS, 0, true, false)));
          source.write(5);
          cluster.awaitState("records are uploaded", state -> state.tieredEndOffset() > 0);
        });
  }

  @Test
  void aMirrorTopicIsTieredFollowsItsSourcesLogStartAndIsPromoted() {
    script(
        3,
        Map.of(),
        cluster -> {
          TieringCluster source = cluster.startOther(1, Map.of());
          source.client().create(TOPIC, source.nodes().ids(), Map.of("segment.ms", "100"));
          source.write(2);
          MirrorSource from =
              new MirrorSource(
                  Nodes.machine(source.nodes().ids().getFirst()) + ":" + Nodes.PORT, Map.of());
          ask(
              cluster,
              new MirrorRequest.Create(
                  new Mirror("move", from, Mirror.ALL_TOPICS, 0, true, false)));
          cluster.client().configure(TieringCluster.TIERED);
          source.write(5);
          List<SimpleProducer.Write> writes = source.producer().acknowledged();
          long start = writes.get(2).offset();
          cluster.awaitState("segments leave the disk", state -> state.localStartOffset() > start);
          cluster
              .nodes()
              .crash(cluster.leader(TOPIC, 0).orElseThrow(), CrashMode.LOSE_UNFLUSHED, 800);
          source.write(2);
          cluster.awaitState(
              "all is uploaded", state -> state.tieredEndOffset() == source.logEnd());
          assertThat(cluster.assertHas(writes).start()).isZero();
          assertThat(source.client().deleteRecords(start)).isTrue();
          cluster.awaitState("the log start follows", state -> state.logStartOffset() == start);
          cluster.awaitNoOrphans();
          ask(cluster, new MirrorRequest.Promote("move", List.of(TOPIC), false));
          cluster.write(2);
          cluster.awaitUploaded();
          cluster.assertHas(writes);
          cluster.assertHasAllFrom(start);
        });
  }

  private static void ask(TieringCluster cluster, MirrorRequest request) {
    cluster.await(
        "the mirror accepts",
        () ->
            cluster
                .client()
                .ask(
                    request.addTo(new AlterPartitionReassignmentsRequestData()),
                    AlterPartitionReassignmentsResponseData.class)
                .filter(response -> response.errorCode() == 0)
                .isPresent());
  }
}
