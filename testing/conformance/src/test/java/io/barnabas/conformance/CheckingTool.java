package io.barnabas.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.harness.ClassPaths;
import io.barnabas.harness.Commands;
import io.barnabas.harness.JavaProcess;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** One of the programs with which Apache Kafka checks its own brokers, as a process. */
final class CheckingTool implements AutoCloseable {
  private static final Path JARS = Path.of("target", "checking-tools", "*");
  private static final long LIMIT_MS = 240_000;
  private static final long PAUSE_MS = 100;

  private final Process process;
  private final Path output;

  /** Starts a class of Kafka's package of tools. No argument may have a space in it. */
  CheckingTool(String name, Path directory, String arguments) throws IOException {
    output = Files.createTempFile(directory, name, ".log");
    List<String> command =
        JavaProcess.command(
            List.of(
                "-Xmx256m",
                "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=1",
                "-Djava.io.tmpdir=" + directory,
                "-Dorg.slf4j.simpleLogger.defaultLogLevel=error"),
            JARS.toAbsolutePath() + File.pathSeparator + ClassPaths.ofBuild().kafka(),
            "org.apache.kafka.tools." + name,
            List.of(arguments.split(" ", -1)));
    process =
        new ProcessBuilder(command)
            .directory(directory.toFile())
            .redirectErrorStream(true)
            .redirectOutput(output.toFile())
            .start();
  }

  String output() throws IOException {
    return Files.readString(output);
  }

  void assertRunning() {
    assertThat(process.isAlive()).as("the tool still runs, see %s", output).isTrue();
  }

  void awaitOutput(String text) throws Exception {
    Await.until(
        "'%s' in %s".formatted(text, output),
        LIMIT_MS,
        PAUSE_MS,
        () -> !process.isAlive() || output().contains(text));
    assertThat(output()).contains(text);
  }

  /** Returns the exit code. */
  int awaitEnd() throws InterruptedException {
    assertThat(process.waitFor(LIMIT_MS, TimeUnit.MILLISECONDS))
        .as("the tool has ended, see %s", output)
        .isTrue();
    return process.exitValue();
  }

  /** With SIGTERM. */
  void stop() throws InterruptedException {
    assertRunning();
    process.destroy();
    var _ = awaitEnd();
  }

  void pause() throws IOException, InterruptedException {
    Commands.run(List.of("kill", "-STOP", Long.toString(process.pid())));
  }

  void resume() throws IOException, InterruptedException {
    Commands.run(List.of("kill", "-CONT", Long.toString(process.pid())));
  }

  @Override
  public void close() {
    Process _ = process.destroyForcibly().onExit().join();
  }
}
