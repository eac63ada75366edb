package io.barnabas.chaos.scenario.metadata;

import io.barnabas.chaos.scenario.Report;
import io.barnabas.chaos.scenario.Scenario;
import io.barnabas.chaos.scenario.Testbed;
import io.barnabas.harness.ClusterProcess;
import java.io.IOException;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * The active controller is frozen and replaced, and asked as soon as it goes on. Again and again on
 * one cluster; see {@link FrozenControllerRun}.
 */
@Command(
    name = "frozen-controller",
    header = "A frozen controller is replaced, and must serve no stale metadata.",
    description = {
      "Freezes the active controller of three nodes with SIGSTOP, deletes or creates a topic at",
      "another node, lets the first one go on, and checks that it gives no stale response.",
      "Clients ask that node all the time, until each of them has a right response."
    })
public final class FrozenControllerScenario extends Scenario {
  private static final int NODES = 3;

  @Option(
      names = "--runs",
      defaultValue = "100",
      description = "How many times (default: ${DEFAULT-VALUE}).")
  private int runs;

  @Override
  protected String run(Testbed bed, Report report) throws IOException, InterruptedException {
    try (ClusterProcess cluster = bed.startCluster(NODES, Map.of())) {
      report.table(
          "run",
          "frozen node",
          "meanwhile, the topic was",
          "frozen, ms",
          "right responses",
          "refusals");
      FrozenControllerRun run = new FrozenControllerRun(cluster, report);
      for (int number = 1; number <= runs; number++) {
        run.carryOut(number);
      }
    }
    return "Each controller that was frozen and replaced gave right responses, and no stale one.";
  }

  @Override
  protected boolean supportsKafka() {
    return true;
  }
}
