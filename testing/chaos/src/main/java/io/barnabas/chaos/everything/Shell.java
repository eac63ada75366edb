package io.barnabas.chaos.everything;

import io.barnabas.harness.JavaProcess;
import io.barnabas.harness.Operator;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Runs {@code barnabas} commands against one cluster. Any thread. */
record Shell(Surroundings around, String bootstrapServers) {

  /** Whatever its exit code. */
  JavaProcess.Result attempt(String... arguments) throws IOException, InterruptedException {
    return operator().attempt(arguments);
  }

  /** One that must succeed. */
  void run(String... arguments) throws IOException, InterruptedException {
    var _ = operator().run(arguments);
  }

  private Operator operator() throws IOException {
    Path outputs = Files.createDirectories(around.directory().resolve("commands"));
    return new Operator(
        around.launcher(), bootstrapServers, Files.createTempDirectory(outputs, "command"));
  }
}
