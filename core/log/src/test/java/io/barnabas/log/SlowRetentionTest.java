package io.barnabas.log;

import static io.barnabas.log.Samples.ID;
import static io.barnabas.log.Samples.config;
import static io.barnabas.log.Samples.fill;
import static io.barnabas.log.Samples.open;
import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.world.WorldThread;
import io.barnabas.world.simulated.DelayRange;
import io.barnabas.world.simulated.RunEnd;
import io.barnabas.world.simulated.SimulatedWorld;
import io.barnabas.world.simulated.SimulationOptions;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

/** The removal of many segments makes many calls to the disk. No producer waits for them. */
class SlowRetentionTest {
  private static final long CALL_MS = 100;

  private final SimulatedWorld world = new SimulatedWorld(1, SimulationOptions.defaults());

  /** The duration of the removal and of the slowest append meanwhile. */
  private record Removal(long tookMs, long slowestAppendMs) {}

  private Removal remove() throws Exception {
    try (LogDirectory logs = open(world)) {
      PartitionLog log =
          logs.openOrCreate(ID, config("segment.bytes", "310", "retention.ms", "-1"));
      fill(log, 100);
      log.flush();
      log.raiseStartOffset(90);
      AtomicBoolean done = new AtomicBoolean();
      AtomicLong slowest = new AtomicLong();
      world.disk().slowDown(DelayRange.ofMicros(CALL_MS * 1_000, CALL_MS * 1_000));
      WorldThread producer =
          world
              .threads()
              .startVirtual(
                  "producer",
                  () -> {
                    while (!done.get()) {
                      slowest.accumulateAndGet(appendMs(log), Math::max);
                    }
                  });
      long began = world.clock().nanoTime();
      log.removeSegmentsBelowStart();
      long tookMs = millisSince(began);
      done.set(true);
      producer.join();
      world.disk().heal();
      assertThat(log.view().logStartOffset()).isEqualTo(90);
      return new Removal(tookMs, slowest.get());
    }
  }

  /** Appends a record and waits until it is on disk. */
  private long appendMs(PartitionLog log) {
    long began = world.clock().nanoTime();
    try {
      fill(log, (int) log.view().logEndOffset() + 1);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return millisSince(began);
  }

  private long millisSince(long nanos) {
    return TimeUnit.NANOSECONDS.toMillis(world.clock().nanoTime() - nanos);
  }

  @Test
  void appendsGoOnMeanwhile() {
    assertThat(
            world.run(() -> {
              Removal removal = remove();
              assertThat(removal.tookMs).isGreaterThan(50 * CALL_MS);
              assertThat(removal.slowestAppendMs).isPositive().isLessThan(20 * CALL_MS);
            }))
        .isEqualTo(RunEnd.FINISHED);
  }
}
