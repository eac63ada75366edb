package io.barnabas.log;

import static io.barnabas.log.Samples.CLIENT;
import static io.barnabas.log.Samples.DIRECTORY;
import static io.barnabas.log.Samples.FOLDER;
import static io.barnabas.log.Samples.ID;
import static io.barnabas.log.Samples.config;
import static io.barnabas.log.Samples.flushed;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.barnabas.log.LogModel.Batch;
import io.barnabas.log.segment.CorruptLogException;
import io.barnabas.log.settings.CleanerOptions;
import io.barnabas.log.settings.LogConfig;
import io.barnabas.world.World;
import io.barnabas.world.simulated.RunEnd;
import io.barnabas.world.simulated.SimulatedDisk;
import io.barnabas.world.simulated.SimulatedWorld;
import io.barnabas.world.simulated.SimulationOptions;
import io.barnabas.world.simulated.filesystem.CrashMode;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * The power fails at each disk operation of two compactions. Also tests states that a crash leaves.
 */
@Tag("soak")
@Tag("seeded")
class CompactionPowerLossTest {
  private static final LogConfig CONFIG =
      config("cleanup.policy", "compact", "segment.bytes", "310", "min.cleanable.dirty.ratio", "0");

  private static final int RECORDS = 20;
  private static final int KEYS = 3;

  private final LogModel model = new LogModel();

  @ParameterizedTest
  @EnumSource(CrashMode.class)
  void retainedRecordsSurviveAPowerLossAtAnyOperation(CrashMode mode) {
    int operation = 0;
    while (crashesAt(operation, mode)) {
      operation++;
    }
    assertThat(operation).as("cut points tried").isGreaterThan(100);
  }

  private boolean crashesAt(int operation, CrashMode mode) {
    String where = "operation " + operation;
    SimulatedDisk disk = new SimulatedDisk(1L << 30);
    model.cut(0);
    disk.crashAtOperation(operation, mode);
    SimulatedWorld first = new SimulatedWorld(operation, SimulationOptions.defaults(), disk);
    if (first.run(() -> load(first)) == RunEnd.FINISHED) {
      return false;
    }
    SimulatedWorld second = new SimulatedWorld(operation, SimulationOptions.defaults(), disk);
    RunEnd end =
        second.run(() -> {
          try (LogDirectory logs = Compacted.open(second)) {
            PartitionLog log = Compacted.log(logs, ID, CONFIG);
            model.cut(log.view().logEndOffset());
            check(second, log, model.end(), where);
            assertThat(disk.list(FOLDER).toString()).doesNotContain("cleaned", "swap");
            write(log, 2 * RECORDS);
            Compacted.compact(second, log);
            assertThat(clean(log)).as(where).isGreaterThan(RECORDS);
            check(second, log, clean(log), where);
          }
        });
    assertThat(end).as(where).isEqualTo(RunEnd.FINISHED);
    return true;
  }

  private static long clean(PartitionLog log) {
    return Samples.directory(log)
        .services()
        .files()
        .cleanerCheckpoint()
        .firstDirtyOffset(ID.topicPartition())
        .orElse(0);
  }

  /** All records from an offset on must be there. */
  private void check(World world, PartitionLog log, long whole, String where) throws IOException {
    LogCheck.Limits limits = new LogCheck.Limits(whole, clean(log), 0, 0);
    new LogCheck(log, model, world.randomness(), where, limits).check();
  }

  private void load(World world) throws Exception {
    try (LogDirectory logs = Compacted.open(world)) {
      PartitionLog log = Compacted.log(logs, ID, CONFIG);
      write(log, RECORDS);
      Compacted.compact(world, log);
      write(log, 2 * RECORDS);
      Compacted.compact(world, log);
    }
  }

  private void write(PartitionLog log, int upTo) throws Exception {
    for (long i = model.end(); i < upTo; i++) {
      SimpleRecord record = Compacted.keyed(1_000, Long.toString(i % KEYS), "v" + i);
      model.add(Batch.plain(i, CLIENT.leaderEpoch(), List.of(record)));
      log.append(Compacted.batch(record), CLIENT);
    }
    flushed(log);
  }

