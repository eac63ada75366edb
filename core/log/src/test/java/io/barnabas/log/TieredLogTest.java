package io.barnabas.log;

import static io.barnabas.log.Samples.CLIENT;
import static io.barnabas.log.TieredSamples.CONFIG;
import static io.barnabas.log.TieredSamples.assertKnowsTheFirstBatch;
import static io.barnabas.log.TieredSamples.beginTransaction;
import static io.barnabas.log.TieredSamples.fill;
import static io.barnabas.log.TieredSamples.fillWithoutSnapshots;
import static io.barnabas.log.TieredSamples.snapshotFile;
import static io.barnabas.log.TieredSamples.startAfterRetention;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.barnabas.log.partition.TransactionEnd;
import io.barnabas.log.settings.LogConfig;
import io.barnabas.log.settings.LogDirectoryOptions;
import io.barnabas.log.tiered.Upload;
import io.barnabas.log.tiered.UploadBacklog;
import io.barnabas.world.World;
import io.barnabas.world.simulated.DiskOperation;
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
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The local part of a tiered partition. */
class TieredLogTest {
  private final RestartedLog restarted = new RestartedLog(CONFIG);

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
  void uploadedRecordsWithFutureTimestampsLeaveTheDiskByTheTimeOfTheirWrite() {
    LogConfig oneMinute =
        Samples.config("remote.storage.enable", "true", "local.retention.ms", "60000");
    new RestartedLog(oneMinute)
        .run(log -> {
          World world = RestartedLog.world(log);
          long futureMs = world.clock().wallTimeMillis() + TimeUnit.MINUTES.toMillis(30);
          log.append(Compacted.batch(Compacted.keyed(futureMs, "k", "v")), CLIENT);
          Samples.flushed(log);
          assertThat(startAfterRetention(log, OptionalLong.of(1))).isZero();
          world.threads().sleep(TimeUnit.SECONDS.toNanos(61));
          assertThat(startAfterRetention(log, OptionalLong.of(1))).isEqualTo(1);
        });
  }

