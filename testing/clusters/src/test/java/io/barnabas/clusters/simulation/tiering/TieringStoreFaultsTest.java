package io.barnabas.clusters.simulation.tiering;

import static io.barnabas.clusters.simulation.tiering.TieringCluster.BACKUP_MS;
import static io.barnabas.clusters.simulation.tiering.TieringCluster.TOPIC;
import static io.barnabas.clusters.simulation.tiering.TieringCluster.script;
import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.clusters.simulation.Client;
import io.barnabas.metadata.RemoteSegmentsTopic;
import io.barnabas.reports.tiering.RestoreQuery;
import io.barnabas.reports.tiering.RestoreReport;
import io.barnabas.reports.tiering.TieredPartition.Failure;
import io.barnabas.reports.tiering.TieringQuery;
import io.barnabas.tiering.format.SegmentId;
import io.barnabas.world.simulated.SimulatedBucket.Requests;
import io.barnabas.world.simulated.filesystem.CrashMode;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchRequestData.FetchPartition;
import org.apache.kafka.common.message.FetchRequestData.FetchTopic;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.requests.FetchResponse;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** An object store in which some requests hang or fail, while the others work. */
@Tag("slow")
public class TieringStoreFaultsTest {
  private static final String LOCAL = "local";
  private static final Requests DOWNLOADS =
      (method, key) -> method.equals("get") && key.endsWith(".log");

  @Test
  void anUploadThatTheSweepOvertakesIsRepeated() {
    script(
        1,
        Map.of(),
        cluster -> {
          cluster.create(List.of(1), Map.of());
          cluster.bucket().hold((method, key) -> method.equals("put") && key.endsWith(".manifest"));
          cluster.write(1);
          cluster.await("only the manifest is missing", () -> cluster.objects().size() == 2);
          // A later attempt makes this one look abandoned. An ID's lowest five bits must stay.
          String index = cluster.objects().getFirst();
          SegmentId id = SegmentId.parse(index).orElseThrow();
          String later =
              new SegmentId(
                      id.namespace(),
                      id.topicId(),
                      0,
                      id.baseOffset(),
                      id.leaderEpoch(),
                      id.uploadId() + 32)
                  .indexKey();
          cluster.bucket().objects().put(later, cluster.bucket().objects().get(index));
          cluster.await(
              "the sweep deletes the others", () -> cluster.objects().equals(List.of(later)));
          cluster.bucket().hold(Requests.NONE);
          writeUntilRemote(cluster);
          cluster.assertHasAllFrom(0);
          cluster.awaitNoOrphans();
        });
  }

  @Test
  void anUploadThatOutlastsManySweepsIsCommitted() {
    script(
        1,
        Map.of(),
        cluster -> {
          cluster.create(List.of(1), Map.of());
          cluster.bucket().hold((method, key) -> method.equals("put") && key.endsWith(".log"));
          cluster.write(1);
          cluster.await("the upload has begun", () -> cluster.objects().size() == 1);
          String index = cluster.objects().getFirst();
          cluster.sleep(10 * TieringCluster.SWEEP_MS);
          cluster.bucket().hold(Requests.NONE);
          cluster.awaitUploaded();
          assertThat(cluster.objects()).hasSize(3).contains(index);
        });
  }

  @Test
  void theSweepGoesOnBehindAnObjectThatCannotBeDeleted() {
    script(
        1,
        Map.of(),
        cluster -> {
          cluster.create(List.of(1), Map.of());
          cluster.write(10);
          cluster.awaitUploaded();
          String first = cluster.objects().getFirst();
          cluster.bucket().refuse((method, key) -> method.equals("delete") && key.equals(first));
          cluster.client().deleteTopic();
          cluster.await("all others are deleted", () -> cluster.objects().equals(List.of(first)));
          cluster.bucket().refuse(Requests.NONE);
          cluster.await("a later sweep deletes it", () -> cluster.objects().isEmpty());
        });
  }

