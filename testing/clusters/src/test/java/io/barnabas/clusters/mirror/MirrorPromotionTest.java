package io.barnabas.clusters.mirror;

import static io.barnabas.clusters.fixtures.MirroredPair.MIRROR;
import static io.barnabas.clusters.fixtures.MirroredPair.TOPIC;
import static io.barnabas.clusters.fixtures.MirroredPair.replica;
import static io.barnabas.clusters.fixtures.MirroredPair.write;
import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.api.simulated.Requests;
import io.barnabas.api.simulated.TestClient;
import io.barnabas.clusters.fixtures.MirroredPair;
import io.barnabas.clusters.fixtures.SimulatedCluster;
import io.barnabas.clusters.fixtures.TransactionalClient;
import io.barnabas.log.segment.EpochEnd;
import io.barnabas.log.segment.LeaderEpoch;
import io.barnabas.metadata.Cause;
import io.barnabas.metadata.Decision;
import io.barnabas.metadata.MetadataRecord;
import io.barnabas.metadata.MirrorStatus.Kind;
import io.barnabas.metadata.MirrorTopic.Phase;
import io.barnabas.mirror.commands.MirrorRequest;
import io.barnabas.replica.Replica;
import java.io.IOException;
import java.util.Map;
import java.util.OptionalInt;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;

class MirrorPromotionTest {
  @Test
  void aProducerWithAMirroredIdLosesNothingAndNewIdsAreFarAboveTheSources() {
    MirroredPair.run(
        1,
        1,
        pair -> {
          write(pair.source(), 0, "old");
          pair.create();
          assertThat(write(pair.target(), 0, "early")).isEqualTo(Errors.POLICY_VIOLATION);
          pair.promote(false);
          pair.awaitPhase(Phase.PROMOTED);

          assertThat(write(pair.target(), 0, "new")).isEqualTo(Errors.NONE);
          assertThat(pair.values()).containsExactly("old", "new");
          assertThat(pair.target().newest().nextProducerId()).isGreaterThan(1L << 40);

          write(pair.source(), 1, "forgotten");
          pair.awaitNote(Kind.LATE_WRITE, "from offset 1 on");
          pair.direct(new MirrorRequest.Delete(MIRROR));
          assertThat(pair.values()).containsExactly("old", "new");
        });
  }

  @Test
  void noBrokerGivesOutIdsThatItTookBeforeTheMirror() {
    MirroredPair.run(
        1,
        3,
        pair -> {
          for (int broker = 1; broker <= 3; broker++) {
            newProducerId(pair.target(), broker);
          }
          pair.create();
          pair.promote(false);
          pair.awaitPhase(Phase.PROMOTED);

          for (int broker = 1; broker <= 3; broker++) {
            assertThat(newProducerId(pair.target(), broker)).isGreaterThan(1L << 40);
          }
        });
  }

  private static long newProducerId(SimulatedCluster cluster, int broker) throws IOException {
    try (TestClient client = cluster.client(broker)) {
      return Requests.newProducerId(client);
    }
  }

  @Test
  void aTransactionalIdDoesNotHandOnAProducerIdFromBeforeTheMirror() {
    MirroredPair.run(
        1,
        1,
        pair -> {
          new TransactionalClient(pair.target(), "payments").initialise();
          pair.create();
          pair.promote(false);
          pair.awaitPhase(Phase.PROMOTED);

          TransactionalClient producer = new TransactionalClient(pair.target(), "payments");
          producer.initialise();
          long given = producer.producerId();
          producer.initialise();

          assertThat(given).isGreaterThan(1L << 40);
          assertThat(producer.producerId()).as("only once").isEqualTo(given);
        });
  }

  private static TransactionalClient openTransaction(MirroredPair pair) {
    TransactionalClient producer = new TransactionalClient(pair.source(), "payments");
    producer.initialise();
    producer.write(TOPIC, 0, "open");
    pair.create();
    pair.awaitCopied(1);
    return producer;
  }

