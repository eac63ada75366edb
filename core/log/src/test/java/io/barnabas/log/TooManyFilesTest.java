package io.barnabas.log;

import static io.barnabas.log.Samples.DIRECTORY;
import static io.barnabas.log.Samples.ID;
import static io.barnabas.log.Samples.batch;
import static io.barnabas.log.Samples.config;
import static io.barnabas.log.Samples.expected;
import static io.barnabas.log.Samples.fill;
import static io.barnabas.log.Samples.flushed;
import static io.barnabas.log.Samples.open;
import static io.barnabas.log.Samples.valuesOf;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.barnabas.log.batch.Origin;
import io.barnabas.log.partition.AppendContext;
import io.barnabas.log.settings.LogConfig;
import io.barnabas.world.WorldThread;
import io.barnabas.world.simulated.DelayRange;
import io.barnabas.world.simulated.RunEnd;
import io.barnabas.world.simulated.SimulatedDisk;
import io.barnabas.world.simulated.SimulatedWorld;
import io.barnabas.world.simulated.SimulationOptions;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.errors.KafkaStorageException;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * While no file can be opened, the log refuses or delays work that needs one, and no directory
 * fails.
 */
class TooManyFilesTest {
  private static final LogConfig FOUR_A_SEGMENT = config("segment.bytes", "310");

  private final SimulatedDisk disk = new SimulatedDisk(1L << 30);
  private final SimulatedWorld world = new SimulatedWorld(1, SimulationOptions.defaults(), disk);

  private interface Step {
    void run(LogDirectory logs, PartitionLog log) throws Exception;
  }

  private void run(Step step) {
    RunEnd end =
        world.run(() -> {
          try (LogDirectory logs = open(world)) {
            step.run(logs, logs.openOrCreate(ID, FOUR_A_SEGMENT));
          }
        });
    assertThat(end).isEqualTo(RunEnd.FINISHED);
  }

  private void sleepSeconds(long seconds) {
    world.threads().sleep(TimeUnit.SECONDS.toNanos(seconds));
  }

  @Test
  void operationsThatMustOpenAFileAreRefused() {
    TopicIdPartition other = new TopicIdPartition(ID.topicId(), 1, ID.topic());
    run((logs, log) -> {
      fill(log, 4);
      disk.limitOpenFiles(0);
      assertThatThrownBy(() -> logs.openOrCreate(other, config()))
          .isInstanceOf(KafkaStorageException.class);
      assertThatThrownBy(() -> log.deleteRecordsBefore(2))
          .isInstanceOf(KafkaStorageException.class);
      assertThatThrownBy(() -> log.append(batch("value-4"), Samples.CLIENT))
          .isInstanceOf(KafkaStorageException.class);
      // The housekeeper has a file to write, too.
      sleepSeconds(400);
      assertThat(logs.failure()).isEmpty();
      disk.limitOpenFiles(Integer.MAX_VALUE);
      fill(log, 10);
      assertThat(log.deleteRecordsBefore(2)).isEqualTo(2);
      assertThat(valuesOf(log)).isEqualTo(expected(2, 10));
      fill(logs.openOrCreate(other, config()), 1);
    });
  }

  @Test
  void aFolderThatCannotBeOpenedToBeFsyncedIsFsyncedLater() {
    run((logs, log) -> {
      fill(log, 4);
      log.append(batch("value-4"), AppendContext.unflushed(0, Origin.CLIENT));
      disk.limitOpenFiles(0);
      log.flush();
      sleepSeconds(5);
      assertThat(log.acknowledgedEnd()).isEqualTo(4);
      assertThat(logs.failure()).isEmpty();
      disk.limitOpenFiles(Integer.MAX_VALUE);
      sleepSeconds(5);
      assertThat(log.acknowledgedEnd()).isEqualTo(5);
    });
  }

