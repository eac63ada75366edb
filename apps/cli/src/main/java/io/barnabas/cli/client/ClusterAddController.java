package io.barnabas.cli.client;

import io.barnabas.cli.text.Output;
import org.apache.kafka.clients.admin.Admin;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code barnabas cluster add-controller}. */
@Command(
    name = "add-controller",
    description = "Give a vote to a running node with the role controller.")
final class ClusterAddController extends ClusterCommand.WithAdmin {
  @Parameters(paramLabel = "NODE", description = "The node.id of the node.")
  private int id;

  @Override
  void run(Admin admin, Output out) {
    boolean isChanged = Voters.add(admin, id);
    if (out.isJson()) {
      out.json(Voters.json(id, isChanged));
    } else {
      out.line("Node %s has a vote %s.".formatted(id, isChanged ? "now" : "already"));
    }
  }
}
