package io.barnabas.log;

import static io.barnabas.log.Samples.CLIENT;
import static io.barnabas.log.Samples.DIRECTORY;
import static io.barnabas.log.Samples.FOLDER;
import static io.barnabas.log.Samples.ID;
import static io.barnabas.log.Samples.batch;
import static io.barnabas.log.Samples.config;
import static io.barnabas.log.Samples.expected;
import static io.barnabas.log.Samples.fill;
import static io.barnabas.log.Samples.flushed;
import static io.barnabas.log.Samples.overwrite;
import static io.barnabas.log.Samples.valuesOf;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.barnabas.log.disk.NotWrittenException;
import io.barnabas.log.segment.CorruptLogException;
import io.barnabas.log.settings.JournalOptions;
import io.barnabas.log.settings.LogDirectoryOptions;
import io.barnabas.world.simulated.DelayRange;
import io.barnabas.world.simulated.DiskOperation;
import io.barnabas.world.simulated.RunEnd;
import io.barnabas.world.simulated.SimulatedDisk;
import io.barnabas.world.simulated.SimulatedWorld;
import io.barnabas.world.simulated.SimulationOptions;
import io.barnabas.world.simulated.filesystem.CrashMode;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.zip.DeflaterOutputStream;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;

/** The journal on a disk that is full and copies on write, that is slow, or that fails an fsync. */
class JournalDiskTest {
  private static final long DISK_BYTES = 64L << 20;
  private static final int BLOCK_BYTES = 4096;
  private static final DelayRange MINUTE = DelayRange.ofMicros(60_000_000, 60_000_000);

  /** The journal has them in one of its two files. */
  private static final int FEW = 4;

  /** The journal has them in both files, so none is spare. */
  private static final int MANY = 20;

  private SimulatedDisk disk = new SimulatedDisk(DISK_BYTES);

  private interface Life {
    void run(SimulatedWorld world) throws IOException;
  }

  private RunEnd live(Life life) {
    SimulatedWorld world = new SimulatedWorld(1, SimulationOptions.defaults(), disk);
    return world.run(() -> life.run(world));
  }

  private static LogDirectory open(SimulatedWorld world) throws IOException {
    JournalOptions small = new JournalOptions(16 * BLOCK_BYTES, 2, BLOCK_BYTES, 0);
    return LogDirectory.open(world, DIRECTORY, LogDirectoryOptions.defaults().withJournal(small));
  }

  private static void sleep(SimulatedWorld world, int seconds) {
    world.threads().sleep(TimeUnit.SECONDS.toNanos(seconds));
  }

  private static PartitionLog journalled(SimulatedWorld world, LogDirectory logs, String... config)
      throws IOException {
    PartitionLog log = logs.openOrCreate(ID, config(config));
    fill(log, 1);
    sleep(world, 1);
    return log;
  }

  private static boolean isSegment(Path path) {
    return path.toString().endsWith(".log");
  }

  /** All records but the first are only in the journal. Then another program fills the disk. */
  private void crashAndFill(int records, CrashMode mode) throws IOException {
    live(world -> {
      PartitionLog log = journalled(world, open(world));
      for (int count = 2; count <= records; count++) {
        if (count == 17) {
          // The second file is begun, which has the log fsynced.
          disk.hang(MINUTE, path -> isSegment(path) && isBackground());
        }
        fill(log, count);
      }
      assertThat(log.durableEnd()).isOne();
      world.crash(mode);
    });
    disk.heal();
    disk.copyOnWrite();
    disk.resize(DISK_BYTES - disk.usableBytes(DIRECTORY));
  }

  private static boolean isBackground() {
    return Thread.currentThread().getName().startsWith("barnabas-");
  }

  /** A start finds all records, and they survive a power loss after it. */
  private void assertAllAreKept(int records) {
    for (int start = 0; start < 2; start++) {
      live(world -> {
        LogDirectory logs = open(world);
        assertThat(logs.deferredFsyncTopics()).isPresent();
        assertThat(valuesOf(logs.openOrCreate(ID, config()))).isEqualTo(expected(0, records));
        world.crash(CrashMode.LOSE_UNFLUSHED);
      });
    }
  }

  @Test
  void aReplayAfterAKillNeedsNoFreeSpace() throws IOException {
    crashAndFill(MANY, CrashMode.KEEP_ALL);
    assertAllAreKept(MANY);
  }

