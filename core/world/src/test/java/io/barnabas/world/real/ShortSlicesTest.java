package io.barnabas.world.real;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;

class ShortSlicesTest {
  private static final Path SCHED = Path.of("/proc/thread-self/sched");

  /** The kernel's line for the slice of the calling thread. */
  private static String slice() throws IOException {
    return Files.readAllLines(SCHED).stream()
        .filter(line -> line.startsWith("se.slice"))
        .findFirst()
        .orElse("");
  }

  private static <T> T onNewThread(Callable<T> body) throws Exception {
    FutureTask<T> task = new FutureTask<>(body);
    Thread.ofPlatform().start(task);
    return task.get();
  }

  private static boolean isAtLeastLinux612() {
    String[] version = System.getProperty("os.version").split("[.-]", -1);
    return 100 * Integer.parseInt(version[0]) + Integer.parseInt(version[1]) >= 612;
  }

  @Test
  void aThreadThatFsyncsGetsAShortSliceAndItsChildrenDoNot() throws Exception {
    assumeTrue(Files.exists(SCHED) && isAtLeastLinux612() && !slice().isEmpty());
    assumeTrue(ShortSlices.isPossible());
    ShortSlices slices = new ShortSlices();
    slices.link();
    List<String> seen =
        onNewThread(() -> {
          slices.beforeFsync();
          return List.of(slice(), onNewThread(ShortSlicesTest::slice));
        });
    assertThat(seen.getFirst()).endsWith(" 500000");
    assertThat(seen.getLast()).isEqualTo(slice());
  }
}
