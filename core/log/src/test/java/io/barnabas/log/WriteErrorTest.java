package io.barnabas.log;

import static io.barnabas.log.Compacted.batch;
import static io.barnabas.log.Samples.CLIENT;
import static io.barnabas.log.Samples.FOLDER;
import static io.barnabas.log.Samples.ID;
import static io.barnabas.log.Samples.config;
import static io.barnabas.log.Samples.fill;
import static io.barnabas.log.Samples.flushed;
import static io.barnabas.log.Samples.open;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.barnabas.log.partition.TransactionEnd;
import io.barnabas.log.settings.LogConfig;
import io.barnabas.world.simulated.DiskOperation;
import io.barnabas.world.simulated.RunEnd;
import io.barnabas.world.simulated.SimulatedWorld;
import io.barnabas.world.simulated.SimulationOptions;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.apache.kafka.common.errors.KafkaStorageException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A write that finds no free space is only refused. An I/O error fails the directory. */
class WriteErrorTest {
  private static final LogConfig CONFIG =
      config("segment.bytes", "310", "cleanup.policy", "compact", "min.cleanable.dirty.ratio", "0");

  private interface Use {
    void run(SimulatedWorld world, LogDirectory logs) throws IOException;
  }

  private static void run(Use use) {
    SimulatedWorld world = new SimulatedWorld(1, SimulationOptions.defaults());
    assertThat(world.run(() -> use.run(world, open(world)))).isEqualTo(RunEnd.FINISHED);
  }

  @ParameterizedTest
  @CsvSource({
    "CREATE_DIRECTORIES, .*/topic-0",
    "CREATE, .*0\\.log",
    "CREATE, .*[1-9]\\.log",
    "APPEND, .*\\.log",
    "CREATE, .*cleaned",
    "APPEND, .*cleaned",
    "APPEND, .*\\.txnindex",
    "APPEND, .*/producer-times",
    "APPEND, .*recovery-point.*",
    "APPEND, .*leader-epoch.*"
  })
  void onlyAnIoErrorFailsTheDirectory(DiskOperation operation, String pattern) {
    assertThat(failsDirectory(operation, pattern, false)).as("an I/O error").isTrue();
    assertThat(failsDirectory(operation, pattern, true)).as("no space").isFalse();
  }

  private static boolean failsDirectory(DiskOperation operation, String pattern, boolean isFull) {
    boolean[] failed = {false};
    run((world, logs) -> {
      boolean[] wasHit = {false};
      Predicate<Path> paths =
          path -> {
            boolean hits = path.toString().matches(pattern);
            wasHit[0] |= hits;
            return hits;
          };
      if (isFull) {
        world.disk().refuseNext(operation, paths);
      } else {
        world.disk().failNext(operation, paths);
      }
      try {
        writeEveryKindOfFile(world, logs);
      } catch (KafkaStorageException e) {
        assertThat(wasHit[0]).as(e.getMessage()).isTrue();
      }
      assertThat(wasHit[0]).as("such a file was written").isTrue();
      failed[0] = logs.failure().isPresent();
    });
    return failed[0];
  }

  private static void writeEveryKindOfFile(SimulatedWorld world, LogDirectory logs)
      throws IOException {
    PartitionLog log = Compacted.log(logs, ID, CONFIG);
    Samples.appendVerified(
        log, Compacted.transactional(7, 0, Compacted.keyed(1, "key", "aborted")));
    log.endTransaction(new TransactionEnd(7, (short) 0, 0, false, 0), 0);
    for (int i = 0; i < 10; i++) {
      log.append(batch("key", "value-" + i), CLIENT);
    }
    flushed(log);
    world.threads().sleep(TimeUnit.SECONDS.toNanos(100));
  }

  @Test
  void anAppendToASegmentThatIsGoneTakesItsLogOutOfUse() {
    run((world, logs) -> {
      fill(logs.openOrCreate(ID, config()), 1);
      logs.close();
      LogDirectory reopened = open(world);
      PartitionLog log = reopened.openOrCreate(ID, config());
      // The file is not open until the log is used.
      world.disk().delete(FOLDER.resolve("00000000000000000000.log"));

      assertThatThrownBy(() -> log.append(batch("key", "refused"), CLIENT))
          .isInstanceOf(KafkaStorageException.class);
      assertThat(log.isUsable()).isFalse();
      assertThat(reopened.failure()).isEmpty();
    });
  }
}
