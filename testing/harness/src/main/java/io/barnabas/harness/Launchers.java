package io.barnabas.harness;

import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** The {@code ./barnabas} scripts of this build and of others. */
public final class Launchers {
  /** One command for each AOT cache: of single nodes and commands, and of a cluster's nodes. */
  private static final List<List<String>> WARM_UPS =
      List.of(List.of("--version"), List.of("dev", "--nodes", "3", "--help"));

  private Launchers() {}

  /** Has a launcher build its code and its AOT caches, so that neither is measured later. */
  public static void prepare(Path launcher) throws IOException, InterruptedException {
    for (List<String> arguments : WARM_UPS) {
      List<String> command = new ArrayList<>(List.of(launcher.toString()));
      command.addAll(arguments);
      ProcessBuilder process =
          new ProcessBuilder(command).inheritIO().redirectOutput(Redirect.DISCARD);
      process.environment().put("BARNABAS_CACHE_WAIT", "true");
      if (process.start().waitFor() != 0) {
        throw new IOException(String.join(" ", command) + " has failed");
      }
    }
  }

  /**
   * Returns the prepared launcher of another build.
   *
   * @param build the path of a launcher, or a commit of the repository in the working directory
   * @param checkouts where commits are checked out and stay
   */
  public static Path of(String build, Path checkouts) throws IOException, InterruptedException {
    Path launcher =
        Files.isRegularFile(Path.of(build))
            ? Path.of(build).toAbsolutePath()
            : checkOut(build, checkouts.resolve(build).toAbsolutePath()).resolve("barnabas");
    prepare(launcher);
    return launcher;
  }

  private static Path checkOut(String commit, Path directory)
      throws IOException, InterruptedException {
    if (!Files.isDirectory(directory)) {
      System.err.println("Checking out " + commit + ".");
      Path partial = Path.of(directory + ".new");
      Directories.delete(partial);
      Commands.run(
          List.of("git", "clone", "--quiet", "--shared", "--no-checkout", ".", partial.toString()));
      Commands.run(List.of("git", "-C", partial.toString(), "checkout", "--quiet", commit));
      // Maven searches upwards for this directory, and would find the configuration of this build.
      Files.createDirectories(partial.resolve(".mvn"));
      Files.move(partial, directory);
    }
    return directory;
  }
}
