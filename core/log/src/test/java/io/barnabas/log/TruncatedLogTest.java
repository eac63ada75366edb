package io.barnabas.log;

import static io.barnabas.log.Samples.FOLDER;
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
import io.barnabas.log.partition.TransactionEnd;
import io.barnabas.log.segment.LogSlice;
import io.barnabas.log.settings.LogConfig;
import io.barnabas.world.simulated.DiskOperation;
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
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.errors.KafkaStorageException;
import org.apache.kafka.common.errors.NotLeaderOrFollowerException;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Nothing of the records that a truncation has removed stays behind, or comes back later. */
class TruncatedLogTest {
  /** Each segment has four records. */
  private static final LogConfig CONFIG = config("segment.bytes", "310", "retention.ms", "-1");

  private SimulatedDisk disk = new SimulatedDisk(1L << 30);

  private interface Step {
    void run(SimulatedWorld world, PartitionLog log) throws IOException;
  }

  /** Opens the log, and takes the power away after the step. */
  private void run(Step step) {
    SimulatedWorld world =
        new SimulatedWorld(1, SimulationOptions.defaults().withMaxSteps(100_000), disk);
    RunEnd end =
        world.run(() -> {
          step.run(world, open(world).openOrCreate(ID, CONFIG));
          world.crash(CrashMode.LOSE_UNFLUSHED);
        });
    assertThat(end).isEqualTo(RunEnd.CRASHED);
  }

  /** A directory begins its journal a moment after its first record. */
  private static void fillWithJournal(SimulatedWorld world, PartitionLog log) throws IOException {
    fill(log, 1);
    world.threads().sleep(TimeUnit.SECONDS.toNanos(1));
    fill(log, 10);
  }

  private List<String> files(Path folder) throws IOException {
    return disk.list(folder).stream().map(Path::toString).toList();
  }

  @Test
  void aTransactionCommitsAfterItsAbortMarkerWasTruncated() {
    run((_, log) -> {
      Samples.appendVerified(
          log,
          MemoryRecords.withTransactionalRecords(
                  Compression.NONE, 7, (short) 0, 0, new SimpleRecord(new byte[1]))
              .buffer());
      log.endTransaction(new TransactionEnd(7, (short) 0, 0, false, 0), 0);
      log.truncateTo(1, 0);
      log.endTransaction(new TransactionEnd(7, (short) 0, 0, true, 0), 0);
      try (LogSlice slice = log.readCommitted(0, 2, 1 << 20, true)) {
        assertThat(slice.abortedTransactions()).isEmpty();
      }
    });
  }

  @ParameterizedTest
  @CsvSource({"9, false", "8, false", "5, false", "0, false", "0, true", "2, true"})
  void aPowerLossBringsNoRemovedRecordBack(int offset, boolean fully) {
    List<String> kept = new ArrayList<>(expected(0, fully ? 0 : offset));
    run((world, log) -> {
      fillWithJournal(world, log);
      if (fully) {
        log.truncateFullyAndStartAt(offset, 1);
      } else {
        log.truncateTo(offset, 1);
      }
      assertThat(log.view().acknowledgedEnd()).isEqualTo(offset);
      assertThat(log.durableEnd()).isEqualTo(offset);
    });
    run((_, log) -> {
      assertThat(valuesOf(log)).isEqualTo(kept);
      assertThat(log.view().logEndOffset()).isEqualTo(offset);
      log.append(batch("new"), new AppendContext(1, Origin.CLIENT));
      flushed(log);
    });
    kept.add("new");
    run((_, log) -> assertThat(valuesOf(log)).isEqualTo(kept));
  }

  /**
   * An in-sync follower restarts its log if the leader has deleted all records. It may be elected
   * after a crash, and must not use an offset twice.
   */
  @ParameterizedTest
  @CsvSource({"6, false", "10, false", "20, false", "10, true"})
  @Tag("slow")
  void aCrashNeverLeavesTheEndBelowTheOffsetOfARestart(int offset, boolean hasSnapshot) {
    for (CrashMode mode : CrashMode.values()) {
      int operation = 0;
      while (!restartsBeforeCrash(offset, hasSnapshot, mode, operation++)) {
        String when = "%s at operation %s".formatted(mode, operation);
        run((_, log) -> {
          assertThat(log.view().logEndOffset())
              .as(when)
              .isGreaterThanOrEqualTo(Math.min(offset, 10));
          if (log.view().logStartOffset() == log.view().logEndOffset()) {
            assertThat(log.producers()).as(when).hasSize(hasSnapshot ? 1 : 0);
          }
        });
      }
    }
  }

