package io.barnabas.clusters.mirror;

import static io.barnabas.clusters.fixtures.MirroredPair.MIRROR;
import static io.barnabas.clusters.fixtures.MirroredPair.TOPIC;
import static io.barnabas.clusters.fixtures.MirroredPair.apply;
import static io.barnabas.clusters.fixtures.MirroredPair.replica;
import static io.barnabas.clusters.fixtures.MirroredPair.write;
import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.api.simulated.Requests;
import io.barnabas.api.simulated.TestClient;
import io.barnabas.clusters.fixtures.MirroredPair;
import io.barnabas.clusters.fixtures.TransactionalClient;
import io.barnabas.log.LogView;
import io.barnabas.metadata.MetadataRecord;
import io.barnabas.metadata.MirrorStatus.Kind;
import io.barnabas.metadata.MirrorStatus.Note;
import io.barnabas.metadata.MirrorStop;
import io.barnabas.metadata.MirrorTopic.Phase;
import io.barnabas.metadata.topic.CreatePartitions;
import io.barnabas.metadata.topic.PartitionQuota;
import io.barnabas.mirror.commands.MirrorRequest;
import io.barnabas.reports.mirror.MirrorsReport;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.DeleteGroupsRequestData;
import org.apache.kafka.common.message.DeleteGroupsResponseData;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.utils.Utils;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Where a copy differs from its source, the mirror stops, waits, or names the difference. */
@Tag("slow")
class MirrorCutOverTest {
  private static final ConfigResource RESOURCE =
      new ConfigResource(ConfigResource.Type.TOPIC, TOPIC);

  private static MetadataRecord setting(String name, String value) {
    return new MetadataRecord.ConfigChanged(RESOURCE, name, Optional.of(value));
  }

  @Test
  void aPlannedPromotionWaitsForARefusedRetentionAndTheOtherSettingsFollow() {
    MirroredPair.run(
        1,
        1,
        pair -> {
          pair.create();
          apply(pair.target(), setting("max.compaction.lag.ms", "9"));
          apply(
              pair.source(),
              setting("min.compaction.lag.ms", "10"),
              setting("max.compaction.lag.ms", "5"),
              setting("retention.bytes", "7000"));
          pair.promote(false);
          pair.awaitNote(Kind.PROMOTION, "compaction.lag.ms");
          assertThat(pair.topic().orElseThrow().isReadOnly()).isTrue();
          assertThat(pair.notes(Kind.TOPIC)).extracting(Note::subject).contains(TOPIC);
          assertThat(pair.target().newest().configsOf(RESOURCE))
              .containsEntry("retention.bytes", "7000");

          apply(pair.source(), setting("max.compaction.lag.ms", "20"));
          pair.awaitPhase(Phase.PROMOTED);
          assertThat(pair.target().newest().configsOf(RESOURCE))
              .containsEntry("min.compaction.lag.ms", "10")
              .containsEntry("max.compaction.lag.ms", "20");
        });
  }

