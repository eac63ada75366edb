package io.barnabas.chaos.scenario.limits;

import io.barnabas.chaos.clients.Latencies;
import io.barnabas.chaos.scenario.Report;
import io.barnabas.chaos.scenario.Scenario;
import io.barnabas.chaos.scenario.Testbed;
import io.barnabas.harness.ClusterProcess;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.ExecutionException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Clients with and without quotas on three nodes; see {@link QuotasRun}. */
@Command(
    name = "quotas",
    header = "Byte-rate quotas, with clients that obey and ignore throttling.",
    description = {
      "Gives four users byte rates on three nodes: a Java producer, a Java consumer, and a writer"
          + " and a reader that ignore throttle times. Checks that each user gets its rate from"
          + " each node, that the nodes' memory does not grow, and that a producer without a quota"
          + " is as quick beside these clients as alone."
    })
public final class QuotasScenario extends Scenario {

  @Option(
      names = "--seconds",
      defaultValue = "30",
      description = "How long the rates are measured (default: ${DEFAULT-VALUE}).")
  private int seconds;

  @Option(
      names = "--bytes-per-second",
      defaultValue = "262144",
      description = "The quota of each user at each node (default: ${DEFAULT-VALUE}).")
  private int bytesPerSecond;

  @Option(
      names = "--tolerance-percent",
      defaultValue = "5",
      description = "How far a rate may be from its quota (default: ${DEFAULT-VALUE}).")
  private double tolerancePercent;

  @Option(
      names = "--slower-ms",
      defaultValue = "5",
      description =
          "How much the median latency of the producer without a quota may grow. Its 99th"
              + " percentile may grow ten times as much, its longest wait a hundred times (default:"
              + " ${DEFAULT-VALUE}).")
  private double slowerMs;

  @Override
  protected String run(Testbed bed, Report report)
      throws IOException, InterruptedException, ExecutionException {
    QuotasRun.Plan plan =
        new QuotasRun.Plan(Duration.ofSeconds(seconds), bytesPerSecond, tolerancePercent, slowerMs);
    try (ClusterProcess cluster =
        NodeMemory.tracked(bed).startCluster(QuotasRun.NODES, QuotasRun.settings())) {
      new QuotasRun(cluster, plan, report).run();
    }
    return "Each quota held within %s %% over %s s, and the nodes' memory stayed bounded. The"
            .formatted(tolerancePercent, seconds)
        + " producer without a quota was slower than alone by at most "
        + Latencies.tolerance(slowerMs)
        + ".";
  }
}
