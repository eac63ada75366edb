package io.barnabas.log;

import static io.barnabas.log.Samples.DIRECTORY;
import static io.barnabas.log.Samples.FOLDER;
import static io.barnabas.log.Samples.ID;
import static io.barnabas.log.Samples.config;
import static io.barnabas.log.Samples.expected;
import static io.barnabas.log.Samples.fill;
import static io.barnabas.log.Samples.flushed;
import static io.barnabas.log.Samples.log;
import static io.barnabas.log.Samples.openWithoutJournal;
import static io.barnabas.log.Samples.valuesOf;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.barnabas.log.directory.DeferredFsyncTopics;
import io.barnabas.log.recovery.LogRepair;
import io.barnabas.log.recovery.OffsetRange;
import io.barnabas.log.recovery.Opening;
import io.barnabas.log.recovery.Reliance;
import io.barnabas.log.segment.CorruptLogException;
import io.barnabas.log.segment.LogCondition;
import io.barnabas.log.settings.LogConfig;
import io.barnabas.world.DiskFile;
import io.barnabas.world.simulated.RunEnd;
import io.barnabas.world.simulated.SimulatedDisk;
import io.barnabas.world.simulated.SimulatedWorld;
import io.barnabas.world.simulated.SimulationOptions;
import io.barnabas.world.simulated.filesystem.CrashMode;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Recovery tells a loss from a torn write. The log has ten batches, four in a segment. */
class LostRecordsTest {
  private static final int BATCH_BYTES = 75;
  private static final int IN_THE_VALUE = 72;
  private static final LogConfig CONFIG = config("segment.bytes", "310", "retention.ms", "-1");

  /** For the only in-sync replica of a partition in leader epoch 1. */
  private static final Opening LAST = new Opening(Opening.Tail.TRUNCATE, 1, Reliance.SOLE, true);

  enum Stop {
    CLEAN,
    /** After the high watermark was checkpointed, and before the recovery point was. */
    CRASH,
    /** Before the high watermark was checkpointed. */
    SUDDEN
  }

  private interface Step {
    void run(SimulatedWorld world, LogDirectory logs) throws Exception;
  }

  private final SimulatedDisk disk = new SimulatedDisk(1L << 30);
  private long seed;

  private void run(Stop stop, Step step) {
    SimulatedWorld world = new SimulatedWorld(seed++, SimulationOptions.defaults(), disk);
    RunEnd end =
        world.run(() -> {
          LogDirectory logs = openWithoutJournal(world);
          step.run(world, logs);
          if (stop == Stop.CLEAN) {
            logs.close();
          } else {
            world.threads().sleep(TimeUnit.SECONDS.toNanos(stop == Stop.CRASH ? 6 : 0));
            world.crash(CrashMode.LOSE_UNFLUSHED);
          }
        });
    assertThat(end).isEqualTo(stop == Stop.CLEAN ? RunEnd.FINISHED : RunEnd.CRASHED);
  }

  private void written(Stop stop) {
    run(
        stop,
        (world, logs) -> {
          PartitionLog log = logs.openOrCreate(ID, CONFIG);
          world.threads().sleep(TimeUnit.SECONDS.toNanos(1));
          fill(log, 10);
          flushed(log);
          log.watchHighWatermark(() -> 10);
        });
  }

  private List<Path> segments(Path folder) throws IOException {
    return disk.list(folder).stream()
        .filter(name -> name.toString().endsWith(".log"))
        .map(folder::resolve)
        .toList();
  }

  private long bytesIn(Path folder) throws IOException {
    long bytes = 0;
    for (Path file : disk.isDirectory(folder) ? segments(folder) : List.<Path>of()) {
      bytes += disk.size(file);
    }
    return bytes;
  }

  private long bytesSetAside() throws IOException {
    long bytes = 0;
    for (Path name : disk.list(DIRECTORY)) {
      bytes += name.toString().endsWith("-damaged") ? bytesIn(DIRECTORY.resolve(name)) : 0;
    }
    return bytes;
  }

  private void remove(Path folder, String prefix) throws IOException {
    for (Path name : disk.list(folder)) {
      if (name.toString().startsWith(prefix)) {
        disk.delete(folder.resolve(name));
      }
    }
    disk.fsyncDirectory(folder);
  }

  private void removeFolder() throws IOException {
    remove(FOLDER, "");
    remove(DIRECTORY, FOLDER.getFileName().toString());
  }

