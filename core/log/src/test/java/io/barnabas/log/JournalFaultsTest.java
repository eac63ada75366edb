package io.barnabas.log;

import static io.barnabas.log.Samples.CLIENT;
import static io.barnabas.log.Samples.DIRECTORY;
import static io.barnabas.log.Samples.ID;
import static io.barnabas.log.Samples.batch;
import static io.barnabas.log.Samples.config;
import static io.barnabas.log.Samples.expected;
import static io.barnabas.log.Samples.fill;
import static io.barnabas.log.Samples.flushed;
import static io.barnabas.log.Samples.valuesOf;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.barnabas.log.batch.Origin;
import io.barnabas.log.partition.AppendContext;
import io.barnabas.log.settings.JournalOptions;
import io.barnabas.log.settings.LogConfig;
import io.barnabas.log.settings.LogDirectoryOptions;
import io.barnabas.world.DiskFile;
import io.barnabas.world.simulated.DelayRange;
import io.barnabas.world.simulated.DiskOperation;
import io.barnabas.world.simulated.RunEnd;
import io.barnabas.world.simulated.SimulatedDisk;
import io.barnabas.world.simulated.SimulatedWorld;
import io.barnabas.world.simulated.SimulationOptions;
import io.barnabas.world.simulated.filesystem.CrashMode;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.KafkaStorageException;
import org.junit.jupiter.api.Test;

/** The journal when it is full, small, damaged or cut off, and when the disk hangs or fails. */
class JournalFaultsTest {
  private static final TopicIdPartition OTHER = new TopicIdPartition(new Uuid(1, 2), 1, "topic");
  private static final AppendContext UNFLUSHED = AppendContext.unflushed(0, Origin.CLIENT);

  private SimulatedDisk disk = new SimulatedDisk(1L << 30);
  private long seed = 1;

  private interface Life {
    void run(SimulatedWorld world) throws IOException;
  }

  private RunEnd live(Life life) {
    SimulatedWorld world = new SimulatedWorld(seed++, SimulationOptions.defaults(), disk);
    return world.run(() -> life.run(world));
  }

  private static LogDirectory open(SimulatedWorld world, int files) throws IOException {
    return LogDirectory.open(
        world,
        DIRECTORY,
        LogDirectoryOptions.defaults().withJournal(new JournalOptions(5 * 4096, files, 4096, 0)));
  }

  private static PartitionLog journalled(
      SimulatedWorld world, LogDirectory logs, TopicIdPartition id, LogConfig config)
      throws IOException {
    PartitionLog log = logs.openOrCreate(id, config);
    fill(log, 1);
    world.threads().sleep(TimeUnit.SECONDS.toNanos(1));
    return log;
  }

  /** Ten records, of which the last five are truncated and replaced by others as long. */
  private static void replaceTheEnd(SimulatedWorld world, LogDirectory logs, int before)
      throws IOException {
    PartitionLog other = journalled(world, logs, OTHER, config());
    PartitionLog log = journalled(world, logs, ID, config());
    for (int i = 0; i < before; i++) {
      other.append(batch("filler"), CLIENT);
      flushed(other);
    }
    for (int i = 1; i < 10; i++) {
      log.append(batch("wrong-" + i), CLIENT);
      flushed(log);
    }
    log.truncateTo(1, 0);
    for (int i = 1; i < 10; i++) {
      log.append(batch("value-" + i), CLIENT);
      flushed(log);
    }
  }

  @Test
  void aKillWhileAStopRemovesTheJournalBringsNothingBack() {
    List<String> wrong = new ArrayList<>();
    for (int before = 6; before < 9; before++) {
      int filler = before;
      long[] operations = {0, 0};
      disk = new SimulatedDisk(1L << 30);
      long first = seed;
      live(world -> {
        LogDirectory logs = open(world, 4);
        replaceTheEnd(world, logs, filler);
        operations[0] = disk.operations();
        logs.close();
        operations[1] = disk.operations();
      });
      for (long at = operations[1] - 5; at < operations[1]; at++) {
        disk = new SimulatedDisk(1L << 30);
        seed = first;
        long killedAt = at;
        live(world -> {
          LogDirectory logs = open(world, 4);
          replaceTheEnd(world, logs, filler);
          disk.crashAtOperation(killedAt, CrashMode.KEEP_ALL);
          logs.close();
        });
        disk.crashAtOperation(-1, CrashMode.KEEP_ALL);
        live(world -> {
          LogDirectory logs = open(world, 4);
          String values = valuesOf(logs.openOrCreate(ID, config())).toString();
          if (!values.equals(expected(0, 10).toString())) {
            wrong.add(
                "filler %s, %s before the end, known to lack records: %s, %s\n"
                    .formatted(
                        filler,
                        operations[1] - killedAt,
                        logs.deferredFsyncTopics().isEmpty(),
                        values));
          }
        });
      }
    }
    assertThat(wrong).isEmpty();
  }

