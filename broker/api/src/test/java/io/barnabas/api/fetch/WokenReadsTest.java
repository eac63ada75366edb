package io.barnabas.api.fetch;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.world.simulated.RunEnd;
import io.barnabas.world.simulated.SimulatedWorld;
import io.barnabas.world.simulated.SimulationOptions;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class WokenReadsTest {
  private static final long SECOND_NANOS = 1_000_000_000;

  @Test
  void slowReadsTakeTurnsAndAllRun() {
    AtomicInteger begun = new AtomicInteger();
    SimulatedWorld world = new SimulatedWorld(1, SimulationOptions.defaults());
    RunEnd end =
        world.run(() -> {
          WokenReads reads = new WokenReads(world.threads());
          for (int i = 0; i < 1_000; i++) {
            reads.start(() -> {
              begun.incrementAndGet();
              world.threads().sleep(2 * SECOND_NANOS);
              reads.endTurn();
            });
          }
          world.threads().sleep(SECOND_NANOS);
          assertThat(begun).hasValue(WokenReads.MAX_RUNNING);
          world.threads().sleep(60 * SECOND_NANOS);
        });
    assertThat(end).isEqualTo(RunEnd.FINISHED);
    assertThat(begun).hasValue(1_000);
  }
}