  /** Also at a second start. */
  private void isRefused(Path file) throws IOException {
    long bytes = bytesIn(FOLDER);
    for (int start = 0; start < 2; start++) {
      run(
          Stop.CLEAN,
          (_, logs) ->
              assertThatThrownBy(() -> logs.openOrCreate(ID, CONFIG, LAST))
                  .isInstanceOf(CorruptLogException.class)
                  .hasMessageContaining(file.getFileName().toString()));
    }
    assertThat(bytesIn(FOLDER)).isEqualTo(bytes);
  }

  private void opensWith(List<String> values) {
    run(
        Stop.CLEAN,
        (_, logs) -> assertThat(valuesOf(logs.openOrCreate(ID, CONFIG, LAST))).isEqualTo(values));
  }

  @ParameterizedTest
  @EnumSource(Stop.class)
  void aLostFolderIsNoNewLog(Stop stop) throws IOException {
    written(stop);
    removeFolder();
    isRefused(FOLDER);
  }

  @Test
  void aLostFolderBeginsEmptyIfNothingReliesOnIt() throws IOException {
    written(Stop.CLEAN);
    removeFolder();
    run(Stop.CLEAN, (_, logs) -> assertThat(valuesOf(logs.openOrCreate(ID, CONFIG))).isEmpty());
  }

  @Test
  void theEntriesOfAnEarlierTopicOfThatNameAreNoEvidence() throws IOException {
    written(Stop.CLEAN);
    removeFolder();
    TopicIdPartition later = new TopicIdPartition(new Uuid(-5, -6), ID.topicPartition());
    run(
        Stop.CLEAN,
        (_, logs) -> assertThat(valuesOf(logs.openOrCreate(later, CONFIG, LAST))).isEmpty());
  }

  @Test
  void theCheckpointOfAnEarlierVersionIsBelievedByTheName() throws IOException {
    written(Stop.CLEAN);
    removeFolder();
    remove(DIRECTORY, "recovery-point");
    try (DiskFile file =
        disk.openForAppend(DIRECTORY.resolve("recovery-point-offset-checkpoint"))) {
      file.append(UTF_8.encode("0\n1\ntopic 0 10\n"));
    }
    run(Stop.CLEAN, (_, logs) -> logs.recordExpectedLog(ID));
    isRefused(FOLDER);
  }

  @ParameterizedTest
  @CsvSource({"CLEAN, 0", "CLEAN, 4", "CLEAN, 8", "CRASH, 0", "CRASH, 4", "CRASH, 8"})
  void aSegmentIsLostWithAllItsFiles(Stop stop, long base) throws IOException {
    written(stop);
    remove(FOLDER, log(base).getFileName().toString().replace(".log", ""));
    isRefused(log(base));
  }

  /** In the value, the base offset and the leader epoch of the last batch and of another. */
  @ParameterizedTest
  @CsvSource({"8, 1, 72", "8, 1, 5", "8, 1, 7", "8, 1, 14", "4, 1, 72", "4, 1, 5", "4, 1, 14"})
  void aFlippedBitBelowTheHighWatermarkIsNoTornWrite(long base, int batch, int position)
      throws IOException {
    written(Stop.CRASH);
    disk.corrupt(log(base), (long) batch * BATCH_BYTES + position, 2);
    isRefused(log(base));
  }

  @Test
  void aFileThatEndsBelowTheHighWatermarkIsNotTorn() throws IOException {
    written(Stop.CRASH);
    try (DiskFile file = disk.openForAppend(log(8))) {
      file.truncate(BATCH_BYTES);
      file.fsync();
    }
    isRefused(log(8));
  }

  /** No checkpoint has these records. A wrong offset or epoch must not enter the log. */
  @ParameterizedTest
  @CsvSource({"8, 1, 5", "8, 1, 14", "8, 0, 5", "0, 1, 72"})
  void aPossiblyTornTailIsSetAside(long base, int batch, int position) throws IOException {
    written(Stop.SUDDEN);
    disk.corrupt(log(base), (long) batch * BATCH_BYTES + position, 1);
    int good = (int) base + batch;
    opensWith(expected(0, good));
    assertThat(bytesSetAside()).isEqualTo((10L - good) * BATCH_BYTES);
  }

  @Test
  void aChangedLastBatchIsLeftToTheOtherReplicasToJudge() throws IOException {
    written(Stop.SUDDEN);
    disk.corrupt(log(8), BATCH_BYTES + IN_THE_VALUE, 1);
    run(
        Stop.CLEAN,
        (_, logs) ->
            assertThatThrownBy(
                    () -> logs.openOrCreate(ID, CONFIG, LAST.withTail(Opening.Tail.KEEP)))
                .isInstanceOfSatisfying(
                    CorruptLogException.class,
                    e -> assertThat(e.condition()).isEqualTo(LogCondition.AMBIGUOUS_TAIL)));
  }