  @Test
  void aKillWhileAStartRemovesTheJournalBringsNothingBack() {
    List<String> wrong = new ArrayList<>();
    for (int before = 6; before < 9; before++) {
      int filler = before;
      for (int at = 0; at < 30; at++) {
        disk = new SimulatedDisk(1L << 30);
        live(world -> {
          LogDirectory logs = open(world, 4);
          replaceTheEnd(world, logs, filler);
          world.crash(CrashMode.KEEP_ALL);
        });
        disk.crashAtOperation(disk.operations() + at, CrashMode.KEEP_ALL);
        RunEnd end = live(world -> open(world, 4));
        disk.crashAtOperation(-1, CrashMode.KEEP_ALL);
        int killedAt = at;
        live(world -> {
          LogDirectory logs = open(world, 4);
          String values = valuesOf(logs.openOrCreate(ID, config())).toString();
          if (!values.equals(expected(0, 10).toString())) {
            wrong.add(
                "filler %s, operation %s, known to lack records: %s, %s\n"
                    .formatted(filler, killedAt, logs.deferredFsyncTopics().isEmpty(), values));
          }
        });
        if (end == RunEnd.FINISHED) {
          break;
        }
      }
    }
    assertThat(wrong).isEmpty();
  }

  @Test
  void damageIsKnownAlsoIfTheStartThatFoundItIsCutShort() {
    List<Integer> forgotten = new ArrayList<>();
    for (int at = 0; at < 60; at++) {
      disk = new SimulatedDisk(1L << 30);
      live(world -> {
        PartitionLog log = journalled(world, Samples.open(world), ID, config());
        disk.failAlways(DiskOperation.FSYNC, path -> path.toString().endsWith(".log"));
        for (int i = 2; i <= 20; i++) {
          fill(log, i);
        }
        world.crash(CrashMode.LOSE_UNFLUSHED);
      });
      disk.heal();
      live(world -> {
        Path file =
            disk.list(DIRECTORY).stream()
                .filter(name -> name.toString().startsWith("journal."))
                .findFirst()
                .orElseThrow();
        disk.corrupt(DIRECTORY.resolve(file), 5 * 4096 + 70, 4);
      });
      disk.crashAtOperation(disk.operations() + at, CrashMode.LOSE_UNFLUSHED);
      RunEnd end = live(Samples::open);
      disk.crashAtOperation(-1, CrashMode.KEEP_ALL);
      int cutShortAt = at;
      live(world -> {
        LogDirectory logs = Samples.open(world);
        if (logs.deferredFsyncTopics().isPresent()) {
          forgotten.add(cutShortAt);
        }
      });
      if (end == RunEnd.FINISHED) {
        break;
      }
    }
    assertThat(forgotten).isEmpty();
  }

  /** The part of the refused batch must not come back in front of the next segment. */
  @Test
  void aRecordAfterAHalfWrittenOneSurvivesAPowerLoss() {
    LogConfig small = config("segment.bytes", "1000");
    String rolling = "r".repeat(900);
    for (int run = 0; run < 30; run++) {
      disk = new SimulatedDisk(1L << 30);
      live(world -> {
        PartitionLog log = journalled(world, open(world, 4), ID, small);
        log.append(batch("value-1"), CLIENT);
        disk.resize((1L << 30) - disk.usableBytes(DIRECTORY) + 100);
        assertThatThrownBy(() -> log.append(batch("x".repeat(300)), CLIENT))
            .hasMessageContaining(".log could not be written");
        disk.resize(1L << 30);
        log.append(batch(rolling), CLIENT);
        flushed(log);
        world.crash(CrashMode.RANDOM);
      });
      live(world ->
          assertThat(valuesOf(open(world, 4).openOrCreate(ID, small)))
              .containsExactly("value-0", "value-1", rolling));
    }
  }

  /** Only the journal has its record then. Returns the log's settings. */
  private LogConfig loseTheSecondSegment() {
    LogConfig small = config("segment.bytes", "100");
    live(world -> {
      fill(journalled(world, open(world, 4), ID, small), 2);
      world.crash(CrashMode.LOSE_UNFLUSHED);
    });
    return small;
  }

  /** A kill can make a node forget that it has truncated a file without an fsync. */
  @Test
  void remainsBehindAWholeSegmentDoNotCostTheNextOne() throws IOException {
    LogConfig small = loseTheSecondSegment();
    try (DiskFile first = disk.openForAppend(Samples.log(0))) {
      first.append(batch("refused").limit(40));
    }
    live(world ->
        assertThat(valuesOf(open(world, 4).openOrCreate(ID, small))).isEqualTo(expected(0, 2)));
  }

