package io.barnabas.chaos.scenario.quorum;

import io.barnabas.chaos.scenario.Report;
import io.barnabas.chaos.scenario.Scenario;
import io.barnabas.chaos.scenario.Testbed;
import io.barnabas.harness.ClusterProcess;
import io.barnabas.harness.TlsStores;
import java.io.IOException;
import java.util.concurrent.ExecutionException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Unusual events in the life of a quorum. Each step begins with what the last one has left. */
@Command(
    name = "quorum-journey",
    header = "Voters are replaced, lag, lose disks and restart from old copies.",
    description = {
      "Takes a cluster of real nodes through an observer that was away for very many changes,",
      "voters that are replaced, a kill of all nodes, an old directory, roles, and TLS,",
      "and checks after each step that all nodes tell the same and nothing is lost."
    })
public final class QuorumJourneyScenario extends Scenario {
  private static final int VOTERS = 3;
  private static final JourneyPlan QUICK = new JourneyPlan(500, 5, false, 300, 200, false, 1);

  @Option(
      names = "--changes",
      defaultValue = "100000",
      description = "Of the metadata while an observer is away (default: ${DEFAULT-VALUE}).")
  private int changes;

  @Option(
      names = "--batch",
      defaultValue = "1",
      description = "Settings in one request of these (default: ${DEFAULT-VALUE}).")
  private int batch;

  @Option(
      names = "--snapshot",
      defaultValue = "false",
      arity = "1",
      description = {
        "Whether the observer must need a snapshot: only if the quorum's log has grown by some"
            + " MiB",
        "and by more than 2,000 Raft entries meanwhile, two for each decision (default:"
            + " ${DEFAULT-VALUE})."
      })
  private boolean snapshot;

  @Option(
      names = "--load-ms",
      defaultValue = "3000",
      description = "For which clients go on around each event (default: ${DEFAULT-VALUE}).")
  private int loadMs;

  @Option(
      names = "--seed",
      defaultValue = "1",
      description = "Of the changes (default: ${DEFAULT-VALUE}).")
  private long seed;

  @Option(names = "--quick", description = "Few changes, no node for good, no roles, no TLS.")
  private boolean quick;

  @Override
  protected String run(Testbed bed, Report report) throws Exception {
    JourneyPlan plan =
        quick ? QUICK : new JourneyPlan(changes, batch, snapshot, loadMs, 1_000, true, seed);
    try (Journey journey =
        new Journey(bed.startCluster(VOTERS, Journey.settings()), plan, report)) {
      steps(journey);
    } catch (IOException | ExecutionException e) {
      report.abort(e);
    }
    if (!quick) {
      TlsStores keys = TlsStores.create(bed.directory().resolve("keys"));
      TlsStores otherKeys = TlsStores.create(bed.directory().resolve("other-keys"));
      ClusterProcess cluster =
          bed.in("roles").startCluster(VOTERS, id -> RolesAndTls.settings(keys, id));
      try (Journey journey = new Journey(cluster, plan, report)) {
        new RolesAndTls(journey, keys, otherKeys).run(bed.directory().resolve("node-1/data"));
      }
    }
    return "After each step all nodes agreed, and every acknowledged change and record was there.";
  }

  private static void steps(Journey journey)
      throws IOException, InterruptedException, ExecutionException {
    new ObserverAway(journey).run();
    VoterReplaced replaced = new VoterReplaced(journey);
    replaced.byItself();
    int third = 3;
    if (journey.plan().replacements()) {
      replaced.byAdmin();
      new VoterExchanged(journey).run();
      third = 5;
    }
    new AllKilled(journey).run();
    OldDirectory old = new OldDirectory(journey, third);
    old.run();
    old.whileTheLastInSyncIsGone();
  }
}
