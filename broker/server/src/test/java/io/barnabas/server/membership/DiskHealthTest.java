package io.barnabas.server.membership;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.control.membership.BrokerLifecycle.Health;
import io.barnabas.world.simulated.SimulatedWorld;
import io.barnabas.world.simulated.SimulationOptions;
import java.util.Arrays;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DiskHealthTest {
  private static final long MILLISECOND_NANOS = 1_000_000;
  private static final long SECOND_NANOS = 1_000_000_000;
  private static final Uuid DIRECTORY = new Uuid(1, 1);
  private static final Uuid OTHER = new Uuid(1, 2);
  private static final Health HANGS = new Health(true, List.of(), List.of());

  private final SimulatedWorld world = new SimulatedWorld(1, SimulationOptions.defaults());
  private long busyNanos;
  private Set<Uuid> failed = Set.of();
  private Set<Uuid> full = Set.of();
  private List<OptionalLong> peers = List.of(OptionalLong.of(0));
  private final DiskHealth health =
      new DiskHealth(world, () -> failed, () -> full, () -> busyNanos, _ -> peers, 2);

  @Test
  void aDiskThatHungIsSoundOnlyAfterAWhileWithoutAnotherHang() {
    assertThat(health.get()).isEqualTo(Health.GOOD);
    busyNanos = SECOND_NANOS;
    assertThat(health.get()).isEqualTo(Health.GOOD);
    for (int i = 0; i < 2; i++) {
      busyNanos = 2 * SECOND_NANOS;
      assertThat(health.get()).isEqualTo(HANGS);
      busyNanos = 0;
      world.runFor(4 * SECOND_NANOS);
      assertThat(health.get()).isEqualTo(HANGS);
    }
    world.runFor(2 * SECOND_NANOS);
    assertThat(health.get()).isEqualTo(Health.GOOD);
    failed = Set.of(DIRECTORY);
    assertThat(health.get()).isEqualTo(new Health(false, List.of(DIRECTORY), List.of()));
    full = Set.of(OTHER);
    assertThat(health.get()).isEqualTo(new Health(false, List.of(DIRECTORY), List.of(OTHER)));
    failed = Set.of(DIRECTORY, OTHER);
    assertThat(health.get()).isEqualTo(new Health(true, List.of(DIRECTORY, OTHER), List.of(OTHER)));
  }

  @ParameterizedTest
  @CsvSource({
    // this disk's stall, the others' slowest calls (? if unknown), whether the broker stands aside
    "2000, 10 400, true",
    "2000, 10 600, false",
    "2000, 1900 2500, false",
    "2000, 10 ?, false",
    "2000, 10 10 5000, true",
    "11000, 10 9000, true",
    "11000, 8000 9000, false",
    "60000, ? ?, false"
  })
  void aBrokerStandsAsideOnlyForDisksThatDoBetter(long stallMs, String others, boolean isHung) {
    busyNanos = stallMs * MILLISECOND_NANOS;
    peers =
        Arrays.stream(others.split(" "))
            .map(ms ->
                ms.equals("?")
                    ? OptionalLong.empty()
                    : OptionalLong.of(Long.parseLong(ms) * MILLISECOND_NANOS))
            .toList();
    assertThat(health.get().isHung()).isEqualTo(isHung);
  }

  @Test
  void aDiskThatStillHangsDoesNotCountAsSoundBecauseTheOthersAreOutOfReach() {
    busyNanos = 2 * SECOND_NANOS;
    assertThat(health.get()).isEqualTo(HANGS);
    peers = List.of(OptionalLong.empty());
    world.runFor(60 * SECOND_NANOS);
    busyNanos += 60 * SECOND_NANOS;
    assertThat(health.get()).isEqualTo(HANGS);
  }
}
