package io.barnabas.chaos.scenario.operations;

import io.barnabas.chaos.clients.Traffic;
import io.barnabas.chaos.scenario.Report;
import io.barnabas.chaos.scenario.Scenario;
import io.barnabas.chaos.scenario.Testbed;
import io.barnabas.harness.BrokerProcess;
import io.barnabas.harness.ClientAccess;
import io.barnabas.harness.ClusterProcess;
import io.barnabas.harness.SeaweedFs;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** A cluster of a release is upgraded, taken back and upgraded again; see UpgradeRun. */
@Command(
    name = "upgrade",
    header = "Rolling upgrades from the releases and back, under load.",
    description = {
      "Upgrades three nodes of a release one at a time while clients write, read and change topics,"
          + " goes back the same way, upgrades again, and finalizes barnabas.version. Checks that"
          + " no acknowledged record, commit or change is lost, that groups go on, that no client"
          + " waits for long, and that no node logs an error. From a release of level 2 on, a"
          + " mirror, a tiered topic and a share group must also make progress after each step, and"
          + " lose nothing. That needs SeaweedFS's weed on the PATH."
    })
public final class UpgradeScenario extends Scenario {

  private static final int PER_SECOND = 200;

  /** Between two steps all clients have responses from each node. */
  private static final int PAUSE_MS = 2_000;

  @Option(
      names = "--from",
      split = ",",
      paramLabel = "BUILD",
      defaultValue = "3c26858,29b5937,d57331f8,43623d04",
      description = "Commits, or launchers of other checkouts (default: ${DEFAULT-VALUE}).")
  private List<String> releases = List.of();

  @Option(
      names = "--rounds",
      defaultValue = "1",
      description = "How often it goes there and back before it stays (default: ${DEFAULT-VALUE}).")
  private int rounds;

  @Option(
      names = "--longest-wait-ms",
      defaultValue = "1000",
      description = "How long a client may wait for a response (default: ${DEFAULT-VALUE}).")
  private long longestWaitMs;

  @Option(
      names = "--seed",
      defaultValue = "1",
      description = "Of the records and changes (default: ${DEFAULT-VALUE}).")
  private long seed;

  @Override
  protected String run(Testbed bed, Report report)
      throws IOException, InterruptedException, ExecutionException {
    for (String release : releases) {
      report.tell("%n## From %s", release);
      Testbed old =
          bed.in("from-" + (releases.indexOf(release) + 1))
              .with(SeaweedFs.withCredentials(launcherOf(release)));
      List<String> current = SeaweedFs.withCredentials(bed.launcher());
      // The mirror's source also tells which features the release has.
      try (BrokerProcess source = old.in("source").startNode()) {
        if (UpgradeRun.finalizedLevel(source.clients()) < FeatureLoad.LEVEL) {
          source.stop();
          upgrade(old, current, Map.of(), Optional.empty(), report);
        } else {
          try (SeaweedFs store = SeaweedFs.start(old.directory().resolve("store"))) {
            upgrade(
                old, current, FeatureLoad.settings(store), Optional.of(source.clients()), report);
          }
        }
      }
    }
    return "Every acknowledged record, commit and change is there, groups went on, no client waited"
        + " for more than "
        + longestWaitMs
        + " ms, and no node logged an error, except the first release's at a stop.";
  }

  private void upgrade(
      Testbed old,
      List<String> current,
      Map<String, String> settings,
      Optional<ClientAccess> source,
      Report report)
      throws IOException, InterruptedException, ExecutionException {
    try (ClusterProcess cluster = UpgradeRun.startCluster(old, settings);
        Traffic traffic =
            new Traffic(cluster.clients(), new Traffic.Plan(PER_SECOND, PAUSE_MS, false, seed));
        UpgradeRun run =
            new UpgradeRun(
                cluster,
                traffic,
                source.map(from -> new FeatureLoad(from, cluster.clients(), old, report, seed)),
                report,
                new UpgradeRun.Plan(longestWaitMs, seed))) {
      run.begin();
      for (int i = 0; i < rounds; i++) {
        run.upgrade(current);
        run.goBack(old.launcher());
      }
      run.upgrade(current);
      run.finalizeLevel();
      run.conclude();
    }
  }
}
