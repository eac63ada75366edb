package io.barnabas.chaos.scenario.limits;

import io.barnabas.chaos.clients.Latencies;
import io.barnabas.chaos.scenario.Report;
import io.barnabas.chaos.scenario.Scenario;
import io.barnabas.chaos.scenario.Testbed;
import io.barnabas.chaos.scenario.cluster.LoggedErrors;
import io.barnabas.harness.BrokerProcess;
import io.barnabas.harness.ClusterProcess;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.ExecutionException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * Clients that do not authenticate, at one node; see {@link EarlyRequests} and {@link LoginsRun}.
 */
@Command(
    name = "logins",
    header = "A good client beside clients that never authenticate.",
    description = {
      "Sends every request of Kafka to a node before authentication: only ApiVersions and those of"
          + " SASL may get responses. Then loads the node with wrong passwords, with clients that"
          + " begin to log in and stop, and with tokens and messages of up to a megabyte. Checks"
          + " the node's memory, how long it keeps such connections, and that a good client logs in"
          + " and writes as quickly as before."
    })
public final class LoginsScenario extends Scenario {

  @Option(
      names = "--clients",
      defaultValue = "2000",
      description = "How many clients begin to log in and stop (default: ${DEFAULT-VALUE}).")
  private int clients;

  @Option(
      names = "--seconds",
      defaultValue = "6",
      description =
          "How long the good client is measured under each load, at most 20 (default:"
              + " ${DEFAULT-VALUE}).")
  private int seconds;

  @Option(
      names = "--record-bytes",
      defaultValue = "10000",
      description = "The size of the good client's records (default: ${DEFAULT-VALUE}).")
  private int recordBytes;

  @Option(
      names = "--slower-ms",
      defaultValue = "5",
      description =
          "How much the good client's median times may grow. Their 99th percentiles may grow ten"
              + " times as much, the longest a hundred times (default: ${DEFAULT-VALUE}).")
  private double slowerMs;

  @Override
  protected String run(Testbed bed, Report report)
      throws IOException, InterruptedException, ExecutionException {
    LoginsRun.Plan plan =
        new LoginsRun.Plan(clients, Duration.ofSeconds(seconds), recordBytes, slowerMs);
    try (ClusterProcess cluster =
        NodeMemory.tracked(bed).startCluster(1, LoginsRun.settings(bed.directory()))) {
      BrokerProcess node = cluster.node(1);
      new EarlyRequests(node.address()).check(report);
      new LoginsRun(node, plan, report).run();
      LoggedErrors.of(node).forEach(report::complain);
    }
    return "Before authentication the node answered only ApiVersions and SASL. Its memory and the"
        + " time of each connection stayed bounded. The good client's logins and writes were"
        + " slower than alone by at most "
        + Latencies.tolerance(slowerMs)
        + ".";
  }
}
