package io.barnabas.records;

import static io.barnabas.api.simulated.Wire.at;
import static io.barnabas.api.simulated.Wire.error;
import static io.barnabas.api.simulated.Wire.only;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.barnabas.api.simulated.DataNode;
import io.barnabas.api.simulated.Wire;
import io.barnabas.log.batch.BatchFormat;
import io.barnabas.log.partition.TransactionEnd;
import io.barnabas.log.segment.EpochEnd;
import io.barnabas.log.segment.LeaderEpoch;
import io.barnabas.metadata.Causes;
import io.barnabas.metadata.MetadataRecord;
import io.barnabas.metadata.MirrorChange;
import io.barnabas.metadata.MirrorTopic;
import io.barnabas.metadata.MirrorTopic.Phase;
import io.barnabas.replica.AppendTicket;
import io.barnabas.replica.Replica;
import io.barnabas.replica.remote.TieredRange;
import io.barnabas.world.simulated.RunEnd;
import io.barnabas.world.simulated.SimulatedWorld;
import io.barnabas.world.simulated.SimulationOptions;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.errors.NotLeaderOrFollowerException;
import org.apache.kafka.common.errors.PolicyViolationException;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.ProduceResponseData.PartitionProduceResponse;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.ControlRecordType;
import org.apache.kafka.common.record.internal.EndTransactionMarker;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Requests to the leader of a mirror's partition. */
class MirrorPartitionTest {
  private static final int COPYING = LeaderEpoch.firstOfNextEra(7);

  private final FakeRemoteLog remote = new FakeRemoteLog();

  private interface Body {
    void run(DataNode node, Replica replica) throws Exception;
  }

  private void run(Body body) {
    run(Map.of("retention.ms", "1"), body);
  }

  private void run(Map<String, String> topicSettings, Body body) {
    SimulatedWorld world = new SimulatedWorld(1, SimulationOptions.defaults());
    RunEnd end =
        world.run(() ->
            RecordsNode.with(
                world,
                10,
                node -> {
                  node.replicas.useRemoteLog(remote);
                  Replica replica = node.replicas.require(node.topic("t", 1, topicSettings), 0);
                  enter(node, replica, Phase.COPYING, COPYING);
                  body.run(node, replica);
                }));
    assertThat(end).isEqualTo(RunEnd.FINISHED);
  }

  private static void enter(DataNode node, Replica replica, Phase phase, int epoch) {
    Uuid id = replica.id().topicId();
    MirrorTopic topic =
        MirrorTopic.copying("m", "t", id).withPhase(phase, MirrorTopic.Promotion.NONE);
    node.apply(
        List.of(
            MirrorChange.of(id, topic).record(),
            new MetadataRecord.PartitionChanged(id, 0, DataNode.led(1, epoch), Causes.UNRECORDED)));
  }

  private static void copy(Replica replica, long offset, int epoch, MemoryRecords batch) {
    ByteBuffer bytes = batch.buffer().putLong(0, offset).putInt(BatchFormat.LEADER_EPOCH, epoch);
    AppendTicket ticket = replica.mirror().append(bytes, replica.leaderEpoch());
    ticket.startFlushAndReplication();
    CompletableFuture<Errors> replicated = new CompletableFuture<>();
    ticket.whenAcknowledged(replicated::complete);
    assertThat(replicated.join()).isEqualTo(Errors.NONE);
  }

  private static PartitionProduceResponse produce(
      DataNode node, Replica replica, MemoryRecords batch) {
    return only(node.produce(Wire.produce(replica.id().topicId(), 0, batch), DataNode.PRODUCE));
  }

  @ParameterizedTest
  @EnumSource(names = {"COPYING", "SEALED"})
  void clientsCannotChangeIt(Phase phase) {
    run((node, replica) -> {
      enter(node, replica, phase, COPYING + 1);
      PartitionProduceResponse refusal = produce(node, replica, Wire.batch("v"));
      assertThat(error(refusal.errorCode()).exception())
          .isInstanceOf(PolicyViolationException.class)
          .isNotInstanceOf(RetriableException.class);
      assertThat(refusal.errorMessage()).contains("read-only mirror", "mirror promote");
      assertThatThrownBy(() -> replica.deleteRecords(0).join())
          .hasCauseInstanceOf(PolicyViolationException.class);
      assertThatThrownBy(() ->
              replica.endTransaction(
                  new TransactionEnd(1, (short) 0, 0, false, 0), OptionalInt.empty()))
          .isInstanceOf(PolicyViolationException.class);
    });
  }

  @Test
  void itsStartFollowsTheSourceUntilItIsPromoted() {
    run((node, replica) -> {
      replica.mirror().skipToOffset(101, COPYING);
      MemoryRecords batch = Wire.batch("deleted", "a", "b");
      copy(replica, 100, 7, batch);
      replica.mirror().raiseLogStart(101, COPYING);
      node.world.threads().sleep(TimeUnit.MINUTES.toNanos(6));
      assertThat(replica.view().logStartOffset()).isEqualTo(101);
      assertThat(only(node.fetch(Wire.fetch(replica.id().topicId(), at(0, 101)))).records())
          .isEqualTo(batch);
      enter(node, replica, Phase.PROMOTED, COPYING + 1);
      node.world.threads().sleep(TimeUnit.MINUTES.toNanos(6));
      assertThat(replica.view().logStartOffset()).isEqualTo(103);
    });
  }

