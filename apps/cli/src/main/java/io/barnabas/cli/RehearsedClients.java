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
 * Runs client commands against the nodes of an AOT training run. Each method returns whether all
 * its commands succeeded.
 *
 * @param directory where the input file for {@code produce} is written
 */
record RehearsedClients(String bootstrap, Path directory) {
  /** The topic that is created on the standalone node during AOT training. */
  static final String NODE_TOPIC = "rehearsal";

  /** The replicated topic that is created on the cluster during AOT training. */
  static final String CLUSTER_TOPIC = "copied";

  private static final int LINES = 2_000;

  /**
   * The partition count of the wide training topic. It is high enough that restarts give the JIT
   * compiler a profile of log recovery.
   */
  private static final int MANY_PARTITIONS = 300;

  /**
   * Runs the client commands in the child process that {@link #runCommandsInChildProcess} starts.
   * The arguments are the bootstrap address and the working directory.
   */
  static void main(String[] arguments) throws IOException {
    Locale.setDefault(Locale.ROOT);
    RehearsedClients clients = new RehearsedClients(arguments[0], Path.of(arguments[1]));
    boolean isWell = clients.runCommandsOnNode() && clients.produceToManyPartitions();
    Runtime.getRuntime().exit(isWell ? 0 : 1);
  }

  /**
   * Runs the client commands in a child process, so that their classes stay out of this process's
   * AOT cache.
   */
  boolean runCommandsInChildProcess() throws IOException, InterruptedException {
    return runInChildJvm(RehearsedClients.class, bootstrap, directory.toString());
  }

  /**
   * Produces and consumes on the topic for the given time, from a child process, so that this JVM's
   * JIT profile covers only node code. Returns whether the load succeeded.
   */
  boolean generateLoad(String topic, int seconds) throws IOException, InterruptedException {
    return seconds == 0
        || runInChildJvm(RehearsedLoad.class, bootstrap, topic, Integer.toString(seconds));
  }

  private static boolean runInChildJvm(Class<?> entry, String... arguments)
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
    // These variables may select a different garbage collector, and the JVM refuses to start with
    // two.
    process
        .environment()
        .keySet()
        .removeAll(List.of("JAVA_TOOL_OPTIONS", "JDK_JAVA_OPTIONS", "_JAVA_OPTIONS"));
    return process.start().waitFor() == 0;
  }

  boolean runCommandsOnNode() throws IOException {
    String lines = writeInputFile();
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

  /**
   * Creates a topic with many partitions and produces to it, so that a restart has a large journal
   * to recover. Used only when training for a node.
   */
  boolean produceToManyPartitions() throws IOException {
    // On a busy disk, creating so many logs takes longer than the commands' default time limits.
    String limits = "request.timeout.ms=300000\ndefault.api.timeout.ms=300000\n";
    String config = Files.writeString(directory.resolve("limits"), limits).toString();
    String partitions = Integer.toString(MANY_PARTITIONS);
    return run(
        List.of("topics", "create", "wide", "-p", partitions, "--client-config", config),
        List.of("produce", "wide", writeInputFile(), "-k", ":"));
  }

  /**
   * Runs the commands that read or write JSON, and the diagnosis commands. Used only when training
   * the commands' AOT cache, because these classes would increase an idle node's memory.
   */
  boolean runJsonCommands() throws IOException {
    return run(
        List.of("produce", NODE_TOPIC, writeInputFile(), "--json"),
        List.of("consume", NODE_TOPIC, "--json", "--from", "-10"),
        List.of("explain", "topic", NODE_TOPIC),
        List.of("events", "--topic", NODE_TOPIC));
  }

  /**
   * Creates a replicated topic and runs client commands and consumer groups on it. The cluster must
   * have at least two brokers.
   */
  boolean runCommandsOnCluster() throws IOException, InterruptedException {
    String topic = CLUSTER_TOPIC;
    return run(
            List.of("topics", "create", topic, "-p", "3", "-r", "2"),
            List.of("produce", topic, writeInputFile()),
            List.of("consume", topic),
            List.of("cluster", "status"),
            List.of("topics", "add-partitions", topic, "4"),
            List.of("topics", "config", "set", topic, "retention.ms=-1"))
        && runInChildJvm(RehearsedGroups.class, bootstrap, topic);
  }

  boolean isReadyToStop(int nodeId) {
    return run(List.of("cluster", "ready-to-stop", "--avoidable", Integer.toString(nodeId)));
  }

  private String writeInputFile() throws IOException {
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
