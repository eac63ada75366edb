package io.barnabas.conformance.load;

import java.io.IOException;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** An open cluster under load becomes a secured one; see {@link SecuringRun}. */
@Command(
    name = "testing/conformance/securing",
    sortOptions = false,
    description = {
      "Takes three open nodes through the steps of docs/security.md to TLS, logins and access"
          + " rules, one node at a time, while clients write and read. Checks that no acknowledged"
          + " record or commit is lost, that no client waits for long, and that no way in stays"
          + " open."
    })
public final class SecuringLoad implements Callable<Integer> {
  @Mixin private LoadOptions common = new LoadOptions();

  @Option(
      names = "--longest-wait-ms",
      defaultValue = "1000",
      description = "How long a client may wait for an answer (default: ${DEFAULT-VALUE}).")
  private long longestWaitMs;

  @Option(
      names = "--pause-ms",
      defaultValue = "2000",
      description = "How long the clients work between two restarts (default: ${DEFAULT-VALUE}).")
  private long pauseMs;

  @Option(
      names = "--records-per-second",
      defaultValue = "200",
      description =
          "Of each of two producers. They send 50 at a time, so fewer make longer gaps (default:"
              + " ${DEFAULT-VALUE}).")
  private int perSecond;

  /** See {@code --help}. */
  public static void main(String[] arguments) {
    System.exit(new CommandLine(new SecuringLoad()).execute(arguments));
  }

  @Override
  public Integer call() throws IOException, InterruptedException {
    if (common.broker() != LoadedBroker.BARNABAS) {
      return LoadOptions.refuseBroker();
    }
    LoadReport report = new LoadReport(common.target(), "securing");
    LoadedBroker.delete(report.directory());
    try (SecuringCluster cluster = SecuringCluster.start(common.launcher(), report)) {
      new SecuringRun(cluster, report, new SecuringRun.Plan(longestWaitMs, pauseMs, perSecond))
          .run();
    } catch (ExecutionException e) {
      throw new IOException("see " + report.directory(), e);
    }
    return report.conclude(
        "Every acknowledged record and commit is there, no node logged an error, and no way in is"
            + " open. No client waited for more than %s ms.".formatted(longestWaitMs)
            + " Two waits have no limit: that of a new producer's first records, and that of the"
            + " consumers while they restart to move.");
  }
}