  @Test
  void itsStartDoesNotPassAnOpenTransaction() {
    run((_, replica) -> {
      SimpleRecord record = new SimpleRecord(Wire.FIRST_TIMESTAMP, new byte[1]);
      copy(replica, 0, 7, Wire.batch("a"));
      copy(
          replica,
          1,
          7,
          MemoryRecords.withTransactionalRecords(Compression.NONE, 5, (short) 9, 0, record));
      replica.mirror().raiseLogStart(2, COPYING);
      assertThat(replica.view().logStartOffset()).isEqualTo(1);
      EndTransactionMarker commit = new EndTransactionMarker(ControlRecordType.COMMIT, 0);
      copy(
          replica,
          2,
          7,
          MemoryRecords.withEndTransactionMarker(Wire.FIRST_TIMESTAMP, 5, (short) 9, commit));
      replica.mirror().raiseLogStart(2, COPYING);
      assertThat(replica.view().logStartOffset()).isEqualTo(2);
    });
  }

  /** The source needs that epoch to report that it has lost some of the copied records. */
  @Test
  void aLeaderWhoseRecordsAreAllTieredKnowsTheSourcesLastEpoch() {
    run(
        Map.of("remote.storage.enable", "true"),
        (_, replica) -> {
          TieredRange tiered = new TieredRange(0, 120, 3);
          replica.tiering().applyRangeOrRestartLog(COPYING, tiered, Optional.empty());
          assertThat(replica.mirror().lastSourceEpoch()).hasValue(3);

          replica.mirror().skipToOffset(200, COPYING);
          assertThat(replica.mirror().lastSourceEpoch()).as("after a gap").isEmpty();
          copy(replica, 200, 5, Wire.batch("a"));
          assertThat(replica.mirror().lastSourceEpoch()).hasValue(5);
        });
  }

  @Test
  void theKnownEndOfAnEpochIsNotAboveItsEndAmongTieredRecords() {
    run(
        Map.of("remote.storage.enable", "true", "local.retention.bytes", "0", "segment.ms", "1000"),
        (node, replica) -> {
          replica.tiering().applyRange(COPYING, TieredRange.NONE);
          copy(replica, 0, 3, Wire.batch("a"));
          copy(replica, 1, 5, Wire.batch("b"));
          copy(replica, 2, 5, Wire.batch("c"));
          node.world.threads().sleep(TimeUnit.MINUTES.toNanos(6));
          remote.upload(replica);
          node.world.threads().sleep(TimeUnit.MINUTES.toNanos(6));
          assertThat(replica.log().view().logStartOffset()).isEqualTo(3);

          assertThat(replica.mirror().knownEndOfSourceEpoch(4)).isZero();
          assertThat(replica.mirror().knownEndOfSourceEpoch(5)).isEqualTo(3);
          copy(replica, 3, 5, Wire.batch("d"));
          copy(replica, 4, 7, Wire.batch("e"));
          assertThat(replica.mirror().knownEndOfSourceEpoch(4)).isZero();
          assertThat(replica.mirror().knownEndOfSourceEpoch(6)).isEqualTo(4);
        });
  }

  @Test
  void epochsOfTheSourceAndOfThisClusterHaveAnEnd() {
    run((node, replica) -> {
      OptionalInt any = OptionalInt.empty();
      assertThat(replica.endOffsetForEpoch(3, any)).isEqualTo(new EpochEnd(3, 0));
      copy(replica, 0, 3, Wire.batch("a"));
      enter(node, replica, Phase.SEALED, COPYING + 1);
      assertThatThrownBy(() -> copy(replica, 5, 7, Wire.batch("b")))
          .isInstanceOf(NotLeaderOrFollowerException.class);
      enter(node, replica, Phase.COPYING, COPYING + 2);
      copy(replica, 5, 7, Wire.batch("b"));
      assertThat(replica.mirror().lastSourceEpoch()).hasValue(7);
      assertThat(replica.endOffsetForEpoch(3, any)).isEqualTo(new EpochEnd(3, 5));
      assertThat(replica.endOffsetForEpoch(COPYING, any)).isEqualTo(new EpochEnd(7, 6));
      FetchRequestData ahead = Wire.fetch(replica.id().topicId(), at(0, 9).setLastFetchedEpoch(8));
      assertThat(only(node.fetch(ahead)).divergingEpoch().endOffset()).isEqualTo(6);
    });
  }

  @Test
  void aForcedPromotionAbortsTransactionsAndFreesTheirProducerIds() {
    run((node, replica) -> {
      SimpleRecord record = new SimpleRecord(Wire.FIRST_TIMESTAMP, new byte[1]);
      copy(
          replica,
          0,
          7,
          MemoryRecords.withTransactionalRecords(Compression.NONE, 5, (short) 9, 0, record));
      enter(node, replica, Phase.SEALED, COPYING + 1);
      assertThat(replica.mirror().sealedEndOffset()).isEmpty();
      assertThat(replica.mirror().abortOpenTransactions(COPYING + 1)).hasSize(1);
      assertThat(replica.mirror().abortOpenTransactions(COPYING + 1)).isEmpty();
      node.world.threads().sleep(TimeUnit.SECONDS.toNanos(1));
      assertThat(replica.mirror().sealedEndOffset()).hasValue(1);
      enter(node, replica, Phase.PROMOTED, COPYING + 2);
      MemoryRecords sameId =
          MemoryRecords.withIdempotentRecords(Compression.NONE, 5, (short) 0, 0, record);
      assertThat(produce(node, replica, sameId).baseOffset()).isEqualTo(2);
      FetchRequestData committed =
          Wire.fetch(replica.id().topicId(), at(0, 0)).setIsolationLevel((byte) 1);
      assertThat(only(node.fetch(committed)).abortedTransactions()).hasSize(1);
    });
  }
}
