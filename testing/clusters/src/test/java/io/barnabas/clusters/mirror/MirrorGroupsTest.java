package io.barnabas.clusters.mirror;

import static io.barnabas.clusters.fixtures.MirroredPair.MIRROR;
import static io.barnabas.clusters.fixtures.MirroredPair.TOPIC;
import static io.barnabas.clusters.fixtures.MirroredPair.apply;
import static io.barnabas.clusters.fixtures.MirroredPair.write;
import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.api.simulated.Requests;
import io.barnabas.api.simulated.TestClient;
import io.barnabas.clusters.fixtures.MirroredPair;
import io.barnabas.clusters.fixtures.SimulatedCluster;
import io.barnabas.clusters.fixtures.TransactionalClient;
import io.barnabas.metadata.Features;
import io.barnabas.metadata.MetadataRecord;
import io.barnabas.metadata.MirrorChange;
import io.barnabas.metadata.MirrorStatus.Kind;
import io.barnabas.metadata.MirrorStatus.Note;
import io.barnabas.metadata.MirrorStop;
import io.barnabas.metadata.MirrorTopic;
import io.barnabas.metadata.MirrorTopic.OffsetChoice;
import io.barnabas.metadata.MirrorTopic.Phase;
import io.barnabas.metadata.ReleaseLevels;
import io.barnabas.metadata.settings.ShareGroupSettings;
import io.barnabas.mirror.commands.MirrorRequest;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestPartition;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestTopic;
import org.apache.kafka.common.message.OffsetCommitResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The offsets and settings that groups find after a promotion. */
@Tag("slow")
class MirrorGroupsTest {
  private static final String GROUP = "billing";
  private static final String OUTPUT = "invoices";
  private static final String DEAD_LETTERS = ShareGroupSettings.DEAD_LETTER_TOPIC;
  private static final String DELIVERIES = ShareGroupSettings.DELIVERY_LIMIT;

  /** The group has read two of five records, and both clusters have all that it has written. */
  private static Uuid copyApplication(MirroredPair pair) throws IOException {
    Uuid output = pair.source().createTopic(OUTPUT, 1, 1);
    write(pair.source(), 0, "a", "b", "c", "d", "e");
    pair.commit(pair.source(), GROUP, 2, 0);
    pair.create();
    pair.awaitCommitted(GROUP, "2@0");
    pair.passSeconds(12);
    return output;
  }

  /** The group reads two more records. Its output is not copied, but its offset is. */
  private static void outrunTheOutput(MirroredPair pair) throws IOException {
    Uuid output = copyApplication(pair);
    pair.direct(
        new MirrorRequest.Update(
            MIRROR, Optional.empty(), Optional.empty(), Optional.empty(), Optional.of(1L)));
    pair.passSeconds(3);
    try (TestClient client = pair.source().client(pair.source().controller())) {
      // The first batch uses up the rate limit for hours.
      assertThat(Requests.produce(client, output, 0, -1, 50_000)).isEqualTo(Errors.NONE);
      pair.passSeconds(3);
      assertThat(Requests.produce(client, output, 0, -1, 10)).isEqualTo(Errors.NONE);
    }
    pair.commit(pair.source(), GROUP, 4, 0);
    pair.awaitCommitted(GROUP, "4@0");
  }

  private static void loseSource(MirroredPair pair) {
    pair.source().crash(pair.source().controller());
  }

  private static void force(MirroredPair pair, String... topics) {
    pair.direct(new MirrorRequest.Promote(MIRROR, List.of(topics), true));
    pair.awaitPhase(Phase.PROMOTED);
  }

  @ParameterizedTest
  @ValueSource(strings = {"source lost", "source alive", "source lost, failover"})
  void aForcedPromotionMovesAGroupBackToWhereItsOutputIsComplete(String course) {
    MirroredPair.run(
        1,
        course.contains("failover") ? 3 : 1,
        pair -> {
          outrunTheOutput(pair);
          if (course.contains("lost")) {
            loseSource(pair);
          }
          if (course.contains("failover")) {
            pair.target().kill(pair.target().controller());
            pair.passSeconds(20);
          }
          force(pair, TOPIC, OUTPUT);

          assertThat(pair.committed(GROUP)).isEqualTo("2@0");
          pair.passSeconds(12);
          assertThat(pair.notes(Kind.GROUP))
              .extracting(Note::sentence)
              .singleElement()
              .asString()
              .startsWith("The forced promotion has moved groups back");
        });
  }

