package io.barnabas.log;

import static io.barnabas.log.Samples.CLIENT;
import static io.barnabas.log.Samples.DIRECTORY;
import static io.barnabas.log.Samples.FOLDER;
import static io.barnabas.log.Samples.ID;
import static io.barnabas.log.Samples.batch;
import static io.barnabas.log.Samples.config;
import static io.barnabas.log.Samples.expected;
import static io.barnabas.log.Samples.fill;
import static io.barnabas.log.Samples.idempotent;
import static io.barnabas.log.Samples.log;
import static io.barnabas.log.Samples.open;
import static io.barnabas.log.Samples.openWithoutJournal;
import static io.barnabas.log.Samples.overwrite;
import static io.barnabas.log.Samples.valuesOf;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.barnabas.log.batch.Origin;
import io.barnabas.log.disk.AtomicFiles;
import io.barnabas.log.partition.AppendContext;
import io.barnabas.log.segment.CorruptLogException;
import io.barnabas.log.segment.EpochEnd;
import io.barnabas.log.segment.Segment;
import io.barnabas.log.settings.LogConfig;
import io.barnabas.world.simulated.RunEnd;
import io.barnabas.world.simulated.SimulatedDisk;
import io.barnabas.world.simulated.SimulatedWorld;
import io.barnabas.world.simulated.SimulationOptions;
import io.barnabas.world.simulated.filesystem.CrashMode;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A log opens only if it has all records below its recovery point. The others may be torn. */
class RecoveryTest {
  /** A batch of a value like "value-7" has 75 bytes, so a segment has four. */
  private static final LogConfig FOUR_A_SEGMENT = config("segment.bytes", "310");

  private static final int BATCH_BYTES = 75;
  private static final int LENGTH_FIELD = 11;
  private static final int IN_THE_VALUE = 72;

  private final SimulatedDisk disk = new SimulatedDisk(1L << 30);
  private long seed;

  private void run(Step step) {
    SimulatedWorld world = new SimulatedWorld(seed++, SimulationOptions.defaults(), disk);
    assertThat(world.run(() -> step.run(world))).isEqualTo(RunEnd.FINISHED);
  }

  private interface Step {
    void run(SimulatedWorld world) throws Exception;
  }

  /** Ten batches in three segments, closed cleanly: the recovery point is 10. */
  private void closedLog() {
    run(world -> {
      try (LogDirectory logs = open(world)) {
        fill(logs.openOrCreate(ID, FOUR_A_SEGMENT), 10);
      }
    });
  }

  /** The files of the log, without half-written ones. */
  private Map<Path, byte[]> content(SimulatedWorld world) throws IOException {
    Map<Path, byte[]> content = new TreeMap<>();
    for (Path name : world.disk().list(FOLDER)) {
      if (!name.toString().endsWith(".tmp")) {
        content.put(name, disk.content(FOLDER.resolve(name)));
      }
    }
    return content;
  }

  private void damaged(Path file, long position, long first, long last) {
    run(world -> {
      Map<Path, byte[]> before = content(world);
      try (LogDirectory logs = open(world)) {
        CorruptLogException e =
            catchThrowableOfType(
                CorruptLogException.class, () -> logs.openOrCreate(ID, FOUR_A_SEGMENT));
        assertThat(e.file()).isEqualTo(file);
        assertThat(e.position()).isEqualTo(position);
        assertThat(e.firstOffset()).isEqualTo(first);
        assertThat(e.lastOffset()).isEqualTo(last);
        assertThat(e).hasMessageContaining(file.toString());
        assertThat(logs.failure()).isEmpty();
      }
      assertThat(content(world)).usingRecursiveComparison().isEqualTo(before);
    });
  }

  private void whole() {
    run(world -> {
      try (LogDirectory logs = open(world)) {
        assertThat(valuesOf(logs.openOrCreate(ID, FOUR_A_SEGMENT))).isEqualTo(expected(0, 10));
      }
    });
  }

