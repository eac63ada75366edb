package io.barnabas.admin.client;

import io.barnabas.admin.AdminException;
import io.barnabas.admin.Blocking;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.DescribeClusterOptions;
import org.apache.kafka.clients.admin.LogDirDescription;
import org.apache.kafka.common.Node;

/** Looks up brokers and their data directories through an admin client. */
public final class Brokers {
  /** How long a command waits for a broker's metadata to show a recent change. */
  public static final long METADATA_LAG_MS = 5_000;

  private Brokers() {}

  /** The registered broker with this id. It may be fenced. */
  public static Optional<Node> find(Admin admin, int id) {
    return registered(admin).filter(each -> each.id() == id).findFirst();
  }

  /** The ids of the registered brokers, in ascending order. */
  public static List<Integer> ids(Admin admin) {
    return registered(admin).map(Node::id).sorted().toList();
  }

  private static Stream<Node> registered(Admin admin) {
    DescribeClusterOptions all = new DescribeClusterOptions().includeFencedBrokers(true);
    return Blocking.await(admin.describeCluster(all).nodes()).stream();
  }

  /** Whether the broker is registered and not fenced. */
  public static boolean isRunning(Admin admin, int id) {
    return find(admin, id).filter(each -> !each.isFenced()).isPresent();
  }

  /** Throws an {@link AdminException} unless the broker is registered and unfenced. */
  public static void requireRunning(Admin admin, int id) {
    Node broker =
        find(admin, id)
            .orElseThrow(() -> new AdminException("The cluster has no broker %s.".formatted(id)));
    if (broker.isFenced()) {
      throw new AdminException("Node %s is fenced. Start it first.".formatted(id));
    }
  }

  /** The data directories of all unfenced brokers, by node and path. */
  public static SortedMap<Integer, Map<String, LogDirDescription>> logDirs(Admin admin) {
    return new TreeMap<>(Blocking.await(admin.describeLogDirs(unfenced(admin)).allDescriptions()));
  }

  /** The ids of the brokers to which an admin client can send requests. */
  public static List<Integer> unfenced(Admin admin) {
    return Blocking.await(admin.describeCluster().nodes()).stream().map(Node::id).toList();
  }
}
