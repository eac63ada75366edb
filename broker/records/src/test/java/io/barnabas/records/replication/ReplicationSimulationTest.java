package io.barnabas.records.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.world.simulated.DelayRange;
import io.barnabas.world.simulated.RunEnd;
import io.barnabas.world.simulated.SimulatedWorld;
import io.barnabas.world.simulated.SimulationOptions;
import io.barnabas.world.simulated.seeds.Seeds;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * A leader and its followers, with the real code from the request to the disk. They go through
 * crashes, loss of unflushed bytes, cut networks and changes of the leader, in any order.
 * Acknowledged records stay, and so do records that a consumer has read, from the leader or a
 * follower. All logs become equal. The records of a pipelined idempotent producer exist once and in
 * order. The high watermark never goes back within a leader epoch.
 */
@Tag("seeded")
class ReplicationSimulationTest {
  private static final Seeds SEEDS = Seeds.scaled(40);
  private static final int FAULTS = 12;

  private static final SimulationOptions OPTIONS =
      SimulationOptions.defaults()
          .withMaxSteps(20_000_000)
          .withDiskDelays(DelayRange.ofMicros(0, 200), DelayRange.ofMicros(100, 5_000))
          .withNetwork(DelayRange.ofMicros(50, 3_000), 1 << 16);

  /** Slow fsyncs leave enough time to lose records that a node has reported too early. */
  private static final SimulationOptions SLOW_FSYNCS =
      OPTIONS.withDiskDelays(DelayRange.ofMicros(0, 200), DelayRange.ofMicros(5_000, 60_000));

  @Test
  void nothingAcknowledgedIsLostAndAllLogsAgree() {
    int acknowledged = 0;
    int readAtFollowers = 0;
    for (long seed : SEEDS) {
      ReplicationRun.Outcome outcome = run(seed);
      acknowledged += outcome.acknowledged();
      readAtFollowers += outcome.readAtFollowers();
    }
    if (SEEDS.isFullScale()) {
      assertThat(acknowledged).as("records acknowledged").isGreaterThan(20 * SEEDS.count());
      assertThat(readAtFollowers)
          .as("responses of followers with records")
          .isGreaterThan(5 * SEEDS.count());
    }
  }

  private static ReplicationRun.Outcome run(long seed) {
    SimulatedWorld world = new SimulatedWorld(seed, seed % 2 == 0 ? OPTIONS : SLOW_FSYNCS);
    AtomicReference<ReplicationRun.Outcome> outcome = new AtomicReference<>();
    RunEnd end = world.run(() -> outcome.set(new ReplicationRun(world).run(FAULTS)));
    assertThat(end).isEqualTo(RunEnd.FINISHED);
    return outcome.get();
  }
}
