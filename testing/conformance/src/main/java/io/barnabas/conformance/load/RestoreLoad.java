package io.barnabas.conformance.load;

import java.io.IOException;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * Three nodes are copied one after the other under load, all disks are lost, all copies are
 * restored. Again and again, each time in another order and another way; see {@link RestoreRun}.
 */
@Command(
    name = "testing/conformance/restore",
    sortOptions = false,
    description = {
      "Copies three nodes one after the other while the cluster takes records, deletes all",
      "data, restores the copies, and checks that all topics, records and committed offsets",
      "from before the last copy are there, that each partition has a leader, and that a",
      "group of each protocol goes on at its offsets.",
      "",
      "By turns, a node is stopped for its copy, or frozen with SIGSTOP: its files are then as",
      "in a snapshot of a running node's file system."
    })
public final class RestoreLoad implements Callable<Integer> {
  @Mixin private LoadOptions common = new LoadOptions();

  @Option(
      names = "--runs",
      defaultValue = "20",
      description = "How many times (default: ${DEFAULT-VALUE}).")
  private int runs;

  @Option(
      names = "--seed",
      defaultValue = "1",
      description = "Of the first run; each next one has the next (default: ${DEFAULT-VALUE}).")
  private long seed;

  @Option(
      names = "--hour",
      defaultValue = "10000",
      description = {
        "In half of the runs, such as that of seed 1, at least so many records are written",
        "between the first and the second copy, as fast as the cluster takes them (default:",
        "${DEFAULT-VALUE}). An hour of the run's load is 3600000, which needs 10 GB of disk."
      })
  private int hour;

  /** See {@code --help}. */
  public static void main(String[] arguments) {
    System.exit(new CommandLine(new RestoreLoad()).execute(arguments));
  }

  @Override
  public Integer call() throws IOException, InterruptedException {
    LoadReport report = new LoadReport(common.target(), "restore");
    report.tell(RestoreRun.HEADING);
    for (long each = seed; each < seed + runs && report.isGood(); each++) {
      try {
        new RestoreRun(common, report, each, hour).carryOut();
      } catch (IOException | ExecutionException e) {
        throw new IOException("seed " + each + ", see " + report.directory(), e);
      }
    }
    return report.conclude(
        "Every acknowledged record from before the last copy and from after the restore is there,"
            + " each partition has a leader, and groups go on at their offsets.");
  }
}