  @ParameterizedTest
  @CsvSource({"true, 2@0", "false, 4@0"})
  void aTopicThatWasForcedEarlierMovesAGroupBackOnlyIfItLacksRecords(
      boolean hasLateOutput, String expected) {
    MirroredPair.run(
        16,
        1,
        pair -> {
          Uuid output = copyApplication(pair);
          try (TestClient client = pair.source().client(pair.source().controller())) {
            assertThat(Requests.produce(client, output, 0, -1, 10)).isEqualTo(Errors.NONE);
            pair.passSeconds(12);
            pair.direct(new MirrorRequest.Promote(MIRROR, List.of(OUTPUT), true));
            pair.passSeconds(12);
            if (hasLateOutput) {
              assertThat(Requests.produce(client, output, 0, -1, 10)).isEqualTo(Errors.NONE);
            }
          }
          pair.passSeconds(90);
          List<Note> warnings = pair.notes(Kind.GROUP);
          pair.commit(pair.source(), GROUP, 4, 0);
          pair.awaitCommitted(GROUP, "4@0");
          force(pair, TOPIC);

          assertThat(pair.committed(GROUP)).isEqualTo(expected);
          assertThat(warnings).hasSize(hasLateOutput ? 1 : 0);
        });
  }

  @Test
  void aGroupIsMovedBackInAPartitionThatHasStopped() {
    MirroredPair.run(
        12,
        1,
        pair -> {
          outrunTheOutput(pair);
          var stop = Map.of(0, new MirrorStop(MirrorStop.Reason.INVALID_BATCH, 5, -1));
          MirrorTopic stopped = pair.topic().orElseThrow().withStopped(stop);
          apply(pair.target(), MirrorChange.of(MirroredPair.id(pair.target()), stopped).record());
          pair.passSeconds(12);
          force(pair, TOPIC, OUTPUT);

          assertThat(pair.committed(GROUP)).isEqualTo("2@0");
        });
  }

