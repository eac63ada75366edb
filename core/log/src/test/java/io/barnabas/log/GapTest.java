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
import static io.barnabas.log.Samples.log;
import static io.barnabas.log.Samples.openWithoutJournal;
import static io.barnabas.log.Samples.overwrite;
import static io.barnabas.log.Samples.valuesOf;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.barnabas.log.directory.RestoredCopy;
import io.barnabas.log.recovery.Opening;
import io.barnabas.log.recovery.Reliance;
import io.barnabas.log.segment.CorruptLogException;
import io.barnabas.log.segment.EpochEnd;
import io.barnabas.log.segment.LogCondition;
import io.barnabas.log.settings.LogConfig;
import io.barnabas.world.DiskFile;
import io.barnabas.world.simulated.RunEnd;
import io.barnabas.world.simulated.SimulatedDisk;
import io.barnabas.world.simulated.SimulatedWorld;
import io.barnabas.world.simulated.SimulationOptions;
import io.barnabas.world.simulated.filesystem.CrashMode;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A bad batch in front of good ones, in the part of a log that a crash may have torn. */
class GapTest {
  /** A batch of a value like "value-7". */
  private static final int BATCH_BYTES = 75;

  private static final Opening COPIED = new Opening(Opening.Tail.KEEP, 0, Reliance.NONE, false);

  private final SimulatedDisk disk = new SimulatedDisk(1L << 30);
  private long seed;

  private interface Step {
    void run(PartitionLog log) throws Exception;
  }

  private SimulatedWorld nextWorld() {
    return new SimulatedWorld(seed++, SimulationOptions.defaults(), disk);
  }

  /** The records are on disk when the power fails, but no checkpoint has them. */
  private void written(LogConfig config, Step step) {
    SimulatedWorld world = nextWorld();
    RunEnd end =
        world.run(() -> {
          PartitionLog log = openWithoutJournal(world).openOrCreate(ID, config);
          step.run(log);
          flushed(log);
          world.crash(config.flushMessages() == 1 ? CrashMode.LOSE_UNFLUSHED : CrashMode.KEEP_ALL);
        });
    assertThat(end).isEqualTo(RunEnd.CRASHED);
  }

  private void tenBatches() {
    written(config(), log -> fill(log, 10));
  }

  private void opens(LogConfig config, boolean isCopied, int batches) {
    SimulatedWorld world = nextWorld();
    RunEnd end =
        world.run(() -> {
          try (LogDirectory logs = openWithoutJournal(world)) {
            if (isCopied) {
              assertThat(
                      catchThrowableOfType(
                              CorruptLogException.class,
                              () -> logs.openOrCreate(ID, config, COPIED))
                          .condition())
                  .isEqualTo(LogCondition.TORN_TAIL);
            }
            assertThat(valuesOf(logs.openOrCreate(ID, config, Opening.STANDALONE)))
                .isEqualTo(expected(0, batches));
          }
        });
    assertThat(end).isEqualTo(RunEnd.FINISHED);
  }

  private void isDamaged(long first, long last) throws IOException {
    byte[] before = disk.content(log(0));
    SimulatedWorld world = nextWorld();
    RunEnd end =
        world.run(() -> {
          try (LogDirectory logs = openWithoutJournal(world)) {
            CorruptLogException damage =
                catchThrowableOfType(
                    CorruptLogException.class, () -> logs.openOrCreate(ID, config(), COPIED));
            assertThat(damage.firstOffset()).isEqualTo(first);
            assertThat(damage.lastOffset()).isEqualTo(last);
            assertThat(damage.condition()).isEqualTo(LogCondition.AMBIGUOUS_TAIL);
            assertThat(damage.readableEnd()).contains(new EpochEnd(0, first));
            assertThat(damage.position()).isEqualTo(first * BATCH_BYTES);
            assertThat(damage).hasMessageContaining(FOLDER.toString());
            assertThat(logs.failure()).isEmpty();
          }
        });
    assertThat(end).isEqualTo(RunEnd.FINISHED);
    assertThat(disk.content(log(0))).isEqualTo(before);
  }

