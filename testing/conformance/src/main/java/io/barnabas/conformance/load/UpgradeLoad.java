package io.barnabas.conformance.load;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** A cluster of the first release is upgraded, taken back and upgraded again; see UpgradeRun. */
@Command(
    name = "testing/conformance/upgrade",
    sortOptions = false,
    description = {
      "Upgrades three nodes of the first release one at a time while clients write, read and"
          + " change",
      "topics, goes back to the first release the same way, upgrades again, and finalizes",
      "barnabas.version. Checks that no acknowledged record, commit or change is lost, that groups",
      "go on, that no client waits for long, and that no node logs an error."
    })
public final class UpgradeLoad implements Callable<Integer> {
  @Mixin private LoadOptions common = new LoadOptions();

  @Option(names = "--released", hidden = true, required = true)
  private Path released = Path.of("");

  @Option(
      names = "--rounds",
      defaultValue = "1",
      description = "How often it goes there and back before it stays (default: ${DEFAULT-VALUE}).")
  private int rounds;

  @Option(
      names = "--longest-wait-ms",
      defaultValue = "1000",
      description = "How long a client may wait for an answer (default: ${DEFAULT-VALUE}).")
  private long longestWaitMs;

  @Option(
      names = "--seed",
      defaultValue = "1",
      description = "Of the records and changes (default: ${DEFAULT-VALUE}).")
  private long seed;

  /** See {@code --help}. */
  public static void main(String[] arguments) {
    System.exit(new CommandLine(new UpgradeLoad()).execute(arguments));
  }

  @Override
  public Integer call() throws IOException, InterruptedException {
    LoadReport text = new LoadReport(common.target(), "upgrade");
    UpgradeReport report = new UpgradeReport(text, longestWaitMs);
    Path directory = text.directory();
    LoadedBroker.delete(directory);
    UpgradeRun.Releases releases =
        new UpgradeRun.Releases(
            List.of(released.toString()), List.of(common.launcher().toString()));
    try (UpgradeRun run = UpgradeRun.begin(releases, directory, seed, report)) {
      for (int i = 0; i < rounds; i++) {
        run.upgrade();
        run.goBack();
      }
      run.upgrade();
      run.finalizeLevel();
      run.conclude();
      run.stopAll();
    } catch (ExecutionException e) {
      throw new IOException("see " + directory, e);
    }
    return report.conclude();
  }
}