  @Test
  void aPlannedPromotionWaitsForAnOpenTransaction() {
    MirroredPair.run(
        2,
        1,
        pair -> {
          TransactionalClient producer = openTransaction(pair);
          pair.promote(false);
          pair.awaitNote(Kind.PROMOTION, "A transaction is open");
          producer.endTransaction(true);
          pair.awaitPhase(Phase.PROMOTED);
          assertThat(pair.topic().orElseThrow().endOffsets()).containsExactly(2L);
        });
  }

  @Test
  void aForcedPromotionNeedsNoSourceAndAbortsOpenTransactions() {
    MirroredPair.run(
        3,
        1,
        pair -> {
          openTransaction(pair);
          assertThat(
                  pair.target()
                      .parts(1)
                      .mirrors()
                      .get()
                      .topics()
                      .getFirst()
                      .led()
                      .openTransactions())
              .isOne();
          pair.source().crash(pair.source().controller());
          pair.promote(true);
          pair.awaitPhase(Phase.PROMOTED);
          assertThat(pair.topic().orElseThrow().endOffsets()).containsExactly(1L);
          assertThat(replica(pair.target()).lastStableOffset()).isEqualTo(2);
        });
  }

  @Test
  void leaderEpochsStayAboveTheSourcesAndRiseAtTheCutOver() {
    MirroredPair.run(
        4,
        1,
        pair -> {
          pair.create();
          int first = replica(pair.target()).leaderEpoch();
          assertThat(first).isEqualTo(LeaderEpoch.firstOfNextEra(0));
          int overtaking = first + 5;
          MirroredPair.decide(
              pair.source(),
              (image, _) ->
                  new Decision<>(
                      image
                          .topicByName(TOPIC)
                          .orElseThrow()
                          .recordsToRaiseLeaderEpochs(Cause.Type.MIRROR, (_, _) -> overtaking),
                      true));
          write(pair.source(), 0, "a", "b");
          pair.commit(pair.source(), "readers", 2, overtaking);
          pair.promote(false);
          pair.awaitPhase(Phase.PROMOTED);

          Replica leader = replica(pair.target());
          assertThat(leader.leaderEpoch()).isGreaterThan(LeaderEpoch.firstOfNextEra(overtaking));
          assertThat(pair.committed("readers")).isEqualTo("2@" + overtaking);
          assertThat(leader.endOffsetForEpoch(overtaking, OptionalInt.empty()))
              .isEqualTo(new EpochEnd(overtaking, 2));
        });
  }

  @Test
  void offsetsAreCopiedOnceMoreAfterTheSeal() {
    MirroredPair.run(
        5,
        1,
        pair -> {
          write(pair.source(), 0, "a", "b");
          pair.commit(pair.source(), "readers", 1, 0);
          pair.create();
          holdSealed(pair);
          pair.commit(pair.source(), "readers", 2, 0);
          pair.direct(new MirrorRequest.Resume(MIRROR));
          pair.awaitPhase(Phase.PROMOTED);
          assertThat(pair.committed("readers")).isEqualTo("2@0");
        });
  }

  private static void holdSealed(MirroredPair pair) {
    pair.promote(false);
    pair.awaitPhase(Phase.SEALED);
    pair.direct(new MirrorRequest.Pause(MIRROR));
    pair.awaitNote(Kind.PROMOTION, "paused");
  }

  @Test
  void theNextControllerNoticesALateWriteAndCompletesThePromotion() {
    MirroredPair.run(
        6,
        3,
        pair -> {
          write(pair.source(), 0, "early");
          pair.commit(pair.source(), "readers", 1, 0);
          pair.create();
          holdSealed(pair);
          write(pair.source(), 1, "late");
          assertThat(pair.ask(pair.target().other(), new MirrorRequest.Resume(MIRROR)).errorCode())
              .isZero();
          pair.target().kill(pair.target().controller());

          pair.awaitPhase(Phase.PROMOTED);
          assertThat(write(pair.target(), 1, "new")).isEqualTo(Errors.NONE);
          assertThat(pair.values()).containsExactly("early", "late", "new");
          assertThat(pair.committed("readers")).isEqualTo("1@0");
        });
  }

