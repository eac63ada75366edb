package io.barnabas.chaos.scenario.tiering;

import io.barnabas.chaos.scenario.Report;
import io.barnabas.chaos.scenario.Scenario;
import io.barnabas.chaos.scenario.Testbed;
import io.barnabas.harness.Commands;
import io.barnabas.harness.SeaweedFs;
import io.barnabas.harness.faults.Site;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Three nodes tier a large topic into SeaweedFS; see {@link TieringRun}. */
@Command(
    name = "tiering",
    header = "A tiered topic survives killed nodes, a killed store and the loss of all disks.",
    description = {
      "Writes a topic that keeps a fiftieth of its records on disk, while nodes and the store are",
      "killed. Reads it back, moves replicas to a fourth broker, deletes all disks and restores",
      "from the bucket. The store is in a network namespace, behind a link of 1 Gbit/s. Needs"
          + " root,",
      "SeaweedFS's weed on the PATH, and free space for 3 times the size."
    })
public final class TieringScenario extends Scenario {
  @Option(names = "--megabytes", description = "Size of the topic. Default: ${DEFAULT-VALUE}.")
  private int megabytes = 10_000;

  @Override
  protected String run(Testbed bed, Report report) throws Exception {
    Optional<String> missing = Commands.missing("ip", "nsenter", "tc");
    if (missing.isPresent()) {
      throw new IllegalStateException("The store cannot have a link of its own: " + missing.get());
    }
    try (Site site = Site.create(bed.directory(), 1, /* hasNetwork= */ true, Optional.empty());
        SeaweedFs store = SeaweedFs.start(bed.directory().resolve("store"), site.host(1))) {
      site.network().orElseThrow().limitToGigabit(1);
      new TieringRun(store, megabytes * 1_000_000L, report)
          .carryOut(bed.with(SeaweedFs.withCredentials(bed.launcher())));
    }
    return "All records came back with the same SHA-256, also from the bucket alone. Reads reached"
        + " 0.9 of the store's rate behind 1 Gbit/s, and a new broker was in sync within 10 s.";
  }
}
