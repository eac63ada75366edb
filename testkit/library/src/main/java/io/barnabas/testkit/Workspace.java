package io.barnabas.testkit;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.PrintStream;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.stream.Collectors;

/**
 * A temporary directory and the processes that use it. Neither outlives this JVM: a shell reads the
 * processes' ids from a pipe, and cleans up when the pipe closes. The processes cannot do that
 * themselves, because they may be paused. Thread-safe.
 */
final class Workspace implements AutoCloseable {
  private static final String REAPER =
      """
      trap '' HUP INT QUIT TERM
      pids=
      while read -r line; do pids=$line; done
      [ -z "$pids" ] || { kill -s KILL $pids; sleep 0.2; }
      rm -rf -- "$1"
      """;

  /** Options for the test's JVM, such as a debugger's port, must not reach the nodes. */
  private static final Set<String> JVM_VARIABLES =
      Set.of("JAVA_TOOL_OPTIONS", "JDK_JAVA_OPTIONS", "_JAVA_OPTIONS");

  private final Path directory;
  private final Process reaper;
  private final PrintStream toReaper;
  private final Lock lock = new ReentrantLock();
  private final List<Process> processes = new ArrayList<>();
  private boolean isClosed;

  /** A process that has ended. */
  record Result(int exitCode, String output) {
    void check(String purpose) {
      if (exitCode != 0) {
        throw new TestClusterException("Could not %s:%n%s".formatted(purpose, output));
      }
    }
  }

  /** Takes over a directory, which it will delete. */
  Workspace(Path directory) throws IOException {
    this.directory = directory.toAbsolutePath();
    reaper =
        new ProcessBuilder("/bin/sh", "-c", REAPER, "barnabas-testkit", this.directory.toString())
            .redirectErrorStream(true)
            .redirectOutput(Redirect.DISCARD)
            .start();
    toReaper = new PrintStream(reaper.getOutputStream(), true, UTF_8);
  }

  Path directory() {
    return directory;
  }

  Process start(ProcessBuilder builder) throws IOException {
    builder.environment().keySet().removeAll(JVM_VARIABLES);
    lock.lock();
    try {
      if (isClosed) {
        throw new TestClusterException("The cluster is closed.");
      }
      Process process = builder.start();
      processes.add(process);
      sendLivePidsToReaper();
      // Remove the process from the cleanup list when it exits, because its ID may be reused.
      CompletableFuture<?> unused = process.onExit().thenRun(this::sendLivePidsToReaper);
      return process;
    } finally {
      lock.unlock();
    }
  }

  /** Runs a command without input. Kills it at the time limit. */
  Result run(List<String> command, Duration limit) {
    try {
      Path output = Files.createTempFile(directory, "command-", ".out");
      Process process =
          start(
              new ProcessBuilder(command)
                  .redirectErrorStream(true)
                  .redirectOutput(output.toFile()));
      process.getOutputStream().close();
      boolean hasEnded = process.waitFor(limit.toMillis(), TimeUnit.MILLISECONDS);
      int exitCode = process.destroyForcibly().waitFor();
      String text = new String(Files.readAllBytes(output), UTF_8);
      Files.delete(output);
      return new Result(exitCode, hasEnded ? text : text + "The command took too long.\n");
    } catch (IOException | InterruptedException e) {
      throw TestClusterException.of(e);
    }
  }

  private void sendLivePidsToReaper() {
    lock.lock();
    try {
      processes.removeIf(process -> !process.isAlive());
      toReaper.println(
          processes.stream()
              .map(each -> Long.toString(each.pid()))
              .collect(Collectors.joining(" ")));
    } finally {
      lock.unlock();
    }
  }

  /** Waits for a process that is about to end, also on an interrupted thread. */
  static int awaitEnd(Process process) {
    boolean wasInterrupted = false;
    while (process.isAlive()) {
      try {
        process.waitFor();
      } catch (InterruptedException e) {
        wasInterrupted = true;
      }
    }
    if (wasInterrupted) {
      Thread.currentThread().interrupt();
    }
    return process.exitValue();
  }

  /** Kills all processes, deletes the directory, and waits until both are gone. */
  @Override
  public void close() {
    lock.lock();
    try {
      isClosed = true;
      processes.forEach(Process::destroyForcibly);
      processes.forEach(Workspace::awaitEnd);
      sendLivePidsToReaper();
      toReaper.close();
      if (awaitEnd(reaper) != 0) {
        throw new TestClusterException(directory + " could not be deleted.");
      }
    } finally {
      lock.unlock();
    }
  }
}
