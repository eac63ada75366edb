package io.barnabas.chaos.scenario.quorum;

import io.barnabas.chaos.scenario.Report;
import io.barnabas.harness.ClusterProcess;
import io.barnabas.harness.Until;
import java.io.IOException;

/** All nodes are killed at once under load, and started again. */
final class AllKilled {
  private final Journey journey;
  private final Report report;

  AllKilled(Journey journey) {
    this.journey = journey;
    this.report = journey.report();
  }

  void run() throws IOException, InterruptedException {
    ClusterProcess cluster = journey.cluster();
    report.tell("## All nodes killed at once%n");
    journey.startChanges();
    journey.letChangesGoOn();
    cluster.killAll();
    long began = System.nanoTime();
    cluster.relaunchAll();
    journey.clock().faultBegins();
    long responseMs = journey.clock().awaitResponseNanos() / 1_000_000;
    cluster.awaitAllReady();
    report.tell(
        "- %s nodes killed and started: the first change acknowledged after %,d ms, all ready after"
            + " %,d ms",
        cluster.size(), responseMs, Until.millisSince(began));
    journey.letChangesGoOn();
    journey.stopChanges();
    journey.check();
  }
}