  @Test
  void damageBelowTheRecoveryPointIsNoTornTail() throws IOException {
    closedLog();
    disk.corrupt(log(8), BATCH_BYTES + LENGTH_FIELD, 0x40);
    damaged(log(8), BATCH_BYTES, 9, 9);
    // Not even at a second try, because the first one changed nothing.
    damaged(log(8), BATCH_BYTES, 9, 9);
    disk.corrupt(log(8), BATCH_BYTES + LENGTH_FIELD, 0x40);
    whole();
  }

  @Test
  void flippedBitInASealedSegmentWithoutIndexIsReported() throws IOException {
    closedLog();
    run(world -> world.disk().delete(FOLDER.resolve(Segment.name(4, ".index"))));
    disk.corrupt(log(4), BATCH_BYTES + IN_THE_VALUE, 1);
    damaged(log(4), BATCH_BYTES, 5, 5);
    disk.corrupt(log(4), BATCH_BYTES + IN_THE_VALUE, 1);
    whole();
  }

  @Test
  void bytesBehindTheLastBatchOfAFullSegmentCostNothing() {
    closedLog();
    run(world -> {
      try (var file = world.disk().openForAppend(log(4))) {
        file.append(ByteBuffer.allocate(30));
      }
    });
    whole();
    run(world -> assertThat(world.disk().size(log(4))).isEqualTo(4 * BATCH_BYTES));
  }

  @Test
  void batchesThatTheNextSegmentHasTooAreTruncated() throws IOException {
    closedLog();
    byte[] next = disk.content(log(8));
    run(world -> {
      try (var file = world.disk().openForAppend(log(4))) {
        file.append(ByteBuffer.wrap(next), ByteBuffer.allocate(3));
      }
    });
    whole();
    assertThat(disk.content(log(4))).hasSize(4 * BATCH_BYTES);
  }

  @Test
  void missingLastSegmentIsReported() {
    closedLog();
    run(world -> {
      for (Path name : world.disk().list(FOLDER)) {
        if (name.toString().startsWith("00000000000000000008.")) {
          world.disk().delete(FOLDER.resolve(name));
        }
      }
    });
    damaged(log(4), 4 * BATCH_BYTES, 8, 9);
  }

  @Test
  void missingSegmentInTheMiddleIsReported() {
    closedLog();
    run(world -> world.disk().delete(log(4)));
    damaged(log(4), 0, 4, 7);
  }

  @Test
  void shortenedSegmentIsReported() {
    closedLog();
    run(world -> {
      try (var file = world.disk().openForAppend(log(4))) {
        file.truncate(2 * BATCH_BYTES + 10);
      }
    });
    damaged(log(4), 2 * BATCH_BYTES, 6, 7);
  }

  /** Ten batches of which six were checkpointed, then a kill. */
  private void killedLog() {
    SimulatedWorld world = new SimulatedWorld(seed++, SimulationOptions.defaults(), disk);
    RunEnd end =
        world.run(() -> {
          LogDirectory logs = open(world);
          PartitionLog log = logs.openOrCreate(ID, FOUR_A_SEGMENT);
          fill(log, 6);
          world.threads().sleep(TimeUnit.SECONDS.toNanos(70));
          fill(log, 10);
          world.crash(CrashMode.KEEP_ALL);
        });
    assertThat(end).isEqualTo(RunEnd.CRASHED);
  }

  @Test
  void tailAboveTheRecoveryPointIsTruncatedAndBelowItIsNot() throws IOException {
    killedLog();
    disk.corrupt(log(4), BATCH_BYTES + LENGTH_FIELD, 0x40);
    damaged(log(4), BATCH_BYTES, 5, 5);
    disk.corrupt(log(4), BATCH_BYTES + LENGTH_FIELD, 0x40);
    disk.corrupt(log(4), 3 * BATCH_BYTES + IN_THE_VALUE, 1);
    run(world -> {
      try (LogDirectory logs = open(world)) {
        PartitionLog log = logs.openOrCreate(ID, FOUR_A_SEGMENT);
        assertThat(valuesOf(log)).isEqualTo(expected(0, 7));
        fill(log, 10);
      }
    });
    whole();
  }

