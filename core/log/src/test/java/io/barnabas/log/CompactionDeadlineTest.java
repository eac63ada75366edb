package io.barnabas.log;

import static io.barnabas.log.Compacted.batch;
import static io.barnabas.log.Compacted.contents;
import static io.barnabas.log.Compacted.keyed;
import static io.barnabas.log.Samples.CLIENT;
import static io.barnabas.log.Samples.DIRECTORY;
import static io.barnabas.log.Samples.ID;
import static io.barnabas.log.Samples.config;
import static io.barnabas.log.Samples.flushed;
import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.log.settings.LogConfig;
import io.barnabas.log.settings.LogDirectoryOptions;
import io.barnabas.world.simulated.RunEnd;
import io.barnabas.world.simulated.SimulatedWorld;
import io.barnabas.world.simulated.SimulationOptions;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** The timer that enforces {@code max.compaction.lag.ms} on the active segment. */
class CompactionDeadlineTest {
  private static final LogConfig ONE_MINUTE =
      config("cleanup.policy", "compact", "max.compaction.lag.ms", "60000");

  private final SimulatedWorld world = new SimulatedWorld(1, SimulationOptions.defaults());

  @Test
  void theMaximumLagIsADeadlineWithoutFurtherWrites() {
    RunEnd end =
        world.run(() -> {
          try (LogDirectory logs =
              LogDirectory.open(world, DIRECTORY, LogDirectoryOptions.defaults())) {
            PartitionLog log = Compacted.log(logs, ID, ONE_MINUTE);
            long nowMs = world.clock().wallTimeMillis();
            log.append(batch(keyed(nowMs, "a", "secret")), CLIENT);
            log.append(batch(keyed(nowMs, "a", null)), CLIENT);
            flushed(log);
            sleepSeconds(55);
            assertThat(contents(log)).containsExactly("0 a=secret", "1 a=-");
            sleepSeconds(30);
            assertThat(contents(log)).containsExactly("1 a=-");
          }
        });
    assertThat(end).isEqualTo(RunEnd.FINISHED);
  }

  @Test
  void recordsWithOldTimestampsDoNotRollASegmentAtEachCheck() {
    RunEnd end =
        world.run(() -> {
          try (LogDirectory logs = Compacted.open(world)) {
            PartitionLog log = Compacted.log(logs, ID, ONE_MINUTE);
            for (int i = 0; i < 20; i++) {
              log.append(batch("a", "v" + i), CLIENT);
              flushed(log);
              sleepSeconds(5);
            }
            assertThat(log.segmentCount()).isEqualTo(3);
          }
        });
    assertThat(end).isEqualTo(RunEnd.FINISHED);
  }

  private void sleepSeconds(long seconds) {
    world.threads().sleep(TimeUnit.SECONDS.toNanos(seconds));
  }
}
