package io.barnabas.log;

import static io.barnabas.log.Samples.CLIENT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.barnabas.log.disk.AtomicFiles;
import io.barnabas.log.partition.TransactionEnd;
import io.barnabas.log.producer.ProducerStates;
import io.barnabas.log.recovery.LogRepair;
import io.barnabas.log.recovery.OffsetRange;
import io.barnabas.log.segment.Segment;
import io.barnabas.log.segment.SegmentFiles;
import io.barnabas.log.settings.LogConfig;
import io.barnabas.log.tiered.Upload;
import io.barnabas.log.tiered.UploadBacklog;
import io.barnabas.world.Disk;
import io.barnabas.world.simulated.RunEnd;
import io.barnabas.world.simulated.SimulatedDisk;
import io.barnabas.world.simulated.SimulatedWorld;
import io.barnabas.world.simulated.SimulationOptions;
import io.barnabas.world.simulated.filesystem.CrashMode;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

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

  /** A follower takes its start offset from the leader, whose segments may end elsewhere. */
  @ParameterizedTest
  @ValueSource(ints = {2, 4, 9})
  @Tag("slow")
  void aPowerLossKeepsTheProducersBelowTheLocalStart(int startOffset) {
    for (CrashMode mode : CrashMode.values()) {
      RestartedLog.cutPowerEverywhere(
          CONFIG,
          mode,
          log -> {
            fill(log);
            Samples.flushed(log);
            loseSnapshots(log);
            log.raiseStartOffset(startOffset);
            PartitionLog.checkpointStartOffsets(List.of(log));
            startAfterRetention(log, OptionalLong.of(0));
          },
          log -> {
            if (log.view().logEndOffset() > 0) {
              assertKnowsTheFirstBatch(log);
            }
          });
    }
  }

  /** Leaves the files as a crash does that comes before the rolled segments are sealed. */
  private static void loseSnapshots(PartitionLog log) throws IOException {
    log.parts().maintenance().sealRolledSegments();
    SegmentFiles.deleteSnapshotsBelow(RestartedLog.world(log).disk(), Samples.FOLDER, 100);
  }

  @ParameterizedTest
  @ValueSource(ints = {2, 4, 6})
  void anUploadHasTheProducersBelowTheLocalStart(int startOffset) {
    restarted.run(log -> {
      fill(log);
      loseSnapshots(log);
      ByteBuffer expected = log.parts().producers().snapshotAt(8);
      log.raiseStartOffset(startOffset);
      assertThat(startAfterRetention(log, OptionalLong.of(0))).isEqualTo(startOffset);
      assertThat(log.parts().producers().snapshotAt(8)).isEqualTo(expected);
    });
  }

  @Test
  void aMissingSegmentBelowTheLocalStartCostsNoRecord() {
    SimulatedDisk disk = new SimulatedDisk(1L << 30);
    SimulatedWorld world = new SimulatedWorld(1, SimulationOptions.defaults(), disk);
    RunEnd end =
        world.run(() -> {
          try (LogDirectory directory = Samples.openWithoutJournal(world)) {
            PartitionLog log = directory.openOrCreate(Samples.ID, CONFIG);
            fill(log);
            Samples.flushed(log);
            loseSnapshots(log);
            log.raiseStartOffset(9);
          }
          SegmentFiles.delete(disk, Samples.FOLDER, 4);
          try (LogDirectory directory = Samples.openWithoutJournal(world)) {
            PartitionLog log = directory.openOrCreate(Samples.ID, CONFIG);
            assertThat(log.view().logStartOffset()).isEqualTo(9);
            assertThat(log.view().logEndOffset()).isEqualTo(10);
          }
        });
    assertThat(end).isEqualTo(RunEnd.FINISHED);
  }

  /** The load trusts the index, and only the replay of the producers reads the marker. */
  @Test
  void aRepairRemovesASegmentWithACorruptMarkerBelowTheLocalStart() {
    LogConfig config =
        Samples.config(
            "segment.bytes", "400", "remote.storage.enable", "true", "index.interval.bytes", "1");
    SimulatedDisk disk = new SimulatedDisk(1L << 30);
    SimulatedWorld world = new SimulatedWorld(1, SimulationOptions.defaults(), disk);
    RunEnd end =
        world.run(() -> {
          try (LogDirectory directory = Samples.openWithoutJournal(world)) {
            PartitionLog log = directory.openOrCreate(Samples.ID, config);
            log.endTransaction(new TransactionEnd(9, (short) 0, 0, false, 0), 0);
            Samples.fill(log, 12);
            Samples.flushed(log);
            loseSnapshots(log);
            log.raiseStartOffset(11);
          }
          disk.corrupt(Samples.FOLDER.resolve(Segment.name(0, ".log")), 70, 1);
          try (LogDirectory directory = Samples.openWithoutJournal(world)) {
            assertThatThrownBy(() -> directory.openOrCreate(Samples.ID, config))
                .hasMessageContaining("has a marker that does not match");
            LogRepair repair =
                directory.beginRepair(Samples.ID, config, 0, new OffsetRange(0, 1), 0);
            repair.survey(() -> {});
            PartitionLog log = directory.finishRepair(Samples.ID, config, repair, false);
            assertThat(repair.lostOffsets()).isEmpty();
            assertThat(log.view().logEndOffset()).isEqualTo(12);
          }
        });
    assertThat(end).isEqualTo(RunEnd.FINISHED);
  }

  @ParameterizedTest
  @EnumSource(CrashMode.class)
  void anInterruptedRestartWithoutASnapshotDoesNotBringOldProducersBack(CrashMode mode) {
    RestartedLog.cutPowerEverywhere(
        CONFIG,
        mode,
        log -> {
          fill(log);
          log.truncateFullyAndStartAt(100, 0);
        },
        log -> {
          if (log.view().logStartOffset() > 0) {
            assertThat(log.producers()).isEmpty();
          }
        });
  }

  /** The sealing of a segment retries its snapshot in this way after a full disk. */
  @Test
  void aFileThatIsWrittenAgainFromTheSameBufferIsWhole() {
    restarted.run(log -> {
      Disk disk = RestartedLog.world(log).disk();
      Path file = Samples.FOLDER.resolve(Segment.name(0, ".snapshot"));
      ByteBuffer snapshot = ProducerStates.emptySnapshot();
      AtomicFiles.replace(disk, file, snapshot);
      AtomicFiles.replace(disk, file, snapshot);
      assertThat(ProducerStates.isIntact(Disk.read(disk, file))).isTrue();
    });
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
