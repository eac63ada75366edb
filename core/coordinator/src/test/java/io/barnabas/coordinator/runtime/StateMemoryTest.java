package io.barnabas.coordinator.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.coordinator.HeapGrowth;
import io.barnabas.world.Clock;
import io.barnabas.world.heap.HeapAccount;
import io.barnabas.world.heap.HeapShare;
import io.barnabas.world.simulated.SimulatedWorld;
import io.barnabas.world.simulated.SimulationOptions;
import io.barnabas.world.simulated.fixtures.Heaps;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class StateMemoryTest {
  @Test
  void growthThatCannotBeRefusedStillCounts() {
    Clock clock = new SimulatedWorld(1, SimulationOptions.defaults()).clock();
    StateMemory memory =
        new StateMemory(clock, Heaps.with(HeapShare.GROUPS, 1_000), HeapShare.GROUPS);
    AtomicLong bytes = new AtomicLong();
    memory.add(bytes::get);
    assertThat(memory.take(new HeapGrowth(2_000, false, false))).isTrue();
    bytes.set(2_000);
    assertThat(memory.take(new HeapGrowth(1, false))).isFalse();
  }

  @Test
  void knownGroupsKeepTheirReserveWhenOtherSharesTakeTheRest() {
    Clock clock = new SimulatedWorld(1, SimulationOptions.defaults()).clock();
    HeapAccount account = Heaps.with(HeapShare.GROUPS, 14_000);
    StateMemory memory = new StateMemory(clock, account, HeapShare.GROUPS);
    AtomicLong bytes = new AtomicLong(8_000);
    memory.add(bytes::get);
    Heaps.exhaust(account);
    assertThat(memory.take(new HeapGrowth(100, true))).as("a new group").isFalse();
    assertThat(memory.take(new HeapGrowth(2_000, false))).isTrue();
    bytes.addAndGet(2_000);
    assertThat(memory.take(new HeapGrowth(1, false))).isFalse();
    assertThat(account.of(HeapShare.GROUPS).refusals()).isEqualTo(2);

    bytes.set(0);
    account.recount();
    assertThat(account.of(HeapShare.GROUPS).usedBytes()).isZero();
  }
}
