package io.barnabas.harness.faults;

import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/** A Linux control group that limits the memory of its processes, with their page cache. */
public record MemoryGroup(Path limitFile) implements Closeable {
  private static final String VERSION_1 = ":memory:";

  /**
   * Creates a group without a limit, which needs root. In version 1 it is inside this process's own
   * group, whose limits therefore still apply. Version 2 allows no group beside processes.
   */
  public static MemoryGroup create() throws IOException {
    Optional<String> own =
        Files.readAllLines(Path.of("/proc/self/cgroup")).stream()
            .filter(line -> line.contains(VERSION_1))
            .map(line -> "memory" + line.split(VERSION_1, -1)[1])
            .findFirst();
    Path folder = Path.of("/sys/fs/cgroup", own.orElse(""), "barnabas-" + UUID.randomUUID());
    try {
      Files.createDirectory(folder);
    } catch (IOException e) {
      throw new IOException("A memory limit needs root, and control groups in /sys/fs/cgroup.", e);
    }
    return new MemoryGroup(
        folder.resolve(own.isPresent() ? "memory.limit_in_bytes" : "memory.max"));
  }

  /** A command that enters this group, and then becomes the program that follows it. */
  public List<String> runner() {
    return CpuGroup.runnerIn(limitFile.resolveSibling(""));
  }

  /** Sets the limit. The kernel evicts cached pages to meet it. */
  public void limit(long bytes) throws IOException {
    Files.writeString(limitFile, Long.toString(bytes));
  }

  /** Removes the group. Its processes must have ended. */
  @Override
  public void close() throws IOException {
    Files.delete(limitFile.resolveSibling(""));
  }
}
