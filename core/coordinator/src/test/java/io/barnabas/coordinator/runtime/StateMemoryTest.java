package io.barnabas.coordinator.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.coordinator.HeapGrowth;
import io.barnabas.world.Clock;
import io.barnabas.world.heap.HeapAccount;
import io.barnabas.world.simulated.SimulatedWorld;
import io.barnabas.world.simulated.SimulationOptions;
import io.barnabas.world.simulated.fixtures.Heaps;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class StateMemoryTest {
  @Test
  void growthThatCannotBeRefusedStillCounts() {
    Clock clock = new SimulatedWorld(1, SimulationOptions.defaults()).clock();
    StateMemory memory = new StateMemory(clock, Heaps.with(Heaps.EXAMPLE, 1_000), Heaps.EXAMPLE);
    AtomicLong bytes = new AtomicLong();
    CountedState state = new CountedState(bytes::get, _ -> 0);
    memory.add(state);
    assertThat(memory.tryGrow(state, new HeapGrowth(2_000, false, false), Optional.empty()))
        .isTrue();
    bytes.set(2_000);
    assertThat(memory.tryGrow(state, new HeapGrowth(1, false), Optional.empty())).isFalse();
  }

  @Test
  void knownGroupsKeepTheirReserveWhenOtherSharesTakeTheRest() {
    Clock clock = new SimulatedWorld(1, SimulationOptions.defaults()).clock();
    HeapAccount account = Heaps.with(Heaps.EXAMPLE, 14_000);
    StateMemory memory = new StateMemory(clock, account, Heaps.EXAMPLE);
    AtomicLong bytes = new AtomicLong(8_000);
    CountedState state = new CountedState(bytes::get, _ -> 0);
    memory.add(state);
    Heaps.exhaust(account);
    assertThat(memory.tryGrow(state, new HeapGrowth(100, true), Optional.empty()))
        .as("a new group")
        .isFalse();
    assertThat(memory.tryGrow(state, new HeapGrowth(2_000, false), Optional.empty())).isTrue();
    bytes.addAndGet(2_000);
    assertThat(memory.tryGrow(state, new HeapGrowth(1, false), Optional.empty())).isFalse();
    assertThat(account.of(Heaps.EXAMPLE).refusals()).isEqualTo(2);

    bytes.set(0);
    account.recount();
    assertThat(account.of(Heaps.EXAMPLE).usedBytes()).isZero();
  }

  /** Names whose sizes follow what the memory allows. */
  private static final class Names {
    final HeapAccount account = Heaps.with(Heaps.EXAMPLE, 1_000_000);
    final Map<String, Long> sizes = new HashMap<>();
    final CountedState state = new CountedState(this::total, name -> sizes.getOrDefault(name, 0L));
    final StateMemory memory =
        new StateMemory(
            new SimulatedWorld(1, SimulationOptions.defaults()).clock(), account, Heaps.EXAMPLE);

    Names() {
      memory.add(state);
    }

    long total() {
      return sizes.values().stream().mapToLong(Long::longValue).sum();
    }

    boolean grow(String user, String name) {
      HeapGrowth growth = HeapGrowth.of(name, 2_000, !sizes.containsKey(name));
      boolean isTaken = memory.tryGrow(state, growth, Optional.of(user));
      if (isTaken) {
        sizes.merge(name, growth.bytes(), Long::sum);
      }
      return isTaken;
    }

    /** Adds names until that is refused, and then makes each as large as it can. */
    void fill(String user) {
      int names = 0;
      while (grow(user, user + names)) {
        names++;
      }
      for (int i = 0; i < names; i++) {
        while (grow(user, user + i)) {
          account.recount();
        }
      }
    }
  }

  @Test
  void oneUserGetsNearlyAllAndLeavesSpaceForOthers() {
    Names names = new Names();
    assertThat(names.grow("bob", "known")).isTrue();
    names.fill("alice");
    assertThat(names.total()).isBetween(900_000L, 960_000L);

    assertThat(names.grow("alice", "new")).isFalse();
    assertThat(names.grow("alice", "alice0")).isFalse();
    assertThat(names.grow("bob", "known")).isTrue();
    assertThat(names.grow("bob", "new")).isTrue();

    Stream.of("carol", "dave", "erin", "frank").forEach(names::fill);
    assertThat(names.total()).isBetween(980_000L, 1_000_000L);
  }

  @Test
  void whatIsFreedReturnsToTheRations() {
    Names names = new Names();
    assertThat(names.grow("bob", "busy")).isTrue();
    names.fill("alice");
    for (int i = 0; i < 100; i++) {
      assertThat(names.grow("bob", "busy")).isTrue();
      names.sizes.put("busy", 2_000L);
      names.account.recount();
    }
    assertThat(names.grow("alice", "new")).as("gains nothing by that").isFalse();

    names.sizes.keySet().removeIf(name -> name.startsWith("alice"));
    names.account.recount();
    names.fill("carol");
    assertThat(names.grow("alice", "new")).isTrue();
  }
}
