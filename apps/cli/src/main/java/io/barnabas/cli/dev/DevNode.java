package io.barnabas.cli.dev;

import io.barnabas.admin.AdminException;
import java.io.BufferedReader;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The child process of one node of {@code barnabas dev}. It runs with the same Java installation,
 * class path and JVM options as this process.
 */
final class DevNode {
  /** The system property that tells a node to stop when its standard input ends. */
  private static final String STOPS_WITH_INPUT = "-Dbarnabas.stops.with.input=true";

  private static final long STOP_LIMIT_SECONDS = 20;
  private static final Pattern CLUSTER_ID = Pattern.compile(" cluster\\.id=(\\S+)");

  private final DevMember member;
  private final Process process;
  private volatile Optional<String> readyLine = Optional.empty();
  private volatile boolean isPaused;
  private volatile boolean wasToldToEnd;

  enum State {
    STARTING,
    RUNNING,
    PAUSED,
    STOPPED;

    @Override
    public String toString() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  private DevNode(DevMember member, Process process) {
    this.member = member;
    this.process = process;
  }

  /**
   * Starts the node. Its standard input is a pipe from this process, so the node ends whenever this
   * process ends.
   */
  static DevNode start(DevMember member) throws IOException {
    Process process =
        new ProcessBuilder(command(member))
            .redirectError(Redirect.appendTo(member.log().toFile()))
            .start();
    return new DevNode(member, process);
  }

  /**
   * Builds the command line that starts a node. It makes the node ignore SIGINT, because Ctrl-C
   * reaches all processes of the terminal and this process must stop the nodes in order.
   */
  private static List<String> command(DevMember member) {
    List<String> command = new ArrayList<>(List.of("sh", "-c", "trap '' INT; exec \"$0\" \"$@\""));
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    ManagementFactory.getRuntimeMXBean().getInputArguments().stream()
        .filter(option -> !option.startsWith("-Dbarnabas.std"))
        .forEach(command::add);
    command.add(STOPS_WITH_INPUT);
    command.addAll(List.of("-cp", System.getProperty("java.class.path")));
    command.addAll(List.of("io.barnabas.cli.Main", "start"));
    command.addAll(List.of("--config", member.settings().toString()));
    return command;
  }

  DevMember member() {
    return member;
  }

  long pid() {
    return process.pid();
  }

  /** Waits until the node prints its "ready" line. Returns false if the process ends first. */
  boolean awaitReady() {
    // The stream stays open: otherwise the node's next output would fail.
    BufferedReader output = process.inputReader(StandardCharsets.UTF_8);
    try {
      readyLine = Optional.ofNullable(output.readLine());
      return readyLine.isPresent();
    } catch (IOException e) {
      return false;
    }
  }

  int awaitExitCode() {
    return process.onExit().join().exitValue();
  }

  /** The last line of its log output, which says why it ended; empty if there is none. */
  String lastLogLine() {
    try {
      List<String> lines = Files.readAllLines(member.log());
      return lines.isEmpty() ? "" : lines.getLast();
    } catch (IOException e) {
      return "";
    }
  }

  boolean isAlive() {
    return process.isAlive();
  }

  State state() {
    if (!isAlive()) {
      return State.STOPPED;
    }
    return isPaused ? State.PAUSED : readyLine.isPresent() ? State.RUNNING : State.STARTING;
  }

  /** Returns the cluster ID from the node's "ready" line, or empty if the node is not ready yet. */
  Optional<String> clusterId() {
    return readyLine.map(CLUSTER_ID::matcher).filter(Matcher::find).map(found -> found.group(1));
  }

  /** Whether this process has killed or stopped the node. */
  boolean wasToldToEnd() {
    return wasToldToEnd;
  }

  /** Kills the node, and waits for its end. */
  void kill() {
    wasToldToEnd = true;
    process.destroyForcibly();
    process.onExit().join();
  }

  void pause() throws IOException {
    signal("STOP");
    isPaused = true;
  }

  void resume() throws IOException {
    signal("CONT");
    isPaused = false;
  }

  /**
   * Resumes the node if it is paused, or kills it if that fails. A paused node can neither shut
   * down nor let other nodes shut down cleanly.
   */
  void resumeOrKillIfPaused() {
    try {
      if (state() == State.PAUSED) {
        resume();
      }
    } catch (IOException | AdminException e) {
      kill();
    }
  }

  /**
   * Sends the named signal to the node with the shell's {@code kill}, because Java itself can send
   * only the signals that end a process.
   */
  private void signal(String name) throws IOException {
    ProcessBuilder kill =
        new ProcessBuilder("sh", "-c", "kill -s %s %s".formatted(name, pid()))
            .redirectError(Redirect.DISCARD);
    if (!isAlive() || kill.start().onExit().join().exitValue() != 0) {
      throw new AdminException("Node %s is stopped. Restart it first.".formatted(member.id()));
    }
  }

  /**
   * Stops the node cleanly, and waits for its end.
   *
   * @return false if the node took too long and was killed
   */
  boolean stop() {
    wasToldToEnd = true;
    process.destroy();
    try {
      if (process.waitFor(STOP_LIMIT_SECONDS, TimeUnit.SECONDS)) {
        return true;
      }
    } catch (InterruptedException e) {
      throw new IllegalStateException("the program never interrupts a thread", e);
    }
    kill();
    return false;
  }
}
