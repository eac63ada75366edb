package io.barnabas.cli.client;

import io.barnabas.admin.AdminException;
import java.util.Optional;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.DescribeClusterOptions;
import org.apache.kafka.common.Node;

/** Looks up the brokers that a user has named. */
final class Brokers {
  private Brokers() {}

  /** The registered broker with this id. It may be fenced. */
  static Optional<Node> find(Admin admin, int id) {
    DescribeClusterOptions all = new DescribeClusterOptions().includeFencedBrokers(true);
    return Cluster.await(admin.describeCluster(all).nodes()).stream()
        .filter(each -> each.id() == id)
        .findFirst();
  }

  /** Whether the broker is registered and not fenced. */
  static boolean runs(Admin admin, int id) {
    return find(admin, id).filter(each -> !each.isFenced()).isPresent();
  }

  /** Refuses with a sentence unless the broker runs. */
  static void requireRunning(Admin admin, int id) {
    Node broker =
        find(admin, id)
            .orElseThrow(() -> new AdminException("The cluster has no broker %s.".formatted(id)));
    if (broker.isFenced()) {
      throw new AdminException("Node %s is away. Start it first.".formatted(id));
    }
  }
}