  /** Flips bits in the length, the magic byte, the checksum and the value. */
  @ParameterizedTest
  @ValueSource(ints = {11, 16, 20, 72})
  void isDamageWhereThereAreOtherCopies(int place) throws IOException {
    tenBatches();
    disk.corrupt(log(0), 6 * BATCH_BYTES + place, 0x41);
    isDamaged(6, 6);
    // A second start must find the same.
    isDamaged(6, 6);
  }

  /** The last of the four batches in a file, or the file's end as if it had never been written. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void isDamageWhereTheGoodOnesAreInALaterFile(boolean isShort) throws Exception {
    LogConfig four = config("segment.bytes", "310");
    written(four, log -> fill(log, 10));
    if (isShort) {
      cut(log(0), 3 * BATCH_BYTES);
    } else {
      disk.corrupt(log(0), 3 * BATCH_BYTES + 72, 1);
    }
    isDamaged(3, 3);
    isDamaged(3, 3);
    opens(four, false, 3);
  }

  private void cut(Path file, long size) {
    SimulatedWorld world = nextWorld();
    RunEnd end =
        world.run(() -> {
          try (DiskFile opened = world.disk().openForAppend(file)) {
            opened.truncate(size);
            opened.fsync();
          }
        });
    assertThat(end).isEqualTo(RunEnd.FINISHED);
  }

  @Test
  void mayBeOfSeveralBatches() throws IOException {
    tenBatches();
    disk.corrupt(log(0), 6 * BATCH_BYTES + 72, 1);
    disk.corrupt(log(0), 7 * BATCH_BYTES + 72, 1);
    isDamaged(6, 7);
  }

  @Test
  void endsTheLogWhereThereIsNoOtherCopy() throws IOException {
    tenBatches();
    disk.corrupt(log(0), 6 * BATCH_BYTES + 72, 1);
    opens(config(), false, 6);
    // The log is intact from then on.
    opens(config(), false, 6);
  }

  /**
   * The copy may be a snapshot of a running node, and the first start after the restore may have
   * died.
   */
  @Test
  void endsTheLogInARestoredCopyUntilItsReplicasAreInSync() throws IOException {
    tenBatches();
    disk.corrupt(log(0), 6 * BATCH_BYTES + 72, 1);
    SimulatedWorld world = nextWorld();
    world.run(() -> {
      RestoredCopy.markAsOlderCopy(world.disk(), DIRECTORY);
      overwrite(world, DIRECTORY.resolve(RestoredCopy.MARK), "");
      openWithoutJournal(world).recordBrokerEpoch(5);
      world.crash(CrashMode.KEEP_ALL);
    });
    opens(config(), true, 6);
  }

  @Test
  void endsTheLogWhereTheTopicIsNotFsynced() throws IOException {
    LogConfig unflushed = config("flush.messages", "1000");
    written(unflushed, log -> fill(log, 10));
    disk.corrupt(log(0), 6 * BATCH_BYTES + 72, 1);
    // Nor if the topic was not fsynced when the crash came.
    opens(config(), true, 6);
  }

  @Test
  void aBadLastBatchIsATornEnd() throws IOException {
    tenBatches();
    disk.corrupt(log(0), 9 * BATCH_BYTES + 72, 1);
    opens(config(), true, 9);
  }

  /** A batch in a record's value has offset 0, as its producer sent it. That is no later offset. */
  @Test
  void aBatchInTheValueOfATornOneIsNoneOfTheLog() throws IOException {
    ByteBuffer inner = batch("inner");
    byte[] value = new byte[inner.remaining()];
    inner.get(value);
    written(
        config(),
        log -> {
          fill(log, 4);
          SimpleRecord outer = new SimpleRecord(1_000, value);
          log.append(MemoryRecords.withRecords(Compression.NONE, outer).buffer(), CLIENT);
        });
    disk.corrupt(log(0), 4 * BATCH_BYTES + 17, 1);
    opens(config(), true, 4);
  }
}
