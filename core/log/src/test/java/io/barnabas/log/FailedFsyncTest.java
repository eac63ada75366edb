package io.barnabas.log;

import static io.barnabas.log.Samples.CLIENT;
import static io.barnabas.log.Samples.ID;
import static io.barnabas.log.Samples.batch;
import static io.barnabas.log.Samples.config;
import static io.barnabas.log.Samples.expected;
import static io.barnabas.log.Samples.fill;
import static io.barnabas.log.Samples.flushed;
import static io.barnabas.log.Samples.open;
import static io.barnabas.log.Samples.valuesOf;
import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.log.settings.LogConfig;
import io.barnabas.world.simulated.DiskOperation;
import io.barnabas.world.simulated.RunEnd;
import io.barnabas.world.simulated.SimulatedDisk;
import io.barnabas.world.simulated.SimulatedWorld;
import io.barnabas.world.simulated.SimulationOptions;
import io.barnabas.world.simulated.filesystem.CrashMode;
import java.io.IOException;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/**
 * After a failed fsync the bytes are still in the system's memory, where the next start finds them.
 * They must not count as fsynced.
 */
class FailedFsyncTest {
  private static final int RECORDS = 12;

  private final SimulatedDisk disk = new SimulatedDisk(1L << 30);
  private long seed = 1;

  private interface Life {
    void run(SimulatedWorld world) throws IOException;
  }

  private void live(CrashMode end, Life life) {
    SimulatedWorld world = new SimulatedWorld(seed++, SimulationOptions.defaults(), disk);
    RunEnd ended =
        world.run(() -> {
          life.run(world);
          world.crash(end);
        });
    assertThat(ended).isEqualTo(RunEnd.CRASHED);
  }

  private void whatTheNextStartTakesIsThere(LogConfig config) {
    live(
        CrashMode.KEEP_ALL,
        world -> {
          LogDirectory logs = open(world);
          PartitionLog log = logs.openOrCreate(ID, config);
          fill(log, 2);
          flushed(log);
          disk.failNext(DiskOperation.FSYNC, path -> path.toString().endsWith(".log"));
          for (int i = 2; i < RECORDS; i++) {
            log.append(batch("value-" + i), CLIENT);
          }
          log.flush();
          assertThat(logs.failure()).isPresent();
          world.threads().sleep(TimeUnit.SECONDS.toNanos(1));
        });
    live(
        CrashMode.LOSE_UNFLUSHED,
        world -> {
          PartitionLog log = open(world).openOrCreate(ID, config);
          assertThat(valuesOf(log)).isEqualTo(expected(0, RECORDS));
          flushed(log);
          assertThat(log.durableEnd()).isEqualTo(RECORDS);
        });
    live(
        CrashMode.KEEP_ALL,
        world ->
            assertThat(valuesOf(open(world).openOrCreate(ID, config)))
                .isEqualTo(expected(0, RECORDS)));
  }

  @Test
  void inOneFile() {
    whatTheNextStartTakesIsThere(config());
  }

  @Test
  void inSeveralFiles() {
    whatTheNextStartTakesIsThere(config("segment.bytes", "310"));
  }
}
