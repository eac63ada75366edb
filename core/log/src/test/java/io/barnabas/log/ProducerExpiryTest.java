package io.barnabas.log;

import static io.barnabas.log.Samples.CLIENT;
import static io.barnabas.log.Samples.FOLDER;
import static io.barnabas.log.Samples.ID;
import static io.barnabas.log.Samples.config;
import static io.barnabas.log.Samples.idempotent;
import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.log.partition.TransactionEnd;
import io.barnabas.log.producer.ActiveProducer;
import io.barnabas.log.settings.LogConfig;
import io.barnabas.log.settings.LogDirectoryOptions;
import io.barnabas.world.DiskFile;
import io.barnabas.world.World;
import io.barnabas.world.simulated.RunEnd;
import io.barnabas.world.simulated.SimulatedDisk;
import io.barnabas.world.simulated.SimulatedWorld;
import io.barnabas.world.simulated.SimulationOptions;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Restarts and truncations do not change when a producer expires. */
class ProducerExpiryTest {
  private static final LogDirectoryOptions USUAL = LogDirectoryOptions.defaults();
  private static final LogDirectoryOptions TEN_SECONDS =
      new LogDirectoryOptions(10_000, 500, 60_000, 5_000, 0, 1, USUAL.cleaner(), USUAL.journal());

  private final SimulatedDisk disk = new SimulatedDisk(1L << 30);
  private final SimulatedWorld world = new SimulatedWorld(1, SimulationOptions.defaults(), disk);
  private LogConfig config = config("retention.ms", "-1");

  private interface Step {
    void run(PartitionLog log) throws Exception;
  }

  private void withLog(Step step) throws Exception {
    try (LogDirectory logs = LogDirectory.open(world, Samples.DIRECTORY, TEN_SECONDS)) {
      step.run(logs.openOrCreate(ID, config));
    }
  }

  private static void sleep(World world, long seconds) {
    world.threads().sleep(TimeUnit.SECONDS.toNanos(seconds));
  }

  private static List<Long> known(PartitionLog log) {
    return log.producers().stream().map(ActiveProducer::producerId).toList();
  }

  /** With small segments, the producers come from a snapshot and not from the batches. */
  @ParameterizedTest
  @ValueSource(strings = {"150", "1000000"})
  void restartsRenewNoLifetime(String segmentBytes) {
    config = config("retention.ms", "-1", "segment.bytes", segmentBytes);
    RunEnd end =
        world.run(() -> {
          withLog(log -> {
            log.append(idempotent(7, 0, 0, 1), CLIENT);
            log.endTransaction(new TransactionEnd(8, (short) 0, 0, true, 0), 0);
            log.append(idempotent(9, 0, 0, 1), CLIENT);
            sleep(world, 6);
            log.append(idempotent(9, 0, 1, 1), CLIENT);
          });
          withLog(log -> {
            assertThat(known(log))
                .as("whose records have old timestamps")
                .containsExactly(7L, 8L, 9L);
            sleep(world, 6);
            assertThat(known(log)).containsExactly(9L);
          });
          withLog(log -> assertThat(known(log)).containsExactly(9L));
          sleep(world, 6);
          withLog(log -> assertThat(known(log)).isEmpty());
        });
    assertThat(end).isEqualTo(RunEnd.FINISHED);
  }

  @Test
  void aTruncationRenewsNoLifetime() {
    RunEnd end =
        world.run(() ->
            withLog(log -> {
              log.append(idempotent(7, 0, 0, 1), CLIENT);
              sleep(world, 6);
              log.append(idempotent(8, 0, 0, 1), CLIENT);
              log.append(idempotent(8, 0, 1, 1), CLIENT);
              log.truncateTo(2, 0);
              sleep(world, 6);
              assertThat(known(log)).containsExactly(8L);
            }));
    assertThat(end).isEqualTo(RunEnd.FINISHED);
  }

  @Test
  void frequentRetentionChecksSaveTheTimesOnceAMinute() {
    Path times = FOLDER.resolve("producer-times");
    Set<ByteBuffer> versions = new HashSet<>();
    RunEnd end =
        world.run(() ->
            withLog(log -> {
              for (int second = 0; second < 150; second++) {
                log.append(idempotent(7, 0, second, 1), CLIENT);
                sleep(world, 1);
                versions.add(ByteBuffer.wrap(disk.content(times)));
              }
            }));
    assertThat(end).isEqualTo(RunEnd.FINISHED);
    assertThat(versions).hasSize(3);
  }

  /** As after a kill, or after an earlier release has written to the log. */
  @Test
  void aProducerThatIsNewerThanTheNotedTimesStaysKnown() {
    Path times = FOLDER.resolve("producer-times");
    RunEnd end =
        world.run(() -> {
          withLog(log -> log.append(idempotent(7, 0, 0, 1), CLIENT));
          byte[] older = disk.content(times);
          sleep(world, 11);
          withLog(log -> log.append(idempotent(8, 0, 0, 1), CLIENT));
          disk.delete(times);
          try (DiskFile file = disk.openForAppend(times)) {
            file.append(ByteBuffer.wrap(older));
          }
          withLog(log -> {
            assertThat(known(log)).containsExactly(8L);
            assertThat(log.append(idempotent(8, 0, 0, 1), CLIENT).duplicate()).isTrue();
          });
        });
    assertThat(end).isEqualTo(RunEnd.FINISHED);
  }
}
