package io.barnabas.harness.faults;

import io.barnabas.harness.Commands;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/** A Linux control group that limits the processor time of its processes, as a container's does. */
public final class CpuGroup implements Closeable {
  private static final Path VERSION_1 = Path.of("/sys/fs/cgroup/cpu");
  private static final Path VERSION_2 = Path.of("/sys/fs/cgroup");

  private final Path folder;

  private CpuGroup(Path folder) {
    this.folder = folder;
  }

  /** Why this machine cannot have such groups; empty if it can. */
  public static Optional<String> missing() {
    return Commands.missing("sh")
        .or(() ->
            isVersion1() || Files.exists(VERSION_2.resolve("cgroup.controllers"))
                ? Optional.empty()
                : Optional.of("there are no control groups"));
  }

  private static boolean isVersion1() {
    return Files.exists(VERSION_1.resolve("cpu.shares"));
  }

  /** A group that gives way to all other processes, as Kubernetes's best-effort pods do. */
  public static CpuGroup ofLowestWeight() throws IOException {
    return isVersion1() ? create("cpu.shares", "2") : create("cpu.weight", "1");
  }

  private static CpuGroup create(String file, String value) throws IOException {
    Path root = isVersion1() ? VERSION_1 : VERSION_2;
    Path folder = Files.createDirectory(root.resolve("barnabas-" + UUID.randomUUID()));
    try {
      Files.writeString(folder.resolve(file), value);
    } catch (IOException e) {
      Files.delete(folder);
      throw e;
    }
    return new CpuGroup(folder);
  }

  /** A command that enters this group, and then becomes the program that follows it. */
  public List<String> runner() {
    return runnerIn(folder);
  }

  static List<String> runnerIn(Path folder) {
    return List.of(
        "sh", "-c", "echo $$ >\"$0\" && exec \"$@\"", folder.resolve("cgroup.procs").toString());
  }

  /** Removes the group. Its processes must have ended. */
  @Override
  public void close() throws IOException {
    Files.delete(folder);
  }
}
