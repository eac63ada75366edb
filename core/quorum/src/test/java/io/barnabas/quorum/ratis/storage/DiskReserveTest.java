package io.barnabas.quorum.ratis.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.world.simulated.SimulatedDisk;
import io.barnabas.world.simulated.SimulatedWorld;
import io.barnabas.world.simulated.SimulationOptions;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class DiskReserveTest {
  private static final Path DIRECTORY = Path.of("/data/raft");
  private static final Path FILE = DIRECTORY.resolve("reserve");
  private static final long DISK_BYTES = 128 << 20;

  private final SimulatedDisk disk = new SimulatedDisk(DISK_BYTES);
  private final SimulatedWorld world = new SimulatedWorld(1, SimulationOptions.defaults(), disk);

  @Test
  void theReserveIsReleasedOnceAndThenTheQuorumWaitsForSpace() {
    world.run(() -> {
      disk.createDirectories(DIRECTORY);
      DiskReserve reserve = new DiskReserve(world, DIRECTORY);
      replenish(reserve);
      assertThat(disk.size(FILE)).isEqualTo(1 << 20);

      assertThat(reserve.makeSpace()).isTrue();
      assertThat(disk.exists(FILE)).isFalse();
      assertThat(reserve.makeSpace()).as("within the same second").isFalse();

      disk.resize(16 << 10);
      replenish(reserve);
      assertThat(reserve.makeSpace()).isFalse();
      assertThat(disk.exists(FILE)).isFalse();

      disk.resize(DISK_BYTES);
      world.threads().sleep(TimeUnit.SECONDS.toNanos(1));
      assertThat(reserve.makeSpace()).isTrue();
      replenish(reserve);
      assertThat(disk.size(FILE)).isEqualTo(1 << 20);
    });
  }

  private void replenish(DiskReserve reserve) {
    world.threads().sleep(TimeUnit.SECONDS.toNanos(5));
    reserve.replenish();
    reserve.awaitWriter();
  }
}
