package io.barnabas.chaos.scenario.tiering;

import io.barnabas.chaos.scenario.Report;
import io.barnabas.chaos.scenario.Scenario;
import io.barnabas.chaos.scenario.Testbed;
import io.barnabas.harness.SeaweedFs;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Three nodes tier a large topic into SeaweedFS; see {@link TieringRun}. */
@Command(
    name = "tiering",
    header = "A tiered topic survives killed nodes, a killed store and the loss of all disks.",
    description = {
      "Writes a topic that keeps a fiftieth of its records on disk, while nodes and the store are",
      "killed. Reads it back, moves replicas to a fourth broker, deletes all disks and restores",
      "from the bucket. Needs SeaweedFS's weed on the PATH, and free space for 3 times the size."
    })
public final class TieringScenario extends Scenario {
  @Option(names = "--megabytes", description = "Size of the topic. Default: ${DEFAULT-VALUE}.")
  private int megabytes = 10_000;

  @Override
  protected String run(Testbed bed, Report report) throws Exception {
    try (SeaweedFs store = SeaweedFs.start(bed.directory().resolve("store"))) {
      new TieringRun(store, megabytes * 1_000_000L, report)
          .carryOut(bed.with(SeaweedFs.withCredentials(bed.launcher())));
    }
    return "All records came back with the same SHA-256, also from the bucket alone. Reads reached"
        + " 0.7 of the store's rate, and a new broker was in sync within 10 s.";
  }
}
