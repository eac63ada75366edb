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

import io.barnabas.log.settings.LogConfig;
import io.barnabas.world.simulated.RunEnd;
import io.barnabas.world.simulated.SimulatedDisk;
import io.barnabas.world.simulated.SimulatedWorld;
import io.barnabas.world.simulated.SimulationOptions;
import io.barnabas.world.simulated.filesystem.CrashMode;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.errors.KafkaStorageException;
import org.junit.jupiter.api.Test;

/**
 * After a truncation all remaining records are on disk, also those in an earlier file that no flush
 * had fsynced.
 */
class TruncationTest {
  /** Four records in each file; flushed only where the test says so. */
  private static final LogConfig CONFIG =
      config("segment.bytes", "310", "flush.messages", "1000000");

  private final SimulatedDisk disk = new SimulatedDisk(1L << 30);
  private long seed = 1;

  private interface Step {
    void run(LogDirectory logs, PartitionLog log) throws IOException;
  }

  private static void append(PartitionLog log, int upTo) throws IOException {
    for (long i = log.view().logEndOffset(); i < upTo; i++) {
      log.append(batch("value-" + i), CLIENT);
    }
  }

  /** Of six records two are fsynced. The sixth is in the second file and is truncated. */
  private void cut(Step next, int left) {
    SimulatedWorld first = new SimulatedWorld(seed++, SimulationOptions.defaults(), disk);
    RunEnd end =
        first.run(() -> {
          LogDirectory logs = open(first);
          PartitionLog log = logs.openOrCreate(ID, CONFIG);
          fill(log, 2);
          log.flush();
          // Waits for the flush of the opening, so that only the truncation's flush counts.
          first.threads().sleep(TimeUnit.SECONDS.toNanos(10));
          append(log, 6);
          assertThat(log.segmentCount()).isEqualTo(2);
          assertThat(log.durableEnd()).isEqualTo(2);
          log.truncateTo(5, 100);
          assertThat(log.durableEnd()).isEqualTo(5);
          next.run(logs, log);
          first.crash(CrashMode.LOSE_UNFLUSHED);
        });
    assertThat(end).isEqualTo(RunEnd.CRASHED);
    SimulatedWorld second = new SimulatedWorld(seed++, SimulationOptions.defaults(), disk);
    end =
        second.run(() -> {
          try (LogDirectory logs = open(second)) {
            assertThat(valuesOf(logs.openOrCreate(ID, CONFIG))).isEqualTo(expected(0, left));
          }
        });
    assertThat(end).isEqualTo(RunEnd.FINISHED);
  }

  @Test
  void theRemainingRecordsSurviveAPowerLoss() {
    cut((logs, log) -> {}, 5);
  }

  @Test
  void theRemainingRecordsSurviveAfterACheckpoint() {
    cut((logs, log) -> logs.services().checkpoint(), 5);
  }

  @Test
  void afterACloseInGoodOrder() {
    cut((logs, log) -> logs.close(), 5);
  }

  @Test
  void aFileThatSomebodyReplacedDamagesOneLogOnly() {
    SimulatedWorld world = new SimulatedWorld(seed, SimulationOptions.defaults(), disk);
    RunEnd end =
        world.run(() -> {
          try (LogDirectory logs = open(world)) {
            List<TopicIdPartition> heard = new ArrayList<>();
            logs.onCorruption((id, damage) -> heard.add(id));
            PartitionLog log = logs.openOrCreate(ID, config("segment.bytes", "310"));
            fill(log, 6);
            world.threads().sleep(TimeUnit.MINUTES.toNanos(1));
            Samples.overwrite(world, Samples.log(0), "something else");
            assertThatThrownBy(() -> log.truncateTo(2, 0))
                .isInstanceOf(KafkaStorageException.class);
            assertThat(log.isUsable()).isFalse();
            assertThat(heard).containsExactly(ID);
            assertThat(logs.failure()).isEmpty();
          }
        });
    assertThat(end).isEqualTo(RunEnd.FINISHED);
  }

  /** The flusher then finds a fsynced file, and must still look at the files before it. */
  @Test
  void afterALaterFileWasFsynced() {
    cut(
        (logs, log) -> {
          // More records than the truncated file takes, which stays as it is.
          log.append(batch(expected(5, 20).toArray(new String[0])), CLIENT);
          assertThat(log.segmentCount()).isEqualTo(3);
          log.flush();
          assertThat(log.durableEnd()).isEqualTo(20);
        },
        20);
  }
}
