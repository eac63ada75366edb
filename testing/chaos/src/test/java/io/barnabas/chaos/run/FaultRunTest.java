package io.barnabas.chaos.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.chaos.check.PartitionHistory;
import io.barnabas.chaos.plan.Fault;
import io.barnabas.harness.ClassPaths;
import io.barnabas.harness.ClusterProcess;
import io.barnabas.harness.JavaProcess;
import io.barnabas.harness.faults.Site;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Nodes are killed and frozen under load, and nothing that was acknowledged is lost. */
@Tag("soak")
class FaultRunTest {
  @TempDir Path directory = Path.of("");

  @Test
  void killedAndFrozenNodesLoseNothing() throws Exception {
    ClassPaths paths = ClassPaths.ofBuild();
    List<String> launcher =
        JavaProcess.command(
            List.of("-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1"),
            paths.barnabas(),
            "io.barnabas.cli.Main",
            List.of());
    RunPlan plan =
        new RunPlan(
            "BARNABAS",
            3,
            1,
            2,
            7,
            List.of(Fault.KILL, Fault.PAUSE),
            1,
            3,
            1,
            1,
            300,
            false,
            false,
            false);
    try (Site site = Site.create(directory, 3, false, Optional.empty());
        ClusterProcess cluster =
            ClusterProcess.barnabas(launcher, directory, 3, _ -> Map.of(), site::host)) {
      Outcome outcome = new FaultRun(cluster, site, plan, Optional.empty()).run();
      assertThat(new Summary(outcome).told()).isEmpty();
      assertThat(outcome.bars())
          .extracting(bar -> bar.step().fault())
          .contains(Fault.KILL, Fault.PAUSE);
      assertThat(outcome.work().parts().sum(PartitionHistory::finalCount)).isGreaterThan(100);
      assertThat(Page.of(outcome)).contains("<svg").contains("No anomaly");
    }
  }
}
