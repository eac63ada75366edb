package io.barnabas.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.world.real.RealWorld;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A script stands in for the JVM. {@link LauncherTest} covers the lock between processes. */
class AotTrainingTest {
  private static final String JAVA =
      """
      cd "$0"
      case $4 in
        -XX:AOTCacheOutput=*)
          echo "$7" >>rehearsed
          echo classes >"${4#*=}"
          [ ! -e rehearsal-fails ] || { echo "The rehearsal failed."; exit 1; }
          ;;
        *) [ ! -e check-fails ] || { echo "The cache is invalid." >&2; exit 1; } ;;
      esac
      """;

  private final Path directory;
  private final Path caches;
  private final AotTraining training;

  AotTrainingTest(@TempDir Path directory) throws IOException {
    this.directory = directory;
    caches = Files.createDirectory(directory.resolve("the caches"));
    List<String> java = List.of("sh", "-c", JAVA, directory.toString());
    training = new AotTraining(RealWorld.create(), caches, "1.aot", java);
  }

  private void train(String... kinds) throws Exception {
    training.run(List.of(kinds), /* waits= */ false);
  }

  private List<String> rehearsed() throws IOException {
    return Files.readAllLines(directory.resolve("rehearsed"));
  }

  private String[] files() {
    return caches.toFile().list();
  }

  @Test
  void onlyMissingAndEmptyCachesAreMade() throws Exception {
    Files.createFile(caches.resolve("node-1.aot"));
    train("node");
    train("node", "commands");

    assertThat(rehearsed()).containsExactly("node", "commands");
    assertThat(files()).containsOnly("lock", "node-1.aot", "commands-1.aot");
    assertThat(caches.resolve("node-1.aot")).hasContent("classes");
  }

  @Test
  void aCacheThatTheJvmRejectsIsDiscarded() throws Exception {
    Files.createFile(directory.resolve("check-fails"));
    train("node");

    assertThat(files()).containsOnly("lock", "node-1.aot.tries", "node.log");
    assertThat(caches.resolve("node.log")).hasContent("The cache is invalid.");
  }

  @Test
  void aFailedTrainingIsTriedThreeTimesAndThenOnceADay() throws Exception {
    Path failure = Files.createFile(directory.resolve("rehearsal-fails"));
    for (int i = 0; i < 4; i++) {
      train("node");
    }
    assertThat(rehearsed()).hasSize(3);
    assertThat(caches.resolve("node.log")).hasContent("The rehearsal failed.");

    letADayPass();
    train("node");
    train("node");
    assertThat(rehearsed()).hasSize(4);

    letADayPass();
    Files.delete(failure);
    train("node");
    assertThat(files()).containsOnly("lock", "node-1.aot");
  }

  private void letADayPass() throws IOException {
    FileTime yesterday = FileTime.from(Instant.now().minus(Duration.ofHours(25)));
    Files.setLastModifiedTime(caches.resolve("node-1.aot.tries"), yesterday);
  }

  @Test
  void theDirectoryOfAKilledTrainingIsDeletedOnlyAfterItsRehearsalHasEnded() throws Exception {
    Path work = caches.resolve("preparing-1");
    Files.createDirectories(work.resolve("data"));
    Files.createSymbolicLink(work.resolve("link"), directory);
    Path outside = Files.createFile(directory.resolve("outside"));
    Process rehearsal =
        new ProcessBuilder("sh", "-c", "echo; read line", "-XX:AOTCacheOutput=" + work).start();
    FutureTask<Boolean> trained =
        new FutureTask<>(() -> {
          train("node");
          return true;
        });
    try {
      assertThat(rehearsal.inputReader().readLine()).isEmpty();
      Thread thread = Thread.ofPlatform().start(trained);
      while (thread.isAlive() && thread.getState() != Thread.State.TIMED_WAITING) {
        Thread.sleep(10);
      }
      assertThat(work).exists();
    } finally {
      rehearsal.destroy();
    }

    assertThat(trained.get()).isTrue();
    assertThat(files()).containsOnly("lock", "node-1.aot");
    assertThat(outside).exists();
  }
}