  /** Else the next start would take the directory for a cleanly closed one. */
  @Test
  void aLogThatCannotBeFsyncedAtTheEndSaysSo() {
    run((logs, log) -> {
      fill(log, 4);
      log.append(batch("value-4"), AppendContext.unflushed(0, Origin.CLIENT));
      disk.limitOpenFiles(0);
      assertThat(LogCloser.closeAll(world, List.of(log))).isFalse();
      assertThat(logs.failure()).isEmpty();
      disk.limitOpenFiles(Integer.MAX_VALUE);
    });
  }

  @Test
  void aDeletionCompletesOnceFilesCanBeOpened() {
    TopicIdPartition other = new TopicIdPartition(new Uuid(5, 6), 0, "other");
    run((logs, log) -> {
      fill(logs.openOrCreate(other, config()), 1);
      logs.delete(other);
      disk.limitOpenFiles(0);
      logs.delete(ID);
      assertThatThrownBy(() -> logs.hasPartition(ID)).isInstanceOf(KafkaStorageException.class);
      // The files of both must be gone by then.
      sleepSeconds(400);
      assertThat(logs.failure()).isEmpty();
      disk.limitOpenFiles(Integer.MAX_VALUE);
      sleepSeconds(100);
      assertThat(disk.list(DIRECTORY)).noneMatch(name -> name.toString().contains("-0"));
    });
  }

  /** With each number of free file descriptors, another step is the first that lacks one. */
  @ParameterizedTest
  @ValueSource(ints = {0, 1, 2, 3, 4, 5, 6, 7})
  void aTruncationIsRefusedUntilEightDescriptorsAreFree(int freeDescriptors) {
    run((logs, log) -> {
      fill(log, 20);
      // The log's files are closed after this time without use.
      sleepSeconds(100);
      disk.limitOpenFiles(disk.openFiles() + freeDescriptors);
      assertThatThrownBy(() -> log.truncateTo(10, 0)).isInstanceOf(KafkaStorageException.class);
      assertThatThrownBy(() -> log.truncateFullyAndStartAt(20, 0))
          .isInstanceOf(KafkaStorageException.class);
      assertThat(logs.failure()).isEmpty();
      disk.limitOpenFiles(disk.openFiles() + 8);
      log.truncateTo(10, 0);
      disk.limitOpenFiles(Integer.MAX_VALUE);
      assertThat(valuesOf(log)).isEqualTo(expected(0, 10));
    });
  }

  /** Each round reaches the limit a millisecond later, until the truncation has ended by then. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aTruncationThatHasBegunWaitsForADescriptor(boolean isRestart) {
    run((logs, _) -> {
      int waits = 0;
      for (int round = 0; ; round++) {
        assertThat(round).as("the rounds until a truncation ends in time").isLessThan(1_000);
        PartitionLog log = logWithClosedFiles(logs, round + 1);
        WorldThread others = reachTheLimitFor(round, 3);
        long begunNanos = world.clock().nanoTime();
        boolean isTruncated = tryToTruncate(log, isRestart);
        boolean hasWaited = world.clock().nanoTime() - begunNanos > TimeUnit.SECONDS.toNanos(3);
        others.join();
        assertThat(logs.failure()).as("round %s", round).isEmpty();
        if (!isTruncated) {
          assertThat(valuesOf(log)).isEqualTo(expected(0, 20));
          continue;
        }
        assertThat(log.view().logEndOffset()).isEqualTo(isRestart ? 30 : 10);
        assertThat(valuesOf(log)).isEqualTo(expected(0, isRestart ? 0 : 10));
        if (!hasWaited) {
          break;
        }
        waits++;
      }
      assertThat(waits).isGreaterThan(10);
    });
  }

  @Test
  void aTruncationDoesNotHoldItsLocksForAsLongAsTheLimitLasts() {
    run((logs, _) -> {
      PartitionLog log = logWithClosedFiles(logs, 1);
      WorldThread others = reachTheLimitFor(15, 60);
      long begunNanos = world.clock().nanoTime();
      assertThat(tryToTruncate(log, false)).isFalse();
      assertThat(TimeUnit.NANOSECONDS.toSeconds(world.clock().nanoTime() - begunNanos))
          .isEqualTo(10);
      others.join();
      assertThat(logs.failure()).isEmpty();
      assertThat(valuesOf(log)).isEqualTo(expected(0, 20));
      assertThat(disk.list(DIRECTORY))
          .noneMatch(name -> disk.exists(DIRECTORY.resolve(name).resolve("unaccepted-loss")));
    });
  }

  /** Returns a log with 20 acknowledged records, so that a truncation also sets records aside. */
  private PartitionLog logWithClosedFiles(LogDirectory logs, int partition) throws Exception {
    PartitionLog log =
        logs.openOrCreate(
            new TopicIdPartition(ID.topicId(), partition, ID.topic()),
            config("segment.bytes", "310", "retention.ms", "-1"));
    log.watchHighWatermark(() -> log.view().logEndOffset());
    fill(log, 20);
    sleepSeconds(100);
    return log;
  }

