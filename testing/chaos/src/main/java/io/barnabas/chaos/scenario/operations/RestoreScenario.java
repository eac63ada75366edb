package io.barnabas.chaos.scenario.operations;

import io.barnabas.chaos.scenario.Report;
import io.barnabas.chaos.scenario.Scenario;
import io.barnabas.chaos.scenario.Testbed;
import io.barnabas.harness.Directories;
import java.io.IOException;
import java.util.concurrent.ExecutionException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * Three nodes are copied one after the other under load, all disks are lost, all copies are
 * restored. Again and again, each time in another order and another way; see {@link RestoreRun}.
 */
@Command(
    name = "restore",
    header = "Backups of three nodes under load, and their restore.",
    description = {
      "Copies three nodes one after the other while the cluster takes records, deletes all",
      "data, restores the copies, and checks that all topics, records and committed offsets",
      "from before the last copy are there, that each partition has a leader, and that a",
      "group of each protocol goes on at its offsets.",
      "",
      "By turns, a node is stopped for its copy, or frozen with SIGSTOP: its files are then as",
      "in a snapshot of a running node's file system."
    })
public final class RestoreScenario extends Scenario {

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

  @Override
  protected String run(Testbed bed, Report report) throws IOException, InterruptedException {
    report.table(
        "seed",
        "nodes while copied",
        "order",
        "first copy older by records",
        "leader between the copies",
        "records restored",
        "written after the last copy",
        "all led after, ms");
    for (long each = seed; each < seed + runs && report.isGood(); each++) {
      Directories.delete(bed.directory());
      try {
        new RestoreRun(bed, report, each, hour).carryOut();
      } catch (IOException | ExecutionException e) {
        throw new IOException("seed " + each, e);
      }
    }
    return "Every acknowledged record from before the last copy and from after the restore is"
        + " there, each partition has a leader, and groups go on at their offsets.";
  }
}
