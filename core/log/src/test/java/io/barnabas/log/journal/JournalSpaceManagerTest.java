package io.barnabas.log.journal;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.log.disk.WatchedDisk;
import io.barnabas.log.settings.JournalOptions;
import io.barnabas.world.simulated.SimulatedWorld;
import io.barnabas.world.simulated.SimulationOptions;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class JournalSpaceManagerTest {
  /** A log may be fsynced after the writer has found the journal full, and before it waits. */
  @Test
  void spaceThatIsFreedJustBeforeAWaitEndsThatWait() {
    SimulatedWorld world = new SimulatedWorld(1, SimulationOptions.defaults());
    world.run(() -> {
      JournalOptions options = JournalOptions.ofBytes(1 << 20);
      WatchedDisk disk = new WatchedDisk(world.disk(), world);
      JournalFiles files = new JournalFiles(disk, Path.of("/data"), options, 1);
      JournalSpaceManager keeper =
          new JournalSpaceManager(
              world,
              files,
              JournalMarker.NONE,
              new JournalRing(options),
              List::of,
              () -> {},
              _ -> {});
      keeper.onLogFsynced();
      long begunNanos = world.clock().nanoTime();
      assertThat(keeper.awaitSpace()).isTrue();
      assertThat(world.clock().nanoTime() - begunNanos).isLessThan(TimeUnit.SECONDS.toNanos(1));
    });
  }
}