  @Test
  void aForcedPromotionClampsOffsetsBelowItsOwnMarkers() {
    MirroredPair.run(
        7,
        1,
        pair -> {
          openTransaction(pair);
          pair.commit(pair.source(), "readers", 2, 0);
          pair.awaitCommitted("readers", "1@-1");
          pair.promote(true);
          pair.awaitPhase(Phase.PROMOTED);
          assertThat(pair.committed("readers")).isEqualTo("1@-1");
        });
  }

  @Test
  void theLastCopyOfOffsetsFailsIfTheSourceOmitsASealedTopic() {
    MirroredPair.run(
        8,
        1,
        pair -> {
          pair.create();
          holdSealed(pair);
          deleteAtSource(pair);
          pair.direct(new MirrorRequest.Resume(MIRROR));
          pair.awaitNote(Kind.GROUP, "did not list the topic " + TOPIC);
        });
  }

  private static void deleteAtSource(MirroredPair pair) {
    MirroredPair.apply(
        pair.source(), new MetadataRecord.TopicDeleted(MirroredPair.id(pair.source())));
  }

  @Test
  void aTopicIsNotReportedAsMissingOnceItIsCopied() {
    MirroredPair.run(
        9,
        1,
        pair -> {
          var taken = pair.target().createTopic(TOPIC, 1, 1);
          pair.direct(MirroredPair.creation(pair.source().bootstrapServers(), Map.of(), TOPIC));
          pair.awaitNote(Kind.TOPIC, "another topic");
          MirroredPair.apply(pair.target(), new MetadataRecord.TopicDeleted(taken));
          pair.awaitPhase(Phase.COPYING);
          pair.target().await("the note is gone", 2_000, () -> pair.notes(Kind.TOPIC).isEmpty());
        });
  }

  @Test
  void aLateWriteStaysReportedWhenTheSourceNoLongerShowsIt() {
    MirroredPair.run(
        9,
        1,
        pair -> {
          pair.create();
          pair.promote(true);
          pair.awaitPhase(Phase.PROMOTED);
          write(pair.source(), 0, "late");
          pair.awaitNote(Kind.LATE_WRITE, "from offset 0 on");
          deleteAtSource(pair);
          pair.target().createTopic("taken", 1, 1);
          pair.source().createTopic("taken", 1, 1);
          pair.awaitNote(Kind.TOPIC, "another topic");
          assertThat(pair.notes(Kind.LATE_WRITE)).hasSize(1);
        });
  }

  @Test
  void anUnreachableLeaderAtTheSourceIsNoLateWrite() {
    SimulatedCluster.run(
        10,
        1,
        target -> {
          MirroredPair pair = new MirroredPair(target.startOther(2, Map.of()), target);
          pair.source().createTopic(TOPIC, 1, 1);
          pair.direct(
              MirroredPair.creation(
                  pair.source().bootstrapServers(), Map.of("request.timeout.ms", "1000"), TOPIC));
          pair.awaitPhase(Phase.COPYING);
          pair.promote(true);
          pair.awaitPhase(Phase.PROMOTED);
          int leader = MirroredPair.partition(pair.source(), TOPIC).leader();
          target.world().silence(SimulatedCluster.machine(1), SimulatedCluster.machine(leader));
          pair.await("a note", () -> !target.newest().mirrors().status(MIRROR).notes().isEmpty());
          assertThat(pair.notes(Kind.LATE_WRITE)).isEmpty();
          assertThat(pair.notes(Kind.SOURCE)).hasSize(1);
        });
  }
}
