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
import io.barnabas.log.segment.Segment;
import io.barnabas.log.segment.SegmentFiles;
import io.barnabas.log.settings.LogConfig;
import io.barnabas.log.settings.LogDirectoryOptions;
import io.barnabas.log.tiered.Upload;
import io.barnabas.world.World;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.record.internal.Records;
import org.junit.jupiter.api.Test;

/** Retention, uploads and moves of a tiered log whose local files are corrupt. */
class CorruptTieredLogTest {
  private final RestartedLog restarted = new RestartedLog(CONFIG);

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
  void aSnapshotIsNotBuiltFromASegmentThatCannotBeReadToItsEnd() {
    restarted.run(log -> {
      fillWithoutSnapshots(log);
      restarted.disk().corrupt(Samples.log(0), Records.SIZE_OFFSET, 0x40);
      assertThatThrownBy(() -> log.parts().producers().snapshotAt(8))
          .hasMessageContaining("invalid length");
      assertThat(startAfterRetention(log, OptionalLong.of(8))).isEqualTo(8);
      assertThat(restarted.disk().exists(Samples.log(0))).isFalse();
    });
  }

  /**
   * Corrupts the length of a transaction's marker, and leaves a batch of producer 5 above the start
   * offset. Reads begin at the index entry of the start offset, so nothing reports the corruption.
   */
  private void corruptBelowTheStart(PartitionLog log) throws IOException {
    // The marker's timestamp is much later than the records', and must not roll the segment.
    log.updateConfig(
        LogConfig.of(
            Map.of(
                "segment.bytes", "300",
                "segment.ms", String.valueOf(Long.MAX_VALUE),
                "remote.storage.enable", "true",
                "index.interval.bytes", "100")));
    beginTransaction(log);
    long markerPosition = log.sizeBytes();
    log.endTransaction(new TransactionEnd(9, (short) 0, 0, true, 0), 0);
    Samples.fill(log, 3);
    log.append(Samples.idempotent(5, 0, 0, 1), CLIENT);
    Samples.fill(log, 10);
    log.sealRolledSegments();
    log.deleteRecordsBefore(3);
    restarted.disk().corrupt(Samples.log(0), markerPosition + Records.SIZE_OFFSET, 0x40);
  }

  @Test
  void corruptionBelowTheStartDoesNotStopAMove() {
    restarted.run(log -> {
      corruptBelowTheStart(log);
      restarted.move(
          log,
          moved -> {
            assertThat(moved.view().logStartOffset()).isEqualTo(3);
            assertThat(moved.lastStableOffset(10)).isEqualTo(10);
            assertThat(moved.view().logEndOffset()).isEqualTo(10);
            assertKnowsTheFirstBatch(moved);
          });
    });
  }

  @Test
  void corruptionBelowTheStartDoesNotStopAnUpload() {
    restarted.run(log -> {
      corruptBelowTheStart(log);
      Samples.overwrite(RestartedLog.world(log), snapshotFile(4), "");
      try (Upload upload = log.uploads().nextUpload(3, 10).orElseThrow()) {
        assertThat(List.of(upload.baseOffset(), upload.endOffset())).containsExactly(3L, 4L);
        log.truncateFullyAndStartAt(upload.endOffset(), Optional.of(upload.producers()), 0);
      }
      assertThat(log.producers()).as("without the one whose marker is corrupt").hasSize(1);
      assertKnowsTheFirstBatch(log);
    });
  }

  @Test
  void aMoveRefusesACopyThatItFindsCorruptAtTheEnd() {
    restarted.run(log -> {
      fill(log);
      World world = RestartedLog.world(log);
      try (LogDirectory target =
          LogDirectory.open(world, Path.of("/other"), LogDirectoryOptions.defaults())) {
        LogMove move = LogMove.begin(log, target);
        while (move.endOffset() < 10) {
          assertThat(move.copy(log, 150)).isPositive();
        }
        // The copy's idle files are closed meanwhile, so that it must open the replaced one.
        world.threads().sleep(TimeUnit.MINUTES.toNanos(1));
        Path copy = target.listFutureLogs().getFirst().folder();
        SegmentFiles.deleteSnapshotsBelow(world.disk(), copy, 100);
        Samples.overwrite(world, copy.resolve(Segment.name(0, ".log")), "other");
        log.deleteRecordsBefore(8);
        assertThatThrownBy(() -> move.finish(log, Samples.directory(log)))
            .hasMessageContaining("is not whole");
        assertThat(move.canContinue()).isFalse();
        move.cancel();
        assertThat(Samples.valuesOf(log)).isEqualTo(Samples.expected(8, 10));
      }
    });
  }

  @Test
  void aCorruptSnapshotIsWrittenAgainBeforeItsRecordsAreRemoved() {
    restarted.run(log -> {
      fillWithoutSnapshots(log);
      Samples.overwrite(RestartedLog.world(log), snapshotFile(8), "");
      assertThat(startAfterRetention(log, OptionalLong.of(8))).isEqualTo(8);
    });
    restarted.run(TieredSamples::assertKnowsTheFirstBatch);
  }

  @Test
  void aCorruptMarkerDoesNotDelayTheRemovalOfUploadedSegments() {
    restarted.run(log -> {
      log.endTransaction(new TransactionEnd(9, (short) 0, 0, false, 0), 0);
      fillWithoutSnapshots(log);
      restarted.disk().corrupt(Samples.log(0), 70, 1);
      assertThat(startAfterRetention(log, OptionalLong.of(9))).isEqualTo(9);
      assertThat(restarted.disk().exists(Samples.log(0))).isFalse();
      assertThat(Samples.valuesOf(log)).isEqualTo(Samples.expected(9, 10));
    });
  }
}
