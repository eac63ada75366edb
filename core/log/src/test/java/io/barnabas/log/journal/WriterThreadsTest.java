package io.barnabas.log.journal;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.world.simulated.SimulatedWorld;
import io.barnabas.world.simulated.SimulationOptions;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** Each write here takes 10 ms, and the notification of its logs 100 ms. */
class WriterThreadsTest {
  private final SimulatedWorld world = new SimulatedWorld(1, SimulationOptions.defaults());
  private final WriterThreads writers = new WriterThreads(world.threads(), this::write);
  private final List<Thread> writes = new ArrayList<>();

  private void write() {
    writes.add(Thread.currentThread());
    sleepMs(10);
    writers.runWithoutDelayingWrites(() -> sleepMs(100));
  }

  private void sleepMs(int ms) {
    world.threads().sleep(TimeUnit.MILLISECONDS.toNanos(ms));
  }

  private void requestWrites(int count, int pauseMs) {
    for (int i = 0; i < count; i++) {
      writers.requestWrite();
      sleepMs(pauseMs);
    }
  }

  @Test
  void loneRequestsAreServedByOneThread() {
    world.run(() -> requestWrites(5, 200));
    assertThat(writes).hasSize(5);
    assertThat(Set.copyOf(writes)).hasSize(1);
  }

  @Test
  void aSecondThreadWritesWhileTheFirstNotifiesLogs() {
    world.run(() -> {
      requestWrites(3, 20);
      assertThat(writes).hasSize(2).doesNotHaveDuplicates();
      sleepMs(100);
      assertThat(writes).hasSize(3);
      writers.end();
      writers.join();
    });
    assertThat(Set.copyOf(writes)).hasSize(2);
  }
}