  @Test
  void startAfterAKillReadsOnlyWhatIsAboveTheRecoveryPoint() throws IOException {
    LogConfig config = config("retention.ms", "-1");
    String large = "x".repeat(100_000);
    SimulatedWorld world = new SimulatedWorld(seed++, SimulationOptions.defaults(), disk);
    RunEnd end =
        world.run(() -> {
          PartitionLog log = open(world).openOrCreate(ID, config);
          log.append(idempotent(5, 0, 0, 3), CLIENT);
          for (int minute = 0; minute < 2; minute++) {
            for (int i = 0; i < 20; i++) {
              log.append(batch(large), CLIENT);
            }
            world.threads().sleep(TimeUnit.SECONDS.toNanos(61));
          }
          log.append(idempotent(5, 0, 3, 2), CLIENT);
          Samples.flushed(log);
          world.crash(CrashMode.KEEP_ALL);
        });
    assertThat(end).isEqualTo(RunEnd.CRASHED);
    // In the middle of a batch that a start does not read.
    disk.corrupt(log(0), 150_000, 1);
    run(second -> {
      assertThat(second.disk().list(FOLDER).stream().map(Path::toString))
          .contains(Segment.name(43, ".snapshot"), Segment.name(0, ".index"))
          .doesNotContain(Segment.name(23, ".snapshot"));
      try (LogDirectory logs = open(second)) {
        PartitionLog log = logs.openOrCreate(ID, config);
        assertThat(log.view().logEndOffset()).isEqualTo(45);
        assertThat(log.append(idempotent(5, 0, 3, 2), CLIENT).duplicate()).isTrue();
        assertThat(log.append(idempotent(5, 0, 5, 1), CLIENT).firstOffset()).isEqualTo(45);
      }
    });
  }

  /** At the last checkpoint all records on disk had been deleted. */
  @Test
  void damageInDeletedRecordsIsNoTornTail() throws IOException {
    SimulatedWorld world = new SimulatedWorld(seed++, SimulationOptions.defaults(), disk);
    RunEnd end =
        world.run(() -> {
          PartitionLog log = openWithoutJournal(world).openOrCreate(ID, config());
          fill(log, 5);
          log.parts().flushes().lockAndSaveEpochs();
          log.deleteRecordsBefore(5);
          fill(log, 10);
          world.crash(CrashMode.LOSE_UNFLUSHED);
        });
    assertThat(end).isEqualTo(RunEnd.CRASHED);
    disk.corrupt(log(0), BATCH_BYTES + IN_THE_VALUE, 1);
    damaged(log(0), BATCH_BYTES, 1, 1);
  }

  @Test
  @Tag("slow")
  void aLogThatGrowsFastDoesNotWaitForTheNextCheckpoint() {
    String value = "x".repeat(1_000_000);
    run(world -> {
      try (LogDirectory logs = open(world)) {
        PartitionLog log = logs.openOrCreate(ID, config());
        for (int i = 0; i < 68; i++) {
          log.append(batch(value), CLIENT);
        }
        world.threads().sleep(TimeUnit.SECONDS.toNanos(1));
        Path points = DIRECTORY.resolve("recovery-point-offset-checkpoint");
        assertThat(AtomicFiles.readOffsets(world.disk(), points))
            .containsEntry(ID.topicPartition(), 68L);
        assertThat(world.disk().exists(FOLDER.resolve(Segment.name(0, ".index")))).isTrue();
      }
    });
  }

