package io.barnabas.cli.dev;

import io.barnabas.admin.ErrorMessages;
import io.barnabas.admin.declared.Declaration;
import io.barnabas.admin.units.Amounts;
import io.barnabas.cli.apply.ApplyCommand;
import io.barnabas.cli.client.ClientFactory;
import io.barnabas.reports.json.Json;
import io.barnabas.world.Printable;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentNavigableMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.ReentrantLock;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Runs the nodes, and prints a line when the state of one changes. */
final class DevCluster {
  private static final int STOPPED = 0;
  private static final int FAILED = 1;

  /** The exit code of a killed process is this number plus the number of the signal. */
  private static final int KILLED = 128;

  private final List<DevMember> members;
  private final Path directory;
  private final boolean isTemporary;
  private final PrintStream out;
  private final boolean isJson;
  private final Optional<Declaration> declaration;
  private final ConcurrentNavigableMap<Integer, DevNode> nodes = new ConcurrentSkipListMap<>();

  /** The IDs of the nodes that have become ready at least once. */
  private final Set<Integer> ready = ConcurrentHashMap.newKeySet();

  /**
   * The IDs of the nodes whose process has exited without being stopped or killed by this program.
   */
  private final Set<Integer> lost = ConcurrentHashMap.newKeySet();

  /**
   * Is released when the cluster should shut down: all nodes have exited unexpectedly, one could
   * not start, the file could not be applied, or standard input has ended.
   */
  private final CountDownLatch over = new CountDownLatch(1);

  /**
   * The lock that is held while a node restarts and during shutdown, so that no node is started
   * while the others are being stopped.
   */
  private final ReentrantLock changing = new ReentrantLock();

  private final AtomicBoolean hasSaidHowToUse = new AtomicBoolean();
  private volatile boolean stopping;
  private volatile int exitCode = STOPPED;
  private volatile String console = "";

  /** The output of {@code --json}. */
  record Ready(
      String bootstrapServers,
      String console,
      @Json.OmitEmpty Optional<String> schemaRegistry,
      List<ReadyNode> nodes) {}

  record ReadyNode(int id, String address, long pid, String log) {}

  DevCluster(
      List<DevMember> members,
      Path directory,
      boolean isTemporary,
      boolean isJson,
      Optional<Declaration> declaration) {
    this.declaration = declaration;
    this.members = members;
    this.directory = directory;
    this.isTemporary = isTemporary;
    this.isJson = isJson;
    out = isJson ? System.err : System.out;
  }

  /**
   * Starts all nodes and waits until none is left, or one could not start. If this process ends
   * earlier, it stops the nodes first.
   *
   * @param stopsOnEof whether the end of standard input acts as SIGTERM does
   * @return the exit code
   */
  int run(boolean stopsOnEof) throws IOException {
    printLine(
        "Starting %s in %s"
            .formatted(Amounts.count(members.size(), "node"), directory.normalize()));
    Runtime.getRuntime().addShutdownHook(new Thread(this::stop, "stop"));
    for (DevMember member : members) {
      nodes.put(member.id(), DevNode.start(member));
    }
    console = DevConsole.start(this, DevLayout.consolePort(members));
    printLine("The console is at " + console);
    nodes().forEach(this::startWatching);
    if (stopsOnEof) {
      Thread.ofPlatform().daemon().name("input").start(this::stopOnEof);
    }
    try {
      over.await();
    } catch (InterruptedException e) {
      throw new IllegalStateException("the program never interrupts a thread", e);
    }
    if (!stopping) {
      exitCode = FAILED;
    }
    return exitCode;
  }

  private void stopOnEof() {
    try {
      System.in.transferTo(OutputStream.nullOutputStream());
    } catch (IOException e) {
      printLine("Standard input cannot be read: " + e.getMessage());
    }
    stopping = true;
    over.countDown();
  }

  /** Returns the most recently started process of each node, in the order of the node IDs. */
  List<DevNode> nodes() {
    return List.copyOf(nodes.values());
  }

  DevNode node(int id) {
    return Objects.requireNonNull(nodes.get(id));
  }