  @ParameterizedTest
  @CsvSource({"delete, /_meta/", "put, /_meta/segments-"})
  void theMetadataIsCopiedWhileOtherRequestsOfBackupsFail(String refused, String folder) {
    script(
        1,
        Map.of(),
        cluster -> {
          cluster.create(List.of(1), Map.of());
          cluster.sleep(2 * BACKUP_MS);
          cluster.bucket().refuse((method, key) -> method.equals(refused) && key.contains(folder));
          cluster.write(1);
          cluster.sleep(2 * BACKUP_MS);
          cluster.client().create(LOCAL, List.of(1), Map.of());
          cluster.sleep(2 * BACKUP_MS);

          assertThat(
                  cluster.startOther(1, Map.of()).client().query(11, new RestoreQuery()).sources())
              .flatExtracting(RestoreReport.Source::topics)
              .extracting(RestoreReport.Topic::name)
              .contains(LOCAL);
          assertThat(versions(cluster, "segments-0")).isLessThanOrEqualTo(2);

          cluster.bucket().refuse(Requests.NONE);
          cluster.await("old versions are deleted", () -> versions(cluster, "metadata") == 1);
        });
  }

  @ParameterizedTest
  @CsvSource({"1, false", "1, true", "3, false"})
  void aDeletedTopicsObjectsGoAfterAnOutageAndRestarts(int nodes, boolean isSwitchedOff) {
    script(
        nodes,
        Map.of(),
        cluster -> {
          cluster.create(List.of(1), Map.of());
          cluster.write(2);
          cluster.awaitUploaded();
          cluster.bucket().refuse((method, _) -> method.equals("delete"));
          if (isSwitchedOff) {
            cluster.client().switchOff();
            cluster.sleep(BACKUP_MS);
          }
          if (nodes > 1) {
            cluster
                .nodes()
                .crash(
                    cluster.leader(RemoteSegmentsTopic.NAME, 0).orElseThrow(),
                    CrashMode.KEEP_ALL,
                    3_000);
          }
          cluster.client().deleteTopic();
          cluster.sleep(5_000);
          cluster.nodes().ids().forEach(id -> cluster.nodes().crash(id, CrashMode.KEEP_ALL));
          assertThat(cluster.objects()).hasSize(6);

          cluster.bucket().refuse(Requests.NONE);

          cluster.await("the objects are deleted", () -> cluster.objects().isEmpty());
        });
  }

  private static long versions(TieringCluster cluster, String name) {
    return cluster.bucket().objects().keySet().stream()
        .filter(key -> key.contains("/_meta/" + name + "/"))
        .count();
  }

  @Test
  void nodesWithAStoreEachUploadNothingAndSayWhy() {
    script(
        2,
        Map.of("remote.storage.s3.bucket", "", "remote.storage.directory", "/store"),
        cluster -> {
          cluster.create(List.of(1, 2), Map.of());
          cluster.write(3);

          var state = cluster.awaitState("uploads are refused", it -> it.failure().isPresent());

          assertThat(state.failure().orElseThrow().reason())
              .contains("Node 1 does not share its object store with node 2");
          assertThat(state.remoteSegments()).isZero();
          assertThat(state.localStartOffset()).isZero();
          assertThat(cluster.client().query(2, new TieringQuery(Optional.empty())).partitions())
              .as("the report of a node that leads no tiered partition")
              .anyMatch(
                  it -> it.failure().orElseThrow().reason().contains("Node 2 does not share"));
        });
  }

  @Test
  void failingReadsAreReportedUntilTheirRecordsAreReadOrDeleted() {
    // A sweep would report the lost object before any read.
    script(
        1,
        Map.of("remote.storage.sweep.interval.ms", "3600000"),
        cluster -> {
          cluster.create(List.of(1), Map.of());
          writeUntilRemote(cluster);
          long second = cluster.producer().acknowledged().get(1).offset();
          String lost = cluster.objects().getFirst();
          cluster.bucket().objects().remove(lost);

          cluster.bucket().refuse(DOWNLOADS);
          assertThat(awaitFailure(cluster, second).reason())
              .contains("cannot be read", "refused to get");
          cluster.bucket().refuse(Requests.NONE);
          cluster.await(
              "the records arrive",
              () -> !cluster.client().read(second).orElseThrow().values().isEmpty());
          assertThat(reported(cluster)).isEmpty();

          assertThat(awaitFailure(cluster, 0).reason()).contains("no such object: " + lost);
          assertThat(cluster.client().read(second).orElseThrow().values()).isNotEmpty();
          assertThat(reported(cluster)).isPresent();
          assertThat(cluster.client().deleteRecords(second)).isTrue();
          assertThat(reported(cluster)).isEmpty();
        });
  }

