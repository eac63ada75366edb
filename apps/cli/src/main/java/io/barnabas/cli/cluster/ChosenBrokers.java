package io.barnabas.cli.cluster;

import io.barnabas.admin.AdminException;
import io.barnabas.admin.InvalidArgumentException;
import io.barnabas.admin.client.Brokers;
import java.util.List;
import org.apache.kafka.clients.admin.Admin;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The arguments that name the brokers which are to leave. */
final class ChosenBrokers {
  @Parameters(arity = "0..*", paramLabel = "NODE", description = "The node.id of each broker.")
  private List<Integer> named = List.of();

  @Option(
      names = "--from-node",
      paramLabel = "NODE",
      description = "All brokers with this node.id or a higher one. There may be none.")
  private @Nullable Integer lowest;

  /** The ids. Those that the user has named may be unknown to the cluster. */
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

  /** The ids, which all must be those of registered brokers. */
  List<Integer> registered(Admin admin) {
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
