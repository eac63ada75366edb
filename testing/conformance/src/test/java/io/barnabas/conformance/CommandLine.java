package io.barnabas.conformance;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.barnabas.cli.Commands;
import io.barnabas.harness.ClassPaths;
import io.barnabas.harness.JavaProcess;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** The {@code barnabas} command, in this process or as a child. */
final class CommandLine {

  private CommandLine() {}

  /** What a finished command left. */
  record Result(int exitCode, String output, String errors) {}

  /** Begins a command; its output goes to {@code out} and {@code err} in the directory. */
  static Process begin(Path directory, List<String> arguments) throws IOException {
    String classPath = ClassPaths.ofBuild().barnabas();
    List<String> options = StartCache.options(classPath);
    return new ProcessBuilder(
            JavaProcess.command(options, classPath, "io.barnabas.cli.Main", arguments))
        .redirectOutput(out(directory))
        .redirectError(directory.resolve("err").toFile())
        .start();
  }

  /**
   * Runs a command in this process, which is much quicker than in its own. One at a time, because
   * it borrows the standard streams.
   */
  static synchronized Result run(byte[] input, List<String> command) {
    InputStream usualIn = System.in;
    PrintStream usualOut = System.out;
    PrintStream usualErr = System.err;
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    ByteArrayOutputStream err = new ByteArrayOutputStream();
    System.setIn(new ByteArrayInputStream(input));
    System.setOut(new PrintStream(out, true, UTF_8));
    System.setErr(new PrintStream(err, true, UTF_8));
    try {
      String[] arguments = command.toArray(String[]::new);
      int exitCode = Commands.parser(arguments).execute(arguments);
      return new Result(exitCode, out.toString(UTF_8), err.toString(UTF_8));
    } finally {
      System.setIn(usualIn);
      System.setOut(usualOut);
      System.setErr(usualErr);
    }
  }

  static Result run(List<String> command) {
    return run(new byte[0], command);
  }

  /** Runs a command as its own process, for at most three minutes. */
  static Result runProcess(Path directory, byte[] input, List<String> arguments)
      throws IOException, InterruptedException {
    Process process = begin(directory, arguments);
    try (var toProcess = process.getOutputStream()) {
      toProcess.write(input);
    } catch (IOException e) {
      // It ended without reading all of it; its exit code and errors say why.
      process.onExit().join();
    }
    return end(directory, process);
  }

  /** Waits for the end of a command, at most three minutes. */
  static Result end(Path directory, Process process) throws IOException, InterruptedException {
    if (!process.waitFor(180, TimeUnit.SECONDS)) {
      process.destroyForcibly().waitFor();
      throw new IOException("the command did not end within three minutes");
    }
    return new Result(
        process.exitValue(),
        Files.readString(out(directory).toPath()),
        Files.readString(directory.resolve("err")));
  }

  private static File out(Path directory) {
    return directory.resolve("out").toFile();
  }
}
