package io.barnabas.server.membership;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.control.membership.BrokerLifecycle.Health;
import io.barnabas.world.simulated.SimulatedWorld;
import io.barnabas.world.simulated.SimulationOptions;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;

class DiskHealthTest {
  private static final long SECOND_NANOS = 1_000_000_000;
  private static final Uuid DIRECTORY = new Uuid(1, 1);
  private static final Uuid OTHER = new Uuid(1, 2);
  private static final Health HANGS = new Health(true, List.of(), List.of());

  @Test
  void aDiskThatHungIsSoundOnlyAfterAWhileWithoutAnotherHang() {
    SimulatedWorld world = new SimulatedWorld(1, SimulationOptions.defaults());
    AtomicLong busy = new AtomicLong();
    AtomicReference<Set<Uuid>> failed = new AtomicReference<>(Set.of());
    AtomicReference<Set<Uuid>> full = new AtomicReference<>(Set.of());
    DiskHealth health = new DiskHealth(world.clock(), failed::get, full::get, busy::get, 2);
    assertThat(health.get()).isEqualTo(Health.GOOD);
    busy.set(SECOND_NANOS);
    assertThat(health.get()).isEqualTo(Health.GOOD);
    for (int i = 0; i < 2; i++) {
      busy.set(2 * SECOND_NANOS);
      assertThat(health.get()).isEqualTo(HANGS);
      busy.set(0);
      world.runFor(4 * SECOND_NANOS);
      assertThat(health.get()).isEqualTo(HANGS);
    }
    world.runFor(2 * SECOND_NANOS);
    assertThat(health.get()).isEqualTo(Health.GOOD);
    failed.set(Set.of(DIRECTORY));
    assertThat(health.get()).isEqualTo(new Health(false, List.of(DIRECTORY), List.of()));
    full.set(Set.of(OTHER));
    assertThat(health.get()).isEqualTo(new Health(false, List.of(DIRECTORY), List.of(OTHER)));
    failed.set(Set.of(DIRECTORY, OTHER));
    assertThat(health.get()).isEqualTo(new Health(true, List.of(DIRECTORY, OTHER), List.of(OTHER)));
  }
}
