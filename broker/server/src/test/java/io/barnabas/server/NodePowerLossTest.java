package io.barnabas.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.settings.NodeSettings;
import io.barnabas.world.simulated.RunEnd;
import io.barnabas.world.simulated.SimulatedDisk;
import io.barnabas.world.simulated.SimulatedWorld;
import io.barnabas.world.simulated.SimulationOptions;
import io.barnabas.world.simulated.filesystem.CrashMode;
import io.barnabas.world.simulated.seeds.Seeds;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * A whole node under a random load of clients. The power fails at every single disk operation, and
 * once more during the recovery. Afterwards every acknowledged record exists once, at its offset
 * and in order. There is no record that no client sent, and the responses about topics still hold.
 * Producers that repeat unacknowledged records leave each of them once.
 */
@Tag("seeded")
@Tag("soak")
class NodePowerLossTest {
  private static final long DISK_BYTES = 1L << 30;
  private static final int SECOND_CUTS = 50;
  private static final Seeds SEEDS = Seeds.scaled(2);

  @ParameterizedTest
  @EnumSource(CrashMode.class)
  void whatWasAcknowledgedSurvivesAPowerLossAtAnyOperation(CrashMode mode) throws Exception {
    int cuts = 0;
    for (long seed : SEEDS) {
      long operation = 0;
      while (cutAt(seed, operation, mode)) {
        operation++;
      }
      cuts += (int) operation;
    }
    assertThat(cuts).as("cut points tried").isGreaterThan(SEEDS.count() * 100);
  }

  /** Whether the load was cut off. If so, the node was checked after it. */
  private static boolean cutAt(long seed, long operation, CrashMode mode) throws Exception {
    NodeSettings settings = NodeCatalog.SETTINGS.parse(Map.of("log.dirs", "/data", "node.id", "1"));
    String where = "seed %s, operation %s, %s".formatted(seed, operation, mode);
    SimulatedDisk disk = new SimulatedDisk(DISK_BYTES);
    disk.crashAtOperation(operation, mode);
    SimulatedWorld before = new SimulatedWorld(seed, SimulationOptions.defaults(), disk);
    ClientLoad load = new ClientLoad(where);
    if (before.run(() -> load.run(before, settings)) == RunEnd.FINISHED) {
      // The load has fewer operations than that, so the disk would only fail during the check.
      return false;
    }
    // The power fails again while the node recovers, or soon after.
    disk.crashAtOperation(disk.operations() + operation % SECOND_CUTS, mode);
    SimulatedWorld after = new SimulatedWorld(seed + 1, SimulationOptions.defaults(), disk);
    if (after.run(() -> load.check(after, settings)) == RunEnd.CRASHED) {
      SimulatedWorld last = new SimulatedWorld(seed + 2, SimulationOptions.defaults(), disk);
      assertThat(last.run(() -> load.check(last, settings))).as(where).isEqualTo(RunEnd.FINISHED);
    }
    return true;
  }
}
