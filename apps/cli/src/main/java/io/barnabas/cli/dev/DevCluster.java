package io.barnabas.cli.dev;

import java.io.IOException;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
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
  private final PrintStream out = System.out;
  private final List<DevNode> nodes = new CopyOnWriteArrayList<>();
  private final AtomicInteger ready = new AtomicInteger();

  /** Counts the running nodes. Drops to zero as soon as one node could not start. */
  private final CountDownLatch running;

  private volatile boolean stopping;
  private volatile int exitCode = STOPPED;

  DevCluster(List<DevMember> members, Path directory, boolean isTemporary) {
    this.members = members;
    this.directory = directory;
    this.isTemporary = isTemporary;
    running = new CountDownLatch(members.size());
  }

  /**
   * Starts all nodes and waits until none is left, or one could not start. If this process ends
   * earlier, it stops the nodes first.
   *
   * @return the exit code
   */
  int run() throws IOException {
    Runtime.getRuntime().addShutdownHook(new Thread(this::stop, "stop"));
    for (DevMember member : members) {
      nodes.add(DevNode.start(member));
    }
    nodes.forEach(node -> Thread.ofVirtual().name("node").start(() -> watch(node)));
    try {
      running.await();
    } catch (InterruptedException e) {
      throw new IllegalStateException("the program never interrupts a thread", e);
    }
    if (!stopping) {
      exitCode = FAILED;
    }
    return exitCode;
  }

  private void watch(DevNode node) {
    DevMember member = node.member();
    boolean started = node.awaitReady();
    if (started) {
      say(
          "Node %s is ready at %s, process %s, log output in %s"
              .formatted(member.id(), member.address(), node.pid(), member.log()));
      if (ready.incrementAndGet() == members.size()) {
        sayHowToUse();
      }
    }
    int exitCode = node.awaitEnd();
    if (!stopping) {
      say("Node %s %s".formatted(member.id(), end(node, exitCode)));
    }
    running.countDown();
    while (!started && running.getCount() > 0) {
      running.countDown();
    }
  }

  /** A process that a signal ended had no time to say why. */
  private static String end(DevNode node, int exitCode) {
    return exitCode > KILLED
        ? "was killed by signal %s; its log output is in %s"
            .formatted(exitCode - KILLED, node.member().log())
        : "has ended with exit code %s: %s".formatted(exitCode, node.lastWords());
  }

  private void sayHowToUse() {
    say(
        "All nodes are ready: --bootstrap %s (Ctrl-C stops them%s)"
            .formatted(
                members.stream().map(DevMember::address).collect(Collectors.joining(",")),
                isTemporary ? " and deletes their data" : ""));
  }

  private void say(String line) {
    out.println(line);
    out.flush();
  }

  /** Stops one node after the other, so that each can hand its work over to the remaining ones. */
  private void stop() {
    stopping = true;
    for (DevNode node : nodes) {
      if (node.isAlive()) {
        boolean inGoodOrder = node.stop();
        say(
            "Node %s has %s"
                .formatted(
                    node.member().id(),
                    inGoodOrder ? "stopped" : "been killed, as it took too long to stop"));
      }
    }
    if (isTemporary && exitCode == STOPPED) {
      delete();
    }
    Runtime.getRuntime().halt(exitCode);
  }

  private void delete() {
    try (Stream<Path> files = Files.walk(directory)) {
      for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
        Files.delete(file);
      }
    } catch (IOException | UncheckedIOException e) {
      say("%s could not be deleted: %s".formatted(directory, e.getMessage()));
    }
  }
}
