package io.barnabas.chaos.scenario.operations;

import io.barnabas.chaos.clients.Traffic;
import io.barnabas.chaos.scenario.Report;
import java.io.IOException;
import java.util.concurrent.ExecutionException;
import java.util.function.ToLongFunction;
import org.apache.kafka.clients.admin.Admin;

/** The steps that secure a cluster, and the clients' waits in each. For one thread. */
final class SecuringRun {
  private static final String USER = "app";

  private final SecuringCluster cluster;
  private final Traffic traffic;
  private final Report report;
  private final long longestWaitMs;

  SecuringRun(SecuringCluster cluster, Traffic traffic, Report report, long longestWaitMs) {
    this.cluster = cluster;
    this.traffic = traffic;
    this.report = report;
    this.longestWaitMs = longestWaitMs;
  }

  void run() throws IOException, InterruptedException, ExecutionException {
    AccessProbes probes = new AccessProbes(cluster);
    traffic.awaitSteady();
    var _ = traffic.takeWaits();
    report.table(
        "step; longest times, ms",
        "between acknowledgements",
        "until one",
        "between polls with records",
        "until a record is read",
        "a thread");
    cluster.createUser(SecuringCluster.ADMIN);
    endStep("the nodes' user", SecuringRun::ofAll);
    restartEach("1, new listener", cluster::addListener);
    admitUser();
    endStep("users and ACLs", SecuringRun::ofAll);
    // A new producer's first records are older by its wait for a connection when they are read.
    traffic.moveProducers(cluster.secured(USER));
    endStep(
        "producers move (no limit until a record is read)",
        waits -> Math.max(ofProducers(waits), waits.pollGapMs()));
    probes.tryOldWays();
    // A member does not read while it restarts. That pause is its own.
    traffic.moveReaders(cluster.secured(USER));
    endStep("consumers restart to move (no limit for them)", SecuringRun::ofProducers);
    restartEach("2, nodes move", (_, settings) -> cluster.moveNode(settings));
    restartEach("3, old ways close", cluster::closeOldWays);
    probes.conclude(report);
    traffic.conclude(cluster.secured(USER), report);
    try (Admin admin = cluster.secured(SecuringCluster.ADMIN).admin()) {
      traffic.checkOffsets(admin).forEach(report::complain);
    }
    for (int id : cluster.nodes().ids()) {
      cluster.checkOutput(id);
    }
  }

  private void restartEach(String step, SecuringCluster.Edit edit)
      throws IOException, InterruptedException {
    for (int id : cluster.nodes().ids()) {
      cluster.restart(id, edit);
      endStep(step + ": node " + id, SecuringRun::ofAll);
    }
  }

  private void admitUser() throws IOException, InterruptedException {
    cluster.moveOperator();
    cluster.createUser(USER);
    cluster.createUser(AccessProbes.USER_WITHOUT_ACLS);
    cluster.command("", "acls create --user app --topic " + Traffic.TOPIC + " read write");
    cluster.command("", "acls create --user app --group readers- --prefix read");
  }

  /** Adds a row to the report, and a complaint if the wait that counts in this step is too long. */
  private void endStep(String step, ToLongFunction<Traffic.Waits> limited)
      throws IOException, InterruptedException {
    traffic.awaitProgress();
    Traffic.Waits waits = traffic.takeWaits();
    report.row(
        step, waits.ackGapMs(), waits.ackMs(), waits.pollGapMs(), waits.readMs(), waits.threadMs());
    long waitedMs = limited.applyAsLong(waits);
    if (waitedMs > longestWaitMs) {
      report.complain(step + ": a client waited for " + waitedMs + " ms");
    }
  }

  private static long ofProducers(Traffic.Waits waits) {
    return Math.max(waits.ackGapMs(), waits.ackMs());
  }

  private static long ofAll(Traffic.Waits waits) {
    return Math.max(ofProducers(waits), Math.max(waits.pollGapMs(), waits.readMs()));
  }
}
