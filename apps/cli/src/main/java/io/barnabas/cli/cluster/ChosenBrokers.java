package io.barnabas.cli.cluster;

import io.barnabas.admin.AdminException;
import io.barnabas.admin.InvalidArgumentException;
import io.barnabas.admin.client.Brokers;
import java.util.List;
import org.apache.kafka.clients.admin.Admin;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * The command arguments that select the brokers to drain or remove, either by ID or with {@code
 * --from-node}.
 */
final class ChosenBrokers {
  @Parameters(arity = "0..*", paramLabel = "NODE", description = "The node.id of each broker.")
  private List<Integer> named = List.of();

  @Option(
      names = "--from-node",
      paramLabel = "NODE",
      description =
          "Select all brokers with this node.id or a higher one. It is not an error"
              + " if there are none.")
  private @Nullable Integer lowest;

  /** Returns the IDs of the selected brokers, without checking that explicitly named ones exist. */
  List<Integer> ids(Admin admin) {
    if (named.isEmpty() == (lowest == null)) {
      throw new InvalidArgumentException("Name the brokers, or give --from-node instead.");
    }
    if (lowest == null) {
      return named.stream().distinct().toList();
    }
    int from = lowest;
    return Brokers.ids(admin).stream().filter(id -> id >= from).toList();
  }

  /**
   * Returns the IDs of the selected brokers, and throws if one is not registered in the cluster.
   */
  List<Integer> registeredIds(Admin admin) {
    List<Integer> ids = ids(admin);
    List<Integer> known = Brokers.ids(admin);
    for (int id : ids) {
      if (!known.contains(id)) {
        throw new AdminException("The cluster has no broker %s.".formatted(id));
      }
    }
    return ids;
  }
}
