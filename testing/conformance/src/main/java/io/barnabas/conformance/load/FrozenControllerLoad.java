package io.barnabas.conformance.load;

import io.barnabas.harness.ClusterProcess;
import java.io.IOException;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * The active controller is frozen and replaced, and asked as soon as it goes on. Again and again on
 * one cluster; see {@link FrozenControllerRun}.
 */
@Command(
    name = "testing/conformance/frozen-controller",
    sortOptions = false,
    description = {
      "Freezes the active controller of three nodes with SIGSTOP, deletes or creates a topic at",
      "another node, lets the first one go on, and checks that it does not answer from before.",
      "Clients ask that node all the time, until each of them has a right answer."
    })
public final class FrozenControllerLoad implements Callable<Integer> {
  private static final int NODES = 3;

  @Mixin private LoadOptions common = new LoadOptions();

  @Option(
      names = "--runs",
      defaultValue = "100",
      description = "How many times (default: ${DEFAULT-VALUE}).")
  private int runs;

  /** See {@code --help}. */
  public static void main(String[] arguments) {
    System.exit(new CommandLine(new FrozenControllerLoad()).execute(arguments));
  }

  @Override
  public Integer call() throws IOException, InterruptedException {
    LoadReport report = new LoadReport(common.target(), "frozen-controller");
    try (ClusterProcess cluster = common.startCluster(report.directory(), NODES, Map.of())) {
      report.tell(FrozenControllerRun.HEADING);
      FrozenControllerRun run = new FrozenControllerRun(cluster, report);
      for (int number = 1; number <= runs; number++) {
        run.carryOut(number);
      }
    }
    return report.conclude(
        "Each controller that was frozen and replaced gave right answers, and no old one.");
  }
}
