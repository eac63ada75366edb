package io.barnabas.cli;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * The commands that use the nodes of a rehearsal. Each method says whether all of them succeeded.
 *
 * @param directory has the lines that are produced
 */
record RehearsedClients(String bootstrap, Path directory) {
  /** The topic of {@link #useNode}. */
  static final String NODE_TOPIC = "rehearsal";

  /** The topic of {@link #useCluster}. */
  static final String CLUSTER_TOPIC = "copied";

  private static final int LINES = 2_000;

  /** So many that the restarts give the JIT compiler a profile of recovering a log. */
  private static final int MANY_PARTITIONS = 300;

  /** The entry of the process of {@link #useNodeFromOutside}. */
  static void main(String[] arguments) throws IOException {
    Locale.setDefault(Locale.ROOT);
    RehearsedClients clients = new RehearsedClients(arguments[0], Path.of(arguments[1]));
    boolean isWell = clients.useNode() && clients.useManyPartitions();
    Runtime.getRuntime().exit(isWell ? 0 : 1);
  }

  /** Runs the commands in another process, so that their classes stay out of this one's cache. */
  boolean useNodeFromOutside() throws IOException, InterruptedException {
    return runOutside(RehearsedClients.class, bootstrap, directory.toString());
  }

  /** Runs {@link RehearsedLoad} in another process, so that the JIT compiler has only the nodes. */
  boolean load(String topic, int seconds) throws IOException, InterruptedException {
    return seconds == 0
        || runOutside(RehearsedLoad.class, bootstrap, topic, Integer.toString(seconds));
  }

  private static boolean runOutside(Class<?> entry, String... arguments)
      throws IOException, InterruptedException {
    List<String> command =
        new ArrayList<>(
            List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=1",
                "--enable-native-access=ALL-UNNAMED",
                "-cp",
                System.getProperty("java.class.path"),
                entry.getName()));
    command.addAll(List.of(arguments));
    ProcessBuilder process = new ProcessBuilder(command).inheritIO();
    // These may name another collector, and the JVM takes only one.
    process
        .environment()
        .keySet()
        .removeAll(List.of("JAVA_TOOL_OPTIONS", "JDK_JAVA_OPTIONS", "_JAVA_OPTIONS"));
    return process.start().waitFor() == 0;
  }

  boolean useNode() throws IOException {
    String lines = lines();
    String topic = NODE_TOPIC;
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

  /** Only for the caches of nodes: leaves records of many partitions in the journal. */
  boolean useManyPartitions() throws IOException {
    return run(
        List.of("topics", "create", "wide", "-p", Integer.toString(MANY_PARTITIONS)),
        List.of("produce", "wide", lines(), "-k", ":"));
  }

  /** Only for the cache of the commands: an idle node must not pay for these classes. */
  boolean useJson() throws IOException {
    return run(
        List.of("produce", NODE_TOPIC, lines(), "--json"),
        List.of("consume", NODE_TOPIC, "--json", "--from", "-10"),
        List.of("explain", "topic", NODE_TOPIC),
        List.of("events", "--topic", NODE_TOPIC));
  }

  /** Needs two brokers. */
  boolean useCluster() throws IOException, InterruptedException {
    String topic = CLUSTER_TOPIC;
    return run(
            List.of("topics", "create", topic, "-p", "3", "-r", "2"),
            List.of("produce", topic, lines()),
            List.of("consume", topic),
            List.of("cluster", "status"),
            List.of("topics", "add-partitions", topic, "4"),
            List.of("topics", "config", "set", topic, "retention.ms=-1"))
        && runOutside(RehearsedGroups.class, bootstrap, topic);
  }

  boolean isReadyToStop(int nodeId) {
    return run(List.of("cluster", "ready-to-stop", "--avoidable", Integer.toString(nodeId)));
  }

  private String lines() throws IOException {
    String text =
        IntStream.range(0, LINES)
            .mapToObj(key -> key + ":a line of some text\n")
            .collect(Collectors.joining());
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
