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
 * A topic for which groups committed offsets is deleted and created again, while a node is killed.
 * Again and again on one cluster; see {@link RecreatedTopicRun}.
 */
@Command(
    name = "testing/conformance/recreated-topic",
    sortOptions = false,
    description = {
      "Deletes a topic with many committed offsets and creates it again, kills one of three nodes",
      "meanwhile, and checks that no group starts at an old offset and no new commit is lost."
    })
public final class RecreatedTopicLoad implements Callable<Integer> {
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

  @Mixin private LoadOptions common = new LoadOptions();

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

  /** See {@code --help}. */
  public static void main(String[] arguments) {
    System.exit(new CommandLine(new RecreatedTopicLoad()).execute(arguments));
  }

  @Override
  public Integer call() throws IOException, InterruptedException {
    LoadReport report = new LoadReport(common.target(), "recreated-topic");
    try (ClusterProcess cluster = common.startCluster(report.directory(), NODES, SETTINGS)) {
      report.tell(RecreatedTopicRun.HEADING);
      RecreatedTopicRun run = new RecreatedTopicRun(cluster, groups, partitions);
      for (long each = seed; each < seed + runs && report.isGood(); each++) {
        report.tell(run.carryOut(each));
        run.complaints().forEach(report::complain);
      }
      if (report.isGood()) {
        run.lookAgain();
        run.complaints().forEach(report::complain);
      }
    }
    return report.conclude("No group started at an old offset, and no new commit is lost.");
  }
}
