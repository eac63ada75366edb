package io.barnabas.conformance.load;

import io.barnabas.harness.ClassPaths;
import io.barnabas.harness.ClusterProcess;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Option;

/** What the programs that load a broker have in common. */
final class LoadOptions {
  @SuppressWarnings("unused") // The parser acts on it.
  @Option(
      names = {"-h", "--help"},
      usageHelp = true,
      description = "Show this help.")
  private boolean help;

  @Option(
      names = "--broker",
      defaultValue = "BARNABAS",
      description = "Which broker: ${COMPLETION-CANDIDATES}.")
  private LoadedBroker broker = LoadedBroker.BARNABAS;

  @Option(names = "--target", hidden = true, required = true)
  private Path target = Path.of("");

  @Option(names = "--launcher", hidden = true, required = true)
  private Path launcher = Path.of("");

  LoadedBroker broker() {
    return broker;
  }

  /** Says that the program cannot run the chosen broker; returns the program's exit code. */
  static int refuseBroker() {
    System.err.println("This program works with Barnabas only. Leave out --broker.");
    return ExitCode.USAGE;
  }

  /** Starts the nodes of a cluster in a directory, which is emptied first. */
  ClusterProcess startCluster(Path directory, int size, Map<String, String> settings)
      throws IOException, InterruptedException {
    return broker.startCluster(ClassPaths.readFrom(target), launcher, directory, size, settings);
  }

  /** Where class paths are found, and reports and data go. */
  Path target() {
    return target;
  }

  /** The script that starts Barnabas. */
  Path launcher() {
    return launcher;
  }
}