  /** A tiered leader detects old records by those below the offset, so these must stay too. */
  @Test
  void aCrashNeverLeavesOldRecordsDirectlyAfterASnapshot() {
    for (CrashMode mode : CrashMode.values()) {
      int operation = 0;
      while (!restartsBeforeCrash(6, /* hasSnapshot= */ true, mode, operation++)) {
        run((_, log) ->
            assertThat(log.view())
                .matches(it -> it.logStartOffset() == 0 || it.logEndOffset() == 6));
      }
    }
  }

  /**
   * The log of a tiered partition knows the producers of its earlier records only from a snapshot.
   * After the crash, another leader makes it truncate its local records.
   */
  @ParameterizedTest
  @ValueSource(ints = {20, 30})
  @Tag("slow")
  void aCrashInARestartKeepsTheProducersOfTieredRecords(int offset) {
    for (CrashMode mode : CrashMode.values()) {
      int operation = 0;
      while (!restartsBeforeCrash(
          offset,
          mode,
          operation++,
          (world, log) -> {
            fillWithProducer(world, log);
            ByteBuffer snapshot = log.parts().producers().snapshotAt(10);
            log.truncateFullyAndStartAt(10, Optional.of(snapshot), 0);
            fill(log, 20);
            return Optional.of(snapshot);
          })) {
        String when = "%s at operation %s".formatted(mode, operation);
        run((_, log) -> {
          log.truncateTo(Math.max(12, log.view().logStartOffset()), 0);
          assertThat(log.producers()).as(when).hasSize(1);
        });
      }
    }
  }

  private static void fillWithProducer(SimulatedWorld world, PartitionLog log) throws IOException {
    log.append(Samples.idempotent(7, 0, 0, 1), Samples.CLIENT);
    fillWithJournal(world, log);
  }

  private interface Filling {
    /** Fills a log, and returns the producer snapshot for its restart. */
    Optional<ByteBuffer> run(SimulatedWorld world, PartitionLog log) throws IOException;
  }

  private boolean restartsBeforeCrash(
      int offset, boolean hasSnapshot, CrashMode mode, int operation) {
    return restartsBeforeCrash(
        offset,
        mode,
        operation,
        (world, log) -> {
          fillWithProducer(world, log);
          return hasSnapshot
              ? Optional.of(log.parts().producers().snapshotAt(offset))
              : Optional.empty();
        });
  }

  /** Fills a log on a new disk, and returns whether its restart ends before the disk operation. */
  private boolean restartsBeforeCrash(int offset, CrashMode mode, int operation, Filling filling) {
    disk = new SimulatedDisk(1L << 30);
    SimulatedWorld world = new SimulatedWorld(1, SimulationOptions.defaults(), disk);
    RunEnd end =
        world.run(() -> {
          PartitionLog log = open(world).openOrCreate(ID, CONFIG);
          Optional<ByteBuffer> snapshot = filling.run(world, log);
          disk.crashAtOperation(disk.operations() + operation, mode);
          log.truncateFullyAndStartAt(offset, snapshot, 0);
        });
    return end == RunEnd.FINISHED;
  }

  @Test
  void anOffsetBelowTheFirstSegmentRestartsTheLogThere() {
    run((_, log) -> {
      log.truncateFullyAndStartAt(20, 0);
      fill(log, 22);
      log.truncateTo(15, 1);
      assertThat(log.view()).isEqualTo(new LogView(15, 15, 15));
      assertThat(log.latestEpoch().value()).isEqualTo(-1);
    });
  }

