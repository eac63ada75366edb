package io.barnabas.cli.dev;

import io.barnabas.admin.InvalidArgumentException;
import io.barnabas.admin.declared.Declaration;
import io.barnabas.cli.apply.DeclarationFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** {@code barnabas dev}: runs a cluster on this machine until the process ends. */
@Command(
    name = "dev",
    description = {
      "Run a local development cluster until Ctrl-C or SIGTERM.",
      "With --dir the directory keeps each node's settings, data and log output. The"
          + " same command then starts the same cluster again."
    })
public final class DevCommand implements Callable<Integer> {
  @Spec private CommandSpec spec = CommandSpec.create();

  private OptionalInt nodes = OptionalInt.empty();

  @Option(
      names = {"-d", "--dir"},
      paramLabel = "DIRECTORY",
      description =
          "The cluster's directory. Default: a temporary directory that is deleted on" + " exit.")
  private @Nullable Path directory;

  @Option(
      names = {"-p", "--port"},
      paramLabel = "PORT",
      description = {
        "The first node's port for clients. The other nodes get the next ports. The"
            + " ports for the quorum, for metrics and for the console follow.",
        "0 picks any free ports. Default: 9092 and up if those are free, else any" + " free ports."
      })
  private @Nullable Integer port;

  @Option(
      names = "--json",
      description =
          "Print one line of JSON with the addresses when the cluster is ready. All other output"
              + " goes to standard error.")
  private boolean isJson;

  @Option(
      names = "--stop-on-eof",
      description =
          "Also stop when standard input closes. If standard input is a pipe, the"
              + " cluster cannot outlive the program that started it.")
  private boolean stopsOnEof;

  @Option(
      names = "--tiered",
      description = "Enable tiered storage, with a local folder as the object store.")
  private boolean isTiered;

  @Option(
      names = "--schema-registry",
      description =
          "Enable the schema registry, on ports 8081 and up if those are free. With"
              + " --port, its ports follow the console's port.")
  private boolean hasSchemaRegistry;

  @Option(
      names = "--apply",
      paramLabel = "FILE",
      description = "Apply this YAML file, as 'barnabas apply' does, before the cluster is ready.")
  private @Nullable Path applied;

  /**
   * Sets the node count. It is validated during argument parsing, so that a wrong count fails
   * before anything is prepared.
   */
  @Option(
      names = {"-n", "--nodes"},
      paramLabel = "COUNT",
      description = "How many nodes, 1 to 5; default: 3.")
  void setNodes(int count) {
    if (count < 1 || count > DevLayout.MAX_NODES) {
      throw new ParameterException(
          spec.commandLine(), "There can be 1 to %s nodes.".formatted(DevLayout.MAX_NODES));
    }
    nodes = OptionalInt.of(count);
  }

  @Override
  public Integer call() throws IOException {
    Optional<Declaration> declaration = Optional.ofNullable(applied).map(DeclarationFile::read);
    OptionalInt first = port == null ? OptionalInt.empty() : OptionalInt.of(port);
    Path given = directory;
    if (given != null && Files.exists(given) && !Files.isDirectory(given)) {
      throw new InvalidArgumentException(given + " is not a directory.");
    }
    boolean isTemporary = given == null;
    Path place =
        given == null ? Files.createTempDirectory("barnabas-dev-") : given.toAbsolutePath();
    List<DevMember> members = open(place.normalize(), nodes, first, isTemporary);
    if (isTiered) {
      DevLayout.enableTieredStorage(place.normalize(), members);
    }
    if (hasSchemaRegistry) {
      members = DevLayout.addSchemaRegistry(place.normalize(), members, first.isEmpty());
    }
    return new DevCluster(members, place, isTemporary, isJson, declaration).run(stopsOnEof);
  }

  private static List<DevMember> open(
      Path place, OptionalInt count, OptionalInt first, boolean isTemporary) throws IOException {
    try {
      return DevLayout.open(place, count, first);
    } catch (InvalidArgumentException e) {
      if (isTemporary) {
        Files.delete(place);
      }
      throw e;
    }
  }
}
