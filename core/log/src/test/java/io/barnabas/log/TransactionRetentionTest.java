package io.barnabas.log;

import static io.barnabas.log.Compacted.keyed;
import static io.barnabas.log.Samples.ID;
import static io.barnabas.log.Samples.config;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.barnabas.log.partition.TransactionEnd;
import io.barnabas.log.segment.AbortedTransaction;
import io.barnabas.log.segment.LogSlice;
import io.barnabas.log.settings.CleanerOptions;
import io.barnabas.log.settings.LogConfig;
import io.barnabas.log.settings.LogDirectoryOptions;
import io.barnabas.world.simulated.RunEnd;
import io.barnabas.world.simulated.SimulatedWorld;
import io.barnabas.world.simulated.SimulationOptions;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.errors.InvalidProducerEpochException;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.junit.jupiter.api.Test;

/** What the log still knows of transactions when old records and silent producers go. */
class TransactionRetentionTest {
  private static final int RECORDS = 20;
  private static final long PRODUCER = 5;
  private static final LogConfig SMALL =
      config("segment.bytes", "400", "retention.bytes", "600", "retention.ms", "-1");

  /** Producers are forgotten after an hour. */
  private static final LogDirectoryOptions OPTIONS =
      new LogDirectoryOptions(
          3_600_000,
          300_000,
          60_000,
          5_000,
          0,
          1,
          CleanerOptions.defaults(),
          LogDirectoryOptions.defaults().journal());

  private final SimulatedWorld world =
      new SimulatedWorld(1, SimulationOptions.defaults().withMaxSteps(50_000_000));

  private interface Step {
    void run(PartitionLog log) throws Exception;
  }

  /** Opens the log anew for each step. */
  private void run(Step... steps) {
    RunEnd end =
        world.run(() -> {
          for (Step step : steps) {
            try (LogDirectory logs = LogDirectory.open(world, Samples.DIRECTORY, OPTIONS)) {
              PartitionLog log = logs.openOrCreate(ID, SMALL);
              log.watchHighWatermark(() -> log.view().logEndOffset());
              step.run(log);
            }
          }
        });
    assertThat(end).isEqualTo(RunEnd.FINISHED);
  }

  private static void write(PartitionLog log, int records) throws IOException {
    for (int i = 0; i < records; i++) {
      Samples.appendVerified(
          log,
          MemoryRecords.withTransactionalRecords(
                  Compression.NONE, PRODUCER, (short) 0, i, keyed(1_000, "k", "v"))
              .buffer());
    }
  }

  private static void end(PartitionLog log, boolean commits) throws IOException {
    log.endTransaction(new TransactionEnd(PRODUCER, (short) 1, 0, commits, 2), 0);
  }

  private void passMinutes(int minutes) {
    world.threads().sleep(TimeUnit.MINUTES.toNanos(minutes));
  }

  /** The start of a log that has lost some records of the transaction, and not all. */
  private static long start(PartitionLog log) {
    long start = log.view().logStartOffset();
    assertThat(start).isBetween(1L, RECORDS - 1L);
    return start;
  }

  private static void isAborted(PartitionLog log) throws IOException {
    assertThat(log.lastStableOffset(RECORDS + 1)).isEqualTo(RECORDS + 1);
    try (LogSlice slice = log.readCommitted(start(log), RECORDS + 1, 1 << 20, true)) {
      List<AbortedTransaction> aborted = slice.abortedTransactions();
      assertThat(aborted).extracting(AbortedTransaction::producerId).containsExactly(PRODUCER);
      assertThat(aborted.getFirst().firstOffset()).isLessThanOrEqualTo(start(log));
    }
  }

  @Test
  void theRestOfAnOpenTransactionStaysUnstable() {
    run(
        log -> {
          write(log, RECORDS);
          passMinutes(6);
          assertThat(log.lastStableOffset(RECORDS)).isEqualTo(start(log));
        },
        log -> {
          assertThat(log.lastStableOffset(RECORDS)).isEqualTo(start(log));
          end(log, false);
          isAborted(log);
        });
  }

  @Test
  void theRestOfAnAbortedTransactionStaysAborted() {
    run(
        log -> {
          write(log, RECORDS);
          end(log, false);
          passMinutes(6);
          isAborted(log);
        },
        TransactionRetentionTest::isAborted);
  }

  @Test
  void aProducerExpiresByTheTimeOfItsMarker() {
    run(
        log -> {
          write(log, 1);
          passMinutes(50);
          end(log, true);
        },
        log -> {
          passMinutes(30);
          assertThatThrownBy(() -> write(log, 1)).isInstanceOf(InvalidProducerEpochException.class);
          passMinutes(45);
          assertThat(log.producers()).isEmpty();
        });
  }
}
