package io.barnabas.log;

import static io.barnabas.log.Samples.DIRECTORY;
import static io.barnabas.log.Samples.batch;
import static io.barnabas.log.Samples.config;
import static io.barnabas.log.Samples.valuesOf;
import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.log.batch.Origin;
import io.barnabas.log.partition.AppendContext;
import io.barnabas.log.settings.JournalOptions;
import io.barnabas.log.settings.LogDirectoryOptions;
import io.barnabas.world.Randomness;
import io.barnabas.world.WriteThroughFile;
import io.barnabas.world.simulated.DelayRange;
import io.barnabas.world.simulated.DiskOperation;
import io.barnabas.world.simulated.RunEnd;
import io.barnabas.world.simulated.SimulatedDisk;
import io.barnabas.world.simulated.SimulatedWorld;
import io.barnabas.world.simulated.SimulationOptions;
import io.barnabas.world.simulated.WorldEvent;
import io.barnabas.world.simulated.filesystem.CrashMode;
import io.barnabas.world.simulated.seeds.Seeds;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * The power fails while several threads fill the queue of rounds, and while the journal grows and
 * shrinks. No acknowledged record is lost, no truncated record returns, and recovery finds the
 * journal intact.
 */
class GrowingJournalTest {
  private static final Seeds SEEDS = Seeds.scaled(300);
  private static final int BLOCK = WriteThroughFile.BLOCK_BYTES;
  private static final int THREADS = 3;
  private static final int LOGS_PER_THREAD = 16;

  /** A round can have entries of all logs, and the journal can grow from 4 files to 12. */
  private static final LogDirectoryOptions OPTIONS =
      LogDirectoryOptions.defaults()
          .withJournal(new JournalOptions(5 * BLOCK, 4, 12, 6, 2 * BLOCK, 0, 1_000));

  /** The values that one log has been given, and how many of them it must keep. */
  private static final class Partition {
    final TopicIdPartition id;
    final List<String> values = new ArrayList<>();
    int acknowledged;
    int appends;
    int truncations;

    Partition(int index) {
      id = new TopicIdPartition(new Uuid(1, 2), index, "topic");
    }
  }

  private int deletedFiles;

  @Test
  @Tag("seeded")
  void aPowerLossTakesNoAcknowledgedRecord() {
    int seedsThatShrank = 0;
    for (long seed : SEEDS) {
      SimulatedDisk disk = new SimulatedDisk(1L << 30);
      List<Partition> partitions =
          IntStream.range(0, THREADS * LOGS_PER_THREAD).mapToObj(Partition::new).toList();
      deletedFiles = 0;
      loadUntilPowerLoss(new SimulatedWorld(seed, SimulationOptions.defaults(), disk), partitions);
      seedsThatShrank += Math.min(1, deletedFiles);
      SimulatedWorld restarted = new SimulatedWorld(seed, SimulationOptions.defaults(), disk);
      assertThat(restarted.run(() -> check(restarted, partitions, seed)))
          .isEqualTo(RunEnd.FINISHED);
    }
    if (SEEDS.isFullScale()) {
      assertThat(seedsThatShrank).isGreaterThan(SEEDS.count() / 5);
    }
  }

  /**
   * A truncation writes the waiting rounds while it holds its log's lock. Here each of those rounds
   * has records of the other log, which is locked by its own truncation.
   */
  @Test
  void twoTruncationsDoNotWaitForEachOtherWhileRoundsAreQueued() {
    SimulatedDisk disk = new SimulatedDisk(1L << 30);
    SimulatedWorld world = new SimulatedWorld(1, SimulationOptions.defaults(), disk);
    RunEnd end =
        world.run(() -> {
          LogDirectory directory = LogDirectory.open(world, DIRECTORY, OPTIONS);
          List<Partition> partitions = List.of(new Partition(0), new Partition(1));
          List<PartitionLog> logs = new ArrayList<>();
          for (Partition partition : partitions) {
            logs.add(directory.openOrCreate(partition.id, config("retention.ms", "-1")));
            append(logs.getLast(), partition, 0);
          }
          PartitionLog.flushForAcknowledgement(logs);
          world.threads().sleep(TimeUnit.SECONDS.toNanos(1));
          disk.hang(
              DelayRange.ofMicros(500_000, 500_000), path -> path.toString().contains("/journal."));
          for (int i = 0; i < 6; i++) {
            append(logs.get(i % 2), partitions.get(i % 2), 3_000);
          }
          for (PartitionLog log : logs) {
            var _ = world.threads().startPlatform("truncation", () -> truncateToOneRecord(log));
          }
          world.threads().sleep(TimeUnit.SECONDS.toNanos(10));
          assertThat(logs).allMatch(log -> log.view().logEndOffset() == 1);
        });
    assertThat(end).isEqualTo(RunEnd.FINISHED);
  }

