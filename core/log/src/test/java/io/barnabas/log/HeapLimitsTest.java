package io.barnabas.log;

import static io.barnabas.log.Compacted.keyed;
import static io.barnabas.log.Compacted.transactional;
import static io.barnabas.log.Samples.CLIENT;
import static io.barnabas.log.Samples.ID;
import static io.barnabas.log.Samples.config;
import static io.barnabas.log.Samples.idempotent;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.barnabas.log.batch.Origin;
import io.barnabas.log.inspect.Corruption;
import io.barnabas.log.inspect.Inspection;
import io.barnabas.log.partition.AppendContext;
import io.barnabas.log.partition.CleaningAbortedException;
import io.barnabas.log.partition.TransactionEnd;
import io.barnabas.log.producer.TransactionStart;
import io.barnabas.log.settings.HeapLimits;
import io.barnabas.log.settings.LogConfig;
import io.barnabas.log.settings.LogDeclarations;
import io.barnabas.log.settings.LogDirectoryOptions;
import io.barnabas.world.World;
import io.barnabas.world.heap.HeapAllowance;
import io.barnabas.world.simulated.DelayRange;
import io.barnabas.world.simulated.RunEnd;
import io.barnabas.world.simulated.SimulatedDisk;
import io.barnabas.world.simulated.SimulatedWorld;
import io.barnabas.world.simulated.SimulationOptions;
import io.barnabas.world.simulated.fixtures.Heaps;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.errors.ThrottlingQuotaExceededException;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What clients can make a log keep in the heap stays within the limits, also after a restart. */
class HeapLimitsTest {
  private static final int LIMIT_BYTES = 60_000;
  private static final int MANY = 3_000;
  private static final LogDirectoryOptions USUAL = LogDirectoryOptions.defaults();

  private final SimulatedDisk disk = new SimulatedDisk(1L << 30);
  private HeapLimits limits = new HeapLimits(LIMIT_BYTES, LIMIT_BYTES, LIMIT_BYTES);

  private long heapBytes = 1L << 30;

  private interface Step {
    void run(World world, LogDirectory logs) throws Exception;
  }

  private void run(Step step) {
    LogDirectoryOptions options =
        new LogDirectoryOptions(
            USUAL.producerIdExpirationMs(),
            USUAL.retentionCheckIntervalMs(),
            USUAL.checkpointIntervalMs(),
            USUAL.watermarkIntervalMs(),
            0,
            1,
            Compacted.BY_HAND,
            USUAL.journal(),
            limits);
    SimulatedWorld world =
        new SimulatedWorld(1, SimulationOptions.defaults().withMaxSteps(20_000_000), disk);
    world.resizeHeap(heapBytes);
    RunEnd end =
        world.run(() -> {
          try (LogDirectory logs = LogDirectory.open(world, Samples.DIRECTORY, options)) {
            step.run(world, logs);
          }
        });
    assertThat(end).isEqualTo(RunEnd.FINISHED);
  }

  private static PartitionLog log(LogDirectory logs, int partition) throws IOException {
    TopicIdPartition id = new TopicIdPartition(ID.topicId(), partition, ID.topic());
    return logs.openOrCreate(id, config("retention.ms", "-1"));
  }

  /** Has new producers write until one is refused, and returns how many were taken. */
  private static int flood(PartitionLog log, boolean inTransactions) throws IOException {
    for (int id = 0; id < MANY; id++) {
      try {
        if (inTransactions) {
          Samples.appendVerified(log, transactional(id, 0, keyed(1_000, "k", "v")));
        } else {
          log.append(idempotent(id, 0, 0, 1), CLIENT);
        }
      } catch (ThrottlingQuotaExceededException e) {
        return id;
      }
    }
    throw new AssertionError("No producer was refused");
  }

  @Test
  void newProducersWaitUntilOthersAreIdle() {
    run((world, logs) -> {
      PartitionLog log = log(logs, 0);
      int taken = flood(log, false);
      assertThat(taken).isGreaterThan(100);
      assertThat(Retained.bytes(log)).isLessThan(LIMIT_BYTES / 2);
      assertThat(log.append(idempotent(0, 0, 0, 1), CLIENT).duplicate()).isTrue();
      world.threads().sleep(TimeUnit.MINUTES.toNanos(4));
      log.append(idempotent(0, 0, 1, 1), CLIENT);
      assertThatThrownBy(() -> log.append(idempotent(taken, 0, 0, 1), CLIENT))
          .isInstanceOf(ThrottlingQuotaExceededException.class);
      world.threads().sleep(TimeUnit.MINUTES.toNanos(2));
      log.append(idempotent(taken, 0, 0, 1), CLIENT);
      assertThat(log.knowsProducer(0)).as("the active one").isTrue();
      assertThat(log.knowsProducer(1)).as("the oldest idle one").isFalse();
    });
  }

  @Test
  void thePartitionsShareTheLimitAndEachTakesSomeProducers() {
    run((world, logs) -> {
      long producers = 0;
      for (int partition = 0; partition < 20; partition++) {
        int taken = flood(log(logs, partition), false);
        assertThat(taken).isPositive();
        producers += taken;
      }
      assertThat(producers).isLessThan(LIMIT_BYTES / 100);
    });
  }