  @Test
  void aFullTruncationRemovesTheSnapshotsAndTimesOfTheProducers() {
    run((world, log) -> {
      for (int sequence = 0; sequence < 10; sequence++) {
        log.append(Samples.idempotent(7, 0, sequence, 1), Samples.CLIENT);
      }
      world.threads().sleep(TimeUnit.MINUTES.toNanos(11));
      assertThat(files(FOLDER)).contains("producer-times").anyMatch(it -> it.endsWith(".snapshot"));
      log.truncateFullyAndStartAt(0, 0);
      assertThat(files(FOLDER)).noneMatch(it -> it.matches("producer-times|.*\\.snapshot"));
    });
  }

  @Test
  void anEarlierEpochOrACorruptLogIsRefused() {
    run((_, log) -> {
      fill(log, 2);
      log.beginToFollow(3);
      assertThatThrownBy(() -> log.truncateTo(1, 2))
          .isInstanceOf(NotLeaderOrFollowerException.class);
      assertThat(log.markRecordsMissing(2, 3, "is short").getCause())
          .hasMessageContaining("is short: it lacks the acknowledged offsets 2 to 2");
      assertThatThrownBy(() -> log.truncateTo(1, 3)).isInstanceOf(KafkaStorageException.class);
      assertThat(log.view().logEndOffset()).isEqualTo(2);
    });
  }

  @Test
  void anActionThatWaitsForRemovedRecordsRuns() {
    run((_, log) -> {
      fill(log, 2);
      log.append(batch("unflushed"), AppendContext.unflushed(0, Origin.CLIENT));
      AtomicBoolean hasRun = new AtomicBoolean();
      log.whenFlushed(3, () -> hasRun.set(true));
      log.truncateTo(1, 0);
      assertThat(hasRun).isTrue();
    });
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void noFileOfTheOldSegmentsStaysOpen(boolean fully) {
    run((world, log) -> {
      fillWithJournal(world, log);
      world.threads().sleep(TimeUnit.MINUTES.toNanos(11));
      int whileIdle = disk.openFiles();
      assertThat(valuesOf(log)).hasSize(10);
      if (fully) {
        log.truncateFullyAndStartAt(2, 0);
      } else {
        log.truncateTo(2, 0);
      }
      world.threads().sleep(TimeUnit.MINUTES.toNanos(11));
      assertThat(disk.openFiles()).isEqualTo(whileIdle);
    });
  }

  @Test
  void acknowledgedRecordsAreSetAsideDurablyWithTheirOffsets() throws IOException {
    run((world, log) -> {
      fillWithJournal(world, log);
      log.watchHighWatermark(() -> 7);
      log.truncateTo(7, 0);
      assertThat(setAside()).isEmpty();
      fill(log, 10);
      log.truncateTo(2, 0);
    });
    assertThat(setAside()).hasSize(1);
    Path folder = setAside().getFirst();
    assertThat(files(folder).stream().filter(it -> it.endsWith(".log")))
        .map(name -> Long.parseLong(name.replace(".log", "")))
        .containsExactlyInAnyOrder(2L, 4L, 8L);
    assertThat(disk.content(folder.resolve("reason.txt")))
        .asString(UTF_8)
        .contains("offsets 2 to 9", "below 7 were acknowledged");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aFullDiskLeavesTheLogAsItWasAndSetsNothingAside(boolean fully) {
    run((world, log) -> {
      fillWithJournal(world, log);
      log.watchHighWatermark(() -> 7);
      log.deleteRecordsBefore(3);
      Samples.directory(log).services().checkpoint();
      disk.refuseAlways(DiskOperation.APPEND, path -> path.toString().contains("checkpoint"));
      assertThatThrownBy(
              () -> {
                if (fully) {
                  log.truncateFullyAndStartAt(1, 0);
                } else {
                  log.truncateTo(5, 0);
                }
              })
          .isInstanceOf(KafkaStorageException.class);
      assertThat(log.view()).isEqualTo(new LogView(3, 10, 10));
      assertThat(setAside()).isEmpty();
    });
  }

  private List<Path> setAside() throws IOException {
    return files(Samples.DIRECTORY).stream()
        .filter(name -> name.endsWith("-damaged"))
        .map(Samples.DIRECTORY::resolve)
        .toList();
  }
}