  @Test
  void anUploadHasTheTransactionsThatAreAbortedInLaterSegments() {
    restarted.run(log -> {
      beginTransaction(log);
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
            fillWithoutSnapshots(log);
            log.raiseStartOffset(startOffset);
            // Any other log of the data directory can cause a checkpoint at this time.
            log.parts().context().directory.checkpoint();
            PartitionLog.checkpointStartOffsets(List.of(log));
            assertThat(log.checkpointedStartOffset()).isEqualTo(startOffset);
            startAfterRetention(log, OptionalLong.of(0));
          },
          TieredLogTest::assertKnowsTheFirstBatchUnlessLost);
    }
  }

  @ParameterizedTest
  @EnumSource(CrashMode.class)
  void aPowerLossKeepsTheProducersBelowTheLocalStartWithDeferredFsync(CrashMode mode) {
    RestartedLog.cutPowerEverywhere(
        Samples.config("remote.storage.enable", "true", "flush.messages", "1000"),
        mode,
        log -> {
          fill(log);
          log.deleteRecordsBefore(9);
        },
        TieredLogTest::assertKnowsTheFirstBatchUnlessLost);
  }

  private static void assertKnowsTheFirstBatchUnlessLost(PartitionLog log) throws IOException {
    if (log.view().logEndOffset() > 0) {
      assertKnowsTheFirstBatch(log);
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {2, 4, 6})
  void anUploadHasTheProducersBelowTheLocalStart(int startOffset) {
    restarted.run(log -> {
      fillWithoutSnapshots(log);
      ByteBuffer expected = log.parts().producers().snapshotAt(8);
      log.raiseStartOffset(startOffset);
      assertThat(log.parts().producers().snapshotAt(8)).isEqualTo(expected);
      assertThat(startAfterRetention(log, OptionalLong.of(0))).isEqualTo(startOffset);
      assertThat(log.parts().producers().snapshotAt(8)).isEqualTo(expected);
    });
  }

  @Test
  void aTruncationKeepsTheProducersBelowAStartThatWasJustRaised() {
    restarted.run(log -> {
      fillWithoutSnapshots(log);
      log.raiseStartOffset(6);
      log.truncateTo(9, 0);
      assertKnowsTheFirstBatch(log);
    });
    restarted.run(log -> {
      assertThat(log.view().logStartOffset()).isEqualTo(6);
      assertKnowsTheFirstBatch(log);
    });
  }

  @Test
  void aLogThatWasTrimmedBeforeItWasTieredKeepsTheProducersFromThereOn() {
    restarted.run(log -> {
      log.updateConfig(Samples.config());
      Samples.fill(log, 1);
      log.deleteRecordsBefore(1);
      log.updateConfig(CONFIG);
      log.append(Samples.idempotent(5, 0, 0, 1), CLIENT);
      Samples.fill(log, 3);
      log.deleteRecordsBefore(2);
      log.deleteRecordsBefore(3);
      assertThat(restarted.disk().exists(snapshotFile(1))).isTrue();
      assertThat(restarted.disk().exists(snapshotFile(2))).as("a needless snapshot").isFalse();
      Samples.fill(log, 6);
    });
    restarted.run(log -> {
      // The load has used the newer snapshot at offset 4, which the truncation removes.
      log.truncateTo(3, 0);
      assertKnowsTheFirstBatch(log);
    });
  }

  @Test
  void aMoveKeepsTheProducersOfATopicThatBecomesTieredMeanwhile() {
    restarted.run(log -> {
      log.updateConfig(Samples.config());
      fill(log);
      try (LogDirectory target =
          LogDirectory.open(
              RestartedLog.world(log), Path.of("/other"), LogDirectoryOptions.defaults())) {
        LogMove move = LogMove.begin(log, target);
        assertThat(move.copy(log, 1 << 20)).isPositive();
        log.updateConfig(CONFIG);
        log.deleteRecordsBefore(2);
        move.finish(log, Samples.directory(log));
        PartitionLog moved = target.openOrCreate(Samples.ID, CONFIG);
        assertThat(moved.view().logStartOffset()).isEqualTo(2);
        assertKnowsTheFirstBatch(moved);
      }
    });
  }

  @Test
  void aRefusedRestartDoesNotCheckpointAStartWithoutItsSnapshot() {
    restarted.run(log -> {
      fillWithoutSnapshots(log);
      log.raiseStartOffset(6);
      restarted
          .disk()
          .refuseAlways(DiskOperation.APPEND, it -> it.toString().contains("checkpoint"));
      assertThatThrownBy(() -> log.truncateFullyAndStartAt(100, 0))
          .hasMessageContaining("cannot be truncated");
      restarted.disk().heal();
      log.parts().context().directory.checkpoint();
      assertThat(log.checkpointedStartOffset()).isZero();
    });
    restarted.run(TieredSamples::assertKnowsTheFirstBatch);
  }

  @Test
  void aFullDiskDoesNotDelayTheRemovalOfUploadedSegments() {
    restarted.run(log -> {
      // The reserve is written a few seconds after the directory is opened.
      RestartedLog.world(log).threads().sleep(TimeUnit.SECONDS.toNanos(10));
      fillWithoutSnapshots(log);
      restarted.disk().refuseAlways(DiskOperation.APPEND, it -> it.toString().contains("snapshot"));
      assertThat(startAfterRetention(log, OptionalLong.of(8))).isEqualTo(8);
      assertThat(restarted.disk().exists(snapshotFile(8))).isFalse();
      assertThat(restarted.disk().exists(Samples.log(4))).isFalse();
      assertThat(restarted.disk().exists(Samples.DIRECTORY.resolve("reserve"))).isTrue();
      restarted.disk().heal();
    });
  }

  @Test
  void theStartOffsetWaitsForItsSnapshotWhileTooManyFilesAreOpen() {
    restarted.run(log -> {
      fillWithoutSnapshots(log);
      restarted.disk().limitOpenFiles(0);
      assertThatThrownBy(() -> log.deleteRecordsBefore(8))
          .hasMessageContaining("cannot be checkpointed now");
      restarted.disk().limitOpenFiles(Integer.MAX_VALUE);
      log.parts().context().directory.checkpoint();
      assertThat(log.checkpointedStartOffset()).isZero();
      startAfterRetention(log, OptionalLong.of(0));
      assertThat(log.checkpointedStartOffset()).isEqualTo(8);
    });
    restarted.run(TieredSamples::assertKnowsTheFirstBatch);
  }

  @ParameterizedTest
  @EnumSource(CrashMode.class)
  void anInterruptedRestartWithoutASnapshotHasTheProducersOfItsRecords(CrashMode mode) {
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
          } else {
            assertKnowsTheFirstBatchUnlessLost(log);
          }
        });
  }

  @ParameterizedTest
  @EnumSource(CrashMode.class)
  void aRestartRightAfterTheStartWasRaisedUsesNoOffsetTwice(CrashMode mode) {
    AtomicBoolean isFilled = new AtomicBoolean();
    RestartedLog.cutPowerEverywhere(
        CONFIG,
        mode,
        log -> {
          fill(log);
          isFilled.set(true);
          log.raiseStartOffset(10);
          log.truncateFullyAndStartAt(100, 0);
        },
        log -> {
          if (isFilled.getAndSet(false)) {
            assertThat(log.view().logEndOffset()).isIn(10L, 100L);
          }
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
