package io.barnabas.chaos.everything;

import io.barnabas.chaos.check.AnomalyKind;
import io.barnabas.chaos.clients.Workload;
import io.barnabas.harness.ClusterProcess;
import io.barnabas.harness.JavaProcess;
import io.barnabas.harness.Until;
import java.io.IOException;
import java.io.UncheckedIOException;

/** Checks that {@code cluster status} is true: not well while a node is down, well in the end. */
record VerdictWatch(ClusterProcess cluster, Shell shell, Workload work, Tally tally)
    implements Runnable {
  private static final String JUDGED = "verdicts while a node was down";
  private static final long PAUSE_MS = 200;
  private static final long REST_PAUSE_MS = 2_000;

  @Override
  public void run() {
    tally.expect(JUDGED);
    try {
      while (!work.stopped().get()) {
        for (int id : cluster.ids()) {
          judgeIfDown(id);
        }
        Thread.sleep(PAUSE_MS);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /** Only a command during all of which the node was down counts. */
  private void judgeIfDown(int id) throws IOException, InterruptedException {
    long pid = cluster.node(id).pid();
    if (ProcessHandle.of(pid).isPresent()) {
      return;
    }
    JavaProcess.Result status = shell.attempt("cluster", "status");
    if (cluster.node(id).pid() == pid) {
      tally.add(JUDGED, 1);
      if (status.exitCode() == 0) {
        work.findings()
            .add(
                AnomalyKind.FALSE_VERDICT,
                "well, while node " + id + " was down: " + status.output());
      }
    }
  }

  /** After the faults. */
  void awaitWell() throws InterruptedException {
    try {
      Until.holds(
          "the cluster calls itself well",
          () -> {
            Thread.sleep(REST_PAUSE_MS);
            shell.run("cluster", "status");
            return true;
          });
    } catch (IOException e) {
      work.findings().add(AnomalyKind.FALSE_VERDICT, e.getMessage() + ": " + e.getCause());
    }
  }
}
