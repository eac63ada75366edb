package io.barnabas.harness;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/** Short programs of the system. */
public final class Commands {
  private static final int LIMIT_SECONDS = 60;

  private Commands() {}

  /**
   * Runs one to its end.
   *
   * @param line the program and its arguments, between spaces
   * @throws IOException if it fails, with what it said
   */
  public static void run(String line) throws IOException, InterruptedException {
    run(List.of(line.split(" ", -1)));
  }

  /** The same with arguments that may have spaces in them. */
  public static void run(List<String> command) throws IOException, InterruptedException {
    Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
    process.getOutputStream().close();
    String output = new String(process.getInputStream().readAllBytes(), UTF_8).strip();
    if (!process.waitFor(LIMIT_SECONDS, TimeUnit.SECONDS)) {
      process.destroyForcibly();
      throw new IOException(String.join(" ", command) + " did not end");
    }
    if (process.exitValue() != 0) {
      throw new IOException(String.join(" ", command) + ": " + output);
    }
  }

  /** Why this process cannot run these programs as root on Linux; empty if it can. */
  public static Optional<String> missing(String... programs) {
    if (!System.getProperty("os.name").equals("Linux")) {
      return Optional.of("this is not Linux");
    }
    if (!isRoot()) {
      return Optional.of("only root may do that");
    }
    return Arrays.stream(programs)
        .filter(program -> !isOnPath(program))
        .map(program -> "the program " + program + " is not installed")
        .findFirst();
  }

  private static boolean isRoot() {
    try {
      return Integer.valueOf(0).equals(Files.getAttribute(Path.of("/proc/self"), "unix:uid"));
    } catch (IOException e) {
      return false;
    }
  }

  static boolean isOnPath(String program) {
    return Arrays.stream(System.getenv().getOrDefault("PATH", "").split(":", -1))
        .anyMatch(folder -> Files.isExecutable(Path.of(folder, program)));
  }
}
