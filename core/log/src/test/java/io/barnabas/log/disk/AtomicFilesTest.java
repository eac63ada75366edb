package io.barnabas.log.disk;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.world.simulated.RunEnd;
import io.barnabas.world.simulated.SimulatedDisk;
import io.barnabas.world.simulated.SimulatedWorld;
import io.barnabas.world.simulated.SimulationOptions;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

class AtomicFilesTest {
  private final SimulatedDisk disk = new SimulatedDisk(1L << 20);

  /** The sealing of a segment retries its producer snapshot in this way after a full disk. */
  @Test
  void aFileThatIsWrittenAgainFromTheSameBufferIsWhole() {
    Path directory = Path.of("/data");
    Path file = directory.resolve("file");
    ByteBuffer content = ByteBuffer.wrap(new byte[] {1, 2, 3});
    RunEnd end =
        new SimulatedWorld(1, SimulationOptions.defaults(), disk)
            .run(() -> {
              disk.createDirectories(directory);
              AtomicFiles.replace(disk, file, content);
              AtomicFiles.replace(disk, file, content);
              assertThat(disk.content(file)).containsExactly(1, 2, 3);
            });
    assertThat(end).isEqualTo(RunEnd.FINISHED);
  }
}
