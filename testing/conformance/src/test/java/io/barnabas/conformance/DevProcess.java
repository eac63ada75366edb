package io.barnabas.conformance;

import io.barnabas.harness.ClientAccess;
import io.barnabas.world.simulated.fixtures.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** {@code barnabas dev} with three nodes, as a child process. */
final class DevProcess implements AutoCloseable {
  private static final int NODES = 3;
  private static final int PORTS = 3 * NODES + 1;
  private static final Pattern CONSOLE = Pattern.compile("(?i)console.*?(http://[0-9.:]+)");

  private final Process process;
  private final Path output;
  private final int firstPort;

  private DevProcess(Process process, Path output, int firstPort) {
    this.process = process;
    this.output = output;
    this.firstPort = firstPort;
  }

  /** Starts the cluster in a new directory below target, and waits until it is ready. */
  static DevProcess start() throws Exception {
    Path directory = Files.createDirectories(Path.of("target/subjects/dev-" + System.nanoTime()));
    int port = firstOfFreePorts();
    List<String> arguments = List.of("dev", "--dir", directory + "/cluster", "--port", "" + port);
    DevProcess dev =
        new DevProcess(CommandLine.begin(directory, arguments), directory.resolve("out"), port);
    try {
      Await.until(
          "the cluster in %s is ready".formatted(directory),
          300_000,
          () -> CONSOLE.matcher(dev.output()).find() && dev.output().contains("nodes are ready"));
      return dev;
    } catch (AssertionError | IOException e) {
      dev.close();
      throw e;
    }
  }

  private static int firstOfFreePorts() {
    while (true) {
      List<Integer> ports = FreePorts.several(PORTS);
      if (ports.getLast() - ports.getFirst() == PORTS - 1) {
        return ports.getFirst();
      }
    }
  }

  private String output() throws IOException {
    if (!process.isAlive()) {
      throw new IOException(Files.readString(output.resolveSibling("err")));
    }
    return Files.readString(output);
  }

  /** The address of a page of the console, such as "topics/orders". */
  String page(String route) throws IOException {
    Matcher console = CONSOLE.matcher(output());
    if (!console.find()) {
      throw new IOException("It has not printed the console's address.");
    }
    return console.group(1) + "/#/" + route;
  }

  ClientAccess clients() {
    return ClientAccess.open(
        IntStream.range(firstPort, firstPort + NODES)
            .mapToObj(port -> "127.0.0.1:" + port)
            .collect(Collectors.joining(",")));
  }

  /** Kills the nodes first, which is quicker than their controlled shutdowns. */
  @Override
  public void close() {
    process.descendants().forEach(ProcessHandle::destroyForcibly);
    process.destroy();
    process.onExit().completeOnTimeout(process, 60, TimeUnit.SECONDS).join().destroyForcibly();
  }
}
