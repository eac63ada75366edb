package io.barnabas.harness;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * Gives commands to a cluster through the command line. For one thread.
 *
 * @param launcher of Barnabas
 * @param directory where the last command's output is kept
 */
public record Operator(List<String> launcher, String bootstrapServers, Path directory) {
  private static final int LIMIT_SECONDS = 360;

  /** Runs a command, whatever its exit code. */
  public JavaProcess.Result attempt(String... arguments) throws IOException, InterruptedException {
    List<String> command = new ArrayList<>(launcher);
    command.addAll(List.of(arguments));
    command.addAll(List.of("-b", bootstrapServers));
    return JavaProcess.run(command, LIMIT_SECONDS, directory.resolve("command.log").toFile());
  }

  /** Runs a command that must succeed, and returns its output. */
  public String run(String... arguments) throws IOException, InterruptedException {
    JavaProcess.Result result = attempt(arguments);
    if (result.exitCode() != 0) {
      throw new IOException(
          "%s ended with %s: %s"
              .formatted(String.join(" ", arguments), result.exitCode(), result.output()));
    }
    return result.output();
  }
}
