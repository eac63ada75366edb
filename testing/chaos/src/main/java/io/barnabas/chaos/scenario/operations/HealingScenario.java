package io.barnabas.chaos.scenario.operations;

import io.barnabas.chaos.scenario.Report;
import io.barnabas.chaos.scenario.Scenario;
import io.barnabas.chaos.scenario.Testbed;
import io.barnabas.harness.ClusterProcess;
import io.barnabas.harness.faults.Disks;
import io.barnabas.harness.faults.Site;
import java.util.Optional;
import picocli.CommandLine.Command;

/** Five nodes under load lose a node, get one, and have a disk fill up; see {@link HealingRun}. */
@Command(
    name = "healing",
    header = "A cluster heals itself after a lost node, a new node and a full disk.",
    description = {
      "Runs five nodes under load, each on a file system of its own, which needs root. Kills",
      "the active controller for good, adds a broker, and fills a disk. No command is given.",
      "Checks that every partition has three replicas in sync again, that the quorum has three",
      "voters again, and that nothing acknowledged is lost. Reports the producers' waits."
    })
public final class HealingScenario extends Scenario {
  private static final int DISK_MIB = 2_048;

  @Override
  protected String run(Testbed bed, Report report) throws Exception {
    Optional<String> missing = Site.missingForDisks();
    if (missing.isPresent()) {
      throw new IllegalStateException("The nodes cannot have disks of their own: " + missing.get());
    }
    Optional<Disks.Kind> disks = Optional.of(Disks.Kind.usual(DISK_MIB));
    try (Site site =
            Site.create(bed.directory().toAbsolutePath(), HealingRun.NEW_NODE, false, disks);
        ClusterProcess cluster = bed.startCluster(HealingRun.VOTERS, HealingRun.SETTINGS)) {
      new HealingRun(cluster, site.disks().orElseThrow(), report).carryOut();
    }
    return "Without a command, all partitions and the quorum have their size again, and every"
        + " acknowledged record is there.";
  }
}