  /** The group "readers" is at offset 2 of 5 in both clusters. */
  private static void copyGroup(MirroredPair pair) throws IOException {
    write(pair.source(), 0, "a", "b", "c", "d", "e");
    pair.commit(pair.source(), "readers", 2, 0);
    pair.create();
    pair.awaitCommitted("readers", "2@0");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aCommitWithoutMembersIsKeptAndItsGroupIsNamed(boolean failsOver) {
    MirroredPair.run(
        2,
        3,
        pair -> {
          copyGroup(pair);
          pair.commit(pair.target(), "readers", 5, 0);
          if (failsOver) {
            pair.target().kill(pair.target().controller());
            pair.passSeconds(20);
          }
          pair.commit(pair.source(), "readers", 3, 0);
          pair.promote(false);
          pair.awaitPhase(Phase.PROMOTED);

          assertThat(pair.committed("readers")).isEqualTo("5@0");
          assertThat(pair.notes(Kind.GROUP)).extracting(Note::subject).contains("readers");
          pair.passSeconds(12);
          assertThat(pair.notes(Kind.GROUP)).extracting(Note::subject).containsExactly("readers");
        });
  }

  @Test
  void aCommitThatIsReplacedAfterAPauseIsNamedUntilItsGroupIsDeleted() {
    MirroredPair.run(
        3,
        1,
        pair -> {
          copyGroup(pair);
          pair.direct(new MirrorRequest.Pause(MIRROR));
          pair.commit(pair.target(), "readers", 3, 0);
          pair.commit(pair.source(), "readers", 4, 0);
          pair.direct(new MirrorRequest.Resume(MIRROR));
          pair.awaitCommitted("readers", "4@0");
          pair.awaitNote(Kind.GROUP, "committed here");

          pair.commit(pair.source(), "readers", 1, 0);
          var deletion = new DeleteGroupsRequestData().setGroupsNames(List.of("readers"));
          MirroredPair.call(pair.target(), 1, 2, deletion, DeleteGroupsResponseData.class);
          pair.awaitCommitted("readers", "1@0");
          pair.await("the note goes", () -> pair.notes(Kind.GROUP).isEmpty());
        });
  }

  @Test
  void aGroupThatIsUsedOnlyAtTheSourceFollowsBothWaysAcrossAFailoverUnnamed() {
    MirroredPair.run(
        4,
        3,
        pair -> {
          copyGroup(pair);
          pair.target().kill(pair.target().controller());
          pair.commit(pair.source(), "readers", 4, 0);
          pair.passSeconds(20);
          pair.awaitCommitted("readers", "4@0");
          pair.commit(pair.source(), "readers", 1, 0);
          pair.promote(false);
          pair.awaitPhase(Phase.PROMOTED);

          assertThat(pair.committed("readers")).isEqualTo("1@0");
          assertThat(pair.notes(Kind.GROUP)).isEmpty();
        });
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aCopyThatWasEmptyContinuesIfTheSourceDeletesItsFirstRecords(boolean failsOver) {
    MirroredPair.run(
        5,
        3,
        pair -> {
          pair.create();
          pair.passSeconds(12);
          pair.direct(new MirrorRequest.Pause(MIRROR));
          pair.passSeconds(2);
          write(pair.source(), 0, "a", "b");
          write(pair.source(), 2, "c");
          replica(pair.source()).deleteRecords(2).join();
          if (failsOver) {
            pair.target().kill(MirroredPair.partition(pair.target(), TOPIC).leader());
            pair.passSeconds(20);
          }
          pair.direct(new MirrorRequest.Resume(MIRROR));

          pair.awaitCopied(3);
          assertThat(replica(pair.target()).view().logStartOffset()).isEqualTo(2);
          assertThat(gapNotes(pair)).singleElement().asString().contains("at least 2 offsets");
        });
  }

  private static List<String> gapNotes(MirroredPair pair) {
    return pair.target().parts(pair.target().controller()).mirrors().get().mirrors().stream()
        .flatMap(mirror -> mirror.notes().stream())
        .map(MirrorsReport.Note::sentence)
        .filter(sentence -> sentence.contains("before they were copied"))
        .toList();
  }

  /** The source deletes all that is copied, and two more records. */
  private static void deleteUncopied(MirroredPair pair, int sequence) throws IOException {
    pair.direct(new MirrorRequest.Pause(MIRROR));
    pair.passSeconds(2);
    write(pair.source(), sequence, "never", "copied");
    replica(pair.source()).deleteRecords(replica(pair.source()).highWatermark()).join();
    pair.direct(new MirrorRequest.Resume(MIRROR));
  }

  @Test
  void aCopyContinuesAfterEachGapWhichStaysReportedAfterAFailoverAndThePromotion() {
    MirroredPair.run(
        8,
        3,
        pair -> {
          write(pair.source(), 0, "a");
          pair.commit(pair.source(), "readers", 1, 0);
          pair.create();
          pair.awaitCopied(1);
          deleteUncopied(pair, 1);
          pair.awaitCopied(3);
          pair.target().kill(MirroredPair.partition(pair.target(), TOPIC).leader());
          pair.passSeconds(20);
          deleteUncopied(pair, 3);
          write(pair.source(), 5, "last");
          pair.promote(false);
          pair.awaitPhase(Phase.PROMOTED);

          assertThat(replica(pair.target()).view()).isEqualTo(new LogView(5, 6, 6));
          assertThat(pair.committed("readers")).isEqualTo("5@-1");
          assertThat(gapNotes(pair)).singleElement().asString().contains("at least 4 offsets");
        });
  }

  @Test
  void aGapStopsACopyThatEndsInATransaction() {
    MirroredPair.run(
        9,
        1,
        pair -> {
          TransactionalClient producer = new TransactionalClient(pair.source(), "payments");
          producer.initialise();
          producer.write(TOPIC, 0, "aborted");
          pair.create();
          pair.awaitCopied(1);
          pair.direct(new MirrorRequest.Pause(MIRROR));
          pair.passSeconds(2);
          producer.endTransaction(false);
          pair.await("the marker", () -> replica(pair.source()).lastStableOffset() == 2);
          replica(pair.source()).deleteRecords(2).join();
          pair.direct(new MirrorRequest.Resume(MIRROR));

          pair.await("the stop", () -> !pair.topic().orElseThrow().stopped().isEmpty());
          assertThat(pair.topic().orElseThrow().stopped())
              .containsValue(new MirrorStop(MirrorStop.Reason.DELETED_BEFORE_COPIED, 1, 2));
        });
  }

  private static void writeKey(MirroredPair pair, String key, @Nullable String value)
      throws IOException {
    SimpleRecord record =
        new SimpleRecord(
            pair.source().world().clock().wallTimeMillis(),
            Utils.utf8(key),
            value == null ? null : Utils.utf8(value));
    try (TestClient client = pair.source().client(pair.source().controller())) {
      MemoryRecords batch = MemoryRecords.withRecords(Compression.NONE, record);
      assertThat(Requests.produce(client, MirroredPair.id(pair.source()), 0, -1, batch).errorCode())
          .isZero();
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aPlannedPromotionWaitsAfterMissedTombstonesForANewCopyOrAWaiver(boolean waives) {
    MirroredPair.run(
        7,
        3,
        pair -> {
          apply(
              pair.source(),
              setting("cleanup.policy", "compact"),
              setting("segment.ms", "1000"),
              setting("min.cleanable.dirty.ratio", "0"),
              setting("delete.retention.ms", "5000"));
          writeKey(pair, "deleted", "old");
          pair.create();
          pair.awaitCopied(1);
          pair.direct(new MirrorRequest.Pause(MIRROR));
          pair.passSeconds(2);
          writeKey(pair, "deleted", null);
          for (int i = 0; i < 6; i++) {
            pair.passSeconds(40);
            writeKey(pair, "other", "new");
          }
          pair.direct(new MirrorRequest.Resume(MIRROR));
          pair.promote(false);
          pair.awaitNote(Kind.PROMOTION, "--ignore-missed-tombstones");

          pair.target().kill(pair.target().controller());
          pair.passSeconds(40);
          assertThat(pair.topic().orElseThrow().isReadOnly()).isTrue();

          if (waives) {
            pair.direct(new MirrorRequest.Promote(MIRROR, List.of(TOPIC), false, true));
            writeKey(pair, "other", "last");
            pair.awaitNote(Kind.PROMOTION, "must have stopped");
            pair.awaitPhase(Phase.PROMOTED);
          } else {
            apply(pair.target(), new MetadataRecord.TopicDeleted(MirroredPair.id(pair.target())));
            pair.await("the note goes", () -> pair.notes(Kind.TOPIC).isEmpty());
          }
        });
  }

  @Test
  void aLateWriteToAPartitionThatWasAddedAfterThePromotionIsReported() {
    MirroredPair.run(
        6,
        1,
        pair -> {
          pair.create();
          pair.promote(false);
          pair.awaitPhase(Phase.PROMOTED);
          var growth = new CreatePartitions.Growth(TOPIC, 3, Optional.empty());
          MirroredPair.decide(
              pair.source(),
              new CreatePartitions(List.of(growth), false, PartitionQuota.UNLIMITED));
          pair.passSeconds(1);
          try (TestClient client = pair.source().client(pair.source().controller())) {
            Requests.produce(client, MirroredPair.id(pair.source()), 1, 0, 0, List.of("late"));
          }

          pair.awaitNote(Kind.LATE_WRITE, "partition 1 from offset 0 on");
          assertThat(pair.notes(Kind.LATE_WRITE)).hasSize(1);
        });
  }
}