  @Test
  void aFailedReadIsOverWhenAFetchFromAnEarlierOffsetGetsItsRecords() {
    script(
        1,
        Map.of(),
        cluster -> {
          cluster.create(List.of(1), Map.of("segment.ms", "1000"));
          cluster.write(2);
          long second = cluster.producer().acknowledged().get(1).offset();
          cluster.sleep(1_000);
          cluster.write(1);
          cluster.awaitState("both leave the disk", state -> state.localStartOffset() > second);
          cluster.bucket().refuse(DOWNLOADS);
          var _ = awaitFailure(cluster, second);
          cluster.bucket().refuse(Requests.NONE);

          cluster.await(
              "one fetch has both",
              () -> cluster.client().read(0).orElseThrow().values().containsKey(second));

          assertThat(reported(cluster)).isEmpty();
        });
  }

  @Test
  void aLeaderThatReturnsDoesNotReportItsOldFailedReads() {
    script(
        2,
        Map.of(),
        cluster -> {
          cluster.create(List.of(1, 2), Map.of());
          writeUntilRemote(cluster);
          cluster.bucket().refuse(DOWNLOADS);
          var _ = awaitFailure(cluster, 0);
          lead(cluster, List.of(2, 1));
          cluster.bucket().refuse(Requests.NONE);
          cluster.assertHasAllFrom(0);

          lead(cluster, List.of(1, 2));

          assertThat(reported(cluster)).isEmpty();
        });
  }

  /** Returns when the first of these replicas takes records. */
  private static void lead(TieringCluster cluster, List<Integer> replicas) {
    cluster.await(
        "the leadership moves",
        () -> {
          cluster.client().move(replicas);
          return cluster.leader(TOPIC, 0).equals(Optional.of(replicas.getFirst()));
        });
    cluster.write(1);
  }

  @Test
  void aFetchReturnsLocalRecordsWhileADownloadHangs() {
    script(
        1,
        Map.of(),
        cluster -> {
          cluster.create(List.of(1), Map.of());
          writeUntilRemote(cluster);
          cluster.client().create(LOCAL, List.of(1), Map.of());
          cluster.await(
              "a local write", () -> cluster.producer().write(new TopicPartition(LOCAL, 0)));
          cluster.bucket().hold(DOWNLOADS);
          assertThat(topicsWithRecords(cluster, List.of(TOPIC, LOCAL))).containsExactly(LOCAL);
          assertThat(cluster.client().read(0).orElseThrow().values()).isEmpty();
          assertThat(cluster.nodes().parts(1).tiering().orElseThrow().fetches().requests())
              .as("the index, and the chunk that hangs")
              .isEqualTo(2);
          assertThat(topicsWithRecords(cluster, List.of(TOPIC, LOCAL))).containsExactly(LOCAL);
          assertThat(topicsWithRecords(cluster, List.of(LOCAL, TOPIC))).containsExactly(LOCAL);
          cluster.bucket().hold(Requests.NONE);
          assertThat(topicsWithRecords(cluster, List.of(TOPIC))).containsExactly(TOPIC);
        });
  }

  private static void writeUntilRemote(TieringCluster cluster) {
    cluster.write(4);
    long third = cluster.producer().acknowledged().get(2).offset();
    cluster.awaitState("two segments leave the disk", state -> state.localStartOffset() >= third);
  }

  private static Failure awaitFailure(TieringCluster cluster, long offset) {
    return cluster.awaitResult(
        "a failure is reported",
        () -> cluster.client().fetch(offset).flatMap(_ -> reported(cluster)));
  }

  private static Optional<Failure> reported(TieringCluster cluster) {
    return cluster
        .client()
        .query(1, new TieringQuery(Optional.empty()))
        .partitions()
        .getFirst()
        .failure();
  }

  /** Sends one fetch, which allows the broker a far longer wait than the client's timeout. */
  private static List<String> topicsWithRecords(TieringCluster cluster, List<String> topics) {
    var request = new FetchRequestData().setMinBytes(1).setMaxWaitMs(100 * Client.TIMEOUT_MS);
    var image = cluster.nodes().newest();
    var fromStart = List.of(new FetchPartition().setPartitionMaxBytes(1 << 18));
    topics.forEach(name ->
        request
            .topics()
            .add(new FetchTopic().setTopicId(image.topicIds().get(name)).setPartitions(fromStart)));
    var response = cluster.client().ask(1, request, FetchResponseData.class).orElseThrow();
    assertThat(response.responses())
        .allMatch(topic -> topic.partitions().getFirst().errorCode() == 0);
    return response.responses().stream()
        .filter(topic -> FetchResponse.recordsSize(topic.partitions().getFirst()) > 0)
        .map(topic -> image.topicById(topic.topicId()).orElseThrow().name())
        .toList();
  }
}
