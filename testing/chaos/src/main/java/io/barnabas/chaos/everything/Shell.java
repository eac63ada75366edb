package io.barnabas.chaos.everything;

import io.barnabas.harness.JavaProcess;
import io.barnabas.harness.Operator;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** Runs {@code barnabas} commands against one cluster. Any thread. */
record Shell(Surroundings around, String bootstrapServers, List<String> options) {

  /** Whatever its exit code. */
  JavaProcess.Result attempt(String... arguments) throws IOException, InterruptedException {
    return operator().attempt(withOptions(arguments));
  }

  /** One that must succeed. */
  void run(String... arguments) throws IOException, InterruptedException {
    var _ = operator().run(withOptions(arguments));
  }

  private Operator operator() throws IOException {
    Path outputs = Files.createDirectories(around.directory().resolve("commands"));
    return new Operator(
        around.launcher(), bootstrapServers, Files.createTempDirectory(outputs, "command"));
  }

  private String[] withOptions(String... arguments) {
    return Stream.concat(Stream.of(arguments), options.stream()).toArray(String[]::new);
  }
}