  @Test
  void aTopicThatIsNotPromotedMovesNoGroupBack() {
    MirroredPair.run(
        2,
        1,
        pair -> {
          outrunTheOutput(pair);
          loseSource(pair);
          pair.awaitNote(Kind.GROUP, "of all topics would move groups back");
          force(pair, TOPIC);

          assertThat(pair.committed(GROUP)).isEqualTo("4@0");
        });
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void outputInATransactionThatThePromotionAbortsIsMissing(boolean isOutputForcedEarlier) {
    MirroredPair.run(
        3,
        1,
        pair -> {
          copyApplication(pair);
          TransactionalClient producer = new TransactionalClient(pair.source(), "billing");
          producer.initialise(120_000);
          producer.write(OUTPUT, 0, "for c and d");
          if (isOutputForcedEarlier) {
            pair.passSeconds(3);
            pair.direct(new MirrorRequest.Promote(MIRROR, List.of(OUTPUT), true));
            pair.passSeconds(12);
          }
          pair.commit(pair.source(), GROUP, 4, 0);
          pair.awaitCommitted(GROUP, "4@0");
          loseSource(pair);
          force(pair, TOPIC, OUTPUT);

          assertThat(pair.committed(GROUP)).isEqualTo("2@0");
        });
  }

  @Test
  void aForcedPromotionNamesTheGroupsThatAreNewerThanTheCompleteTopics() {
    MirroredPair.run(
        4,
        1,
        pair -> {
          outrunTheOutput(pair);
          pair.commit(pair.source(), "new", 1, 0);
          pair.awaitCommitted("new", "1@0");
          pair.commit(pair.source(), "new", 3, 0);
          pair.awaitCommitted("new", "3@0");
          pair.commit(pair.target(), "in no checkpoint", 3, 0);
          force(pair, TOPIC, OUTPUT);

          assertThat(pair.committed("new")).isEqualTo("1@0");
          assertThat(pair.notes(Kind.GROUP))
              .filteredOn(note -> note.sentence().contains("may skip input"))
              .extracting(Note::subject)
              .containsExactly("in no checkpoint", "new");
        });
  }

  @Test
  void aResetToBeforeTheSourcesOffsetsIsRefusedUntilThePromotion() {
    MirroredPair.run(
        5,
        1,
        pair -> {
          copyApplication(pair);
          pair.commit(pair.target(), GROUP, 5, 0);
          pair.awaitNote(Kind.GROUP, "committed here");

          assertThat(pair.reset(GROUP, 1)).isEqualTo(Errors.POLICY_VIOLATION);
          assertThat(pair.committed(GROUP)).isEqualTo("5@0");
          assertThat(pair.reset(GROUP, 2)).isEqualTo(Errors.NONE);
          assertThat(pair.reset("trial", 0)).isEqualTo(Errors.NONE);
          pair.promote(false);
          pair.awaitPhase(Phase.PROMOTED);
          assertThat(pair.committed(GROUP)).startsWith("2@");
          assertThat(pair.reset(GROUP, 1)).isEqualTo(Errors.NONE);
        });
  }

  private static void promote(MirroredPair pair, boolean isForced, OffsetChoice choice) {
    pair.direct(new MirrorRequest.Promote(MIRROR, List.of(TOPIC, OUTPUT), isForced, false, choice));
  }

  @ParameterizedTest
  @CsvSource({"false, RESTORE, 2@0", "true, RESTORE, 2@0", "true, DEFAULT, 5@0"})
  void aPromotionUndoesATrialIfItIsToRestoreOffsets(
      boolean isForced, OffsetChoice choice, String expected) {
    MirroredPair.run(
        8,
        1,
        pair -> {
          copyApplication(pair);
          if (isForced) {
            loseSource(pair);
          }
          pair.commit(pair.target(), GROUP, 5, 0);
          promote(pair, isForced, choice);
          pair.awaitPhase(Phase.PROMOTED);

          assertThat(pair.committed(GROUP)).isEqualTo(expected);
          assertThat(pair.notes(Kind.GROUP))
              .filteredOn(note -> note.sentence().contains("committed here"))
              .hasSize(choice == OffsetChoice.RESTORE ? 0 : 1);
        });
  }

  @Test
  void aRestorationWaitsForMembersAndDeletesOffsetsThatTheSourceLacks() {
    MirroredPair.run(
        9,
        1,
        pair -> {
          pair.source().createTopic(OUTPUT, 1, 1);
          write(pair.source(), 0, "a");
          pair.commit(pair.source(), GROUP, OUTPUT, 0, -1);
          pair.create();
          pair.awaitCommitted(GROUP, "0@-1");
          pair.commit(pair.target(), GROUP, 1, 0);
          pair.heartbeat(GROUP, 0);
          promote(pair, false, OffsetChoice.RESTORE);
          pair.awaitNote(Kind.GROUP, "Stop its members");
          assertThat(pair.topic().orElseThrow().isReadOnly()).isTrue();
          pair.heartbeat(GROUP, -1);
          pair.awaitPhase(Phase.PROMOTED);

          assertThat(pair.committed(GROUP)).isEqualTo("0@-1");
        });
  }

  @Test
  void aForcedPromotionWaitsForTheCoordinatorUnlessItIsToKeepOffsets() {
    MirroredPair.run(
        10,
        3,
        Map.of("offsets.topic.replication.factor", "1"),
        pair -> {
          outrunTheOutput(pair);
          loseSource(pair);
          int coordinator = pair.coordinator(pair.target());
          pair.target().kill(coordinator);
          pair.passSeconds(20);
          promote(pair, true, OffsetChoice.DEFAULT);
          pair.awaitNote(Kind.PROMOTION, "--keep-offsets");
          promote(pair, true, OffsetChoice.KEEP);
          pair.awaitPhase(Phase.PROMOTED);
        });
  }

  @Test
  void aForcedPromotionNamesAGroupWhoseMembersKeepItFromMovingBack() {
    MirroredPair.run(
        11,
        1,
        pair -> {
          outrunTheOutput(pair);
          pair.heartbeat(GROUP, 0);
          force(pair, TOPIC, OUTPUT);

          assertThat(pair.notes(Kind.GROUP))
              .filteredOn(note -> note.sentence().contains("could not move it back"))
              .extracting(Note::subject)
              .containsExactly(GROUP);
        });
  }

  @Test
  void belowLevelFourAForcedPromotionDoesNotWaitForTheCoordinatorAndSaysSo() {
    MirroredPair.run(
        10,
        3,
        Map.of("offsets.topic.replication.factor", "1", "barnabas.version.raise.delay.ms", "-1"),
        pair -> {
          short level = ReleaseLevels.MIRROR_MEMORY - 1;
          apply(pair.target(), new MetadataRecord.FeatureLevelSet(Features.RELEASE, level));
          copyApplication(pair);
          loseSource(pair);
          int controller = pair.target().controller();
          int coordinator = pair.coordinator(pair.target());
          assertThat(coordinator).as("only this controller has offsets").isNotEqualTo(controller);
          pair.target().kill(coordinator);
          pair.passSeconds(20);
          force(pair, TOPIC, OUTPUT);

          assertThat(pair.notes(Kind.GROUP))
              .anyMatch(note -> note.sentence().contains("could not move all groups back"));
        });
  }

  @Test
  void aGroupWhoseOffsetsAreRefusedHereIsNamedAndHoldsUpNoForcedPromotion() {
    MirroredPair.run(
        13,
        1,
        Map.of("offset.metadata.max.bytes", "4"),
        pair -> {
          var offset = new OffsetCommitRequestPartition().setCommittedMetadata("too long here");
          var topic = new OffsetCommitRequestTopic().setName(TOPIC).setPartitions(List.of(offset));
          MirroredPair.call(
              pair.source(),
              pair.coordinator(pair.source()),
              9,
              new OffsetCommitRequestData().setGroupId("audit").setTopics(List.of(topic)),
              OffsetCommitResponseData.class);
          outrunTheOutput(pair);
          loseSource(pair);
          force(pair, TOPIC, OUTPUT);

          assertThat(pair.committed(GROUP)).isEqualTo("2@0");
          assertThat(pair.notes(Kind.GROUP))
              .filteredOn(note -> note.sentence().contains("could not move it back"))
              .extracting(Note::subject)
              .containsExactly("audit");
        });
  }

  @Test
  void aPromotionThatLeavesALaggingTopicOutSaysThatItsWritersMaySkipInput() {
    MirroredPair.run(
        15,
        1,
        pair -> {
          outrunTheOutput(pair);
          loseSource(pair);
          force(pair, TOPIC);

          assertThat(pair.notes(Kind.GROUP))
              .filteredOn(note -> note.sentence().contains("may skip input"))
              .singleElement()
              .matches(note -> note.sentence().contains(OUTPUT));
        });
  }

  @Test
  void outputInATopicThatTheSourceHasCreatedAgainIsMissing() {
    MirroredPair.run(
        14,
        1,
        pair -> {
          copyApplication(pair);
          try (TestClient client = pair.source().client(pair.source().controller())) {
            Requests.deleteTopic(client, OUTPUT);
            Uuid output = pair.source().createTopic(OUTPUT, 1, 1);
            pair.passSeconds(12);
            assertThat(Requests.produce(client, output, 0, -1, 10)).isEqualTo(Errors.NONE);
          }
          pair.commit(pair.source(), GROUP, 4, 0);
          pair.awaitCommitted(GROUP, "4@0");
          loseSource(pair);
          force(pair, TOPIC, OUTPUT);

          assertThat(pair.committed(GROUP)).isEqualTo("2@0");
        });
  }

  private static void set(SimulatedCluster cluster, String name, Optional<String> value) {
    apply(
        cluster,
        new MetadataRecord.ConfigChanged(
            new ConfigResource(ConfigResource.Type.GROUP, GROUP), name, value));
  }

  private static Map<String, String> settingsHere(MirroredPair pair) {
    return pair.target().newest().configsOf(new ConfigResource(ConfigResource.Type.GROUP, GROUP));
  }

  @Test
  void aGroupsSettingsFollowUntilThePromotionUnlessTheyAreSetHere() {
    MirroredPair.run(
        6,
        3,
        pair -> {
          set(pair.source(), DEAD_LETTERS, Optional.of("dlq.first"));
          set(pair.source(), DELIVERIES, Optional.of("3"));
          set(pair.source(), ShareGroupSettings.TTL_MS, Optional.of("9000"));
          pair.create();
          pair.await("the settings", () -> settingsHere(pair).size() == 3);

          pair.target().kill(pair.target().controller());
          pair.passSeconds(20);
          set(pair.target(), DELIVERIES, Optional.of("7"));
          set(pair.source(), DEAD_LETTERS, Optional.of("dlq.second"));
          set(pair.source(), ShareGroupSettings.TTL_MS, Optional.empty());
          pair.promote(false);
          pair.awaitPhase(Phase.PROMOTED);
          set(pair.source(), DEAD_LETTERS, Optional.empty());
          pair.passSeconds(40);

          assertThat(settingsHere(pair))
              .isEqualTo(Map.of(DEAD_LETTERS, "dlq.second", DELIVERIES, "7"));
          assertThat(pair.notes(Kind.GROUP))
              .singleElement()
              .matches(note -> note.subject().equals(GROUP))
              .matches(note -> note.sentence().contains(DELIVERIES));
        });
  }

  @Test
  void aGroupThatHasMembersHereKeepsItsSettingsAndIsNamed() {
    MirroredPair.run(
        7,
        1,
        pair -> {
          pair.heartbeat(GROUP, 0);
          set(pair.source(), "consumer.session.timeout.ms", Optional.of("50000"));
          pair.create();
          pair.awaitNote(Kind.GROUP, "consumer.session.timeout.ms");

          assertThat(settingsHere(pair)).isEmpty();
        });
  }
}
