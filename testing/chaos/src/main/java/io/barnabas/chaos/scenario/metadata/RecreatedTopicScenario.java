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
 * A topic for which groups committed offsets is deleted and created again, while a node is killed.
 * Again and again on one cluster; see {@link RecreatedTopicRun}.
 */
@Command(
    name = "recreated-topic",
    header = "A topic with committed offsets is deleted and created again.",
    description = {
      "Deletes a topic with many committed offsets and creates it again, kills one of three nodes",
      "meanwhile, and checks that no group starts at an old offset and no new commit is lost."
    })
public final class RecreatedTopicScenario extends Scenario {
  private static final int NODES = 3;

  /**
   * Each node coordinates one partition with a third of the groups, so that it is not done with the
   * old offsets when it dies right after the deletion. Sessions are long, because members that stay
   * send no heartbeats.
   */
  private static final Map<String, String> SETTINGS =
      Map.of(
          "offsets.topic.num.partitions",
          Integer.toString(NODES),
          "group.initial.rebalance.delay.ms",
          "0",
          "group.consumer.session.timeout.ms",
          "600000",
          "group.consumer.max.session.timeout.ms",
          "600000");

  @Option(
      names = "--runs",
      defaultValue = "100",
      description = "How many times (default: ${DEFAULT-VALUE}).")
  private int runs;

  @Option(
      names = "--seed",
      defaultValue = "1",
      description = "Of the first run; each next one has the next (default: ${DEFAULT-VALUE}).")
  private long seed;

  @Option(
      names = "--groups",
      defaultValue = "200",
      description = "Half of them of each protocol (default: ${DEFAULT-VALUE}).")
  private int groups;

  @Option(
      names = "--partitions",
      defaultValue = "100",
      description = "For which each group commits an offset (default: ${DEFAULT-VALUE}).")
  private int partitions;

  @Override
  protected String run(Testbed bed, Report report) throws IOException, InterruptedException {
    try (ClusterProcess cluster = bed.startCluster(NODES, SETTINGS)) {
      report.table(
          "seed",
          "killed",
          "node",
          "offsets committed",
          "kill to the end of the checks, ms",
          "run, ms");
      RecreatedTopicRun run = new RecreatedTopicRun(cluster, report, groups, partitions);
      for (long each = seed; each < seed + runs && report.isGood(); each++) {
        run.carryOut(each);
      }
      if (report.isGood()) {
        run.lookAgain();
      }
    }
    return "No group started at an old offset, and no new commit is lost.";
  }

  @Override
  protected boolean supportsKafka() {
    return true;
  }
}
