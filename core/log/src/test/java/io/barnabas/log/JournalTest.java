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
import static io.barnabas.log.Samples.open;
import static io.barnabas.log.Samples.valuesOf;
import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.log.batch.Origin;
import io.barnabas.log.journal.JournalContent;
import io.barnabas.log.journal.JournalMarker;
import io.barnabas.log.partition.AppendContext;
import io.barnabas.log.settings.JournalOptions;
import io.barnabas.log.settings.LogConfig;
import io.barnabas.log.settings.LogDirectoryOptions;
import io.barnabas.world.simulated.DelayRange;
import io.barnabas.world.simulated.DiskOperation;
import io.barnabas.world.simulated.RunEnd;
import io.barnabas.world.simulated.SimulatedDisk;
import io.barnabas.world.simulated.SimulatedWorld;
import io.barnabas.world.simulated.SimulationOptions;
import io.barnabas.world.simulated.filesystem.CrashMode;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;

/** What is acknowledged is in the journal, and from there in the logs' own files. */
class JournalTest {
  private static final int RECORDS = 40;

  private final SimulatedDisk disk = new SimulatedDisk(1L << 30);
  private long seed = 1;

  private interface Life {
    void run(SimulatedWorld world) throws IOException;
  }

  private void live(RunEnd expectedEnd, Life life) {
    SimulatedWorld world = new SimulatedWorld(seed++, SimulationOptions.defaults(), disk);
    assertThat(world.run(() -> life.run(world))).isEqualTo(expectedEnd);
  }

  private void crashAfter(CrashMode mode, Life life) {
    live(
        RunEnd.CRASHED,
        world -> {
          life.run(world);
          world.crash(mode);
        });
  }

  /** A log whose appends go to the journal from now on. */
  private static PartitionLog journalledLog(SimulatedWorld world, LogDirectory logs)
      throws IOException {
    PartitionLog log = logs.openOrCreate(ID, config());
    fill(log, 1);
    world.threads().sleep(TimeUnit.SECONDS.toNanos(1));
    assertThat(journalFiles(world)).isNotEmpty();
    return log;
  }

  private static List<Path> journalFiles(SimulatedWorld world) throws IOException {
    return world.disk().list(DIRECTORY).stream()
        .filter(name -> name.toString().startsWith("journal."))
        .map(DIRECTORY::resolve)
        .toList();
  }

  private void writeWithoutFsync() {
    crashAfter(
        CrashMode.LOSE_UNFLUSHED,
        world -> {
          PartitionLog log = journalledLog(world, open(world));
          disk.failAlways(DiskOperation.FSYNC, path -> path.toString().endsWith(".log"));
          for (int i = 1; i < RECORDS; i++) {
            log.append(batch("value-" + i), CLIENT);
            flushed(log);
          }
          assertThat(log.acknowledgedEnd()).isEqualTo(RECORDS);
          assertThat(log.durableEnd()).isEqualTo(1);
        });
    disk.heal();
  }

  @Test
  void recordsCountBeforeTheirOwnFileIsFsyncedAndAreThereAfterAPowerLoss() throws IOException {
    writeWithoutFsync();
    assertThat(disk.size(FOLDER.resolve("00000000000000000000.log"))).isLessThan(200);
    live(
        RunEnd.FINISHED,
        world -> {
          try (LogDirectory logs = open(world)) {
            assertThat(journalFiles(world)).isEmpty();
            assertThat(valuesOf(logs.openOrCreate(ID, config()))).isEqualTo(expected(0, RECORDS));
            assertThat(logs.deferredFsyncTopics()).contains(Set.of());
          }
        });
  }

  @Test
  void itsEntriesCanBeShown() throws IOException {
    writeWithoutFsync();
    List<JournalContent.Entry> entries = new ArrayList<>();
    for (Path name : disk.list(DIRECTORY)) {
      if (name.toString().startsWith("journal.")) {
        entries.addAll(JournalContent.read(disk, DIRECTORY.resolve(name)));
      }
    }
    assertThat(entries)
        .hasSize(RECORDS - 1)
        .allMatch(entry -> entry.partition().equals("topic-0") && entry.segment() == 0);
    assertThat(entries.getLast().round()).isEqualTo(RECORDS - 1);
    assertThat(entries.get(1).position())
        .isEqualTo(entries.getFirst().position() + entries.getFirst().bytes());
  }

  /** Others have to be asked then, as nothing tells which logs had records there. */
  @Test
  void afterDamageInTheMiddleAnyTopicMayLackRecords() throws IOException {
    writeWithoutFsync();
    Path file =
        disk.list(DIRECTORY).stream()
            .filter(name -> name.toString().startsWith("journal."))
            .map(DIRECTORY::resolve)
            .findFirst()
            .orElseThrow();
    disk.corrupt(file, 10 * 4096 + 70, 4);
    live(
        RunEnd.FINISHED,
        world -> {
          LogDirectory logs = open(world);
          assertThat(logs.deferredFsyncTopics()).isEmpty();
          List<String> values = valuesOf(logs.openOrCreate(ID, config()));
          assertThat(values).hasSizeBetween(5, RECORDS - 1);
          assertThat(values).isEqualTo(expected(0, values.size()));
          logs.close();
        });
  }

