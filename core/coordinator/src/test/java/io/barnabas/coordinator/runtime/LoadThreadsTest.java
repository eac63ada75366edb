package io.barnabas.coordinator.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.world.simulated.RunEnd;
import io.barnabas.world.simulated.SimulatedWorld;
import io.barnabas.world.simulated.SimulationOptions;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/** How many partitions are loaded at once. */
class LoadThreadsTest {
  @Test
  void loadsThatDoNotEndHoldUpNoOthers() {
    SimulatedWorld world = new SimulatedWorld(1, SimulationOptions.defaults());
    AtomicInteger loaded = new AtomicInteger();
    RunEnd end =
        world.run(() -> {
          LoadThreads threads = new LoadThreads(world, "load");
          for (int i = 0; i < 5; i++) {
            threads.submit(() -> sleepSeconds(world, 1_000));
          }
          for (int i = 0; i < 10; i++) {
            threads.submit(loaded::incrementAndGet);
          }
          sleepSeconds(world, 5);
          assertThat(loaded).as("while the first ones may still end").hasValue(0);
          sleepSeconds(world, 30);
          assertThat(loaded).hasValue(10);
        });
    assertThat(end).isEqualTo(RunEnd.FINISHED);
  }

  @Test
  void aBoundedNumberOfLoadsRunsAtOnce() {
    SimulatedWorld world = new SimulatedWorld(1, SimulationOptions.defaults());
    AtomicInteger running = new AtomicInteger();
    AtomicInteger over = new AtomicInteger();
    RunEnd end =
        world.run(() -> {
          LoadThreads threads = new LoadThreads(world, "load");
          for (int i = 0; i < 40; i++) {
            threads.submit(() -> {
              assertThat(running.incrementAndGet()).isLessThanOrEqualTo(16);
              sleepSeconds(world, 1_000);
              running.decrementAndGet();
              over.incrementAndGet();
            });
          }
          sleepSeconds(world, 900);
          assertThat(running).hasValue(16);
          sleepSeconds(world, 4_000);
          assertThat(over).hasValue(40);
        });
    assertThat(end).isEqualTo(RunEnd.FINISHED);
  }

  /** As many loads hang as may run at once. Then one of them ends, and no other ever does. */
  @Test
  void oneHungLoadThatEndsLetsTheOthersGoOn() {
    SimulatedWorld world = new SimulatedWorld(1, SimulationOptions.defaults());
    AtomicInteger loaded = new AtomicInteger();
    RunEnd end =
        world.run(() -> {
          LoadThreads threads = new LoadThreads(world, "load");
          threads.submit(() -> sleepSeconds(world, 1_000));
          for (int i = 0; i < 15; i++) {
            threads.submit(() -> sleepSeconds(world, 1_000_000));
          }
          for (int i = 0; i < 10; i++) {
            threads.submit(loaded::incrementAndGet);
          }
          sleepSeconds(world, 900);
          assertThat(loaded).hasValue(0);
          sleepSeconds(world, 200);
          assertThat(loaded).hasValue(10);
        });
    assertThat(end).isEqualTo(RunEnd.FINISHED);
  }

  private static void sleepSeconds(SimulatedWorld world, long seconds) {
    world.threads().sleep(TimeUnit.SECONDS.toNanos(seconds));
  }
}