  @Test
  void aReplayRecreatesNoSegmentIfAllEarlierOnesAreGone() throws IOException {
    LogConfig small = loseTheSecondSegment();
    assertThat(disk.exists(Samples.log(1))).isFalse();
    disk.delete(Samples.log(0));
    live(world -> {
      LogDirectory logs = open(world, 4);
      assertThat(disk.exists(Samples.log(1))).isFalse();
      assertThatThrownBy(() -> logs.openOrCreate(ID, small)).hasMessageContaining("is gone");
    });
  }

  @Test
  void aSmallDiskHasAJournalToo() {
    disk = new SimulatedDisk(200L << 20);
    live(world -> {
      PartitionLog log = journalled(world, Samples.open(world), ID, config());
      fill(log, 5);
      assertThat(log.acknowledgedEnd()).isEqualTo(5);
      assertThat(log.durableEnd()).as("fsynced in the segment itself").isEqualTo(1);
      world.crash(CrashMode.LOSE_UNFLUSHED);
    });
    live(world ->
        assertThat(valuesOf(Samples.open(world).openOrCreate(ID, config())))
            .isEqualTo(expected(0, 5)));
  }

  @Test
  void aJournalThatCannotGrowHasItsLogsFsynced() {
    live(world -> {
      PartitionLog log = journalled(world, open(world, 8), ID, config());
      disk.resize((1L << 30) - disk.usableBytes(DIRECTORY) + 1_000_000);
      long begun = world.clock().nanoTime();
      for (int i = 1; i < 65; i++) {
        log.append(batch("value-" + i), CLIENT);
        flushed(log);
      }
      assertThat(TimeUnit.NANOSECONDS.toMillis(world.clock().nanoTime() - begun)).isLessThan(5_000);
    });
  }

  @Test
  void aFailedDirectoryWithAFullJournalKeepsNoThreadWaiting() {
    live(world -> {
      LogDirectory logs = open(world, 2);
      PartitionLog slow = journalled(world, logs, OTHER, config());
      PartitionLog log = journalled(world, logs, ID, config());
      fill(slow, 4);
      disk.failAlways(DiskOperation.FSYNC, path -> path.toString().contains("topic-1"));
      disk.hang(
          DelayRange.ofMicros(30_000_000, 30_000_000),
          path -> path.toString().contains("topic-1/"));
      AtomicBoolean isDone = new AtomicBoolean();
      var _ =
          world
              .threads()
              .startPlatform(
                  "follower",
                  () -> {
                    for (int i = 0; i < 20 && logs.failure().isEmpty(); i++) {
                      append(log);
                      PartitionLog.flushForAcknowledgement(List.of(log));
                    }
                    isDone.set(true);
                  });
      world.threads().sleep(TimeUnit.SECONDS.toNanos(600));
      assertThat(logs.failure()).isPresent();
      assertThat(isDone).isTrue();
    });
  }

