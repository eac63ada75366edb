package io.barnabas.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.world.simulated.RunEnd;
import io.barnabas.world.simulated.SimulatedWorld;
import io.barnabas.world.simulated.SimulationOptions;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** A checkpoint names all logs of a directory, so logs that ask for one together share it. */
class DeferredCheckpointTest {
  private final SimulatedWorld world = new SimulatedWorld(1, SimulationOptions.defaults());

  @Test
  void requestsThatWaitTogetherCostAsMuchAsOne() {
    RunEnd end =
        world.run(() -> {
          try (LogDirectory logs = Samples.open(world)) {
            var _ = diskOperationsOf(1, logs);
            long ofOne = diskOperationsOf(1, logs);
            assertThat(diskOperationsOf(20, logs)).isPositive().isEqualTo(ofOne);
          }
        });
    assertThat(end).isEqualTo(RunEnd.FINISHED);
  }

  private long diskOperationsOf(int requests, LogDirectory logs) {
    long before = world.disk().operations();
    logs.services()
        .schedule(
            0,
            () -> {
              for (int i = 0; i < requests; i++) {
                logs.services().scheduleCheckpoint();
              }
            });
    // Three such waits end before the directory writes its reserve.
    world.threads().sleep(TimeUnit.MILLISECONDS.toNanos(500));
    return world.disk().operations() - before;
  }
}
