package io.barnabas.log;

import static io.barnabas.log.Samples.CLIENT;
import static io.barnabas.log.Samples.ID;
import static io.barnabas.log.Samples.batch;
import static io.barnabas.log.Samples.config;
import static io.barnabas.log.Samples.expected;
import static io.barnabas.log.Samples.fill;
import static io.barnabas.log.Samples.open;
import static io.barnabas.log.Samples.valuesOf;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.barnabas.log.partition.OffsetAndTimestamp;
import io.barnabas.log.segment.CorruptLogException;
import io.barnabas.log.segment.LogSlice;
import io.barnabas.world.FileRegion;
import io.barnabas.world.simulated.RunEnd;
import io.barnabas.world.simulated.SimulatedWorld;
import io.barnabas.world.simulated.SimulationOptions;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.errors.KafkaStorageException;
import org.junit.jupiter.api.Test;

/** The files of idle logs are closed, and readers and writers do not notice that. */
class IdleFilesTest {
  private static final long MINUTE = TimeUnit.MINUTES.toNanos(1);

  private final SimulatedWorld world = new SimulatedWorld(1, SimulationOptions.defaults());

  private interface Step {
    void run(LogDirectory logs) throws Exception;
  }

  private void run(Step step) {
    RunEnd end =
        world.run(() -> {
          try (LogDirectory logs = open(world)) {
            step.run(logs);
          }
        });
    assertThat(end).isEqualTo(RunEnd.FINISHED);
  }

  @Test
  void anIdleLogHasNoOpenFile() {
    run(logs -> {
      PartitionLog log = logs.openOrCreate(ID, config("segment.bytes", "1000"));
      fill(log, 50);
      assertThat(log.segmentCount()).isGreaterThan(3);
      assertThat(logs.services().openFiles().count()).isPositive();
      world.threads().sleep(MINUTE);
      assertThat(logs.services().openFiles().count()).isZero();
      fill(log, 60);
      assertThat(valuesOf(log)).isEqualTo(expected(0, 60));
      world.threads().sleep(MINUTE);
      log.truncateTo(20, 0);
      fill(log, 30);
      assertThat(valuesOf(log)).isEqualTo(expected(0, 30));
    });
  }

  @Test
  void anUnsyncedSegmentKeepsItsFileOpen() {
    run(logs -> {
      PartitionLog log =
          logs.openOrCreate(ID, config("flush.messages", Long.toString(Long.MAX_VALUE)));
      // Waits for the flush of the opening, which must not fsync the next records.
      world.threads().sleep(MINUTE);
      log.append(batch("value-0"), CLIENT);
      world.threads().sleep(MINUTE);
      assertThat(logs.services().openFiles().count()).isEqualTo(1);
      log.flush();
      world.threads().sleep(MINUTE);
      assertThat(logs.services().openFiles().count()).isZero();
    });
  }

  @Test
  void fullSegmentsAreClosedEvenIfNothingHasToBeFsynced() {
    run(logs -> {
      PartitionLog log =
          logs.openOrCreate(
              ID, config("flush.messages", Long.toString(Long.MAX_VALUE), "segment.bytes", "1000"));
      // Waits for the flush of the opening, which must not fsync the next records.
      world.threads().sleep(MINUTE);
      fill(log, 50);
      assertThat(log.segmentCount()).isGreaterThan(3);
      world.threads().sleep(2 * MINUTE);
      // The newest file may stay open, if it got records after its last fsync.
      assertThat(logs.services().openFiles().count()).isLessThan(2);
    });
  }

  @Test
  void aReaderKeepsItsFileOpen() {
    run(logs -> {
      PartitionLog log = logs.openOrCreate(ID, config("file.delete.delay.ms", "0"));
      fill(log, 3);
      try (LogSlice slice = log.read(0, 3, 1_000, true)) {
        world.threads().sleep(MINUTE);
        logs.delete(ID);
        world.threads().sleep(MINUTE);
        FileRegion region = slice.regions().getFirst();
        ByteBuffer bytes = ByteBuffer.allocate(region.length());
        assertThat(region.file().read(bytes, region.position())).isEqualTo(region.length());
      }
      assertThat(logs.services().openFiles().count()).isZero();
    });
  }

  @Test
  void aFileThatSomebodyReplacedIsNotUsed() {
    run(logs -> {
      PartitionLog log = logs.openOrCreate(ID, config());
      fill(log, 3);
      world.threads().sleep(MINUTE);
      Samples.overwrite(world, Samples.log(0), "something else");
      assertThatThrownBy(() -> log.read(0, 3, 1_000, true))
          .isInstanceOf(IOException.class)
          .hasMessageContaining("was changed by another program");
      assertThatThrownBy(() -> log.verifyChecksums(0, 1_000))
          .isInstanceOf(CorruptLogException.class);
      assertThatThrownBy(() -> log.append(batch("value-3"), CLIENT))
          .isInstanceOf(KafkaStorageException.class);
      assertThat(logs.failure()).isEmpty();
    });
  }

  @Test
  void aFullSegmentKeepsFewEntriesOfItsIndexes() {
    run(logs -> {
      PartitionLog log =
          logs.openOrCreate(
              ID,
              config("segment.bytes", "30000", "index.interval.bytes", "1", "retention.ms", "-1"));
      for (int i = 0; i < 1_000; i++) {
        log.append(batch(Compression.NONE, 10L * i, "value-" + i), CLIENT);
      }
      world.threads().sleep(MINUTE);
      assertThat(log.segmentCount()).isGreaterThan(2);
      for (int offset = 0; offset < 1_000; offset += 7) {
        assertThat(Samples.records(log, offset).getFirst().offset()).isEqualTo(offset);
        assertThat(log.offsetForTimestamp(10L * offset - 5))
            .hasValueSatisfying(found -> assertThat(found.timestampMs() % 10).isZero())
            .map(OffsetAndTimestamp::offset)
            .hasValue((long) offset);
      }
    });
  }
}
