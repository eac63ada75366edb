package io.barnabas.cli.client;

import io.barnabas.admin.AdminException;
import io.barnabas.cli.text.Output;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code barnabas cluster unregister}. */
@Command(
    name = "unregister",
    description = {
      "Make the cluster forget a node that is gone for good. Partitions do not wait for it any"
          + " more, so records that only this node has are given up.",
      "For a broker that runs, use remove-broker: it copies the replicas first. After this command,"
          + " remove-broker gives the partitions other replicas."
    })
final class ClusterUnregister extends ClusterCommand.WithAdmin {
  @Parameters(paramLabel = "NODE", description = "The node.id of the node.")
  private int id;

  @Override
  void run(Admin admin, Output out) {
    if (Brokers.runs(admin, id)) {
      throw new AdminException(
          "Node %s runs. Remove it with 'barnabas cluster remove-broker %s'.".formatted(id, id));
    }
    if (Voters.has(admin, id)) {
      throw new AdminException(
          "Node %s has a vote. First take it away: 'barnabas cluster remove-controller %s'."
              .formatted(id, id));
    }
    if (Brokers.find(admin, id).isEmpty() && Voters.observes(admin, id)) {
      throw new AdminException(
          "Node %s runs, and would register again. Stop it first.".formatted(id));
    }
    Cluster.await(admin.unregisterBroker(id).all());
    if (out.isJson()) {
      out.json(Map.of("node", id));
    } else {
      out.line("The cluster has forgotten node %s.".formatted(id));
    }
  }
}
