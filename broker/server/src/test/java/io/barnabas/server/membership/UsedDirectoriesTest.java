package io.barnabas.server.membership;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.barnabas.control.membership.RestoredFiles;
import io.barnabas.log.LogDirectories;
import io.barnabas.log.LogDirectory;
import io.barnabas.log.settings.LogDirectoryOptions;
import io.barnabas.world.simulated.DiskOperation;
import io.barnabas.world.simulated.RunEnd;
import io.barnabas.world.simulated.SimulatedWorld;
import io.barnabas.world.simulated.SimulationOptions;
import java.nio.file.Path;
import java.util.List;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.KafkaStorageException;
import org.junit.jupiter.api.Test;

class UsedDirectoriesTest {
  private final SimulatedWorld world = new SimulatedWorld(1, SimulationOptions.defaults());

  @Test
  void noRegistrationBeginsOnceAllDirectoriesHaveFailed() {
    RunEnd end =
        world.run(() -> {
          try (LogDirectory directory =
              LogDirectory.open(world, Path.of("/data"), LogDirectoryOptions.defaults())) {
            var files =
                new UsedDirectories(
                    LogDirectories.of(directory),
                    new RestoredFiles(world.disk(), List.of()),
                    List::of);
            world.disk().failNext(DiskOperation.APPEND);
            for (int attempt = 0; attempt < 2; attempt++) {
              assertThatThrownBy(() -> files.beginRegistration(new Uuid(1, 1)))
                  .isInstanceOf(KafkaStorageException.class);
              assertThat(directory.failure()).isPresent();
            }
          }
        });
    assertThat(end).isEqualTo(RunEnd.FINISHED);
  }
}