  @Test
  void openTransactionsAreNeverForgotten() {
    int[] taken = new int[1];
    run((world, logs) -> taken[0] = flood(log(logs, 0), true));
    limits = new HeapLimits(LIMIT_BYTES / 10, LIMIT_BYTES, LIMIT_BYTES);
    run((world, logs) -> {
      PartitionLog log = log(logs, 0);
      world.threads().sleep(TimeUnit.MINUTES.toNanos(11));
      assertThat(log.producers()).hasSize(taken[0]);
      for (int id = 0; id < taken[0]; id++) {
        assertThat(log.lastStableOffset(log.view().logEndOffset())).isEqualTo(id);
        log.endTransaction(new TransactionEnd(id, (short) 0, 0, false, 0), 0);
      }
      long end = log.view().logEndOffset();
      assertThat(new CommittedReader(log, 1 << 20).offsets(0, end)).isEmpty();
    });
  }

  @Test
  void followersMarkersAndRestartsForgetTheOldestProducers() {
    limits = HeapLimits.forEachOf(1);
    run((world, logs) -> copy(log(logs, 0), 0));
    limits = new HeapLimits(LIMIT_BYTES, LIMIT_BYTES, LIMIT_BYTES);
    run((world, logs) -> {
      PartitionLog log = log(logs, 0);
      assertThat(Retained.bytes(log)).as("from a snapshot").isLessThan(LIMIT_BYTES);
      copy(log, MANY);
      assertThat(Retained.bytes(log)).as("from a leader").isLessThan(LIMIT_BYTES);
      assertThat(log.knowsProducer(2 * MANY - 1)).isTrue();
      for (int id = 2 * MANY; id < 3 * MANY; id++) {
        log.endTransaction(new TransactionEnd(id, (short) 0, 0, true, 0), 0);
      }
      Samples.flushed(log);
      assertThat(log.producers()).as("from markers").hasSizeLessThan(LIMIT_BYTES / 100);
    });
  }

  private static void copy(PartitionLog log, int firstId) throws IOException {
    for (int id = firstId; id < firstId + MANY; id++) {
      ByteBuffer batch = idempotent(id, 0, 0, 1).putLong(0, id).putInt(12, 0);
      log.append(batch, new AppendContext(0, Origin.FOLLOWER));
    }
  }

  @Test
  void transactionsThatAreNeverConfirmedLeaveSpaceForOthers() {
    run((world, logs) -> {
      PartitionLog log = log(logs, 0);
      for (int id = 0; id < 999; id++) {
        var _ = log.beginTransactionVerification(new TransactionStart(id, (short) 0, 0, false));
      }
      assertThat(Retained.bytes(log)).isLessThan(LIMIT_BYTES);
      assertThat(flood(log, false)).isPositive();
    });
  }

  @ParameterizedTest
  @CsvSource({"segment.ms, 1", "segment.index.bytes, 4", "segment.bytes, 100"})
  void segmentsGrowLargerInsteadOfMore(String setting, String value) {
    LogConfig config = config(setting, value, "retention.ms", "-1");
    Step check =
        (world, logs) -> {
          PartitionLog log = logs.openOrCreate(ID, config);
          assertThat(log.segmentCount()).isBetween(16, 20);
          assertThat(Samples.valuesOf(log)).isEqualTo(Samples.expected(0, 200));
        };
    run((world, logs) -> {
      write(logs.openOrCreate(ID, config), 200);
      check.run(world, logs);
    });
    run(check);
  }

  @Test
  void snapshotsDoNotPileUpBehindASlowDisk() {
    limits = new HeapLimits(LIMIT_BYTES, 100 * LIMIT_BYTES, LIMIT_BYTES);
    LogConfig config = config("segment.ms", "1", "retention.ms", "-1");
    int[] taken = new int[1];
    run((world, logs) -> {
      PartitionLog log = logs.openOrCreate(ID, config);
      taken[0] = flood(log, false);
      long minute = TimeUnit.MINUTES.toNanos(1);
      disk.hang(new DelayRange(minute, minute), path -> path.toString().endsWith(".tmp"));
      for (int i = 1; i <= 100; i++) {
        log.append(Samples.batch(Compression.NONE, 1_000 + 10L * i, "v"), CLIENT);
      }
      assertThat(log.segmentCount()).isEqualTo(101);
      assertThat(Retained.bytes(log)).isLessThan(3 * LIMIT_BYTES);
      disk.heal();
    });
    run((world, logs) -> assertThat(logs.openOrCreate(ID, config).producers()).hasSize(taken[0]));
  }