  private static void truncateToOneRecord(PartitionLog log) {
    try {
      log.truncateTo(1, 0);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private void loadUntilPowerLoss(SimulatedWorld world, List<Partition> partitions) {
    SimulatedDisk disk = world.disk();
    world.observe(event -> {
      // Some seeds lose the power right after a file of the journal is deleted.
      if (event instanceof WorldEvent.DiskChanged change
          && change.operation() == DiskOperation.DELETE
          && change.path().toString().contains("/journal.")
          && ++deletedFiles == 2
          && disk.operations() % 2 == 0) {
        disk.crashAtOperation(disk.operations(), CrashMode.RANDOM);
      }
    });
    RunEnd end =
        world.run(() -> {
          LogDirectory directory = LogDirectory.open(world, DIRECTORY, OPTIONS);
          List<PartitionLog> logs = new ArrayList<>();
          for (Partition partition : partitions) {
            logs.add(directory.openOrCreate(partition.id, config("retention.ms", "-1")));
          }
          disk.crashAtOperation(
              disk.operations() + world.randomness().nextInt(6_000), CrashMode.RANDOM);
          for (int i = 0; i < THREADS; i++) {
            int from = i * LOGS_PER_THREAD;
            List<PartitionLog> own = logs.subList(from, from + LOGS_PER_THREAD);
            var _ = world.threads().startPlatform("load", () -> load(world, own, partitions));
          }
          world.threads().sleep(TimeUnit.HOURS.toNanos(1));
        });
    assertThat(end).isEqualTo(RunEnd.CRASHED);
  }

  private static void load(SimulatedWorld world, List<PartitionLog> logs, List<Partition> all) {
    Randomness random = world.randomness();
    try {
      for (int request = 1; ; request++) {
        int padding = random.nextInt(3) == 0 ? random.nextInt(2_000) : 0;
        for (PartitionLog log : logs) {
          append(log, all.get(log.id().partition()), padding);
        }
        if (random.nextInt(2) == 0) {
          PartitionLog.flushForAcknowledgement(logs);
        } else {
          logs.forEach(PartitionLog::scheduleFlushForAcknowledgement);
        }
        if (random.nextInt(8) == 0) {
          PartitionLog log = logs.get(random.nextInt(logs.size()));
          truncateLastRecord(log, all.get(log.id().partition()));
        }
        if (request % 30 == 0) {
          world.threads().sleep(TimeUnit.SECONDS.toNanos(40));
        }
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static void append(PartitionLog log, Partition partition, int padding)
      throws IOException {
    String value = partition.appends++ + "x".repeat(padding);
    partition.values.add(value);
    log.append(batch(value), AppendContext.unflushed(0, Origin.CLIENT));
    int end = partition.values.size();
    int truncations = partition.truncations;
    log.whenFlushed(
        end,
        () -> {
          if (truncations == partition.truncations) {
            partition.acknowledged = Math.max(partition.acknowledged, end);
          }
        });
  }

  private static void truncateLastRecord(PartitionLog log, Partition partition) throws IOException {
    partition.truncations++;
    partition.acknowledged = Math.min(partition.acknowledged, partition.values.size() - 1);
    log.truncateTo(partition.values.size() - 1, 0);
    partition.values.removeLast();
  }

  private static void check(SimulatedWorld world, List<Partition> partitions, long seed)
      throws IOException {
    LogDirectory directory = LogDirectory.open(world, DIRECTORY, OPTIONS);
    assertThat(directory.deferredFsyncTopics()).as("the journal of seed %s", seed).isPresent();
    for (Partition partition : partitions) {
      List<String> found =
          valuesOf(directory.openOrCreate(partition.id, config("retention.ms", "-1")));
      assertThat(found)
          .as("%s of seed %s", partition.id, seed)
          .hasSizeBetween(partition.acknowledged, partition.values.size())
          .isEqualTo(partition.values.subList(0, found.size()));
    }
  }
}