  @Test
  void withoutRecoveryPointsOnlyTheLastSegmentMayBeTornAndOnlyByACrash() throws IOException {
    closedLog();
    Path points = DIRECTORY.resolve("recovery-point-offset-checkpoint");
    run(world -> overwrite(world, points, "0\n1\ntopic 0 te"));
    disk.corrupt(log(4), BATCH_BYTES + LENGTH_FIELD, 0x40);
    damaged(log(4), BATCH_BYTES, 5, 5);
    damaged(log(4), BATCH_BYTES, 5, 5);
    disk.corrupt(log(4), BATCH_BYTES + LENGTH_FIELD, 0x40);
    disk.corrupt(log(8), BATCH_BYTES + IN_THE_VALUE, 1);
    damaged(log(8), BATCH_BYTES, 9, Long.MAX_VALUE);
    run(world -> {
      overwrite(world, points, "0\n1\ntopic 0 te");
      world.disk().delete(DIRECTORY.resolve(".kafka_cleanshutdown"));
    });
    run(world -> {
      try (LogDirectory logs = open(world)) {
        PartitionLog log = logs.openOrCreate(ID, FOUR_A_SEGMENT);
        assertThat(valuesOf(log)).isEqualTo(expected(0, 9));
      }
    });
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"", "0\n", "1\n0\n", "0\n1\n", "0\n2\n3 0\n2 5\n", "0\n1\nx y\n", "\u0000"})
  void malformedEpochsAreReadFromTheBatches(String content) {
    run(world -> {
      try (LogDirectory logs = open(world)) {
        PartitionLog log = logs.openOrCreate(ID, FOUR_A_SEGMENT);
        fill(log, 3);
        log.append(batch("value-3"), new AppendContext(7, Origin.CLIENT));
      }
      overwrite(world, FOLDER.resolve("leader-epoch-checkpoint"), content);
    });
    run(world -> {
      try (LogDirectory logs = open(world)) {
        PartitionLog log = logs.openOrCreate(ID, FOUR_A_SEGMENT);
        assertThat(valuesOf(log)).isEqualTo(expected(0, 4));
        assertThat(log.endOffsetForEpoch(0)).isEqualTo(new EpochEnd(0, 3));
        assertThat(log.endOffsetForEpoch(7)).isEqualTo(new EpochEnd(7, 4));
      }
    });
  }

  /** The epochs are saved with a raised log start offset, which a crash can then take back. */
  @ParameterizedTest
  @ValueSource(strings = {"0\n2\n0 2\n7 3\n", "0\n1\n7 3\n", "0\n1\n7 5\n", "0\n0\n"})
  void epochsThatBeginAboveTheLogStartAreCompletedFromTheBatches(String content) {
    run(world -> {
      try (LogDirectory logs = open(world)) {
        PartitionLog log = logs.openOrCreate(ID, FOUR_A_SEGMENT);
        fill(log, 3);
        for (int offset = 3; offset < 7; offset++) {
          log.append(batch("value-" + offset), new AppendContext(7, Origin.CLIENT));
        }
      }
      overwrite(world, FOLDER.resolve("leader-epoch-checkpoint"), content);
    });
    run(world -> {
      try (LogDirectory logs = open(world)) {
        PartitionLog log = logs.openOrCreate(ID, FOUR_A_SEGMENT);
        assertThat(log.epochOf(0).value()).isZero();
        assertThat(log.endOffsetForEpoch(0)).isEqualTo(new EpochEnd(0, 3));
        assertThat(log.endOffsetForEpoch(7)).isEqualTo(new EpochEnd(7, 7));
      }
    });
  }

  @Test
  void whereLogsStartIsNotedThreeTimes() {
    closedLog();
    Path starts = DIRECTORY.resolve("log-start-offset-checkpoint");
    run(world -> {
      try (LogDirectory logs = open(world)) {
        assertThat(logs.openOrCreate(ID, FOUR_A_SEGMENT).deleteRecordsBefore(5)).isEqualTo(5);
      }
      overwrite(world, starts, "nonsense");
    });
    run(world -> {
      try (LogDirectory logs = open(world)) {
        assertThat(valuesOf(logs.openOrCreate(ID, FOUR_A_SEGMENT))).isEqualTo(expected(5, 10));
      }
      overwrite(world, starts, "nonsense");
      overwrite(world, starts.resolveSibling(starts.getFileName() + ".copy"), "nonsense");
    });
    run(world -> {
      try (LogDirectory logs = open(world)) {
        assertThat(valuesOf(logs.openOrCreate(ID, FOUR_A_SEGMENT))).isEqualTo(expected(5, 10));
      }
      overwrite(world, starts, "nonsense");
      overwrite(world, starts.resolveSibling(starts.getFileName() + ".copy"), "nonsense");
      overwrite(world, DIRECTORY.resolve("recovery-point-offset-checkpoint"), "nonsense");
    });
    // With the first remaining segment.
    run(world -> {
      try (LogDirectory logs = open(world)) {
        assertThat(valuesOf(logs.openOrCreate(ID, FOUR_A_SEGMENT))).isEqualTo(expected(4, 10));
      }
    });
  }

  /** The file as Kafka writes it, and as people change it. */
  @Test
  void aCheckpointNeedsNoChecksum() {
    closedLog();
    run(world -> {
      overwrite(world, DIRECTORY.resolve("log-start-offset-checkpoint"), "0\n1\ntopic 0 7\n");
      try (LogDirectory logs = open(world)) {
        assertThat(valuesOf(logs.openOrCreate(ID, FOUR_A_SEGMENT))).isEqualTo(expected(7, 10));
      }
    });
  }

  @Test
  void malformedProducerSnapshotIsReadFromTheBatches() {
    run(world -> {
      try (LogDirectory logs = open(world)) {
        logs.openOrCreate(ID, FOUR_A_SEGMENT).append(idempotent(5, 0, 0, 3), CLIENT);
      }
      overwrite(world, FOLDER.resolve(Segment.name(3, ".snapshot")), "nonsense");
    });
    run(world -> {
      try (LogDirectory logs = open(world)) {
        PartitionLog log = logs.openOrCreate(ID, FOUR_A_SEGMENT);
        assertThat(log.append(idempotent(5, 0, 0, 3), CLIENT).duplicate()).isTrue();
        assertThat(log.append(idempotent(5, 0, 3, 1), CLIENT).firstOffset()).isEqualTo(3);
      }
    });
  }

  @Test
  void producerOfABatchThatTheLogBeginsWithinIsKnown() {
    run(world -> {
      try (LogDirectory logs = open(world)) {
        PartitionLog log = logs.openOrCreate(ID, FOUR_A_SEGMENT);
        log.append(idempotent(5, 0, 0, 3), CLIENT);
        Samples.flushed(log);
        log.deleteRecordsBefore(1);
      }
      world.disk().delete(FOLDER.resolve(Segment.name(3, ".snapshot")));
    });
    run(world -> {
      try (LogDirectory logs = open(world)) {
        PartitionLog log = logs.openOrCreate(ID, FOUR_A_SEGMENT);
        assertThat(log.append(idempotent(5, 0, 0, 3), CLIENT).duplicate()).isTrue();
      }
    });
  }

  @Test
  void aFolderWithoutATopicIdIsLeftAlone() {
    closedLog();
    run(world -> {
      overwrite(world, DIRECTORY.resolve("recovery-point-offset-checkpoint"), "0\n0\n");
      overwrite(world, FOLDER.resolve("partition.metadata"), "version: 0\ntopic_id: ???");
      Map<Path, byte[]> before = content(world);
      try (LogDirectory logs = open(world)) {
        assertThat(logs.storedPartitions()).isEmpty();
        assertThatThrownBy(() -> logs.openOrCreate(ID, FOUR_A_SEGMENT))
            .isInstanceOf(IOException.class)
            .hasMessageContaining("partition.metadata");
      }
      assertThat(content(world)).usingRecursiveComparison().isEqualTo(before);
      world.disk().delete(FOLDER.resolve("partition.metadata"));
      try (LogDirectory logs = open(world)) {
        assertThatThrownBy(() -> logs.openOrCreate(ID, FOUR_A_SEGMENT))
            .isInstanceOf(IOException.class)
            .hasMessageContaining("partition.metadata");
      }
      assertThat(List.copyOf(content(world).keySet())).hasSize(before.size() - 1);
    });
  }
}