  /** Stops a node if it runs, and starts it again. Does not wait until it is ready. */
  void restart(int id) throws IOException {
    changing.lock();
    try {
      DevNode old = node(id);
      old.resumeOrKillIfPaused();
      old.stop();
      if (!stopping) {
        DevNode fresh = DevNode.start(old.member());
        nodes.put(id, fresh);
        lost.remove(id);
        startWatching(fresh);
      }
    } finally {
      changing.unlock();
    }
  }

  private void startWatching(DevNode node) {
    Thread.ofVirtual().name("node").start(() -> watch(node));
  }

  private void watch(DevNode node) {
    DevMember member = node.member();
    boolean started = node.awaitReady();
    if (started) {
      printLine(
          "Node %s is ready at %s, process %s, log output in %s"
              .formatted(member.id(), member.address(), node.pid(), member.log()));
      ready.add(member.id());
      if (ready.size() == members.size() && !hasSaidHowToUse.getAndSet(true)) {
        Thread.ofVirtual().name("apply").start(this::applyAndPrintConnectionDetails);
      }
    }
    int exitCode = node.awaitExitCode();
    if (!stopping) {
      printLine("Node %s %s".formatted(member.id(), describeExit(node, exitCode)));
    }
    if (!node.wasToldToEnd()) {
      lost.add(member.id());
      if (!ready.contains(member.id()) || lost.size() == members.size()) {
        over.countDown();
      }
    }
  }

  /**
   * Describes how a node's process ended. The last log line is quoted only if no signal killed the
   * process, because a killed process logs no reason.
   */
  private static String describeExit(DevNode node, int exitCode) {
    if (node.wasToldToEnd() && exitCode == STOPPED) {
      return "has stopped";
    }
    return exitCode > KILLED
        ? "was killed by signal %s; its log output is in %s"
            .formatted(exitCode - KILLED, node.member().log())
        : "has ended with exit code %s: %s".formatted(exitCode, node.lastLogLine());
  }

  /** Ends the cluster with a failure if its file cannot be applied. */
  private void applyAndPrintConnectionDetails() {
    String bootstrap = members.stream().map(DevMember::address).collect(Collectors.joining(","));
    try {
      if (declaration.isPresent()) {
        ApplyCommand.applyWithDefaults(
            ClientFactory.of(bootstrap, Optional.empty()),
            declaration.get(),
            line -> printLine(Printable.line(line)));
      }
    } catch (RuntimeException e) {
      System.err.println(ErrorMessages.of(e));
      over.countDown();
      return;
    }
    printConnectionDetails(bootstrap);
  }

  private void printConnectionDetails(String bootstrap) {
    Optional<String> registry =
        members.stream()
            .flatMap(each -> each.schemaRegistry().stream())
            .reduce((some, next) -> some + "," + next);
    registry.ifPresent(urls -> printLine("The schema registry is at " + urls));
    if (isJson) {
      List<ReadyNode> all =
          members.stream()
              .map(it ->
                  new ReadyNode(it.id(), it.address(), node(it.id()).pid(), it.log().toString()))
              .toList();
      System.out.println(Json.of(new Ready(bootstrap, console, registry, all)));
      System.out.flush();
    }
    printLine(
        "All nodes are ready: --bootstrap %s (Ctrl-C stops them%s)"
            .formatted(bootstrap, isTemporary ? " and deletes their data" : ""));
  }

  private void printLine(String line) {
    out.println(line);
    out.flush();
  }

  /** Stops one node after the other, so that each can hand its work over to the remaining ones. */
  private void stop() {
    stopping = true;
    // The lock is never released, so that no node restarts before this process halts.
    changing.lock();
    nodes().forEach(DevNode::resumeOrKillIfPaused);
    for (DevNode node : nodes()) {
      if (node.isAlive()) {
        boolean inGoodOrder = node.stop();
        printLine(
            "Node %s has %s"
                .formatted(
                    node.member().id(),
                    inGoodOrder ? "stopped" : "been killed, as it took too long to stop"));
      }
    }
    if (isTemporary && exitCode == STOPPED) {
      deleteClusterDirectory();
    }
    Runtime.getRuntime().halt(exitCode);
  }

  private void deleteClusterDirectory() {
    try (Stream<Path> files = Files.walk(directory)) {
      for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
        Files.delete(file);
      }
    } catch (IOException | UncheckedIOException e) {
      printLine("%s could not be deleted: %s".formatted(directory, e.getMessage()));
    }
  }
}