  private static void append(PartitionLog log) {
    try {
      log.append(batch("value"), UNFLUSHED);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Test
  void anFsyncThatHangsInTheBackgroundIsSeenOnceRecordsWaitForIt() {
    live(world -> {
      LogDirectory logs = Samples.open(world);
      PartitionLog log = journalled(world, logs, ID, config());
      fill(log, 2);
      disk.hang(
          DelayRange.ofMicros(3_600_000_000L, 3_600_000_000L),
          path -> path.toString().endsWith(".log"));
      var _ = world.threads().startPlatform("force", log::flush);
      world.threads().sleep(TimeUnit.SECONDS.toNanos(1));
      disk.heal();
      log.append(batch("x".repeat(100_000)), CLIENT);
      world.threads().sleep(TimeUnit.SECONDS.toNanos(60));
      assertThat(log.acknowledgedEnd()).isEqualTo(2);
      assertThat(logs.oldestDiskCallNanos()).isGreaterThan(TimeUnit.SECONDS.toNanos(2));
    });
  }

  @Test
  void aFullJournalBehindAnFsyncThatHangsIsAHungDisk() {
    live(world -> {
      LogDirectory logs = open(world, 2);
      PartitionLog slow = journalled(world, logs, OTHER, config());
      PartitionLog log = journalled(world, logs, ID, config());
      fill(slow, 2);
      disk.hang(
          DelayRange.ofMicros(3_600_000_000L, 3_600_000_000L),
          path -> path.toString().endsWith("topic-1/00000000000000000000.log"));
      for (int i = 1; i < 5; i++) {
        fill(log, i + 1);
      }
      world.threads().sleep(TimeUnit.SECONDS.toNanos(1));
      disk.heal();
      while (log.acknowledgedEnd() == log.view().logEndOffset()) {
        log.append(batch("value"), CLIENT);
        world.threads().sleep(TimeUnit.SECONDS.toNanos(3));
      }
      assertThat(log.acknowledgedEnd()).isLessThan(log.view().logEndOffset());
      assertThat(logs.oldestDiskCallNanos()).isGreaterThan(TimeUnit.SECONDS.toNanos(2));
    });
  }

  @Test
  void aFullJournalWaitsForASlowFsyncWithoutDoingAnything() {
    SimulatedWorld world =
        new SimulatedWorld(seed, SimulationOptions.defaults().withMaxSteps(300_000), disk);
    world.run(() -> {
      LogDirectory logs = open(world, 2);
      PartitionLog busy = journalled(world, logs, ID, config());
      List<PartitionLog> all = new ArrayList<>();
      for (int i = 1; i < 21; i++) {
        all.add(logs.openOrCreate(new TopicIdPartition(new Uuid(1, 2), i, "topic"), config()));
      }
      world.threads().sleep(TimeUnit.SECONDS.toNanos(1));
      for (PartitionLog log : all) {
        append(log);
      }
      PartitionLog.flushForAcknowledgement(all);
      // One fsync takes 20 seconds.
      disk.hang(
          DelayRange.ofMicros(20_000_000, 20_000_000),
          path -> path.toString().contains("/topic-1/0"));
      for (int i = 0; i < 20; i++) {
        busy.append(batch("value"), CLIENT);
        world.threads().sleep(TimeUnit.MILLISECONDS.toNanos(20));
      }
      world.threads().sleep(TimeUnit.SECONDS.toNanos(60));
      assertThat(busy.acknowledgedEnd()).isEqualTo(busy.view().logEndOffset());
    });
  }

  /** As where a node follows eight leaders. */
  @Test
  void eightTruncationsAtOnceDoNotStopAFullJournal() {
    live(world -> {
      LogDirectory logs = open(world, 2);
      PartitionLog busy = journalled(world, logs, ID, config());
      List<PartitionLog> all = new ArrayList<>();
      for (int i = 1; i < 41; i++) {
        all.add(logs.openOrCreate(new TopicIdPartition(new Uuid(1, 2), i, "topic"), config()));
      }
      world.threads().sleep(TimeUnit.SECONDS.toNanos(1));
      for (PartitionLog log : all) {
        append(log);
      }
      PartitionLog.flushForAcknowledgement(all);
      fill(busy, 2);
      List<PartitionLog> cut = all.subList(0, 8);
      disk.hang(
          DelayRange.ofMicros(2_000_000, 2_000_000),
          path ->
              cut.stream()
                  .anyMatch(
                      log -> path.toString().contains("/topic-" + log.id().partition() + "/0")));
      AtomicInteger done = new AtomicInteger();
      for (PartitionLog log : cut) {
        var _ =
            world
                .threads()
                .startPlatform(
                    "cut",
                    () -> {
                      try {
                        log.truncateTo(0, 0);
                        done.incrementAndGet();
                      } catch (IOException e) {
                        throw new UncheckedIOException(e);
                      }
                    });
      }
      world.threads().sleep(TimeUnit.MILLISECONDS.toNanos(500));
      for (int i = 0; i < 40; i++) {
        busy.append(batch("value"), CLIENT);
        world.threads().sleep(TimeUnit.MILLISECONDS.toNanos(20));
      }
      disk.heal();
      world.threads().sleep(TimeUnit.SECONDS.toNanos(3_600));
      assertThat(done).hasValue(8);
    });
  }

  @Test
  void aTruncationForWhichTheDiskIsTooFullLeavesAllRecordsSafe() {
    LogConfig small = config("segment.bytes", "200");
    live(world -> {
      PartitionLog log = journalled(world, Samples.open(world), ID, small);
      fill(log, 10);

      disk.resize((1L << 30) - disk.usableBytes(DIRECTORY));
      assertThatThrownBy(() -> log.truncateTo(2, 0)).isInstanceOf(KafkaStorageException.class);

      assertThat(log.view().logEndOffset()).isEqualTo(10);
      assertThat(log.acknowledgedEnd()).isEqualTo(10);
      world.crash(CrashMode.LOSE_UNFLUSHED);
    });
    disk.resize(1L << 30);
    live(world ->
        assertThat(valuesOf(Samples.open(world).openOrCreate(ID, small)))
            .isEqualTo(expected(0, 10)));
  }
}
