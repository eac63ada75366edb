package io.barnabas.log;

import static io.barnabas.log.Compacted.batch;
import static io.barnabas.log.Compacted.keyed;
import static io.barnabas.log.Compacted.transactional;
import static io.barnabas.log.Samples.CLIENT;
import static io.barnabas.log.Samples.ID;
import static io.barnabas.log.Samples.config;
import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.log.partition.TransactionEnd;
import io.barnabas.log.segment.LogSlice;
import io.barnabas.log.settings.LogConfig;
import io.barnabas.world.World;
import io.barnabas.world.simulated.RunEnd;
import io.barnabas.world.simulated.SimulatedDisk;
import io.barnabas.world.simulated.SimulatedWorld;
import io.barnabas.world.simulated.SimulationOptions;
import io.barnabas.world.simulated.filesystem.CrashMode;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The aborted transactions of a log are in its files, and not in the heap. */
class ManyAbortsTest {
  private static final int ABORTS = 2_000;

  /** The transactions fill two segments and a half. */
  private static final LogConfig CONFIG =
      config("cleanup.policy", "compact", "segment.bytes", "130000");

  private final SimulatedDisk disk = new SimulatedDisk(1L << 30);
  private final List<Long> committed = new ArrayList<>();
  private final int[] sequences = new int[3];

  private interface Step {
    void run(World world, PartitionLog log) throws Exception;
  }

  private RunEnd run(Step step) {
    SimulationOptions options = SimulationOptions.defaults().withMaxSteps(20_000_000);
    SimulatedWorld world = new SimulatedWorld(1, options, disk);
    return world.run(() -> {
      try (LogDirectory logs = Compacted.open(world)) {
        step.run(world, Compacted.log(logs, ID, CONFIG));
      }
    });
  }

  private void withLog(Step step) {
    assertThat(run(step)).isEqualTo(RunEnd.FINISHED);
  }

  @Test
  void theHeapDoesNotGrowWithThem() {
    withLog((world, log) -> {
      write(log, ABORTS);
      assertThat(Retained.bytes(log)).isLessThan(ABORTS * 8);
    });
    withLog((world, log) -> assertThat(Retained.bytes(log)).isLessThan(ABORTS * 8));
  }

  @Test
  void readersSkipThemAfterATruncationARestartAndACompaction() {
    withLog((world, log) -> {
      write(log, ABORTS);
      check(log);
      try (LogSlice slice = log.readCommitted(0, log.view().logEndOffset(), 200_000, true)) {
        assertThat(slice.abortedTransactions()).hasSizeBetween(100, 200);
        assertThat(slice.isCut()).isTrue();
      }
      long end = log.view().logEndOffset();
      int[] before = sequences.clone();
      write(log, 100);
      log.truncateTo(end, 0);
      committed.removeIf(offset -> offset >= end);
      System.arraycopy(before, 0, sequences, 0, before.length);
      committed.add(log.append(batch("other offsets", "v"), CLIENT).firstOffset());
      write(log, 100);
      check(log);
    });
    withLog((world, log) -> {
      check(log);
      long bytes = log.sizeBytes();
      assertThat(Compacted.compact(world, log)).isTrue();
      assertThat(log.sizeBytes()).isLessThan(bytes - ABORTS * 50);
      check(log);
    });
    withLog((world, log) -> check(log));
  }

  @Test
  void aPowerLossMayTearTheEndOfTheFile() {
    for (CrashMode mode : CrashMode.values()) {
      RunEnd end =
          run((world, log) -> {
            write(log, 150);
            disk.crashAtOperation(disk.operations(), mode);
          });
      assertThat(end).isEqualTo(RunEnd.CRASHED);
      withLog((world, log) -> check(log));
    }
  }

  /** Producer 1 aborts often. Producer 2 has long transactions, and aborts every second one. */
  private void write(PartitionLog log, int aborts) throws IOException {
    for (int i = 0; i < aborts / 50; i++) {
      long first = send(log, 2);
      for (int j = 0; j < 50; j++) {
        send(log, 1);
        end(log, 1, false);
      }
      committed.add(send(log, 1));
      end(log, 1, true);
      end(log, 2, i % 2 == 0);
      if (i % 2 == 0) {
        committed.add(committed.size() - 1, first);
      }
    }
    Samples.flushed(log);
  }

  private long send(PartitionLog log, int producer) throws IOException {
    String key = "k" + log.view().logEndOffset();
    return Samples.appendVerified(
            log, transactional(producer, sequences[producer]++, keyed(1_000, key, "v")))
        .firstOffset();
  }

  private static void end(PartitionLog log, int producer, boolean commits) throws IOException {
    log.endTransaction(new TransactionEnd(producer, (short) 0, 0, commits, 0), 0);
  }

  private void check(PartitionLog log) throws IOException {
    for (int mostBytes : new int[] {3_000, 30_000, 1 << 20}) {
      assertThat(new CommittedReader(log, mostBytes).offsets(0, log.view().logEndOffset()))
          .isEqualTo(committed);
    }
  }
}
