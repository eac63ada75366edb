package io.barnabas.console.web;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.barnabas.api.SharedDeclarations;
import io.barnabas.world.simulated.RunEnd;
import io.barnabas.world.simulated.SimulatedWorld;
import io.barnabas.world.simulated.SimulationOptions;
import io.barnabas.world.simulated.fixtures.Heaps;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class ConsoleMemoryTest {
  private static final long VIEW_BYTES = 8 << 20;

  @Test
  void aFullHeapRunsOneRequestAtATime() {
    SimulatedWorld world = new SimulatedWorld(1, SimulationOptions.defaults());
    world.resizeHeap(64 << 20);
    List<String> ran = new ArrayList<>();
    RunEnd end =
        world.run(() -> {
          ConsoleMemory memory = new ConsoleMemory(world);
          memory.run(VIEW_BYTES, () -> memory.run(VIEW_BYTES, () -> ran.add("two at once")));
          Heaps.exhaust(world.heap());
          memory.run(VIEW_BYTES, () -> ran.add("alone"));
          assertThatThrownBy(
                  () -> memory.run(VIEW_BYTES, () -> memory.run(VIEW_BYTES, () -> ran.add("?"))))
              .hasMessageContaining("heap has no room");
        });
    assertThat(end).isEqualTo(RunEnd.FINISHED);
    assertThat(ran).containsExactly("two at once", "alone");
    assertThat(world.heap().of(SharedDeclarations.CONSOLE).usedBytes()).isZero();
  }
}