  @Test
  void aReplayAfterAPowerLossTakesTheSpaceOfSpareFilesAndMayBeCutShort() throws IOException {
    RunEnd end = RunEnd.CRASHED;
    for (int at = 0; end == RunEnd.CRASHED; at++) {
      disk = new SimulatedDisk(DISK_BYTES);
      crashAndFill(FEW, CrashMode.LOSE_UNFLUSHED);
      disk.crashAtOperation(disk.operations() + at, CrashMode.RANDOM);
      end = live(JournalDiskTest::open);
      disk.crashAtOperation(-1, CrashMode.KEEP_ALL);
      assertAllAreKept(FEW);
    }
  }

  @Test
  void aReplayWithoutSpaceKeepsTheJournalUntilThereIsSome() throws IOException {
    crashAndFill(MANY, CrashMode.LOSE_UNFLUSHED);
    live(world -> assertThatThrownBy(() -> open(world)).isInstanceOf(NotWrittenException.class));
    disk.resize(DISK_BYTES);
    assertAllAreKept(MANY);
  }

  @Test
  void afterAFailedFsyncOfAReplayThePageCacheIsNotTrusted() throws IOException {
    crashAndFill(MANY, CrashMode.KEEP_ALL);
    disk.failNext(DiskOperation.FSYNC, JournalDiskTest::isSegment);
    live(world -> assertThatThrownBy(() -> open(world)).hasMessageContaining("Input/output"));
    live(world -> assertThatThrownBy(() -> open(world)).hasMessageContaining("No space left"));
    disk.resize(DISK_BYTES);
    assertAllAreKept(MANY);
  }

  @Test
  void spaceIsReservedSoonAfterAStartWithBytesThatDoNotCompress() throws IOException {
    live(world -> {
      var _ = open(world);
      sleep(world, 5);
    });
    byte[] reserved = disk.content(DIRECTORY.resolve("reserve"));
    ByteArrayOutputStream compressed = new ByteArrayOutputStream();
    try (DeflaterOutputStream out = new DeflaterOutputStream(compressed)) {
      out.write(reserved);
    }
    assertThat(compressed.size()).isGreaterThanOrEqualTo(reserved.length);
  }

  /** Leaves a log closed whose second record is only in the journal. */
  private void closeWithoutFsync(SimulatedWorld world, LogDirectory logs) throws IOException {
    fill(journalled(world, logs), 2);
    overwrite(world, FOLDER.resolve("partition.metadata"), "topic_id: " + new Uuid(-3, -4));
    assertThatThrownBy(() -> logs.reopen(ID, config(), Integer.MAX_VALUE, true))
        .isInstanceOf(CorruptLogException.class);
  }

  @Test
  void aFailedFsyncOfAClosedLogFailsTheDirectory() {
    live(world -> {
      LogDirectory logs = open(world);
      closeWithoutFsync(world, logs);
      disk.failNext(DiskOperation.FSYNC, JournalDiskTest::isSegment);
      sleep(world, 30);
      assertThat(logs.failure()).isPresent();
    });
  }

  @Test
  void aClosedLogThatCannotBeOpenedIsTriedAgain() {
    live(world -> {
      LogDirectory logs = open(world);
      closeWithoutFsync(world, logs);
      disk.limitOpenFiles(0);
      sleep(world, 30);
      assertThat(logs.failure()).isEmpty();
    });
  }

  @Test
  void aSlowFsyncOfAClosedLogIsNoHungDisk() {
    live(world -> {
      LogDirectory logs = open(world);
      closeWithoutFsync(world, logs);
      disk.hang(MINUTE, FOLDER::equals);
      sleep(world, 30);
      assertThat(logs.oldestDiskCallNanos()).isLessThan(TimeUnit.SECONDS.toNanos(1));
    });
  }

  @Test
  void aSlowFsyncOfAFolderIsAHungDiskOnlyOnceRecordsWaitForIt() {
    live(world -> {
      LogDirectory logs = open(world);
      PartitionLog log = journalled(world, logs, "segment.bytes", "100");
      // The new segment changes the folder.
      log.append(batch("value-1"), CLIENT);
      flushed(log);
      disk.hang(MINUTE, path -> FOLDER.equals(path) && !isHousekeeper());
      sleep(world, 30);
      assertThat(log.durableEnd()).isOne();
      assertThat(logs.oldestDiskCallNanos()).isLessThan(TimeUnit.SECONDS.toNanos(1));
      log.updateConfig(config());
      log.append(batch("x".repeat(BLOCK_BYTES)), CLIENT);
      sleep(world, 10);
      assertThat(logs.oldestDiskCallNanos()).isGreaterThan(TimeUnit.SECONDS.toNanos(2));
    });
  }

  private static boolean isHousekeeper() {
    return Thread.currentThread().getName().contains("housekeeper");
  }
}