  @Test
  void aTornWriteIsDroppedAlsoIfACleanStopCameBeforeItsRecovery() throws IOException {
    run(
        Stop.SUDDEN,
        (_, logs) -> {
          PartitionLog log = logs.openOrCreate(ID, CONFIG);
          fill(log, 10);
          flushed(log);
        });
    try (DiskFile file = disk.openForAppend(log(8))) {
      file.truncate(BATCH_BYTES + IN_THE_VALUE);
      file.fsync();
    }
    run(Stop.CLEAN, (_, _) -> {});
    opensWith(expected(0, 9));
    assertThat(bytesSetAside()).isZero();
  }

  @ParameterizedTest
  @ValueSource(longs = {0, 8})
  void afterACleanStopNothingIsTornEvenWithoutCheckpoints(long base) throws IOException {
    written(Stop.CLEAN);
    remove(DIRECTORY, "re");
    remove(FOLDER, log(base).getFileName().toString().replace(".log", ".index"));
    disk.corrupt(log(base), BATCH_BYTES + IN_THE_VALUE, 1);
    isRefused(log(base));
  }

  @Test
  void deletedRecordsStayDeletedWithTheCopyOfTheStartsAlone() throws IOException {
    written(Stop.CLEAN);
    run(Stop.CLEAN, (_, logs) -> logs.openOrCreate(ID, CONFIG).deleteRecordsBefore(5));
    disk.delete(DIRECTORY.resolve("log-start-offset-checkpoint"));
    remove(DIRECTORY, "recovery-point");
    opensWith(expected(5, 10));
  }

  @ParameterizedTest
  @ValueSource(strings = {"missing", "empty"})
  void theCheckpointNamesTheTopicOfAFolderThatDoesNot(String how) throws IOException {
    written(Stop.CLEAN);
    remove(FOLDER, "partition.metadata");
    if (how.equals("empty")) {
      disk.openForAppend(FOLDER.resolve("partition.metadata")).close();
    }
    opensWith(expected(0, 10));
  }

  /** A power loss at any step of it leaves a log that the same command repairs. */
  @ParameterizedTest
  @CsvSource({"0, 72", "4, 5", "4, 14", "8, 11"})
  void anAcceptedLossKeepsEveryOtherRecordAndUsesNoOffsetTwice(long base, int position)
      throws IOException {
    written(Stop.CLEAN);
    disk.corrupt(log(base), BATCH_BYTES + position, 2);
    List<String> left = new ArrayList<>(expected(0, 10));
    left.remove((int) base + 1);
    RunEnd end = RunEnd.CRASHED;
    for (int operation = 0; end == RunEnd.CRASHED; operation++) {
      SimulatedWorld world = new SimulatedWorld(seed++, SimulationOptions.defaults(), disk);
      long cut = operation;
      end =
          world.run(() -> {
            LogDirectory logs = openWithoutJournal(world);
            disk.crashAtOperation(disk.operations() + cut, CrashMode.RANDOM);
            PartitionLog log = salvage(logs);
            assertThat(valuesOf(log)).isEqualTo(left);
            assertThat(log.view().logEndOffset()).isEqualTo(10);
            logs.close();
            disk.crashAtOperation(Long.MAX_VALUE, CrashMode.RANDOM);
          });
    }
    opensWith(left);
    assertThat(bytesSetAside()).isGreaterThanOrEqualTo(BATCH_BYTES);
  }

  @Test
  void anAcceptedLossNamesTheLostOffsetsAndSetsOnlyTheirBytesAside() throws IOException {
    written(Stop.CLEAN);
    disk.corrupt(log(0), BATCH_BYTES + IN_THE_VALUE, 1);
    remove(FOLDER, log(4).getFileName().toString());
    run(
        Stop.CLEAN,
        (_, logs) -> {
          salvage(logs);
          assertThat(logs.setAsideFolders())
              .map(it -> it.reason())
              .containsExactlyInAnyOrder(
                  "The offsets 1 to 1, 4 to 7 were skipped, because no available replica could read"
                      + " them.");
        });
    assertThat(bytesSetAside()).isEqualTo(BATCH_BYTES);
  }

