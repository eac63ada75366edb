package io.barnabas.harness.faults;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.harness.Until;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Neighbours work once they are started, and end when they are closed. */
class NeighboursTest {
  @TempDir Path directory = Path.of("");

  @Test
  void neighboursWorkUntilTheyAreClosed() throws Exception {
    List<ProcessHandle> before = ProcessHandle.current().children().toList();
    List<ProcessHandle> started;
    try (Neighbours neighbours = new Neighbours()) {
      neighbours.startWriters(1, 256, directory);
      neighbours.startLoops(2, List.of());
      started = ProcessHandle.current().children().filter(each -> !before.contains(each)).toList();
      Until.holds("the writer writes", () -> Files.exists(directory.resolve("neighbour-0")));
    }
    assertThat(started).hasSize(3).noneMatch(ProcessHandle::isAlive);
  }
}
