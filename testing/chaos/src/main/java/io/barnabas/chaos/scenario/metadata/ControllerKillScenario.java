package io.barnabas.chaos.scenario.metadata;

import io.barnabas.chaos.scenario.Report;
import io.barnabas.chaos.scenario.Scenario;
import io.barnabas.chaos.scenario.Testbed;
import io.barnabas.chaos.scenario.cluster.ChangeClock;
import io.barnabas.chaos.scenario.cluster.ClusterView;
import io.barnabas.chaos.scenario.cluster.ImageCheck;
import io.barnabas.chaos.scenario.cluster.TopicChanges;
import io.barnabas.chaos.scenario.cluster.TopicRequests;
import io.barnabas.chaos.scenario.cluster.TopicState;
import io.barnabas.harness.BrokerProcess;
import io.barnabas.harness.ClusterProcess;
import io.barnabas.harness.RawClient;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.protocol.Errors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * SIGKILL of the active controller of three nodes, again and again while clients at all nodes
 * create, grow, configure and delete topics. Afterwards every acknowledged change is there, those
 * without a response were made wholly or not at all, and all nodes tell the same.
 */
@Command(
    name = "controller-kill",
    header = "SIGKILL of the active controller while topics change.",
    description = {
      "Kills the active controller of three nodes while topics change, again and again,",
      "and checks that every acknowledged change is there."
    })
public final class ControllerKillScenario extends Scenario {
  private static final int NODES = 3;
  private static final String LAST = "last";
  private static final long CONTROLLER_LIMIT_NANOS = 60_000_000_000L;

  @Option(
      names = "--kills",
      defaultValue = "50",
      description = "How many times (default: ${DEFAULT-VALUE}).")
  private int kills;

  @Option(
      names = "--operations",
      defaultValue = "10000",
      description = "Changes of topics in all (default: ${DEFAULT-VALUE}).")
  private int operations;

  @Option(
      names = "--clients",
      defaultValue = "6",
      description = "How many clients make them (default: ${DEFAULT-VALUE}).")
  private int clients;

  @Option(
      names = "--seed",
      defaultValue = "1",
      description = "Of the changes (default: ${DEFAULT-VALUE}).")
  private long seed;

  @Override
  protected String run(Testbed bed, Report report) throws IOException, InterruptedException {
    ChangeClock clock = new ChangeClock(operations);
    try (ClusterProcess cluster = bed.startCluster(NODES, Map.of())) {
      TopicChanges changes = new TopicChanges(cluster, seed);
      for (int i = 0; i < clients; i++) {
        changes.start(clock, NODES);
      }
      killAgainAndAgain(cluster, clock, report);
      changes.join(report);
      changes.check(report);
      checkImages(cluster);
    }
    return "Every acknowledged change is there, the others are atomic, and all nodes agree.";
  }

  @Override
  protected boolean supportsKafka() {
    return true;
  }

  private void killAgainAndAgain(ClusterProcess cluster, ChangeClock clock, Report report)
      throws IOException, InterruptedException {
    List<Long> gapsMs = new ArrayList<>();
    report.table(
        "kill", "node", "changes before", "kill to the first change, ms", "restart to ready, ms");
    for (int kill = 1; kill <= kills; kill++) {
      // Half of what may happen until this kill, so that clients are busy all the time.
      clock.allow((int) ((long) operations * kill / (kills + 1)));
      int before = (int) ((long) operations * (2L * kill - 1) / (2L * (kills + 1)));
      while (clock.begun() < before) {
        Thread.sleep(1);
      }
      int controller = awaitController(cluster);
      ImageCheck.allAlive(cluster);
      BrokerProcess node = cluster.node(controller);
      clock.faultBegins();
      node.kill();
      long gapMs = clock.awaitResponseNanos() / 1_000_000;
      gapsMs.add(gapMs);
      node.restart();
      report.row(kill, controller, before, gapMs, node.uptimeMs());
    }
    clock.allow(operations);
    Collections.sort(gapsMs);
    report.tell(
        "%n- kill to the first acknowledged change: median %,d ms, worst %,d ms",
        gapsMs.get(gapsMs.size() / 2), gapsMs.getLast());
  }

  private void checkImages(ClusterProcess cluster) throws IOException, InterruptedException {
    try (RawClient client = RawClient.connect(cluster.node(1).address())) {
      Errors response =
          TopicRequests.create(client, LAST, new TopicState(1, 1_000_000_000L), NODES);
      if (response != Errors.NONE) {
        throw new IOException("the last change was answered " + response);
      }
    }
    ImageCheck.everyNodeTakes(cluster, LAST);
  }

  private static int awaitController(ClusterProcess cluster)
      throws IOException, InterruptedException {
    long deadline = System.nanoTime() + CONTROLLER_LIMIT_NANOS;
    while (System.nanoTime() - deadline < 0) {
      for (int id : cluster.ids()) {
        int controller = ClusterView.activeController(cluster.node(id).address());
        if (controller > 0) {
          return controller;
        }
      }
      Thread.sleep(10);
    }
    throw new IOException("no node knows an active controller");
  }
}
