package io.barnabas.harness.faults;

import java.io.Closeable;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Other processes that compete for the machine. They end at the latest soon after this JVM. */
public final class Neighbours implements Closeable {
  private final List<Process> processes = new ArrayList<>();
  private final List<Path> files = new ArrayList<>();

  /**
   * Starts loops that each take all the processor time that they get.
   *
   * @param runner such as {@link CpuGroup#runner}; empty for none
   */
  public void startLoops(int count, List<String> runner) throws IOException {
    for (int i = 0; i < count; i++) {
      start(runner, "i=0; while [ $((i += 1)) -lt 10000 ]; do :; done", "loop");
    }
  }

  /** Starts processes that each write a file of this size in a folder and fsync it, repeatedly. */
  public void startWriters(int count, int fileMiB, Path folder) throws IOException {
    for (int i = 0; i < count; i++) {
      Path file = folder.resolve("neighbour-" + files.size());
      files.add(file);
      String write = "dd if=/dev/zero of=\"$0\" bs=1M count=%s conv=fsync".formatted(fileMiB);
      start(List.of(), write + " || exit", file.toString());
    }
  }

  private void start(List<String> runner, String step, String argument) throws IOException {
    List<String> command = new ArrayList<>(runner);
    command.addAll(
        List.of("sh", "-c", "while kill -0 $PPID; do %s; done".formatted(step), argument));
    processes.add(
        new ProcessBuilder(command)
            .redirectErrorStream(true)
            .redirectOutput(Redirect.DISCARD)
            .start());
  }

  /**
   * Ends the processes and removes their files.
   *
   * @throws IOException if one had ended by itself, so that the load was smaller than intended
   */
  @Override
  public void close() throws IOException {
    boolean wereAlive = processes.stream().allMatch(Process::isAlive);
    List<ProcessHandle> all = new ArrayList<>();
    for (Process process : processes) {
      all.add(process.toHandle());
      process.descendants().forEach(all::add);
    }
    all.forEach(ProcessHandle::destroyForcibly);
    all.forEach(each -> each.onExit().join());
    for (Path file : files) {
      Files.deleteIfExists(file);
    }
    if (!wereAlive) {
      throw new IOException("a neighbour has ended early, perhaps because the disk is full");
    }
  }
}
