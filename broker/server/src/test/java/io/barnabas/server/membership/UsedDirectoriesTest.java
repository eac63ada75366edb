package io.barnabas.server.membership;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.barnabas.control.membership.DirectoryUse;
import io.barnabas.control.membership.RestoredFiles;
import io.barnabas.log.LogDirectories;
import io.barnabas.log.LogDirectory;
import io.barnabas.log.settings.LogDirectoryOptions;
import io.barnabas.world.simulated.DiskOperation;
import io.barnabas.world.simulated.RunEnd;
import io.barnabas.world.simulated.SimulatedWorld;
import io.barnabas.world.simulated.SimulationOptions;
import java.io.IOException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.KafkaStorageException;
import org.junit.jupiter.api.Test;

class UsedDirectoriesTest {
  private static final Path DATA = Path.of("/data");
  private static final Path MORE = Path.of("/more");

  private final SimulatedWorld world = new SimulatedWorld(1, SimulationOptions.defaults());

  @Test
  void noRegistrationBeginsOnceAllDirectoriesHaveFailed() {
    RunEnd end =
        world.run(() -> {
          try (LogDirectory directory =
              LogDirectory.open(world, DATA, LogDirectoryOptions.defaults())) {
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

  @Test
  void aDirectoryThatFailedDuringARegistrationLearnsItsEpochFromAnother() {
    RunEnd end =
        world.run(() -> {
          start(List.of(DATA, MORE), files -> register(files, 10));
          start(
              List.of(DATA, MORE),
              files -> {
                files.beginRegistration(incarnation(20));
                world.disk().failAlways(DiskOperation.APPEND, path -> path.startsWith(MORE));
                files.recordBrokerEpoch(20);
              });
          world.disk().heal();
          start(List.of(DATA), files -> register(files, 30));
          start(
              List.of(DATA, MORE),
              files ->
                  assertThat(files.directoriesWithOlderEpoch().values())
                      .containsExactly(new DirectoryUse(10, Set.of(incarnation(20)), Set.of(20L))));
        });
    assertThat(end).isEqualTo(RunEnd.FINISHED);
  }

  private interface Running {
    void with(UsedDirectories files) throws IOException;
  }

  private void start(List<Path> paths, Running node) throws IOException {
    Map<Uuid, LogDirectory> opened = new LinkedHashMap<>();
    for (Path path : paths) {
      opened.put(
          new Uuid(2, opened.size()),
          LogDirectory.open(world, path, LogDirectoryOptions.defaults()));
    }
    node.with(
        new UsedDirectories(
            new LogDirectories(opened, List.of()),
            new RestoredFiles(world.disk(), List.of()),
            List::of));
    for (LogDirectory directory : opened.values()) {
      directory.close();
    }
  }

  private static void register(UsedDirectories files, long epoch) throws IOException {
    files.beginRegistration(incarnation(epoch));
    files.recordBrokerEpoch(epoch);
  }

  private static Uuid incarnation(long epoch) {
    return new Uuid(1, epoch);
  }
}
