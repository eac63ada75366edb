package io.barnabas.coordinator.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.coordinator.HeapGrowth;
import io.barnabas.world.Clock;
import io.barnabas.world.simulated.SimulatedWorld;
import io.barnabas.world.simulated.SimulationOptions;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class StateMemoryTest {
  @Test
  void growthThatCannotBeRefusedStillCounts() {
    Clock clock = new SimulatedWorld(1, SimulationOptions.defaults()).clock();
    StateMemory memory = new StateMemory(clock, "notes", 1_000);
    AtomicLong bytes = new AtomicLong();
    memory.add(bytes::get);
    assertThat(memory.take(new HeapGrowth(2_000, false, false))).isTrue();
    bytes.set(2_000);
    assertThat(memory.take(new HeapGrowth(1, false))).isFalse();
  }
}
