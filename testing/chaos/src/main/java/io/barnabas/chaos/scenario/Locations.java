package io.barnabas.chaos.scenario;

import java.nio.file.Path;
import picocli.CommandLine.Option;

/** The options that say which build is tested and where the results go. */
public final class Locations {
  @Option(names = "--launcher", description = "The build under test. Default: ${DEFAULT-VALUE}.")
  private Path launcher = Path.of("./barnabas");

  @Option(
      names = "--output",
      description = "For reports and the nodes' data. Default: ${DEFAULT-VALUE}.")
  private Path output = Path.of("testing/chaos/target");

  /** The script that starts Barnabas. */
  public Path launcher() {
    return launcher.toAbsolutePath().normalize();
  }

  /** The directory for reports and data. */
  public Path output() {
    return output;
  }
}