  @Test
  void theThreadCompactsWhatIsDirtyEnoughAndForgetsNothingOfTheOthers() {
    SimulatedDisk disk = new SimulatedDisk(1L << 30);
    SimulatedWorld world = new SimulatedWorld(1, SimulationOptions.defaults(), disk);
    CleanerOptions slow = new CleanerOptions(true, 1 << 20, 0.9, 100, 1_000);
    RunEnd end =
        world.run(() -> {
          try (LogDirectory logs = Compacted.open(world, slow)) {
            PartitionLog log = Compacted.log(logs, ID, CONFIG);
            write(log, RECORDS);
            world.threads().sleep(TimeUnit.SECONDS.toNanos(3));
            assertThat(Compacted.contents(log)).as("at 100 bytes a second").hasSize(RECORDS);
            world.threads().sleep(TimeUnit.SECONDS.toNanos(60));
            assertThat(Compacted.contents(log)).startsWith("13 1=v13");
            log.updateConfig(config("cleanup.policy", "delete", "segment.bytes", "310"));
            write(log, 2 * RECORDS);
            world.threads().sleep(TimeUnit.SECONDS.toNanos(120));
            assertThat(Compacted.contents(log)).hasSizeGreaterThan(RECORDS);
            log.updateConfig(CONFIG);
            world.threads().sleep(TimeUnit.SECONDS.toNanos(120));
            assertThat(Compacted.contents(log)).hasSizeLessThan(10);
          }
        });
    assertThat(end).isEqualTo(RunEnd.FINISHED);
    assertThat(disk.exists(DIRECTORY.resolve("cleaner-offset-checkpoint"))).isTrue();
  }

  /** Also if the old options ask for a pause of hours. */
  @Test
  void otherOptionsHoldAtOnce() {
    SimulatedWorld world = new SimulatedWorld(1, SimulationOptions.defaults());
    CleanerOptions slow = new CleanerOptions(true, 1 << 20, 0.9, 1, 1_000);
    CleanerOptions patient = new CleanerOptions(true, 1 << 20, 0.9, 1e9, 86_400_000);
    CleanerOptions fast = new CleanerOptions(true, 1 << 20, 0.9, 1e9, 100);
    RunEnd end =
        world.run(() -> {
          try (LogDirectory logs = Compacted.open(world, slow)) {
            PartitionLog log = Compacted.log(logs, ID, CONFIG);
            write(log, RECORDS);
            world.threads().sleep(TimeUnit.SECONDS.toNanos(60));
            assertThat(Compacted.contents(log)).hasSize(RECORDS);
            logs.updateOptions(Compacted.options(patient));
            world.threads().sleep(TimeUnit.SECONDS.toNanos(1));
            assertThat(Compacted.contents(log)).startsWith("13 1=v13");
            write(log, 2 * RECORDS);
            logs.updateOptions(Compacted.options(fast));
            world.threads().sleep(TimeUnit.SECONDS.toNanos(1));
            assertThat(Compacted.contents(log)).hasSizeLessThan(10);
          }
        });
    assertThat(end).isEqualTo(RunEnd.FINISHED);
  }

  @Test
  void aLogWhoseKeysHadNoSpaceIsTriedAgainWithALargerBuffer() {
    SimulatedWorld world = new SimulatedWorld(1, SimulationOptions.defaults());
    CleanerOptions tiny = new CleanerOptions(true, 24 * 6, 0.7, 1e9, 100);
    CleanerOptions enough = new CleanerOptions(true, 1 << 20, 0.7, 1e9, 100);
    RunEnd end =
        world.run(() -> {
          try (LogDirectory logs = Compacted.open(world, tiny)) {
            PartitionLog log = Compacted.log(logs, ID, CONFIG);
            SimpleRecord[] keys = new SimpleRecord[10];
            Arrays.setAll(keys, i -> Compacted.keyed(1_000, "k" + i, "old"));
            log.append(Compacted.batch(keys), CLIENT);
            log.append(Compacted.batch(keys), CLIENT);
            log.append(Compacted.batch(keys), CLIENT);
            flushed(log);
            world.threads().sleep(TimeUnit.SECONDS.toNanos(60));
            assertThat(Compacted.contents(log)).hasSize(30);
            logs.updateOptions(Compacted.options(enough));
            world.threads().sleep(TimeUnit.SECONDS.toNanos(60));
            assertThat(Compacted.contents(log)).hasSizeLessThan(30);
          }
        });
    assertThat(end).isEqualTo(RunEnd.FINISHED);
  }

  @Test
  void damageEndsTheUseOfThatLogOnly() throws Exception {
    SimulatedDisk disk = new SimulatedDisk(1L << 30);
    SimulatedWorld world = new SimulatedWorld(1, SimulationOptions.defaults(), disk);
    RunEnd end =
        world.run(() -> {
          try (LogDirectory logs = Compacted.open(world)) {
            PartitionLog log = Compacted.log(logs, ID, CONFIG);
            write(log, RECORDS);
            disk.corrupt(Samples.log(0), 70, 1);
            assertThatThrownBy(() -> Compacted.compact(world, log))
                .isInstanceOf(CorruptLogException.class);
            assertThat(log.isUsable()).isFalse();
            assertThat(logs.failure()).isEmpty();
            assertThat(disk.list(FOLDER).toString()).doesNotContain("swap");
          }
        });
    assertThat(end).isEqualTo(RunEnd.FINISHED);
  }
}