  /** It was never acknowledged. */
  @Test
  void aLastRoundThatIsTornIsNone() throws IOException {
    writeWithoutFsync();
    Path file =
        disk.list(DIRECTORY).stream()
            .filter(name -> name.toString().startsWith("journal."))
            .map(DIRECTORY::resolve)
            .findFirst()
            .orElseThrow();
    disk.corrupt(file, (RECORDS - 2) * 4096 + 70, 4);
    live(
        RunEnd.FINISHED,
        world -> {
          try (LogDirectory logs = open(world)) {
            assertThat(logs.deferredFsyncTopics()).contains(Set.of());
            assertThat(valuesOf(logs.openOrCreate(ID, config())))
                .isEqualTo(expected(0, RECORDS - 1));
          }
        });
  }

  @Test
  void aCleanStopLeavesNoJournalAndNoMark() {
    List<String> marks = new ArrayList<>();
    JournalMarker mark =
        new JournalMarker() {
          @Override
          public void set() {
            marks.add("set");
          }

          @Override
          public void clear() throws IOException {
            assertThat(disk.list(DIRECTORY).toString())
                .doesNotContainPattern("journal\\.[0-9a-f]+\\.");
            marks.add("clear");
          }

          @Override
          public State state() {
            return marks.isEmpty() || marks.getLast().equals("clear") ? State.CLEAR : State.SET;
          }
        };
    live(
        RunEnd.FINISHED,
        world -> {
          try (LogDirectory logs =
              LogDirectory.open(world, DIRECTORY, LogDirectoryOptions.defaults(), mark)) {
            assertThat(journalFiles(world)).isEmpty();
            assertThat(marks).isEmpty();
            journalledLog(world, logs);
          }
        });
    assertThat(marks.getFirst()).isEqualTo("set");
    assertThat(marks.getLast()).isEqualTo("clear");
  }

  /** Its files are used again and again, while the logs' own files are fsynced. */
  @Test
  void aSmallJournalServesManyLogs() {
    LogDirectoryOptions small =
        LogDirectoryOptions.defaults().withJournal(new JournalOptions(5 * 4096, 3, 4096, 0));
    crashAfter(
        CrashMode.SCATTERED,
        world -> {
          LogDirectory logs = LogDirectory.open(world, DIRECTORY, small);
          List<PartitionLog> all = new ArrayList<>();
          for (int i = 0; i < 8; i++) {
            all.add(logs.openOrCreate(id(i), config()));
          }
          for (int round = 0; round < RECORDS; round++) {
            for (PartitionLog log : all) {
              log.append(batch("value-" + round), CLIENT);
            }
            flushed(all.get(round % all.size()));
          }
          all.forEach(Samples::flushed);
          assertThat(journalFiles(world)).hasSizeBetween(2, 3);
        });
    live(
        RunEnd.FINISHED,
        world -> {
          try (LogDirectory logs = open(world)) {
            for (int i = 0; i < 8; i++) {
              assertThat(valuesOf(logs.openOrCreate(id(i), config())))
                  .isEqualTo(expected(0, RECORDS));
            }
          }
        });
  }

  /** The parts of a request: the first must not have a write of its own. */
  @Test
  void oneWriteTakesWhatWasAppendedToSeveralLogs() {
    live(
        RunEnd.FINISHED,
        world -> {
          try (LogDirectory logs = open(world)) {
            List<PartitionLog> all = new ArrayList<>(List.of(journalledLog(world, logs)));
            for (int i = 1; i < 5; i++) {
              all.add(logs.openOrCreate(id(i), config()));
            }
            // A log that has just been opened is fsynced in the background.
            world.threads().sleep(TimeUnit.SECONDS.toNanos(1));
            for (PartitionLog log : all) {
              log.append(batch("part"), AppendContext.unflushed(0, Origin.CLIENT));
            }
            world.threads().sleep(TimeUnit.SECONDS.toNanos(1));
            assertThat(all).allMatch(log -> log.acknowledgedEnd() < log.view().logEndOffset());
            all.forEach(PartitionLog::scheduleFlushForAcknowledgement);
            all.forEach(Samples::flushed);
            List<JournalContent.Entry> entries = new ArrayList<>();
            for (Path file : journalFiles(world)) {
              entries.addAll(JournalContent.read(world.disk(), file));
            }
            assertThat(entries).hasSize(5).allMatch(entry -> entry.round() == 1);
          }
        });
  }

  private static TopicIdPartition id(int partition) {
    return new TopicIdPartition(new Uuid(1, 2), partition, "topic");
  }

