package io.barnabas.harness;

import java.io.File;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;

/** A program that runs beside the brokers, until it is closed or this JVM ends. */
public final class ChildProcess implements AutoCloseable {
  /** From the root of the sources, where the scripts of chaos and bench start their programs. */
  private static final Path FRAMEWORKS = Path.of("testing/conformance/frameworks/target");

  private final Process process;
  private final Path output;
  private final Thread atExit;

  /** Launches a command, and appends what it prints to a file. */
  public ChildProcess(List<String> command, Path output) throws IOException {
    this.output = output;
    process =
        new ProcessBuilder(command)
            .redirectErrorStream(true)
            .redirectOutput(Redirect.appendTo(output.toFile()))
            .start();
    atExit = new Thread(process::destroyForcibly, "kill-child");
    Runtime.getRuntime().addShutdownHook(atExit);
  }

  /** The class path of the module {@code frameworks}: Kafka Streams, Connect and MirrorMaker 2. */
  public static String frameworks() throws IOException {
    return FRAMEWORKS.resolve("classes")
        + File.pathSeparator
        + Files.readString(FRAMEWORKS.resolve("frameworks.classpath")).strip();
  }

  public long pid() {
    return process.pid();
  }

  /** Waits for something that the program brings about, and fails at once if the program ends. */
  public void await(String what, Callable<Boolean> condition)
      throws IOException, InterruptedException {
    Until.holds(what + ", see " + output, () -> !process.isAlive() || condition.call());
    if (!process.isAlive()) {
      throw new IOException("the program ended before " + what + ", see " + output);
    }
  }

  /** SIGKILL; the process is gone when this returns. */
  @Override
  public void close() {
    Process _ = process.destroyForcibly().onExit().join();
    Runtime.getRuntime().removeShutdownHook(atExit);
  }
}
