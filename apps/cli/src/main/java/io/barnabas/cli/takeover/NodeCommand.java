package io.barnabas.cli.takeover;

import io.barnabas.admin.AdminException;
import io.barnabas.admin.ErrorMessages;
import io.barnabas.cli.config.StartSettings;
import io.barnabas.cli.text.Output;
import io.barnabas.console.ConsoleSettings;
import io.barnabas.settings.SettingsException;
import io.barnabas.takeover.plan.NodeFile;
import io.barnabas.world.World;
import io.barnabas.world.real.RealWorld;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** A step of a takeover, which works on the directories that one node's settings name. */
abstract class NodeCommand implements Callable<Integer> {
  @Parameters(index = "0", paramLabel = "FILE", description = "The node's server.properties.")
  private Path file = Path.of("");

  @Option(
      names = {"-o", "--setting", "--override"},
      paramLabel = "NAME=VALUE",
      description = "A setting, which overrides the file. May be repeated.")
  private Map<String, String> settings = new LinkedHashMap<>();

  @Option(names = "--json", description = "Print JSON.")
  private boolean json;

  /** Runs this step of the takeover on the node's directories, and returns whether it succeeded. */
  abstract boolean run(World world, NodeFile node, Output out) throws IOException;

  @Override
  public final Integer call() {
    Output out = new Output(System.out, json);
    try {
      return run(RealWorld.create(), nodeFile(StartSettings.of(Optional.of(file), settings)), out)
          ? 0
          : 1;
    } catch (IOException e) {
      throw failure(e);
    } finally {
      out.flush();
    }
  }

  static NodeFile nodeFile(StartSettings given) {
    try {
      return NodeFile.of(ConsoleSettings.CATALOG, given.asGiven());
    } catch (SettingsException e) {
      throw new AdminException(String.valueOf(e.getMessage()), e);
    }
  }

  /**
   * Converts an I/O error into an error for the user with a full sentence, because a file system
   * exception's message may be only a path.
   */
  static AdminException failure(IOException cause) {
    String reason =
        switch (cause) {
          case NoSuchFileException e -> e.getFile() + " does not exist";
          case AccessDeniedException e ->
              e.getFile() + " is not accessible. Run this as the user of Kafka's files";
          case FileSystemException e -> e.toString();
          default -> String.valueOf(cause.getMessage());
        };
    return new AdminException(ErrorMessages.sentence(reason), cause);
  }
}
