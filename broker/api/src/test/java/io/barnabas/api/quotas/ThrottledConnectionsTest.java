package io.barnabas.api.quotas;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.world.simulated.RunEnd;
import io.barnabas.world.simulated.SimulatedWorld;
import io.barnabas.world.simulated.SimulationOptions;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class ThrottledConnectionsTest {
  private static final long SECOND_NANOS = 1_000_000_000;

  @Test
  void aConnectionCountsUntilItsPauseEnds() {
    SimulatedWorld world = new SimulatedWorld(1, SimulationOptions.defaults());
    List<Integer> counts = new ArrayList<>();
    RunEnd end =
        world.run(() -> {
          ThrottledConnections throttled = new ThrottledConnections(world.clock());
          throttled.add(3 * SECOND_NANOS);
          throttled.add(SECOND_NANOS);
          for (int i = 0; i < 3; i++) {
            counts.add(throttled.count());
            world.threads().sleep(2 * SECOND_NANOS);
          }
        });
    assertThat(end).isEqualTo(RunEnd.FINISHED);
    assertThat(counts).containsExactly(2, 1, 0);
  }
}