  /** Appends records of 50,000 bytes to a log with one record; returns how many are fsynced. */
  private long fsyncedOfBusyLog(int records, int pauseMs) {
    AtomicLong fsynced = new AtomicLong();
    live(
        RunEnd.FINISHED,
        world -> {
          // On a small disk the journal is so small that it asks for fsyncs by itself.
          disk.resize(1L << 40);
          try (LogDirectory logs = open(world)) {
            PartitionLog log = journalledLog(world, logs);
            for (int i = 0; i < records; i++) {
              log.append(batch("x".repeat(50_000)), CLIENT);
              flushed(log);
              world.threads().sleep(TimeUnit.MILLISECONDS.toNanos(pauseMs));
            }
            world.threads().sleep(TimeUnit.SECONDS.toNanos(1));
            fsynced.set(log.durableEnd());
          }
        });
    return fsynced.get();
  }

  @Test
  void aBusyLogIsFsyncedAfterEachMebibyte() {
    assertThat(fsyncedOfBusyLog(30, 20)).isBetween(22L, 29L);
  }

  @Test
  void aVeryBusyLogIsNotFsyncedAfterOneMebibyte() {
    assertThat(fsyncedOfBusyLog(30, 0)).isEqualTo(1);
  }

  @Test
  void aVeryBusyLogIsFsyncedAfterFourMebibytes() {
    assertThat(fsyncedOfBusyLog(100, 0)).isBetween(85L, 99L);
  }

  @Test
  void aLogStaysOutOfTheJournalUntilOneOfItsFsyncsIsSmall() {
    live(
        RunEnd.FINISHED,
        world -> {
          disk.resize(1L << 40);
          try (LogDirectory logs = open(world)) {
            PartitionLog log = journalledLog(world, logs);
            List<Long> fsyncedEnds = new ArrayList<>();
            for (String value : List.of("x".repeat(100_000), "small", "small")) {
              log.append(batch(value), CLIENT);
              flushed(log);
              fsyncedEnds.add(log.durableEnd());
            }
            assertThat(fsyncedEnds).containsExactly(2L, 3L, 3L);
          }
        });
  }

  /** It must not hand over its leaderships: nobody waits for that. */
  @Test
  void aLongFsyncInTheBackgroundIsNoHungDisk() {
    live(
        RunEnd.FINISHED,
        world -> {
          LogDirectory logs = open(world);
          PartitionLog log = journalledLog(world, logs);
          log.append(batch("value-1"), CLIENT);
          flushed(log);
          assertThat(log.durableEnd()).isEqualTo(1);
          disk.slowDown(DelayRange.ofMicros(3_000_000, 3_000_000));
          var _ = world.threads().startPlatform("force", log::flush);
          world.threads().sleep(TimeUnit.SECONDS.toNanos(2));
          assertThat(logs.oldestDiskCallNanos()).isZero();
          var _ = log.append(batch("value-2"), CLIENT);
          world.threads().sleep(TimeUnit.SECONDS.toNanos(2));
          assertThat(logs.oldestDiskCallNanos()).isGreaterThan(TimeUnit.SECONDS.toNanos(1));
          disk.heal();
          flushed(log);
          logs.close();
        });
  }

  /** Before the truncation, it may be only the journal that has the end of what stays. */
  @Test
  void aPowerLossAtAnyOperationOfATruncationTakesNothingThatStays() {
    LogConfig small = config("segment.bytes", "200");
    int operation = 0;
    while (isCutShort(small, operation)) {
      operation++;
    }
    assertThat(operation).as("operations of a cut").isGreaterThan(5);
  }

  /** Whether the power was lost before the truncation was done; then what stays was found again. */
  private static boolean isCutShort(LogConfig config, int operation) {
    SimulatedDisk disk = new SimulatedDisk(1L << 30);
    SimulatedWorld first = new SimulatedWorld(1, SimulationOptions.defaults(), disk);
    RunEnd end =
        first.run(() -> {
          PartitionLog log = open(first).openOrCreate(ID, config);
          fill(log, 1);
          first.threads().sleep(TimeUnit.SECONDS.toNanos(1));
          fill(log, 9);
          disk.crashAtOperation(disk.operations() + operation, CrashMode.LOSE_UNFLUSHED);
          log.truncateTo(8, 0);
          disk.crashAtOperation(-1, CrashMode.KEEP_ALL);
        });
    SimulatedWorld second = new SimulatedWorld(2, SimulationOptions.defaults(), disk);
    RunEnd found =
        second.run(() -> {
          try (LogDirectory logs = open(second)) {
            List<String> values = valuesOf(logs.openOrCreate(ID, config));
            assertThat(values).as("after operation %s", operation).startsWith("value-0");
            assertThat(values.subList(0, 8)).isEqualTo(expected(0, 8));
          }
        });
    assertThat(found).isEqualTo(RunEnd.FINISHED);
    return end == RunEnd.CRASHED;
  }
}
