package io.barnabas.harness.faults;

import io.barnabas.harness.Commands;
import io.barnabas.harness.Until;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** Pins processes to single processors, of those that this process may use. Linux only. */
public final class Processors {
  private Processors() {}

  /** A command that becomes the program that follows it, on the last processor only. */
  public static List<String> runnerOnLast() throws IOException {
    return List.of("taskset", "--cpu-list", allowed().replaceFirst(".*[,-]", ""));
  }

  /** Moves all threads of this process to the first processor, until the result is closed. */
  public static AutoCloseable pinThisProcessToFirst() throws IOException, InterruptedException {
    String all = allowed();
    allow(all.replaceFirst("[,-].*", ""));
    return () -> allow(all);
  }

  /** The command fails if a thread ends while it runs, so it is repeated. */
  private static void allow(String list) throws IOException, InterruptedException {
    String command = "taskset --all-tasks --cpu-list --pid " + list + " ";
    Until.holds(
        "this process runs on the processors " + list,
        () -> {
          Commands.run(command + ProcessHandle.current().pid());
          return true;
        });
  }

  /** A list such as {@code 0-3,8}. */
  private static String allowed() throws IOException {
    String status = Files.readString(Path.of("/proc/self/status"));
    return status.replaceFirst("(?s).*Cpus_allowed_list:\\s*(\\S+).*", "$1");
  }
}
