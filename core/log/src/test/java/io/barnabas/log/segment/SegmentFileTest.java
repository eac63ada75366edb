package io.barnabas.log.segment;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.log.disk.WatchedDisk;
import io.barnabas.world.World;
import io.barnabas.world.WorldThread;
import io.barnabas.world.real.RealWorld;
import io.barnabas.world.simulated.SimulatedDisk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class SegmentFileTest {
  private static final int ROUNDS = 300_000;
  private static final int LOOKS = 20;

  /** Writes and the closing of idle files meet at any moment. */
  @Test
  void anUnsyncedFileIsNotClosed() throws IOException {
    World world = RealWorld.create();
    SimulatedDisk disk = new SimulatedDisk(1L << 30);
    Path folder = Path.of("/data");
    disk.createDirectories(folder);
    SegmentFile file = new SegmentFile(new WatchedDisk(disk, world), folder, 0, ".log");
    file.enableIdleClosing(new OpenFiles());
    AtomicBoolean done = new AtomicBoolean();
    WorldThread closer =
        world
            .threads()
            .startPlatform(
                "closer",
                () -> {
                  while (!done.get()) {
                    file.closeIfIdle();
                  }
                });
    try {
      int open = 1;
      for (int i = 0; i < ROUNDS && open == 1; i++) {
        file.append(ByteBuffer.allocate(1));
        for (int look = 0; look < LOOKS; look++) {
          open = Math.min(open, disk.openFiles());
          Thread.onSpinWait();
        }
        file.fsync();
      }
      assertThat(open).isEqualTo(1);
    } finally {
      done.set(true);
      closer.join();
    }
  }
}
