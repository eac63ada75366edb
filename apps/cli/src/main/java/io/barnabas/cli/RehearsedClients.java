package io.barnabas.cli;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/**
 * The commands that use the nodes of a rehearsal. Each method says whether all of them succeeded.
 *
 * @param directory has the lines that are produced
 */
record RehearsedClients(String bootstrap, Path directory) {
  private static final int LINES = 2_000;

  /** The entry of the process of {@link #useNodeFromOutside}. */
  static void main(String[] arguments) throws IOException {
    Locale.setDefault(Locale.ROOT);
    boolean isWell = new RehearsedClients(arguments[0], Path.of(arguments[1])).useNode();
    Runtime.getRuntime().exit(isWell ? 0 : 1);
  }

  /** Runs the commands in another process, so that their classes stay out of this one's cache. */
  boolean useNodeFromOutside() throws IOException, InterruptedException {
    return new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=1",
                "--enable-native-access=ALL-UNNAMED",
                "-cp",
                System.getProperty("java.class.path"),
                RehearsedClients.class.getName(),
                bootstrap,
                directory.toString())
            .inheritIO()
            .start()
            .waitFor()
        == 0;
  }

  /** The last command leaves records in the journal. */
  boolean useNode() throws IOException {
    String lines = lines();
    String topic = "rehearsal";
    return run(
        List.of("--help"),
        List.of("topics", "create", topic, "-p", "3"),
        List.of("produce", topic, lines, "-k", ":"),
        List.of("produce", topic, lines, "-z", "lz4"),
        List.of("consume", topic),
        List.of("consume", topic, "--from", "-10"),
        List.of("topics", "list"),
        List.of("topics", "describe", topic),
        List.of("topics", "config", "get", topic),
        List.of("cluster", "status"),
        List.of("cluster", "disks"),
        List.of("topics", "create", "deleted"),
        List.of("topics", "delete", "deleted"),
        List.of("produce", topic, lines));
  }

  /** Only for the cache of the commands: an idle node must not pay for these classes. */
  boolean useJson() throws IOException {
    return run(
        List.of("produce", "rehearsal", lines(), "--json"),
        List.of("consume", "rehearsal", "--json", "--from", "-10"),
        List.of("explain", "topic", "rehearsal"),
        List.of("events", "--topic", "rehearsal"));
  }

  /** Needs two brokers. */
  boolean useCluster() throws IOException {
    String topic = "copied";
    return run(
        List.of("topics", "create", topic, "-p", "2", "-r", "2"),
        List.of("produce", topic, lines()),
        List.of("consume", topic),
        List.of("cluster", "status"));
  }

  private String lines() throws IOException {
    String text = "key:a line of some text\n".repeat(LINES);
    return Files.writeString(directory.resolve("lines"), text).toString();
  }

  @SafeVarargs
  private boolean run(List<String>... commands) {
    int failures = 0;
    for (List<String> command : commands) {
      List<String> arguments = new ArrayList<>(command);
      if (command.size() > 1) {
        arguments.addAll(List.of("--bootstrap", bootstrap));
      }
      failures += Commands.run(arguments.toArray(String[]::new));
    }
    return failures == 0;
  }
}
