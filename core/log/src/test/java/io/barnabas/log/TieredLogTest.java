package io.barnabas.log;

import static io.barnabas.log.Samples.CLIENT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.barnabas.log.partition.TransactionEnd;
import io.barnabas.log.settings.LogConfig;
import io.barnabas.log.tiered.Upload;
import io.barnabas.log.tiered.UploadBacklog;
import io.barnabas.world.simulated.RunEnd;
import io.barnabas.world.simulated.SimulatedDisk;
import io.barnabas.world.simulated.SimulatedWorld;
import io.barnabas.world.simulated.SimulationOptions;
import io.barnabas.world.simulated.filesystem.CrashMode;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The local part of a tiered partition. */
class TieredLogTest {
  private static final LogConfig CONFIG =
      Samples.config(
          "segment.bytes", "300", "remote.storage.enable", "true", "local.retention.bytes", "0");

  private final RestartedLog restarted = new RestartedLog(CONFIG);

  /** Four batches fill a segment. Only the first is of producer 5. */
  private static void fill(PartitionLog log) throws IOException {
    log.append(Samples.idempotent(5, 0, 0, 1), CLIENT);
    Samples.fill(log, 10);
  }

  private static long startAfterRetention(PartitionLog log, OptionalLong tieredEnd)
      throws IOException {
    log.retentionLimits().watchTieredEnd(() -> tieredEnd);
    Samples.directory(log).runRetentionCheck();
    return log.view().logStartOffset();
  }

  private static void assertKnowsTheFirstBatch(PartitionLog log) throws IOException {
    assertThat(log.append(Samples.idempotent(5, 0, 0, 1), CLIENT).duplicate()).isTrue();
  }

  @Test
  void anUploadGoesFromTheTieredEndOrTheLogStartToTheEndOfAStableSegment() {
    restarted.run(log -> {
      fill(log);
      assertThat(log.uploads().nextUpload(0, 3)).isEmpty();
      assertThat(log.uploads().nextUpload(8, 10)).isEmpty();
      assertThat(log.uploads().backlog(4)).isEqualTo(new UploadBacklog(1, 300, 450, 1_000));
      try (Upload upload = log.uploads().nextUpload(2, 10).orElseThrow()) {
        assertThat(List.of(upload.baseOffset(), upload.endOffset())).containsExactly(2L, 4L);
        assertThat(upload.batches().sizeBytes()).isEqualTo(150);
      }
      log.deleteRecordsBefore(5);
      try (Upload upload = log.uploads().nextUpload(2, 10).orElseThrow()) {
        assertThat(List.of(upload.baseOffset(), upload.endOffset())).containsExactly(5L, 8L);
      }
    });
  }

  @Test
  void anUploadHasTheTransactionsThatAreAbortedInLaterSegments() {
    restarted.run(log -> {
      Samples.appendVerified(
          log,
          MemoryRecords.withTransactionalRecords(
                  Compression.NONE, 9, (short) 0, 0, new SimpleRecord(1_000, new byte[1]))
              .buffer());
      Samples.fill(log, 10);
      log.endTransaction(new TransactionEnd(9, (short) 0, 0, false, 0), 0);
      try (Upload upload = log.uploads().nextUpload(0, log.lastStableOffset(11)).orElseThrow()) {
        assertThat(upload.batches().abortedTransactions())
            .extracting(each -> each.lastOffset())
            .containsExactly(10L);
        log.truncateFullyAndStartAt(upload.endOffset(), Optional.of(upload.producers()), 0);
      }
      assertThat(log.producers().getFirst().currentTxnStartOffset()).isZero();
    });
  }

  @Test
  void expiredRecordsStayUntilTheyAreUploadedOrNoTieredOnesPrecedeThem() {
    restarted.run(log -> {
      fill(log);
      Samples.directory(log).runRetentionCheck();
      assertThat(log.view().logStartOffset()).isZero();
      assertThat(log.uploads().backlog(8).closedSegments()).as("the idle segment").isOne();
      assertThat(startAfterRetention(log, OptionalLong.of(6))).isEqualTo(6);
    });
    restarted.run(log -> {
      assertThat(Samples.valuesOf(log)).isEqualTo(Samples.expected(6, 10));
      assertThat(startAfterRetention(log, OptionalLong.empty())).isEqualTo(10);
    });
  }

  @Test
  void anInheritedPolicyNeitherCompactsNorExpiresATieredLog() {
    new RestartedLog(Samples.config("cleanup.policy", "compact", "remote.storage.enable", "true"))
        .run(log -> {
          assertThat(log.config().isCompacted()).isFalse();
          fill(log);
          assertThat(startAfterRetention(log, OptionalLong.empty())).isZero();
        });
  }

  @Test
  void aMoveKeepsTheProducersOfTieredRecords() {
    restarted.run(log -> {
      fill(log);
      log.sealRolledSegments();
      startAfterRetention(log, OptionalLong.of(6));
      restarted.move(
          log,
          moved -> {
            assertThat(Samples.valuesOf(moved)).isEqualTo(Samples.expected(6, 10));
            assertKnowsTheFirstBatch(moved);
          });
    });
  }

  @Test
  void aCorruptSnapshotLeavesTheLogAsItIs() {
    restarted.run(log -> {
      fill(log);
      assertThatThrownBy(
              () -> log.truncateFullyAndStartAt(20, Optional.of(ByteBuffer.allocate(30)), 0))
          .hasMessageContaining("corrupt");
      assertThat(log.view().logEndOffset()).isEqualTo(10);
    });
  }

  @Test
  void onlyALogThatMayUseTheReserveGrowsOnAFullDisk() {
    SimulatedWorld world =
        new SimulatedWorld(1, SimulationOptions.defaults(), new SimulatedDisk(4 << 20));
    RunEnd end =
        world.run(() -> {
          try (LogDirectory directory = Samples.openWithoutJournal(world)) {
            PartitionLog log = directory.openOrCreate(Samples.ID, Samples.config());
            String value = "v".repeat(8_000);
            assertThatThrownBy(
                    () -> {
                      for (int i = 0; i < 1_000; i++) {
                        log.append(Samples.batch(value), CLIENT);
                      }
                    })
                .hasMessageContaining("the disk is full");
            log.allowUseOfReservedSpace();
            log.append(Samples.batch(value), CLIENT);
          }
        });
    assertThat(end).isEqualTo(RunEnd.FINISHED);
  }

  @ParameterizedTest
  @EnumSource(CrashMode.class)
  void aLogThatStartsAtTheTieredEndHasItsProducersAfterAPowerLoss(CrashMode mode) {
    RestartedLog.cutPowerEverywhere(
        CONFIG,
        mode,
        log -> {
          log.append(Samples.idempotent(5, 0, 0, 1), CLIENT);
          log.truncateFullyAndStartAt(100, Optional.of(log.parts().producers().snapshotAt(1)), 0);
          Samples.fill(log, 102);
        },
        log -> {
          if (log.view().logEndOffset() > 1) {
            assertThat(log.view().logStartOffset()).isEqualTo(100);
            assertKnowsTheFirstBatch(log);
          }
        });
  }
}