  /** Makes each disk operation take a millisecond, and lets no file be opened for a while. */
  private WorldThread reachTheLimitFor(int afterMs, long seconds) {
    disk.slowDown(DelayRange.ofMicros(1_000, 1_000));
    return world
        .threads()
        .startPlatform(
            "others",
            () -> {
              world.threads().sleep(TimeUnit.MILLISECONDS.toNanos(afterMs));
              disk.limitOpenFiles(0);
              sleepSeconds(seconds);
              disk.limitOpenFiles(Integer.MAX_VALUE);
              disk.heal();
            });
  }

  private static boolean tryToTruncate(PartitionLog log, boolean isRestart) throws IOException {
    try {
      if (isRestart) {
        log.truncateFullyAndStartAt(30, 0);
      } else {
        log.truncateTo(10, 0);
      }
      return true;
    } catch (KafkaStorageException e) {
      return false;
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1, 2, 3, 4, 5, 6, 7, 8, 9, 10})
  void aLogIsCompactedLater(int freeDescriptors) {
    LogConfig compacted =
        config(
            "cleanup.policy", "compact", "segment.bytes", "310", "max.compaction.lag.ms", "1000");
    TopicIdPartition other = new TopicIdPartition(new Uuid(5, 6), 0, "other");
    run((logs, log) -> {
      PartitionLog full = logs.openOrCreate(other, compacted);
      full.watchHighWatermark(() -> full.view().logEndOffset());
      for (int i = 0; i < 20; i++) {
        full.append(keyed(), Samples.CLIENT);
      }
      flushed(full);
      long before = full.sizeBytes();
      disk.limitOpenFiles(disk.openFiles() + freeDescriptors);
      sleepSeconds(400);
      assertThat(logs.failure()).isEmpty();
      assertThat(full.isUsable()).isTrue();
      disk.limitOpenFiles(Integer.MAX_VALUE);
      sleepSeconds(100);
      assertThat(full.sizeBytes()).isLessThan(before);
    });
  }

  private static ByteBuffer keyed() {
    SimpleRecord record = new SimpleRecord(1_000, "key".getBytes(UTF_8), "value".getBytes(UTF_8));
    return MemoryRecords.withRecords(Compression.NONE, record).buffer();
  }

  @Test
  void theReservedSpaceIsNotReleased() {
    run((logs, log) -> {
      fill(log, 4);
      sleepSeconds(100);
      assertThat(disk.exists(DIRECTORY.resolve("reserve"))).isTrue();
      disk.limitOpenFiles(0);
      assertThatThrownBy(() -> log.deleteRecordsBefore(2))
          .isInstanceOf(KafkaStorageException.class);
      disk.limitOpenFiles(Integer.MAX_VALUE);
      assertThat(disk.exists(DIRECTORY.resolve("reserve"))).isTrue();
    });
  }
}
