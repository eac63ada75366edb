package io.barnabas.chaos.scenario.operations;

import io.barnabas.chaos.scenario.Report;
import io.barnabas.chaos.scenario.Scenario;
import io.barnabas.chaos.scenario.Testbed;
import io.barnabas.harness.released.ReleasedData;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.ExecutionException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Makes the archives that ReleasedDataTest opens; see {@link ReleasedData}. */
@Command(
    name = "released-data",
    header = "Has a release write data directories, and archives them for tests.")
public final class ReleasedDataScenario extends Scenario {
  @Option(
      names = "--from",
      paramLabel = "BUILD",
      required = true,
      description = "The release: a commit, or the launcher of another checkout.")
  private String release = "";

  @Option(
      names = "--into",
      paramLabel = "DIRECTORY",
      required = true,
      description = "For the archives; named after the release's commit.")
  private Path into = Path.of("");

  @Parameters(
      arity = "1..*",
      paramLabel = "NAME",
      description = "alone, quorum or three-nodes; with -killed appended, SIGKILL ends the nodes.")
  private List<String> names = List.of();

  @Override
  protected String run(Testbed bed, Report report)
      throws IOException, InterruptedException, ExecutionException {
    ReleasedData data =
        new ReleasedData(launcherOf(release), bed.directory(), Files.createDirectories(into));
    for (String name : names) {
      data.make(name);
    }
    return "The archives are in " + into + ".";
  }
}