  @Test
  void anAcceptedLossOfTheFolderGoesOnAtItsEnd() throws IOException {
    written(Stop.CRASH);
    removeFolder();
    run(Stop.SUDDEN, (_, logs) -> salvage(logs));
    run(
        Stop.CLEAN,
        (_, logs) -> {
          PartitionLog log = logs.openOrCreate(ID, CONFIG, LAST);
          assertThat(log.view().logEndOffset()).isEqualTo(10);
          assertThat(valuesOf(log)).isEmpty();
        });
  }

  @ParameterizedTest
  @CsvSource({"2, false, 8", "6, false, 4", "2, true, 8", "7, false, 0", "12, true, 0"})
  void aTruncationBelowTheHighWatermarkSetsTheRecordsAside(int offset, boolean fully, int kept)
      throws IOException {
    written(Stop.CLEAN);
    run(
        Stop.CRASH,
        (_, logs) -> {
          PartitionLog log = logs.openOrCreate(ID, CONFIG);
          log.watchHighWatermark(() -> 7);
          if (fully) {
            log.truncateFullyAndStartAt(offset, 0);
          } else {
            log.truncateTo(offset, 0);
          }
        });
    assertThat(bytesSetAside()).isEqualTo((long) kept * BATCH_BYTES);
    opensWith(expected(0, fully ? 0 : offset));
  }

  /** Retention has checkpointed one start, and a mirror raises it further before the removal. */
  @Test
  void segmentsGoOnlyBelowTheCheckpointedStart() throws IOException {
    written(Stop.CLEAN);
    run(
        Stop.SUDDEN,
        (_, logs) -> {
          PartitionLog log = logs.openOrCreate(ID, CONFIG);
          log.deleteRecordsBefore(4);
          log.raiseStartOffset(8);
          log.removeSegmentsBelowStart();
          disk.fsyncDirectory(FOLDER);
        });
    opensWith(expected(4, 10));
  }

  @Test
  void theHighWatermarkIsNoEvidenceIfTooManyTopicsWereNotFsyncedToNameThem() throws IOException {
    written(Stop.CRASH);
    remove(FOLDER, log(8).getFileName().toString());
    try (DiskFile file = disk.openForAppend(DIRECTORY.resolve("unforced-topics"))) {
      file.append(UTF_8.encode("0\n1\n*\n"));
    }
    opensWith(expected(0, 8));
  }

  @Test
  void aCorruptJournalLeavesTheHighWatermarkAsEvidence() throws IOException {
    written(Stop.CRASH);
    remove(FOLDER, log(8).getFileName().toString());
    new DeferredFsyncTopics(disk, DIRECTORY).markAllTopicsAffected();
    isRefused(log(8));
  }

  @Test
  void afterACrashAnEligibleReplicaSetsAsideWhatIsAboveItsOldHighWatermark() throws IOException {
    written(Stop.SUDDEN);
    run(Stop.CLEAN, (_, logs) -> logs.openOrCreate(ID, CONFIG, LAST).truncateTo(9, 0));
    assertThat(bytesSetAside()).isEqualTo(BATCH_BYTES);
  }

  @Test
  void theOldestFoldersGoWhenAllTakeTooMuchOfTheDisk() {
    run(
        Stop.CLEAN,
        (world, logs) -> {
          List<Path> folders = new ArrayList<>();
          for (int i = 0; i < 3; i++) {
            logs.openOrCreate(ID, CONFIG);
            try (DiskFile file = disk.openForAppend(log(0))) {
              file.append(ByteBuffer.allocate(1 << 20));
            }
            folders.addFirst(logs.setCorruptAside(ID, "Number %s.".formatted(i)).orElseThrow());
            world.threads().sleep(TimeUnit.SECONDS.toNanos(1));
          }
          for (int kept : List.of(2, 1)) {
            disk.resize(7 << 20);
            world.jumpWallClock(kept == 2 ? 0 : TimeUnit.DAYS.toMillis(7));
            world.threads().sleep(TimeUnit.SECONDS.toNanos(6));
            assertThat(logs.setAsideFolders())
                .map(it -> it.folder())
                .isEqualTo(folders.subList(0, kept));
            assertThat(disk.exists(folders.get(kept))).isFalse();
          }
          assertThat(logs.setAsideFolders().getFirst().reason()).isEqualTo("Number 2.");
          disk.resize(1 << 30);
        });
  }

  private static PartitionLog salvage(LogDirectory logs) throws IOException {
    LogRepair repair = logs.beginRepair(ID, CONFIG, 1, new OffsetRange(0, Long.MAX_VALUE), 0);
    repair.survey(() -> {});
    return logs.finishRepair(ID, CONFIG, repair, true);
  }
}
