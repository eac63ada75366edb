package io.barnabas.harness.faults;

import java.io.Closeable;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Other processes that compete for the machine. They end at the latest soon after this JVM. */
public final class Neighbours implements Closeable {
  private final List<Process> loops = new ArrayList<>();
  private final List<Process> writers = new ArrayList<>();
  private final List<Path> files = new ArrayList<>();

  /**
   * Starts loops that each take all the processor time that they get.
   *
   * @param runner such as {@link CpuGroup#runner}; empty for none
   */
  public void startLoops(int count, List<String> runner) throws IOException {
    for (int i = 0; i < count; i++) {
      loops.add(start(runner, "i=0; while [ $((i += 1)) -lt 10000 ]; do :; done", "loop"));
    }
    release(loops);
  }

  /** Starts processes that each write a file of this size in a folder and fsync it, repeatedly. */
  public void startWriters(int count, int fileMiB, Path folder) throws IOException {
    for (int i = 0; i < count; i++) {
      Path file = folder.resolve("neighbour-" + files.size());
      files.add(file);
      String write = "dd if=/dev/zero of=\"$0\" bs=1M count=%s conv=fsync".formatted(fileMiB);
      writers.add(start(List.of(), write + " || exit", file.toString()));
    }
    release(writers);
  }

  /** The process waits for {@link #release}, or it would slow the start of the next ones. */
  private static Process start(List<String> runner, String step, String argument)
      throws IOException {
    List<String> command = new ArrayList<>(runner);
    command.addAll(
        List.of("sh", "-c", "read go; while kill -0 $PPID; do %s; done".formatted(step), argument));
    return new ProcessBuilder(command)
        .redirectErrorStream(true)
        .redirectOutput(Redirect.DISCARD)
        .start();
  }

  private static void release(List<Process> processes) throws IOException {
    for (Process process : processes) {
      process.getOutputStream().close();
    }
  }

  /**
   * Ends the processes and removes their files.
   *
   * @throws IOException if one had ended by itself, so that the load was smaller than intended
   */
  @Override
  public void close() throws IOException {
    boolean wereAlive = Stream.concat(loops.stream(), writers.stream()).allMatch(Process::isAlive);
    List<ProcessHandle> all = new ArrayList<>(loops.stream().map(Process::toHandle).toList());
    // First, because the search for the writers' children is slow beside the loops.
    all.forEach(ProcessHandle::destroyForcibly);
    for (Process process : writers) {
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
