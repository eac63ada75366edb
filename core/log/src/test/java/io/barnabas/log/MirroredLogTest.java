package io.barnabas.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.barnabas.log.batch.BatchFormat;
import io.barnabas.log.batch.MirroredBatches;
import io.barnabas.log.batch.Origin;
import io.barnabas.log.partition.AppendContext;
import io.barnabas.log.segment.LeaderEpoch;
import io.barnabas.log.settings.LogConfig;
import io.barnabas.world.simulated.filesystem.CrashMode;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.kafka.common.errors.CorruptRecordException;
import org.apache.kafka.common.message.LeaderChangeMessage;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A log with the batches of another cluster. */
class MirroredLogTest {
  private static final int OWN = LeaderEpoch.firstOfNextEra(7);
  private static final LogConfig CONFIG =
      Samples.config("segment.bytes", "200", "index.interval.bytes", "1");
  private static final AppendContext CLIENT = new AppendContext(OWN + 1, Origin.CLIENT);

  private final RestartedLog restarted = new RestartedLog(CONFIG);

  private static ByteBuffer at(long offset, int epoch, ByteBuffer batch) {
    return batch.putLong(0, offset).putInt(BatchFormat.LEADER_EPOCH, epoch);
  }

  private static void copy(PartitionLog log, ByteBuffer batches) throws IOException {
    log.append(
        MirroredBatches.prepareForAppend(
            batches, log.view().logEndOffset(), log.latestEpoch().value(), OWN),
        new AppendContext(OWN, Origin.FOLLOWER));
  }

  private static ByteBuffer otherControlBatch() {
    return MemoryRecords.withLeaderChangeMessage(
            0, 1_000, 0, ByteBuffer.allocate(200), new LeaderChangeMessage())
        .buffer();
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 10})
  void aReusedProducerIdIsNoDuplicateAfterAReplayOrFromASnapshot(int laterRecords) {
    restarted.run(log -> {
      for (int i = 0; i < 4; i++) {
        copy(log, at(i, 7, Samples.idempotent(5, 0, i, 1)));
      }
    });
    restarted.run(log -> {
      log.assignEpochStart(OWN + 1);
      assertThat(log.append(Samples.idempotent(5, 0, 0, 1), CLIENT).firstOffset()).isEqualTo(4);
      for (int i = 0; i < laterRecords; i++) {
        log.append(Samples.batch("v"), CLIENT);
      }
    });
    restarted.run(log -> {
      log.assignEpochStart(OWN + 1);
      assertThat(log.append(Samples.idempotent(5, 0, 0, 1), CLIENT).firstOffset()).isEqualTo(4);
      assertThat(log.append(Samples.idempotent(5, 0, 1, 1), CLIENT).firstOffset())
          .isEqualTo(5 + laterRecords);
    });
  }

  @Test
  void unusualBatchesSurviveARestartAndAMove() {
    long far = 5L << 30;
    restarted.run(log -> {
      copy(log, at(3, -1, Samples.batch("converted")));
      copy(log, at(4, -1, Samples.batch("x".repeat(2 << 20))));
      copy(log, at(5, 2, otherControlBatch()));
      copy(log, at(6, -1, Samples.batch("converted later")));
      copy(log, at(far, 3, Samples.batch("far")));
    });
    restarted.run(log -> {
      restarted.move(
          log,
          moved -> {
            assertThat(Samples.records(moved, 5))
                .extracting(each -> each.offset())
                .containsExactly(5L, 6L, far);
            assertThat(moved.sizeBytes()).isEqualTo(log.sizeBytes());
            assertThat(moved.epochOf(4)).isEqualTo(LeaderEpoch.NONE);
            assertThat(moved.epochOf(6).value()).isEqualTo(2);
          });
    });
  }

  @Test
  void batchesThatTheLogCannotHoldAreRefusedBeforeTheyAreWritten() {
    restarted.run(log -> {
      ByteBuffer unknownMarker = otherControlBatch().putLong(BatchFormat.PRODUCER_ID, 5);
      assertThatThrownBy(() -> copy(log, unknownMarker)).isInstanceOf(CorruptRecordException.class);
      unknownMarker.putInt(BatchFormat.CRC, BatchFormat.computeChecksum(unknownMarker, 0));
      assertThatThrownBy(() -> copy(log, unknownMarker)).hasMessageContaining("no commit or abort");
      assertThatThrownBy(() -> copy(log, at(1L << 60, 0, Samples.batch("v"))))
          .hasMessageContaining("too wide a gap");
      assertThatThrownBy(() -> copy(log, at(Long.MAX_VALUE, 0, Samples.batch("v"))))
          .hasMessageContaining("impossible header");
      assertThatThrownBy(() -> copy(log, at(0, OWN, Samples.batch("v"))))
          .hasMessageContaining("yet to be raised");
      assertThat(log.sizeBytes()).isZero();
    });
  }

  @ParameterizedTest
  @EnumSource(CrashMode.class)
  void aPowerLossAroundThePromotionMistakesNoProducer(CrashMode mode) {
    RestartedLog.cutPowerEverywhere(
        CONFIG,
        mode,
        log -> {
          for (int i = 0; i < 6; i++) {
            log.append(
                at(i, i < 3 ? 7 : OWN, Samples.idempotent(5, 0, i % 3, 1)),
                new AppendContext(OWN, Origin.FOLLOWER));
            Samples.flushed(log);
          }
        },
        log -> {
          long first = Math.min(3, log.assignEpochStart(OWN + 1));
          for (int i = 0; i < 3; i++) {
            assertThat(log.append(Samples.idempotent(5, 0, i, 1), CLIENT).firstOffset())
                .isEqualTo(first + i);
          }
        });
  }

  @Test
  void aNewCopyStartsAtAnOffsetWithoutWaitingForTheCheckpoint() {
    restarted.run(log -> {
      CompletableFuture<Void> started = new CompletableFuture<>();
      log.parts().context().directory.schedule(0, started::join);
      log.beginToFollow(OWN);
      log.truncateFullyAndStartAt(50, OWN);
      long checkpointed = log.checkpointedStartOffset();
      started.complete(null);
      assertThat(checkpointed).isZero();
    });
    restarted.run(log -> assertThat(log.view().logStartOffset()).isEqualTo(50));
  }

  @ParameterizedTest
  @EnumSource(CrashMode.class)
  void aPowerLossKeepsTheStartAndTheRecordsOfANewCopy(CrashMode mode) {
    AtomicLong promised = new AtomicLong();
    RestartedLog.cutPowerEverywhere(
        CONFIG,
        mode,
        log -> {
          log.beginToFollow(OWN);
          log.truncateFullyAndStartAt(50, OWN);
          promised.set(50);
          copy(log, at(50, 7, Samples.batch("v")));
          Samples.flushed(log);
          promised.set(log.acknowledgedEnd());
        },
        log -> {
          long end = log.view().logEndOffset();
          assertThat(end).isGreaterThanOrEqualTo(promised.getAndSet(0));
          assertThat(log.view().logStartOffset()).isEqualTo(Math.min(end, 50));
        });
  }
}
