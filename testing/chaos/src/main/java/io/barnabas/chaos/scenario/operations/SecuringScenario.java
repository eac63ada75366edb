package io.barnabas.chaos.scenario.operations;

import io.barnabas.chaos.clients.Traffic;
import io.barnabas.chaos.scenario.Report;
import io.barnabas.chaos.scenario.Scenario;
import io.barnabas.chaos.scenario.Testbed;
import io.barnabas.harness.ClientAccess;
import java.security.GeneralSecurityException;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.security.scram.internals.ScramFormatter;
import org.apache.kafka.common.security.scram.internals.ScramMechanism;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** An open cluster under load becomes a secured one; see {@link SecuringRun}. */
@Command(
    name = "securing",
    header = "An open cluster gets TLS, authentication and ACLs under load.",
    description = {
      "Takes three open nodes through docs/operating/secure-running-cluster.md to TLS,"
          + " authentication and ACLs, one node at a time, while clients write and read. Checks"
          + " that no acknowledged record or commit is lost, that no client waits for long, and"
          + " that no way in stays open."
    })
public final class SecuringScenario extends Scenario {
  private static final int WARM_UP_DERIVATIONS = 100;

  @Option(
      names = "--longest-wait-ms",
      defaultValue = "1000",
      description = "How long a client may wait for a response (default: ${DEFAULT-VALUE}).")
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

  @Override
  protected String run(Testbed bed, Report report) throws Exception {
    warmUpScram();
    try (SecuringCluster cluster = SecuringCluster.start(bed, report)) {
      cluster
          .open()
          .createTopic(
              new NewTopic(Traffic.TOPIC, Traffic.PARTITIONS, (short) SecuringCluster.NODES));
      try (Traffic traffic =
          new Traffic(cluster.open(), new Traffic.Plan(perSecond, pauseMs, true, 0))) {
        new SecuringRun(cluster, traffic, report, longestWaitMs).run();
      }
    }
    return "Every acknowledged record and commit is there, no node logged an error, and no way in"
        + " is"
        + " open. No client waited for more than %s ms.".formatted(longestWaitMs)
        + " Two waits have no limit: that of a new producer's first records, and that of the"
        + " consumers while they restart to move.";
  }

  /**
   * Kafka's producer derives its key for each connection, on the thread that also sends records and
   * takes acknowledgements. Interpreted, the derivation holds them up for seconds.
   */
  private static void warmUpScram() throws GeneralSecurityException {
    ScramMechanism mechanism = ScramMechanism.forMechanismName(ClientAccess.SCRAM);
    ScramFormatter scram = new ScramFormatter(mechanism);
    for (int i = 0; i < WARM_UP_DERIVATIONS; i++) {
      var _ = scram.saltedPassword("warm-up", scram.secureRandomBytes(), mechanism.minIterations());
    }
  }
}
