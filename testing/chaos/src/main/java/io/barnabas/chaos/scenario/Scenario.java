package io.barnabas.chaos.scenario;

import io.barnabas.harness.Broker;
import io.barnabas.harness.Directories;
import io.barnabas.harness.Launchers;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/**
 * A scripted test on real processes, named by its {@link Command} annotation. Its report goes to
 * {@code NAME.md}. The nodes' data and output stay in {@code NAME} if a check fails.
 */
@Command(sortOptions = false)
public abstract class Scenario implements Callable<Integer> {
  @Spec private CommandSpec spec = CommandSpec.create();

  @SuppressWarnings("unused") // The parser acts on it.
  @Option(
      names = {"-h", "--help"},
      usageHelp = true,
      description = "Show this help.")
  private boolean help;

  @Option(names = "--broker", description = "BARNABAS (default), or KAFKA where supported.")
  private Broker broker = Broker.BARNABAS;

  @Mixin private Locations locations = new Locations();

  /**
   * Carries it out. Failed checks go to the report as complaints, and so does an exception.
   *
   * @return what a run without complaints has shown, as a sentence
   */
  protected abstract String run(Testbed bed, Report report) throws Exception;

  /** Whether it also runs against Apache Kafka. */
  protected boolean supportsKafka() {
    return false;
  }

  /** The launcher of a commit, which is checked out and built once, or of another checkout. */
  protected final List<String> launcherOf(String build) throws IOException, InterruptedException {
    return List.of(Launchers.of(build, locations.output().resolve("released")).toString());
  }

  @Override
  public final Integer call() throws IOException, InterruptedException {
    if (broker == Broker.KAFKA && !supportsKafka()) {
      System.err.println("This scenario works with Barnabas only. Leave out --broker.");
      return ExitCode.USAGE;
    }
    Launchers.prepare(locations.launcher());
    Path directory = locations.output().resolve(spec.name());
    Directories.delete(directory);
    Files.createDirectories(directory);
    Report report = new Report();
    report.tell("# %s, %s%n", spec.name(), broker);
    String shown = "";
    try {
      shown = run(new Testbed(broker, List.of(locations.launcher().toString()), directory), report);
    } catch (InterruptedException e) {
      throw e;
    } catch (Exception e) {
      report.abort(e);
    }
    Files.writeString(
        locations.output().resolve(spec.name() + ".md"), report.conclude(shown, directory));
    if (!report.isGood()) {
      return 1;
    }
    Directories.delete(directory);
    return 0;
  }
}