  @Test
  void indexesAreThinnedAndStillLeadToEachRecord() throws IOException {
    LogConfig config = config("index.interval.bytes", "0", "retention.ms", "-1");
    int records = 2 * MANY;
    Step check =
        (world, logs) -> {
          PartitionLog log = logs.openOrCreate(ID, config);
          assertThat(Retained.bytes(log)).isLessThan(LIMIT_BYTES / 2);
          assertThat(log.maxTimestamp(records).offset()).isEqualTo(records - 1);
          for (int offset = 0; offset < records; offset += 499) {
            assertThat(log.offsetForTimestamp(10L * offset).orElseThrow().offset())
                .isEqualTo(offset);
            assertThat(Samples.records(log, offset)).hasSize(records - offset);
          }
        };
    run((world, logs) -> {
      write(logs.openOrCreate(ID, config), records);
      check.run(world, logs);
    });
    run(check);
    List<Corruption> found = new ArrayList<>();
    new Inspection(disk, found::add).inspectFolder(Samples.FOLDER);
    assertThat(found).isEmpty();
  }

  private static void write(PartitionLog log, int records) throws IOException {
    for (int i = 0; i < records; i++) {
      log.append(Samples.batch(Compression.NONE, 10L * i, "value-" + i), CLIENT);
    }
    Samples.flushed(log);
  }

  @Test
  void otherSharesKeepNewProducersOutButMakeNoLogForgetActiveOnes() {
    heapBytes = Heaps.bytesFor(LogDeclarations.PRODUCERS, LIMIT_BYTES);
    run((world, logs) -> {
      PartitionLog log = log(logs, 0);
      int taken = flood(log, false);
      Heaps.exhaust(world.heap());
      assertThat(flood(log(logs, 1), false)).isLessThan(2);
      assertThat(flood(log, false)).isEqualTo(taken);
      assertThat(log.producers()).hasSize(taken);
      assertThat(log.append(idempotent(0, 0, 0, 1), CLIENT).duplicate()).isTrue();
      Heaps.relieve(world.heap());
      assertThat(flood(log(logs, 1), false)).isGreaterThan(taken / 2);
    });
  }

  @Test
  void theIndexesOfFullSegmentsShrinkAndStillLeadToEachRecord() {
    LogConfig config = config("segment.bytes", "" + (8 << 20), "retention.ms", "-1");
    int records = 500;
    String value = "v".repeat(100_000);
    run((world, logs) -> {
      PartitionLog log = logs.openOrCreate(ID, config);
      for (int i = 0; i < records; i++) {
        log.append(Samples.batch(Compression.NONE, 10L * i, value), CLIENT);
      }
    });
    run((world, logs) -> {
      logs.openOrCreate(ID, config);
      assertThat(world.heap().of(LogDeclarations.FULL_INDEXES).usedBytes()).isGreaterThan(3_000);
    });
    heapBytes = Heaps.bytesFor(LogDeclarations.FULL_INDEXES, 6_000);
    run((world, logs) -> {
      PartitionLog log = logs.openOrCreate(ID, config);
      assertThat(world.heap().of(LogDeclarations.FULL_INDEXES).usedBytes()).isBetween(1L, 2_100L);
      for (int offset = 0; offset < records; offset += 37) {
        assertThat(log.offsetForTimestamp(10L * offset).orElseThrow().offset()).isEqualTo(offset);
      }
      assertThat(Samples.records(log, 200)).hasSize(records - 200);
    });
  }

  @Test
  void leaderEpochsCountUntilTheirRecordsAreDeleted() {
    run((world, logs) -> {
      HeapAllowance heap = world.heap().of(LogDeclarations.LEADER_EPOCHS);
      PartitionLog log = log(logs, 0);
      for (int epoch = 0; epoch < 10; epoch++) {
        log.append(Samples.batch("a", "b"), new AppendContext(epoch, Origin.CLIENT));
      }
      assertThat(heap.usedBytes()).isEqualTo(900);
      Samples.flushed(log);
      log.raiseStartOffset(17);
      assertThat(heap.usedBytes()).isEqualTo(180);
    });
  }

  @Test
  void aCompactionWaitsForHeapInsteadOfGivingItsLogUp() {
    heapBytes = Heaps.bytesFor(LogDeclarations.COMPACTION_MAPS, 10_000);
    run((world, logs) -> {
      LogConfig config = config("cleanup.policy", "compact", "segment.ms", "1");
      PartitionLog log = Compacted.log(logs, ID, config);
      log.append(
          Compacted.batch(
              IntStream.range(0, 200)
                  .mapToObj(i -> keyed(1_000, "k" + i / 2, "v"))
                  .toArray(SimpleRecord[]::new)),
          CLIENT);
      log.append(Compacted.batch(keyed(2_000, "last", "v")), CLIENT);
      Heaps.exhaust(world.heap());
      assertThatThrownBy(() -> Compacted.compact(world, log))
          .isInstanceOf(CleaningAbortedException.class)
          .as("the cleaner reports only those with a cause")
          .hasCauseInstanceOf(IOException.class);
      Heaps.relieve(world.heap());
      assertThat(Compacted.compact(world, log)).isTrue();
      assertThat(Compacted.contents(log)).hasSize(101);
      assertThat(world.heap().of(LogDeclarations.COMPACTION_MAPS).usedBytes()).isZero();
    });
  }
}
