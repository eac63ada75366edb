package io.barnabas.cli.mirror;

import io.barnabas.admin.AdminException;
import io.barnabas.admin.ErrorMessages;
import io.barnabas.admin.InvalidArgumentException;
import io.barnabas.admin.client.Reports;
import io.barnabas.cli.client.ClientFactory;
import io.barnabas.cli.text.Output;
import io.barnabas.metadata.MirrorSource;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.apache.kafka.common.KafkaException;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options that name a mirror's source. */
final class SourceOptions {
  @Option(
      names = "--from",
      paramLabel = "HOST:PORT",
      description =
          "The source cluster's bootstrap servers. For verify without --from-config,"
              + " the default is the mirror's source.")
  private @Nullable String servers;

  @Option(
      names = "--from-config",
      paramLabel = "FILE",
      description =
          "A file with client settings for the source, in the format of" + " --client-config.")
  private @Nullable Path file;

  /**
   * A mirror's source cluster in two forms: a client factory for this command, and the connection
   * settings that are sent to the nodes.
   */
  record Reached(ClientFactory clients, MirrorSource forNodes) {}

  boolean isGiven() {
    return servers != null || file != null;
  }

  /**
   * Connects and authenticates to the source cluster once, so that a failure can be reported as the
   * source's.
   *
   * @param otherwise the servers of an existing mirror, used if {@code --from} is missing. Another
   *     user may have chosen them, so they are never combined with {@code --from-config}'s
   *     credentials
   */
  Reached connectToSource(Optional<String> otherwise, Output out) {
    Reached source = read(otherwise, out);
    connect(source.clients());
    return source;
  }

  /**
   * Returns the source's connection settings for a mirror's definition. It first connects to the
   * source and runs the check, unless the credentials contain references that only the nodes can
   * resolve.
   */
  MirrorSource sourceDefinition(Output out, Consumer<ClientFactory> check) {
    Reached source = read(Optional.empty(), out);
    if (!source.forNodes().hasReferences() || source.clients().hasConfigProviders()) {
      connect(source.clients());
      check.accept(source.clients());
    }
    return source.forNodes();
  }

  private Reached read(Optional<String> otherwise, Output out) {
    String address =
        Optional.ofNullable(servers)
            .or(() -> otherwise.filter(_ -> file == null))
            .orElseThrow(() -> new InvalidArgumentException("Name the source with --from."));
    ClientFactory clients = ClientFactory.of(address, Optional.ofNullable(file));
    Map<String, String> settings =
        new SourceCredentials(clients.settings(out)).toMirrorSettings(out::warn);
    return new Reached(clients, new MirrorSource(clients.servers(), settings));
  }

  private static void connect(ClientFactory clients) {
    try (Reports reports = clients.reports()) {
      var _ = reports.brokers();
    } catch (AdminException | KafkaException e) {
      throw new AdminException(
          "The source cannot be used. " + withSourceOptionNames(ErrorMessages.of(e)), e);
    }
  }

  /**
   * Rewrites a connection error so that it names the source's options ({@code --from}, {@code
   * --from-config}) instead of the target's.
   */
  private static String withSourceOptionNames(String sentence) {
    return sentence
        .replace("Start one with 'barnabas start', or say", "Say")
        .replace("--bootstrap", "--from")
        .replace("--client-config", "--from-config");
  }
}
